package causes

import (
	"maps"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Row pairs a group partition in the snapshot with its result in the report.
type Row struct {
	Result    *finding.PartitionResult
	Partition flow.GroupPartition
	Stage     finding.Stage // the first stage that is not ok
	IsBlocked bool          // its cause is an error that holds up the later links

	decision outcome.Decision
	hasCause bool
	// isUnchecked and whyUnchecked are those of its ruling.
	isUnchecked  bool
	whyUnchecked *snapshot.UnknownReason
}

// IsLate reports whether the deadline of the link at Stage has passed, or may have.
func (r Row) IsLate() bool { return r.decision.Assessment.Link.IsOverdue() }

// StoppedStage returns the link whose job appears to have stopped, unless a finding explains the row.
func (r Row) StoppedStage() (_ finding.Stage, isStop bool) {
	if r.hasCause {
		return 0, false
	}
	return r.decision.StoppedStage()
}

// OpenLink returns the link at which the row waits, unless a finding explains the row.
func (r Row) OpenLink() finding.OpenLink {
	if r.hasCause {
		return finding.OpenLink{}
	}
	return r.decision.OpenLink()
}

// rowJudge decides the rows of one flow. It writes each row once, and keeps to itself what their outcomes add to the problems.
type rowJudge struct {
	*Problems
	flow         *flow.Flow
	free         []finding.PartitionResult // where the next results go
	usualUnknown map[string]string         // to save memory, most results share this as their Unknown

	raised      map[*candidate]finding.Severity
	unexplained []*candidate
}

func (p *Problems) newRowJudge(f *flow.Flow, into []finding.PartitionResult) *rowJudge {
	return &rowJudge{
		Problems:     p,
		flow:         f,
		free:         into,
		usualUnknown: map[string]string{"exact": notCompared},
		raised:       map[*candidate]finding.Severity{},
	}
}

// replicatedRows returns one row for each of the flow's GroupPartitions.
func (j *rowJudge) replicatedRows() []Row {
	findings := j.findingsOfFlow(j.flow)
	rows := make([]Row, len(j.flow.GroupPartitions))
	for i, partition := range j.flow.GroupPartitions {
		rows[i] = j.replicatedRow(partition, findings)
		own := rows[i].Result
		if lacksTheSame := i > 0 && len(own.Unknown) > len(j.usualUnknown) && maps.Equal(own.Unknown, rows[i-1].Result.Unknown); lacksTheSame {
			own.Unknown = rows[i-1].Result.Unknown // to save memory
		}
	}
	return rows
}

// replicatedRow goes by the severity that the checks have given a cause, so that no outcome depends on the order of the rows.
func (j *rowJudge) replicatedRow(partition flow.GroupPartition, findings flowFindings) Row {
	ofFacts := outcome.Decide(partition)
	a := ofFacts.Assessment
	cause := j.causeOf(partition, a, findings)
	ofChecks := j.rulingOn(partition, a, cause)
	decision := ofFacts.Worsen(objectionTo(ofChecks, a, cause))

	final := ofChecks
	if blamed := j.escalate(partition, decision, ofChecks, cause); blamed != nil {
		final = ofChecks.blamedOn(blamed)
	}
	row := j.newRow(partition, decision, final)
	row.hasCause = ofChecks.namesCause() // a problem that only reports the outcome does not say why the row waits
	if duplicates := row.Result.Resume.Duplicates; duplicates != nil && !duplicates.IsZeroCount() {
		row.Result.DuplicateParts = outcome.SplitDuplicates(partition)
	}
	if cause != nil && final.disposition == finding.DispositionFaulty {
		row.IsBlocked = j.severityOf(cause) == finding.Error && cause.finding.Slug != slugs.FailbackReinjects // a loop holds up nothing
	}
	return row
}

func (j *rowJudge) newRow(partition flow.GroupPartition, decision outcome.Decision, r ruling) Row {
	result := &j.free[0]
	*result, j.free = j.resultOf(partition, decision, r), j.free[1:]
	return Row{
		Result:       result,
		Partition:    partition,
		Stage:        decision.Assessment.Stage,
		decision:     decision,
		hasCause:     r.namesCause(),
		isUnchecked:  r.isUnchecked,
		whyUnchecked: r.whyUnchecked,
	}
}
