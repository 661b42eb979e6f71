package replication

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const logOffsets = finding.SourceLogOffsets | finding.TargetLogOffsets

var lagging = check.Check{
	Code:                  codes.ReplicationLagging,
	Granularity:           finding.PerPartition,
	RequiredFacts:         logOffsets | finding.EffectiveSettings,
	OptionalFacts:         finding.BrokerSettings,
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
	p := lastingLag{row: row, before: progressOf(previous), now: progressOf(row)}
	if row.Flow.UsesReadCommitted() && p.isShrinking() {
		return nil // the backlog may be only aborted records, which read_committed skips
	}
	return p
}

// hasOldUnreplicatedRecords reports whether records that existed in the previous snapshot are still not replicated,
// although the target partition has grown. It returns a reason if that is unknown. An offset counts as unreplicated
// only if neither the offset syncs nor the source connector's stored offset show it as replicated. The stored offset
// trails by up to one offset.flush.interval.ms.
func hasOldUnreplicatedRecords(row flow.GroupPartition) (bool, *snapshot.UnknownReason) {
	f := row.Flow
	if f.MsSincePreviousSnapshot() < stallTimeoutMs(f) || f.SourceConnectorDownReason() != "" {
		return false, nil
	}
	previous, _ := row.InPreviousSnapshot()
	oldEnd, hasOldEnd := previous.ReplicableEndOffset()
	targetEnd, hasTargetEnd := row.TargetPartition().OrZero().End.Value()
	oldTargetEnd, hadTargetEnd := previous.TargetPartition().OrZero().End.Value()
	hasTargetGrown := hasTargetEnd && hadTargetEnd && targetEnd > oldTargetEnd // if not, it is stalled (MM2D-110)
	if !hasOldEnd || !hasTargetGrown || !isSameSourceTopic(row, previous) {
		return false, nil
	}

	stored, isStored := storedConnectorOffset(row)
	if isStored && stored+1 >= oldEnd {
		return false, nil
	}
	oldStored, wasStored := storedConnectorOffset(previous)
	isStoredCurrent := isStored && wasStored && stored > oldStored && f.MsSincePreviousSnapshot() >= 2*stallTimeoutMs(f)
	next, reason := row.MaxNextOffsetToReplicate()
	switch {
	case isStoredCurrent && reason == nil:
		next = max(next, stored+1)
	case isStoredCurrent:
		next = stored + 1
	case reason != nil:
		return false, reason
	}

	gaps := row.LagExplainableByOffsetGaps()
	if oldNext, ok := nextToReplicate(previous); ok && oldEnd-oldNext <= gaps {
		return false, nil
	}
	return oldEnd-next > gaps, nil
}

// nextToReplicate returns the next source offset to replicate, from the offset syncs or else the stored offset.
func nextToReplicate(row flow.GroupPartition) (int64, bool) {
	if next, reason := row.MaxNextOffsetToReplicate(); reason == nil {
		return next, true
	}
	stored, ok := storedConnectorOffset(row)
	return stored + 1, ok
}

func lagUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := hasOldUnreplicatedRecords(s.Row)
	return preferFailedRead(s.Flow, reason)
}

// replicationProgress is how far a partition has been replicated, in source offsets.
type replicationProgress struct{ next, end int64 }

func progressOf(row flow.GroupPartition) (p replicationProgress) {
	p.next, _ = nextToReplicate(row)
	p.end, _ = row.ReplicableEndOffset()
	return p
}

func (p replicationProgress) lag() int64 { return p.end - p.next }

type lastingLag struct {
	row         flow.GroupPartition
	before, now replicationProgress
}

func (p lastingLag) isShrinking() bool { return p.now.lag() < p.before.lag() }

func (p lastingLag) Finding() *finding.Finding {
	row, f, duration := p.row, p.row.Flow, finding.FormatAge(p.row.Flow.MsSincePreviousSnapshot())
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%d offsets of %s-%d are not replicated yet. Records before offset %d have been waiting "+
			"for at least %s. The lag was %d offsets %s ago",
			p.now.lag(), row.Topic, row.Part, p.before.end, duration, p.before.lag(), duration),
		Consequence: fmt.Sprintf("If you fail over now, the unreplicated records are missing on %s. A group that has "+
			"consumed beyond source offset %d resumes at an earlier record and gets duplicates.", f.Target,
			p.now.next-1),
	}
	fd.AddEvidence("source offsets not mirrored", p.now.lag())
	fd.AddEvidence("in the look before", p.before.lag())
	fd.AddEvidence("waiting for at least", duration)
	fd.AddEvidence("mirrored at most up to", p.now.next-1)
	fd.AddEvidence("source end", p.now.end)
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
	return append(raiseQuotasFix(m.Flow), raiseThroughputFix(m.Flow)...)
}

// noteRecentStart lowers a finding of replication lag to info if the source connector has only just started on its backlog.
func noteRecentStart(f *flow.Flow, fd *finding.Finding) {
	start, known := f.LastSourceTaskStartTime()
	if age := f.Model.SnapshotEndMs - start; known && age < f.TopicDiscoveryDeadlineMs() {
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". The source connector started %s ago and is replicating the backlog",
			finding.FormatAge(age))
	}
}

// raiseThroughputFix doubles tasks.max, to at least eight. The source connector starts no more tasks than it has
// partitions, so the setting is left alone if it is unknown or gives each diagnosed partition a task.
func raiseThroughputFix(f *flow.Flow) []repair.Fix {
	const (
		opening = "If a backlog is being replicated, wait for it to finish. If the lag does not shrink, "
		others  = "You can also run MirrorMaker 2 closer to the target, or give it larger fetches and producer " +
			"batches (batch.size, linger.ms, compression.type)."
		minTasks = 8
	)
	tasks, err := strconv.Atoi(strings.TrimSpace(f.Setting(flow.SourceConnectorClass, mm2.KeyTasksMax).OrZero().Value))
	if err != nil || tasks >= max(minTasks, len(replicatedPartitions(f))) {
		text := opening + "raise tasks.max if there are fewer tasks than partitions. " + others
		return repair.MM2Fix(text, stallTimeoutMs(f))
	}
	raised := strconv.Itoa(max(minTasks, 2*tasks))
	text := opening + "raise tasks.max to " + raised + " (at most one task per partition is used). " + others
	return repair.MM2Fix(text, stallTimeoutMs(f), repair.SetSourceConnectorConfigStep(f, mm2.KeyTasksMax, raised))
}
