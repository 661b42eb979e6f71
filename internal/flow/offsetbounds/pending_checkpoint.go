package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file detects checkpoints that MirrorMaker 2 should have emitted but did not (finding MM2D-207).

// expectedCheckpoint is a translated offset that the checkpoint task should emit. Certain is set if the translation needs no offset sync
// that the task may have discarded at startup.
type expectedCheckpoint struct {
	flow.SimulatedTranslation
	Certain bool
}

// PendingCheckpoint reports whether the source offset translates to a higher offset than the current checkpoint, so that a new one is pending.
func PendingCheckpoint(row flow.GroupPartition, sourceOffset int64) (p expectedCheckpoint, c snapshot.Checkpoint, yes bool) {
	c, cst := row.Checkpoint().Get()
	if cst != snapshot.Known || sourceOffset < 0 {
		return p, c, false
	}
	p, ok := ExpectedCheckpoint(row, sourceOffset)
	return p, c, ok && p.TargetOffset > c.Downstream
}

// ExpectedCheckpoint returns the translated offset that the checkpoint task should emit for a source offset.
//
// Every task holds the newest offset sync. Older syncs can be predicted only from 3.7.1 on, and only if the offset-syncs topic was never
// compacted. Certain is false if the sync predates the task's start: a task that cannot read its checkpoints discards such syncs.
func ExpectedCheckpoint(row flow.GroupPartition, sourceOffset int64) (expectedCheckpoint, bool) {
	f := row.Flow
	ps, st := row.SyncSummary().Get()
	if st != snapshot.Known {
		return expectedCheckpoint{}, false
	}
	translated, _, _ := row.SimulateTranslation(sourceOffset)
	if !translated.Known || translated.Untranslatable || translated.TargetOffset < 0 {
		return expectedCheckpoint{}, false
	}
	if sourceOffset >= ps.Newest.Upstream {
		return expectedCheckpoint{translated, true}, true
	}
	sy, _ := f.Syncs.Get()
	g, one := f.PossibleReleases().TranslationGenerations.SingleMember()
	keepsHistory := one && g == mm2.Gen371
	if !keepsHistory || !hasAllSyncs(f) || ps.Rewinds > 0 {
		return expectedCheckpoint{}, false
	}
	start, ok := f.LastCheckpointTaskStartTime()
	if !ok || sy.TaskStart != start || len(ps.TwoPointerSlotsSinceStart) == 0 {
		return expectedCheckpoint{translated, false}, true
	}
	since := flow.NewTranslator(mm2.Gen371, ps.TwoPointerSlotsSinceStart).Translate(sourceOffset)
	if !since.Known || since.Untranslatable {
		return expectedCheckpoint{translated, false}, true
	}
	if since.TargetOffset < translated.TargetOffset {
		translated.TargetOffset, translated.Sync = since.TargetOffset, since.Sync
	}
	return expectedCheckpoint{translated, true}, true
}

// hasAllSyncs reports whether neither compaction nor retention has removed an offset sync.
func hasAllSyncs(f *flow.Flow) bool {
	topic := f.Syncs.OrZero()
	return topic.Start <= 0 && topic.Records >= topic.End-topic.Start
}

// OverdueCheckpoint reports whether a checkpoint was due in the previous snapshot and is still missing, more than two emit intervals later.
// before is the group's committed source offset in that snapshot. This test suits every release: up to 3.4.0, MirrorMaker 2 emits a
// checkpoint at each interval, and from 3.4.1 on whenever the offset advances.
func OverdueCheckpoint(row flow.GroupPartition) (t expectedCheckpoint, c snapshot.Checkpoint, before int64, yes bool) {
	f := row.Flow
	previous, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.CheckpointDeadlineMs() {
		return t, c, 0, false
	}
	if start, ok := f.LastCheckpointTaskStartTime(); ok && previous.Flow.Model.SnapshotEndMs-start < f.CheckpointDeadlineMs() {
		return t, c, 0, false // the task may still have been loading offset syncs
	}
	if a, st := row.IsAssignedToCheckpointTask().Get(); st != snapshot.Known || !a || f.AssignedGroups.ValueOr(snapshot.AssignedGroups{}).Time > previous.Flow.Model.SnapshotEndMs {
		return t, c, 0, false
	}
	if a, st := previous.IsAssignedToCheckpointTask().Get(); st != snapshot.Known || !a {
		return t, c, 0, false // the checkpoint connector found the group between the snapshots, and restarted its tasks
	}
	sourceOffset, ust := row.SourceOffset().Get()
	before, bst := previous.SourceOffset().Get()
	was, wst := previous.Checkpoint().Get()
	read, rst := previous.SyncSummary().Get()
	allKnown := ust == snapshot.Known && bst == snapshot.Known && wst == snapshot.Known && rst == snapshot.Known
	if !allKnown || sourceOffset < before {
		return t, c, 0, false
	}
	t, c, yes = PendingCheckpoint(row, before)
	return t, c, before, yes && c.Offset == was.Offset && t.Sync.Offset <= read.Newest.Offset
}
