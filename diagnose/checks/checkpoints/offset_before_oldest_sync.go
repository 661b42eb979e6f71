package checkpoints

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var beforeOldest = check.Check{Code: codes.OffsetBeforeOldestSync, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionSyncs | finding.SourceOffset,
	OptionalFacts: finding.TargetGroup | finding.OtherFlows, Applies: flow.MayPassCheckpointFilters, Run: findBeforeOldest, Fixes: setExactOffsets}

// findBeforeOldest reports a source offset that cannot be translated because it precedes every offset sync in the OffsetSyncStore.
func findBeforeOldest(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	sourceOffset, _ := row.SourceOffset().Get()
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known || sourceOffset < 0 {
		return nil
	}
	translation, _, _ := row.SimulateTranslation(sourceOffset)
	if !translation.Known || !translation.Untranslatable {
		return nil
	}
	if p, st := row.SourcePartition().Get(); st == snapshot.Known && sourceOffset < p.Start.ValueOr(0) {
		return nil // the offset is out of range on the source too, which is not MirrorMaker 2's fault
	}
	if row.HasMoved() || row.MayHaveMoved() {
		return nil // it does not consume on the source any more, and a translation would rewind it
	}
	// It is no fault if the group has a safe offset anyway: from an earlier checkpoint, or set manually without skipping records.
	targetOffset, tst := row.TargetOffset().Get()
	c, cst := row.Checkpoint().Get()
	wasTranslated := cst == snapshot.Known && c.Upstream <= sourceOffset
	skipsNothing := tst == snapshot.Known && targetOffset >= 0 && (wasTranslated || targetOffset <= translation.MaxTargetOffset)
	isServed := skipsNothing || wasTranslated && taskHoldsCheckpoint(f, c)
	// Pasted output has no timestamps, so a checkpoint counts as outdated if it is more than --max-duplicates behind the source offset.
	leftBehind := model.IsFromPaste() && wasTranslated && sourceOffset-c.Upstream > cmp.Or(model.Snap.Scope.MaxDuplicates, flow.DefaultMaxDuplicates)
	if isServed && !leftBehind && !row.HasConsumedPastTargetOffset() {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "oldest usable sync", Value: flow.FormatOffsetSync(translation.OldestSync)}, {Name: "newest sync", Value: flow.FormatOffsetSync(ps.Newest)}, {Name: "records until translatable", Value: translation.OldestSync.Upstream - sourceOffset}},
		Cause:           fmt.Sprintf("committed offset %d is below the oldest usable offset sync (source offset %d, target offset %d)", sourceOffset, translation.OldestSync.Upstream, translation.OldestSync.Downstream),
		Consequence:     fmt.Sprintf("MirrorMaker 2 writes no checkpoint until the group has passed %d: %d records to go.", translation.OldestSync.Upstream, translation.OldestSync.Upstream-sourceOffset),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	if tst == snapshot.Unknown || tst == snapshot.Known && cst == snapshot.Unknown {
		fd.Severity = finding.Warning
		fd.Cause += fmt.Sprintf("; it is unknown whether the group still has a usable older offset on %s", f.Target)
	}
	if isServed {
		fd.Severity, fd.Notice = finding.Info, "the offset on "+f.Target+" is frozen until the group passes the oldest usable offset sync"
		fd.Cause += fmt.Sprintf("; its checkpoint is frozen at source offset %d, %d behind", c.Upstream, sourceOffset-c.Upstream)
	}
	if isServed && leftBehind {
		fd.Severity = finding.Warning
	}
	if before, moves := row.PreviousSourceOffset(); moves {
		fd.Severity = finding.Info // the group is consuming, so its offset will become translatable
		fd.Cause += fmt.Sprintf("; the offset is changing (it was %d a moment ago)", before)
	}
	if possible := f.PossibleReleases().TranslationGenerations; possible&^mm2.GenerationsBetween(mm2.Gen341, mm2.Gen352) == 0 {
		fd.Bugs = []string{"KAFKA-15905"}
	}
	return fd
}

func setExactOffsets(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	return repair.KafkaFix(fmt.Sprintf("Set the offsets by comparing the records on both clusters, or let the group keep consuming: its offset is synced automatically "+
		"once it has passed the oldest offset sync on %s. A restart does not restore lost offset syncs.", f.Source), 0, repair.SetExactOffsetsSteps(f, x.GroupPartitions())...)
}

// taskHoldsCheckpoint reports whether the checkpoint task has c in memory, because it wrote c or reloaded it at startup (3.7.1+). If the
// task's start time is unknown, it assumes yes if the offset-syncs topic has lost records to compaction.
func taskHoldsCheckpoint(f *flow.Flow, c snapshot.Checkpoint) bool {
	if g, one := f.PossibleReleases().TranslationGenerations.SingleMember(); one && g == mm2.Gen371 {
		return true
	}
	if start, ok := f.LastCheckpointTaskStartTime(); ok {
		return c.Time >= start
	}
	sy, _ := f.Syncs().Get()
	return sy.Records < sy.End-sy.Start
}
