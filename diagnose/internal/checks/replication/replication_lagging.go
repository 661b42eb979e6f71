package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const logOffsets = finding.SourceLogOffsets | finding.TargetLogOffsets

var lagging = check.Check{
	Code:                  codes.ReplicationLagging,
	Granularity:           finding.PerPartition,
	RequiredFacts:         logOffsets | finding.EffectiveSettings,
	RequiredPreviousFacts: logOffsets,
	Applies:               flow.MayBeReplicatedPartition,
	SkipReason:            lagUnknownReason,
	RequiredForVerdict:    true,
}.OnRow(findLastingLag)

// findLastingLag reports records that existed in the previous snapshot and are still not replicated, although the target
// partition is growing.
func findLastingLag(row flow.GroupPartition) check.Problem {
	if isLagging, _ := hasOldUnreplicatedRecords(row); !isLagging {
		return nil
	}
	previous, _ := row.InPreviousSnapshot()
	p := lastingLag{row: row, before: activity.Progress(previous), now: activity.Progress(row)}
	if row.SourceConnector().UsesReadCommitted() && p.isShrinking() {
		return nil // the backlog may be only aborted records, which read_committed skips
	}
	return p
}

// hasOldUnreplicatedRecords reports whether records that existed in the previous snapshot are still not replicated,
// although the target partition has grown. It returns a reason if that is unknown.
func hasOldUnreplicatedRecords(row flow.GroupPartition) (bool, *snapshot.UnknownReason) {
	f, deadline := row.Flow, standing.DeadlinesOf(row.Flow).Records
	if !deadline.FitsIn(f.MsSincePreviousSnapshot()) || activity.SourceConnectorDownReason(row.SourceConnector()) != "" {
		return false, nil
	}
	if activity.Progress(row).State == lag.Growing { // findGrowingLag reports it
		return false, nil
	}
	previous, _ := row.InPreviousSnapshot()
	targetEnd, hasTargetEnd := row.TargetLogEndOffset()
	oldTargetEnd, hadTargetEnd := previous.TargetLogEndOffset()
	hasTargetGrown := hasTargetEnd && hadTargetEnd && targetEnd > oldTargetEnd // if not, it is stalled (MM2D-110)
	if !hasTargetGrown || !isSameSourceTopic(row, previous) {
		return false, nil
	}
	before, now := activity.Progress(previous), activity.Progress(row)
	if before.End-max(before.Next, now.Next) <= now.Allowance.ForFault {
		return false, nil
	}
	// The stored offset trails by up to one offset.flush.interval.ms, so by itself it takes twice as long to show a lag.
	_, isStored := storedConnectorOffset(row)
	isShownByStoredOffset := isStored && now.Next > before.Next && deadline.Then(deadline).FitsIn(f.MsSincePreviousSnapshot())
	if now.NextUnknown != nil && !isShownByStoredOffset {
		return false, now.NextUnknown
	}
	return true, nil
}

func lagUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := hasOldUnreplicatedRecords(s.Row)
	return preferFailedRead(s.Flow, reason)
}

type lastingLag struct {
	row         flow.GroupPartition
	before, now *lag.Progress
}

func (p lastingLag) isShrinking() bool { return p.now.Offsets() < p.before.Offsets() }

func (p lastingLag) Finding() *finding.Finding {
	row, f, duration := p.row, p.row.Flow, finding.FormatAge(p.row.Flow.MsSincePreviousSnapshot())
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s offsets of %s-%d are not replicated yet. Records before offset %d have been waiting "+
			"for at least %s. The lag was %s offsets %s ago",
			finding.FormatCount(p.now.Offsets()), row.Topic, row.Part, p.before.End, duration, finding.FormatCount(p.before.Offsets()), duration),
		Consequence: fmt.Sprintf("If you fail over now, the unreplicated records are missing on %s. A group that has "+
			"consumed beyond source offset %d resumes at an earlier record and gets duplicates.", f.Target,
			p.now.Next-1),
	}
	fd.AddEvidence("source offsets not mirrored", p.now.Offsets())
	fd.AddEvidence("in the look before", p.before.Offsets())
	fd.AddEvidence("waiting for at least", duration)
	fd.AddEvidence("mirrored at most up to", p.now.Next-1)
	fd.AddEvidence("source end", p.now.End)
	fd.Confirm(sourceOffsetsCommand(row, "the log end offset"))
	fd.Confirm(targetOffsetsCommand(row, "the log end offset, which grows more slowly or later"))
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	if p.isShrinking() {
		fd.Cause += ". Replication is catching up"
	}
	noteQuotas(f, fd)
	noteRecentStart(f, fd)
	return fd
}

func (lastingLag) Fixes(m check.MergedFinding) []repair.Fix {
	return catchUpFixes(m.Flow)
}

// noteRecentStart lowers a finding of replication lag to info if the source connector has only just started on its backlog.
func noteRecentStart(f *flow.Flow, fd *finding.Finding) {
	start, known := f.LastSourceTaskStartTime()
	if age := f.Model.SnapshotEndMs - start; known && !standing.DeadlinesOf(f).TopicSearch.FitsIn(age) {
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". The source connector started %s ago and is replicating the backlog",
			finding.FormatAge(age))
	}
}

// catchUpFixes are for a lag that is not known to grow.
func catchUpFixes(f *flow.Flow) []repair.Fix {
	return append(raiseQuotasFix(f), raiseThroughputFix(f, "If a backlog is being replicated, wait for it to finish. If the lag does not shrink,")...)
}

// largerBatchesAdvice stays well below the default of max.message.bytes, which limits a batch. It leaves the fetches alone: on a
// slow link, larger ones run into request.timeout.ms, and the partition stops.
const largerBatchesAdvice = "raise the source connector's producer.override.batch.size to 262144 and " +
	"producer.override.linger.ms to 50, if they are lower"

func raiseThroughputFix(f *flow.Flow, lead string) []repair.Fix {
	tasks, steps := repair.MoreSourceTasks(f)
	return []repair.Fix{{
		Text:                lead + " run MirrorMaker 2 closer to the target, or " + largerBatchesAdvice + ". " + tasks,
		WaitMs:              activity.ReplicationDeadlines(f).FaultMs,
		Steps:               steps,
		RestartsSourceTasks: true,
	}}
}
