package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var lagging = check.Check{Code: codes.ReplicationLagging, Granularity: finding.PerPartition, RequiredFacts: finding.SourceLogOffsets | finding.TargetLogOffsets | finding.EffectiveSettings, RequiredPreviousFacts: finding.SourceLogOffsets | finding.TargetLogOffsets,
	Applies: flow.MayBeReplicatedPartition, SkipReason: lagUnknown, RequiredForVerdict: true, Run: findLagging, Fixes: moreTasks}

// unreplicatedBacklog counts the source offsets that already existed in the previous snapshot and are still not replicated, although the
// target partition is growing. An offset only counts if neither the offset syncs nor the source connector's stored offset show it as
// replicated. The stored offset trails by up to one offset.flush.interval.ms.
func unreplicatedBacklog(s flow.CheckSubject) (before flow.GroupPartition, offsets int64, reason *snapshot.UnknownReason) {
	f := s.Flow
	if f.MsSincePreviousSnapshot() < stallTimeoutMs(f) || f.SourceConnectorDownReason() != "" {
		return before, 0, nil
	}
	before, _ = s.Row.InPreviousSnapshot()
	end, ok := before.ReplicableEndOffset()
	dst1, st1 := s.Row.TargetPartition().ValueOr(snapshot.Partition{}).End.Get()
	dst0, st0 := before.TargetPartition().ValueOr(snapshot.Partition{}).End.Get()
	if !ok || st1 != snapshot.Known || st0 != snapshot.Known || dst1 <= dst0 {
		return before, 0, nil // a target that does not grow at all is reported as stalled (MM2D-110)
	}
	if t, u := s.Row.SourceTopic().ValueOr(nil), before.SourceTopic().ValueOr(nil); t == nil || u == nil || t.ID != u.ID {
		return before, 0, nil
	}
	p0, k0 := before.Flow.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	p1, k1 := f.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	stored := k0 == snapshot.Known && k1 == snapshot.Known && p1.Offset > p0.Offset && f.MsSincePreviousSnapshot() >= 2*stallTimeoutMs(f)
	if k1 == snapshot.Known && p1.Offset+1 >= end {
		return before, 0, nil
	}
	next, reason := s.Row.MaxNextOffsetToReplicate()
	switch {
	case reason == nil && stored:
		next = max(next, p1.Offset+1)
	case reason == nil:
	case stored:
		next, reason = p1.Offset+1, nil
	default:
		return before, 0, reason
	}
	if then, ok := nextToReplicate(before); ok && end-then <= s.Row.LagExplainableByOffsetGaps() {
		return before, 0, nil
	}
	return before, max(0, end-next-s.Row.LagExplainableByOffsetGaps()), nil
}

// nextToReplicate returns the next source offset to replicate, from the offset syncs or else the connector's stored offset.
func nextToReplicate(row flow.GroupPartition) (int64, bool) {
	if next, reason := row.MaxNextOffsetToReplicate(); reason == nil {
		return next, true
	}
	p, st := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Get()
	return p.Offset + 1, st == snapshot.Known
}

func lagUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, _, reason := unreplicatedBacklog(s)
	if reason == nil {
		return nil
	}
	if reason.Code == "undetermined" && s.Flow.SourceConnectorOffsets().Unknown() && s.Flow.SourceConnectorOffsets().Reason() != nil {
		return s.Flow.SourceConnectorOffsets().Reason()
	}
	return reason
}

func findLagging(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	before, offsets, reason := unreplicatedBacklog(s)
	if reason != nil || offsets == 0 {
		return nil
	}
	next, _ := nextToReplicate(s.Row)
	end0, _ := before.ReplicableEndOffset()
	end1, _ := s.Row.ReplicableEndOffset()
	then, _ := nextToReplicate(before)
	lag0, lag1 := end0-then, end1-next
	if f.UsesReadCommitted() && lag1 < lag0 {
		return nil // the lag is shrinking, and the backlog may be only aborted records, which read_committed skips
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "source offsets not mirrored", Value: lag1}, {Name: "in the look before", Value: lag0}, {Name: "waiting for at least", Value: finding.FormatAge(f.MsSincePreviousSnapshot())}, {Name: "mirrored at most up to", Value: next - 1}, {Name: "source end", Value: end1}},
		Cause:           fmt.Sprintf("%d offsets of %s-%d are not replicated yet, and records before offset %d have been pending for at least %s (lag in the previous snapshot: %d)", lag1, s.Topic, s.Row.Part, end0, finding.FormatAge(f.MsSincePreviousSnapshot()), lag0),
		Consequence:     fmt.Sprintf("If you fail over now, they are missing on %s; a group that has consumed beyond source offset %d resumes within the replicated records and gets duplicates.", f.Target, next-1),
		ConfirmCommands: []finding.SuggestedCommand{repair.GetOffsetsCommand(f.Src, s.Topic, "", "the log end offset"), repair.GetOffsetsCommand(f.Dst, s.Row.TargetTopicName, "", "the log end offset, which grows more slowly or later"), repair.CheckpointConnectorStatusCommand(f)},
	}
	if lag1 < lag0 {
		fd.Cause += "; it is catching up"
	}
	noteRecentStart(f, fd)
	return fd
}

// noteRecentStart lowers a finding of replication lag to info if the source connector has only just started on its backlog.
func noteRecentStart(f *flow.Flow, fd *finding.Finding) {
	if start, known := f.LastSourceTaskStartTime(); known && f.Model.SnapshotEndMs-start < f.TopicDiscoveryDeadlineMs() {
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf("; the source connector started %s ago and is replicating the backlog", finding.FormatAge(f.Model.SnapshotEndMs-start))
	}
}

func moreTasks(x check.MergedFinding) []repair.Fix {
	return repair.MM2Fix("If a backlog is being replicated, wait for it to finish. If the lag does not shrink: add tasks (tasks.max, up to the number of partitions; this fix sets eight), run MirrorMaker 2 closer to the target, or use larger producer batches (batch.size, linger.ms, compression.type) and larger fetches.",
		stallTimeoutMs(x.Flow), repair.SetSourceConnectorConfigStep(x.Flow, flow.KeyTasksMax, "8"))
}
