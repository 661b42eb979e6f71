package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var noSync = check.Check{Code: codes.NoSyncForPartition, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionSyncs | finding.TargetLogOffsets | finding.SourceOffset,
	OptionalFacts: finding.TopicConfigs | finding.OtherFlows, Applies: flow.MayPassCheckpointFilters, Run: findNoSync, Fixes: setExactOffsets}

func findNoSync(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	if !row.SyncSummary().Absent() || !f.Syncs().Known() {
		return nil // a missing offset-syncs topic has its own finding (MM2D-101)
	}
	dst, dk := row.TargetPartition().Get()
	sourceOffset, uk := row.SourceOffset().Get()
	if dk != snapshot.Known || uk != snapshot.Known || dst.End.ValueOr(0) == 0 {
		return nil
	}
	// A checkpoint proves that a sync existed, except before 3.3.0 (KAFKA-12635).
	hadSync := row.Checkpoint().Known() && !f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24)
	if hadSync && !row.HasConsumedPastTargetOffset() {
		return nil
	}
	// The first offset sync may be delayed: at most ten are in flight, and the rest wait for the next source offset commit.
	if start, ok := f.LastSourceTaskStartTime(); ok && model.SnapshotEndMs-start < f.OffsetFlushDeadlineMs() {
		return nil
	}
	if replicationJustBegan(row) || maySyncBeQueued(row) {
		return nil
	}
	end := dst.End.ValueOr(0)
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "mirrored records end at", Value: end}, {Name: "offset syncs", Value: 0}},
		Cause:           fmt.Sprintf("%s-%d contains replicated records (log end offset %d), but %s has no offset sync for %s-%d", row.TargetTopicName, row.Part, end, f.SyncsTopic, row.Topic, row.Part),
		Consequence:     "The group's offset for this partition cannot be translated" + map[bool]string{true: "; this MirrorMaker 2 version passes it through untranslated (KAFKA-12635).", false: "."}[f.IsReleaseBefore330()],
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f)},
	}
	if o := f.ReverseFlow(); o != nil && o.PartitionSyncSummary(row.TargetTopicName, row.Part) != nil {
		// The opposite flow has read this partition, so its records do not show that this flow ever wrote to it.
		fd.Cause = fmt.Sprintf("%s has no offset sync for %s-%d; %s has replicated this partition, and %s may not have brought a record back yet",
			f.SyncsTopic, row.Topic, row.Part, o.Name(), f.Name())
	}
	if f.IsReleaseBefore330() {
		fd.Bugs = []string{"KAFKA-12635"}
	}
	if hadSync || hasUsableTargetOffset(row) {
		fd.Severity, fd.Kind, fd.Notice = finding.Info, check.KindHarmless, "the offset on "+f.Target+" is frozen, because the partition has no offset sync"
		fd.Consequence = fmt.Sprintf("The group's offset on %s stays at %d until the group has consumed past the next offset sync.", f.Target, row.TargetOffset().ValueOr(0))
	}
	return fd
}

// hasUsableTargetOffset reports whether the group has a target offset with no evidence of skipped records, duplicates or an untranslated value.
func hasUsableTargetOffset(row flow.GroupPartition) bool {
	start := row.PredictFailover().ResumePoint
	if start.TargetOffset == nil || start.Skipped == nil || start.Duplicates == nil {
		return false
	}
	c, st := row.Checkpoint().Get()
	mayBeCopied := st != snapshot.Absent && c.Downstream == *start.TargetOffset && c.Upstream == c.Downstream && (row.Flow.IsReleaseBefore330() || !start.Skipped.IsZeroCount())
	return start.Skipped.Min == 0 && start.Duplicates.Min == 0 && !mayBeCopied
}

// setExactOffsets returns a fix that sets exact offsets for every group on the affected partitions. That includes groups with an old
// checkpoint, which cannot advance without offset syncs.
func setExactOffsets(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	fixes := repair.KafkaFix("Set the offsets by comparing the records on both clusters. A restart does not restore lost offset syncs; MirrorMaker 2 "+
		"takes over again once a group has consumed past the next one.", 0, repair.SetExactOffsetsSteps(f, repair.AllGroupsOnPartitions(f, x.GroupPartitions()))...)
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 4, 1) {
		fixes = append(fixes, repair.MM2Fix("Upgrade: up to 3.4.0 an offset sync can be lost in a burst of records (KAFKA-12558), and another one may never be emitted.",
			repair.RestartToFirstCommitMs(f), repair.UpgradeStep(mm2.V(3, 7, 1)))...)
	}
	return fixes
}

// replicationJustBegan reports whether the partition's first offset sync may still be pending, because its oldest source record is recent.
// If the source partition is empty, it goes by how long the target is known to have had records.
func replicationJustBegan(row flow.GroupPartition) bool {
	f := row.Flow
	src, st := row.SourcePartition().Get()
	if st != snapshot.Known || src.FirstRecordTime.Unknown() {
		return false
	}
	if src.FirstRecordTime.Known() {
		return f.Model.SnapshotStartMs-src.FirstRecordTime.ValueOr(0) < f.OffsetFlushDeadlineMs()
	}
	before, ok := row.InPreviousSnapshot()
	return !ok || f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() || before.TargetPartition().ValueOr(snapshot.Partition{}).End.ValueOr(0) == 0
}

// maySyncBeQueued reports whether the partition's first offset sync may still be in the source task's queue, however old the task and the
// records are. In an initial replication, a task reaches some partitions only after minutes. It queues the syncs that exceed
// maxSyncsInFlight (KAFKA-12558, 3.4.1), and once no more records arrive, it sends only that many at each offset commit.
func maySyncBeQueued(row flow.GroupPartition) bool {
	f := row.Flow
	if before, ok := row.InPreviousSnapshot(); ok && f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() {
		if end, known := before.TargetLogEndOffset(); known && end == 0 || before.TargetPartition().Absent() {
			return true
		}
	}
	commitsToDrain := int64(1 + len(f.SourceConnectorOffsets().ValueOr(nil))/maxSyncsInFlight)
	stored := f.LastReplicatedOffset(row.Topic, row.Part).ValueOr(snapshot.ConnectorOffset{}).Time
	if stored > 0 && f.Model.SnapshotStartMs-stored > commitsToDrain*f.OffsetFlushDeadlineMs() {
		return false
	}
	return flow.CachePerFlow(f, "first syncs arrive", areFirstSyncsArriving)
}

// areFirstSyncsArriving reports whether some partition got its first offset sync within the last two offset commits. Once the
// offset-syncs topic has lost records or was recreated, a partition's oldest sync counts as its first only at target offset 0.
func areFirstSyncsArriving(f *flow.Flow) bool {
	syncs := f.Syncs().ValueOr(snapshot.OffsetSyncSummary{})
	firstCheckpoint := f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).FirstRecordTime
	isComplete := syncs.Records == syncs.End && (firstCheckpoint == 0 || firstCheckpoint >= syncs.FirstRecordTime)
	return slices.ContainsFunc(syncs.Partitions, func(p snapshot.PartitionSyncs) bool {
		isFirst := isComplete || p.Oldest.Downstream == 0
		return isFirst && p.Oldest.Time > 0 && f.Model.SnapshotStartMs-p.Oldest.Time < f.OffsetFlushDeadlineMs()
	})
}
