package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// escalations are what the bad outcomes of rows add to the problems.
type escalations struct {
	amendments  []amendment
	unexplained []*candidate // one for each outcome that no problem explains
}

// dataLossCodes lists the warnings that become errors if they leave a group's unread records missing from the target.
var dataLossCodes = []finding.Code{
	codes.OffsetSyncRewound, codes.ReplicatedFromTheMiddle, codes.OffsetFromEarlierTopic, codes.TargetRetentionShorter,
}

// severityOf returns the severity of a problem, with what the rows so far have added.
func (j *rowJudge) severityOf(c *candidate) finding.Severity {
	return max(c.finding.Severity, j.raised[c])
}

// escalate notes what a row's outcome adds to its cause, which may be nil. If no warning or error explains a bad outcome, it returns
// the problem that is to report it: the row's own, or else a new one.
func (j *rowJudge) escalate(partition flow.GroupPartition, decision outcome.Decision, r ruling, cause *candidate) (blamed *candidate) {
	if r.isAccepted {
		return nil
	}
	if cause != nil && j.severityOf(cause) >= finding.Warning {
		if harmsForGood(cause.finding.Code, decision) && !cause.finding.HasGivenSeverity {
			j.raised[cause] = finding.Error
		}
		return nil
	}
	severity, isBad := severityOfOutcome(partition, decision.Outcome)
	if !isBad {
		return nil
	}
	if cause != nil && cause.check.Granularity == finding.PerGroupPartition { // only an info, but the best known explanation
		j.raised[cause] = finding.Warning
		if outcome.SkipsAtHome(partition) && !cause.finding.HasGivenSeverity {
			j.raised[cause] = severity
		}
		return cause
	}
	blamed = unexplainedCandidate(partition, new(j.resultOf(partition, decision, r)), severity)
	j.overrides.applyTo(blamed)
	j.unexplained = append(j.unexplained, blamed)
	return blamed
}

func harmsForGood(cause finding.Code, decision outcome.Decision) bool {
	losesRecords := decision.Resume.LacksRecords() && slices.Contains(dataLossCodes, cause)
	lacksOffset := decision.Outcome == finding.OutcomeNoOffset && cause == codes.GroupIDNotAssignable
	return losesRecords || lacksOffset
}

// severityOfOutcome returns how grave an outcome is if no warning or error explains it.
func severityOfOutcome(row flow.GroupPartition, o finding.FailoverOutcome) (_ finding.Severity, isBad bool) {
	switch o {
	case finding.OutcomeDuplicates:
		// Excess duplicates cannot be proven if the relevant offset syncs were compacted away.
		syncs := row.SyncSummary().ValueOr(nil)
		lacksAllCheckpoints := row.Flow.CheckpointSummary.Absent() // the finding about that covers every group
		return finding.Warning, !lacksAllCheckpoints && syncs != nil && row.SourceOffset().ValueOr(0) >= syncs.Oldest.Upstream
	case finding.OutcomeSkipsRecords, finding.OutcomeNoOffset, finding.OutcomeRecordsMissing, finding.OutcomeWrongTopic:
		if row.TargetGroup().Unknown() || row.Checkpoint().Unknown() || row.SyncSummary().Unknown() {
			return finding.Warning, true // the unreadable data might show a harmless cause
		}
		return finding.Error, true
	}
	return 0, false
}

// amendments returns the severities that the rows have raised.
func (j *rowJudge) amendments() (all []amendment) {
	for c, severity := range j.raised {
		if severity > c.finding.Severity {
			all = append(all, amendment{of: c, severity: severity})
		}
	}
	return all
}
