package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var untranslated = check.Check{Code: codes.OffsetCopiedUntranslated, Granularity: finding.PerGroupPartition, RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets | finding.PartitionSyncs,
	Applies: flow.MayPassCheckpointFilters, SkipReason: flow.CheckpointUnknownReason, Run: findUntranslated, Fixes: lowerOrRecompute}

// untranslatedOffset returns a checkpoint or committed target offset that equals the source offset, and so may be untranslated.
func untranslatedOffset(row flow.GroupPartition) (at int64, inCheckpoint, ok bool) {
	c, cst := row.Checkpoint().Get()
	t, tst := row.TargetOffset().Get()
	sourceOffset, ust := row.SourceOffset().Get()
	if cst == snapshot.Known && c.Upstream == c.Downstream && c.Upstream > 0 {
		return c.Upstream, true, true
	}
	explained := cst == snapshot.Known && t == c.Downstream
	return t, false, tst == snapshot.Known && ust == snapshot.Known && t == sourceOffset && sourceOffset > 0 && !explained
}

func findUntranslated(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	at, inCheckpoint, ok := untranslatedOffset(row)
	if !ok {
		return nil
	}
	proof, wrong := provenTooHigh(row, at, at)
	if !wrong || inCheckpoint && (isCheckpointSuperseded(row) || syncsHaveEqualOffsets(row)) || !inCheckpoint && mayBeCoincidence(row, at) {
		return nil
	}
	fd := &finding.Finding{
		Consequence:     "The offset refers to a different record on " + f.Target + ", or to none: consumers skip records or get duplicates.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeOffsetSyncsCommand(f), repair.ConsumeCheckpointsCommand(f)},
	}
	what := "the checkpoint"
	if inCheckpoint {
		fd.AddEvidence("C", finding.FormatOffsetPair(at, at)) // the checkpoint may predate the current source offset
	} else {
		what, fd.Kind = "the target offset", kindCommitOnly
	}
	fd.Cause = fmt.Sprintf("%s equals the untranslated source offset %d, but %s", what, at, proof)
	if sourceOffset, st := row.SourceOffset().Get(); st == snapshot.Known {
		fd.AddEvidence("U", sourceOffset)
	}
	observeTarget(fd, row)
	if ps := row.SyncSummary().ValueOr(nil); ps != nil && row.Checkpoint().Unknown() {
		fd.AddEvidence("shift of the copy", ps.Newest.Upstream-ps.Newest.Downstream)
	}
	if inCheckpoint && f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) {
		fd.Bugs = []string{"KAFKA-12635"}
		fd.Cause += "; MirrorMaker 2 up to 3.2.3 does this if it has not read an offset sync for the partition yet (KAFKA-12635)"
	}
	return fd
}

// syncsHaveEqualOffsets reports whether the offset syncs have equal upstream and downstream offsets. A checkpoint with equal offsets may
// then be extrapolated (MM2D-405) rather than untranslated.
func syncsHaveEqualOffsets(row flow.GroupPartition) bool {
	ps, st := row.SyncSummary().Get()
	return st == snapshot.Known && ps.Newest.Upstream == ps.Newest.Downstream && ps.Oldest.Upstream == ps.Oldest.Downstream
}

// mayBeCoincidence reports whether target offset t may equal the source offset by chance, for example after the group was rewound on the
// source (MM2D-303). Only versions before 3.3.0 copy a source offset to the target untranslated.
func mayBeCoincidence(row flow.GroupPartition, t int64) bool {
	end, ok := row.TargetLogEndOffset()
	return !ok || t <= end && !row.Checkpoint().Unknown() && !row.Flow.PossibleReleases().TranslationGenerations.Has(mm2.Gen24)
}

func lowerOrRecompute(x check.MergedFinding) []repair.Fix {
	if x.Finding.Kind == kindCommitOnly {
		return []repair.Fix{repair.DeleteTargetOffsetsFix(x.Flow, x.GroupPartitions())}
	}
	return upgradeAndRewrite(x)
}
