package checkpoints

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var beforeOldest = check.Check{
	Code:          codes.OffsetBeforeOldestSync,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.PartitionSyncs | finding.SourceOffset,
	Applies:       flow.MayPassCheckpointFilters,
	SkipReason:    logStartUnknownReason,
}.OnRow(findUntranslatableOffset)

// logStartUnknownReason returns a reason if an untranslatable offset may be out of range on the source too.
func logStartUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	partition := s.Row.SourcePartition()
	reason := snapshot.FirstRequestFailure(partition.Reason(), partition.OrZero().Start.Reason())
	if reason == nil || findUntranslatableOffset(s.Row) == nil {
		return nil
	}
	return reason
}

// findUntranslatableOffset reports a source offset that cannot be translated because it precedes every offset sync in
// the OffsetSyncStore.
func findUntranslatableOffset(row flow.GroupPartition) check.Problem {
	sourceOffset := row.SourceOffset().OrZero()
	if !row.SyncSummary().Known() || sourceOffset < 0 {
		return nil
	}
	if isOneOffBehindNextTask(row) {
		return oneOffGroup{row, &row.SyncSummary().OrZero().Newest}
	}
	translation, _, _ := row.SimulateTranslation(sourceOffset)
	if !translation.Known {
		return cmp.Or(findProbablyFrozenOffset(row), findGroupBehindTask(row))
	}
	if !translation.Untranslatable {
		return findGroupOutrunBySyncs(row)
	}
	if sourceOffset < row.SourcePartition().OrZero().Start.OrZero() {
		return nil // the offset is out of range on the source too, which is not MirrorMaker 2's fault
	}
	if standing.RowOf(row).Progress != standing.Stayed {
		return nil // the group has, or may have, failed over; a translated offset would rewind it on the target
	}
	// An untranslatable offset does no harm if the group already has a target offset that skips no records, either from
	// an earlier checkpoint or set manually.
	targetOffset := row.TargetOffset().ValueOr(-1)
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	wasTranslated := hasCheckpoint && checkpoint.Upstream <= sourceOffset
	mayBeExact := targetOffset <= translation.MaxTargetOffset || outcome.IsExcusedByCompaction(row)
	skipsNothing := targetOffset >= 0 && (wasTranslated || mayBeExact)
	hasSafeOffset := skipsNothing || wasTranslated && (taskHoldsCheckpoint(row.Flow, checkpoint) || mayStillBeCommitted(row))
	isFarBehind := wasTranslated && isOutdatedInPaste(row.Flow.Model, sourceOffset-checkpoint.Upstream)
	if hasSafeOffset && !isFarBehind && !offsetbounds.HasConsumedPastTargetOffset(row) {
		return nil
	}
	if wasTranslated && skipsNothing && showsOlderSyncsInTask(row, checkpoint) {
		return nil
	}
	if isOneOffWithoutFault(row) {
		return oneOffGroup{row, &translation.OldestSync}
	}
	return untranslatableOffset{
		row:           row,
		sourceOffset:  sourceOffset,
		oldestSync:    translation.OldestSync,
		hasSafeOffset: hasSafeOffset,
		isFarBehind:   isFarBehind,
	}
}

// showsOlderSyncsInTask reports whether the running task has just translated an offset below all offset syncs in the
// topic. Since 3.4.1, it keeps in memory what compaction has removed there.
func showsOlderSyncsInTask(row flow.GroupPartition, c snapshot.Checkpoint) bool {
	f := row.Flow
	mayKeepOnlyNewest := f.PossibleReleases().TranslationGenerations&mm2.KeepsOnlyNewestSync != 0
	if mayKeepOnlyNewest || f.Model.IsFromPaste() {
		return false
	}
	taskStart, _ := f.LastCheckpointTaskStartTime()
	isFresh := c.Time > taskStart && !standing.DeadlinesOf(f).Checkpoint.FitsIn(f.Model.SnapshotStartMs-c.Time)
	return isFresh && c.Upstream < row.SyncSummary().OrZero().Oldest.Upstream
}

func findProbablyFrozenOffset(row flow.GroupPartition) check.Problem {
	loaded := standing.ChainOf(row).Checkpoint.FrozenBelow
	if loaded == nil {
		return nil
	}
	return untranslatableOffset{row: row, sourceOffset: row.SourceOffset().OrZero(), oldestSync: *loaded, hasSafeOffset: true, dependsOnRelease: true}
}

// isOutdatedInPaste reports whether a checkpoint in pasted output of Kafka's tools is outdated. Such output has no
// timestamps, so a checkpoint counts as outdated if it is more than --max-duplicates behind the source offset.
func isOutdatedInPaste(model *flow.Model, behind int64) bool {
	return model.IsFromPaste() && behind > model.MaxDuplicates()
}

// taskHoldsCheckpoint reports whether the checkpoint task has c in memory, because it wrote c or reloaded it at startup
// (3.7.1+). If the task's start time is unknown, it assumes yes if the offset-syncs topic has lost records to
// compaction.
func taskHoldsCheckpoint(f *flow.Flow, c snapshot.Checkpoint) bool {
	if g, one := f.PossibleReleases().TranslationGenerations.SingleMember(); one && g == mm2.Gen371 {
		return true
	}
	if start, ok := f.LastCheckpointTaskStartTime(); ok {
		return c.Time >= start
	}
	sy, _ := f.Syncs.Get()
	return sy.Records < sy.End-sy.Start
}

// mayStillBeCommitted reports whether the next group offset sync will show if the task holds the group's checkpoint.
func mayStillBeCommitted(row flow.GroupPartition) bool {
	releases := row.Flow.PossibleReleases()
	isKnownToForget := releases.LoseSyncsAtRestart() || releases.KeepOnlyNewestSync()
	return standing.ChainOf(row).Commit.State == standing.Waiting && !isKnownToForget
}

// untranslatableOffset is a committed offset on the source that is below the oldest usable offset sync.
type untranslatableOffset struct {
	row           flow.GroupPartition
	sourceOffset  int64
	oldestSync    snapshot.Sync
	hasSafeOffset bool // the group has an older offset that skips no records
	isFarBehind   bool // its checkpoint in pasted output is outdated
	// dependsOnRelease is set if only the releases with KAFKA-15905 lack an older offset sync.
	dependsOnRelease bool
}

func (p untranslatableOffset) Finding() *finding.Finding {
	row, f, oldest := p.row, p.row.Flow, p.oldestSync
	remaining := oldest.Upstream - p.sourceOffset
	fd := &finding.Finding{
		Cause: fmt.Sprintf("committed offset %d of %s in %s-%d is below the oldest usable offset sync (source offset %d, "+
			"target offset %d)", p.sourceOffset, row.Group, row.Topic, row.Part, oldest.Upstream, oldest.Downstream),
		Consequence: fmt.Sprintf("MirrorMaker 2 writes no checkpoint until the group has passed source offset %d, "+
			"which is %s records ahead.",
			oldest.Upstream, finding.FormatCount(remaining)),
	}
	fd.AddEvidence("U", p.sourceOffset)
	fd.AddEvidence("oldest usable sync", flow.FormatOffsetSync(oldest))
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(row.SyncSummary().OrZero().Newest))
	fd.AddEvidence("records until translatable", remaining)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))
	if target := row.TargetOffset(); target.Unknown() || target.Known() && row.Checkpoint().Unknown() {
		fd.Severity = finding.Warning
		if target.Reason().HasCode(snapshot.ReasonUnreachable) { // every lagging group looks so during an outage
			fd.Severity = finding.Info
		}
		fd.Cause += fmt.Sprintf(". It is unknown whether the group still has a usable older offset on %s", f.Target)
	}
	if skipsAfterRewind(row) {
		fd.Cause += fmt.Sprintf(". The group was rewound on %s from at least %d, and keeps its old offset on %s",
			f.Source, row.Checkpoint().OrZero().Upstream, f.Target)
	}
	if p.hasSafeOffset {
		frozenAt := row.Checkpoint().OrZero().Upstream
		fd.Severity = finding.Info
		if p.isFarBehind {
			fd.Severity = finding.Warning
		}
		fd.Notice = "the offset on " + f.Target + " is frozen until the group passes the oldest usable offset sync"
		fd.Cause += fmt.Sprintf(". The checkpoint is frozen at source offset %d, which is %s offsets behind the group",
			frozenAt, finding.FormatCount(p.sourceOffset-frozenAt))
	}
	if before, isConsuming := row.PreviousSourceOffset(); isConsuming {
		if p.isAboutToPass(before) {
			fd.Severity = finding.Info
		}
		fd.Cause += fmt.Sprintf(". The committed offset is changing (it was %d a moment ago)", before)
	}
	if isBlockedOnTarget(row) {
		fd.Severity = finding.Info
	}
	const bug = "KAFKA-15905"
	switch {
	case p.isDueToOldRelease():
		fd.Bugs = []string{"KAFKA-14666"}
	case p.dependsOnRelease:
		fd.Cause = "if MirrorMaker 2 is older than 3.7.1 (--mm2-version), its restart has dropped the older offset syncs, and " + fd.Cause
		if fd.Bugs = []string{bug}; p.hasSafeOffset {
			fd.Notice = "the offset on " + f.Target + " is probably frozen since MirrorMaker 2 restarted (" + bug + ")"
		}
	case f.PossibleReleases().LoseSyncsAtRestart():
		if fd.Bugs = []string{bug}; fd.Notice != "" {
			fd.Notice += " (" + bug + ")"
		}
	}
	return fd
}

// isAboutToPass reports whether the group, at its pace since the previous snapshot, reaches the oldest offset sync in the time
// that a checkpoint may take anyway. A slower group may be without an offset for hours.
func (p untranslatableOffset) isAboutToPass(previousOffset int64) bool {
	f, consumed := p.row.Flow, p.sourceOffset-previousOffset
	if consumed <= 0 {
		return false
	}
	elapsedMs := f.Model.SnapshotEndMs - f.InPreviousSnapshot().Model.SnapshotEndMs
	neededMs := float64(p.oldestSync.Upstream-p.sourceOffset) / float64(consumed) * float64(elapsedMs)
	return !standing.DeadlinesOf(f).Checkpoint.FitsIn(int64(neededMs))
}

// isDueToOldRelease reports whether the topic has an offset sync for the group, and the release keeps only the newest (KAFKA-14666).
func (p untranslatableOffset) isDueToOldRelease() bool {
	return p.row.Flow.PossibleReleases().KeepOnlyNewestSync() && p.sourceOffset >= p.row.SyncSummary().OrZero().Oldest.Upstream
}

// isBlockedOnTarget reports whether a fault on the target would keep even a translated offset from being committed. That
// fault has its own finding, and its fix has to come first.
func isBlockedOnTarget(row flow.GroupPartition) bool {
	readsOwnTopic := standing.RowOf(row).ReadsOwnTopic
	isBlockedByMembers := standing.RowOf(row).HasMembersOnBoth && row.Flow.IsGroupOffsetSyncOn() != tristate.No
	return isBlockedByMembers || readsOwnTopic && row.ActiveOnTarget() || offsetbounds.MayBeCopiedFromSource(row)
}

// skipsAfterRewind reports whether the group is behind its own checkpoint, and its offset on the target is therefore too high.
func skipsAfterRewind(row flow.GroupPartition) bool {
	wasRewound := row.SourceOffset().OrZero() < row.Checkpoint().OrZero().Upstream
	return wasRewound && outcome.Predict(row).Outcome == finding.OutcomeSkipsRecords
}

func (p untranslatableOffset) Fixes(m check.MergedFinding) []repair.Fix {
	if !p.isDueToOldRelease() || slices.ContainsFunc(m.GroupPartitions(), skipsAfterRewind) {
		return setOrAwaitOffsetsFix(m)
	}
	return setOffsetsAndUpgradeFix(m)
}

// setOffsetsAndUpgradeFix is for a release that keeps only the newest offset sync (KAFKA-14666).
func setOffsetsAndUpgradeFix(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	text := fmt.Sprintf("Set the group's offsets with mm2doctor translate. Then upgrade %s to %s or newer, which also translates "+
		"the offsets of groups that lag.", repair.DeploymentPhrasesFor(f).WhatToUpgrade, mm2.RecommendedRelease)
	steps := append(repair.SetExactOffsetsSteps(f, rows), repair.UpgradeStep(mm2.RecommendedRelease))
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), steps...)
}

// setOrAwaitOffsetsFix is for groups that are below the offset syncs which their checkpoint task holds.
func setOrAwaitOffsetsFix(m check.MergedFinding) []repair.Fix {
	if rows := m.GroupPartitions(); slices.ContainsFunc(rows, skipsAfterRewind) {
		return repair.CatchUpOrRewindFixes(m.Flow, rows)
	}
	text := fmt.Sprintf("Set the group's offsets with mm2doctor translate, or let the group keep consuming. "+
		"MirrorMaker 2 goes on once it has passed that offset sync on %s. A restart does not help.", m.Flow.Source)
	return repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(m.Flow, m.GroupPartitions())...)
}
