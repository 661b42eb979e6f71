package commit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// aheadOfCheckpoint detects a target offset that is above the checkpoint, or too high after the group was rewound on the source.
// MirrorMaker 2 never lowers the offset of an empty group.
var aheadOfCheckpoint = check.Check{Code: codes.TargetAheadOfCheckpoint, Granularity: finding.PerGroupPartition, SplitBy: finding.PerGroup, RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.PartitionSyncs,
	OptionalFacts: finding.TopicConfigs, Applies: flow.MayPassCheckpointFilters, Run: findAhead, Describe: describeAhead,
	Fixes: fixOffsetTooHigh}

type offsetComparison struct {
	targetOffset, sourceOffset int64
	sourceKnown                bool
	checkpoint                 snapshot.Checkpoint
	upperBound                 int64 // upper bound of the exact target offset, from offset syncs and compared records
	end                        int64 // log end offset on the target
	predatesRewind             bool  // the target offset comes from a checkpoint that predates a rewind on the source
}

func compareOffsets(row flow.GroupPartition) (o offsetComparison, known bool) {
	c, cst := row.Checkpoint().Get()
	t, tst := row.TargetOffset().Get()
	sourceOffset, ust := row.SourceOffset().Get()
	o = offsetComparison{targetOffset: t, sourceOffset: sourceOffset, sourceKnown: ust == snapshot.Known, checkpoint: c, upperBound: flow.UnboundedOffset, end: flow.UnboundedOffset}
	if end, ok := row.TargetLogEndOffset(); ok {
		o.end = end
	}
	rightByNow := false
	if tr, st, _ := row.SimulateTranslation(sourceOffset); o.sourceKnown && st == snapshot.Known {
		o.upperBound, rightByNow = tr.MaxTargetOffset, tr.Known && !tr.Untranslatable && t <= tr.TargetOffset
	}
	if row.RecordComparison() != nil && (row.PredictFailover().Outcome == finding.OutcomeSkipsRecords || row.MayHaveMoved()) {
		// Records that are skipped because of an obstacle lie far below the offset, and are no sign of a drill (MM2D-404).
		if skipped := row.PredictFailover().Skipped; skipped != nil && skipped.Min > 0 && row.PredictFailover().Obstacle == nil {
			o.upperBound = min(o.upperBound, t-skipped.Min)
		}
	}
	// A source offset below the checkpoint's upstream offset proves a rewind on the source, because mm2doctor read the checkpoint first.
	// Up to 3.7.0, MirrorMaker 2 may be unable to translate the rewound offset (MM2D-206).
	o.predatesRewind = t <= c.Downstream && o.sourceKnown && sourceOffset >= 0 && sourceOffset < c.Upstream && !rightByNow
	return o, cst == snapshot.Known && tst == snapshot.Known
}

// pastEnd reports whether the target offset is beyond the log end, where no consumer can have committed it.
func (o offsetComparison) pastEnd() bool { return o.targetOffset > o.end }

// mayBeRight reports whether the target offset may be correct although it is above the checkpoint. It may come from an earlier, higher
// checkpoint: checkpoints can decrease when the checkpoint task evicts old offset syncs from memory.
func (o offsetComparison) mayBeRight() bool { return o.targetOffset <= o.upperBound && !o.pastEnd() }

func findAhead(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row := s.Row
	offsets, known := compareOffsets(row)
	if !known || offsets.targetOffset <= offsets.checkpoint.Downstream && !offsets.predatesRewind || !isOffsetFrozen(row) || row.HasMoved() {
		return nil
	}
	if offsets.mayBeRight() {
		return &finding.Finding{Severity: finding.Info, Kind: check.KindHarmless}
	}
	if _, consumes := row.PreviousSourceOffset(); consumes && !offsets.pastEnd() {
		return &finding.Finding{Severity: finding.Error}
	}
	return &finding.Finding{Severity: finding.Warning}
}

func describeAhead(s flow.CheckSubject, fd *finding.Finding) {
	row, f := s.Row, s.Flow
	offsets, _ := compareOffsets(row)
	fd.Observed = finding.NamedValues{{Name: "T", Value: offsets.targetOffset},
		{Name: "C", Value: f.Model.FormatCheckpoint(offsets.checkpoint)}}
	fd.Cause = fmt.Sprintf("the offset on %s is %d, above checkpoint offset %d, "+
		"and MirrorMaker 2 only ever raises the offset of an empty group", f.Target, offsets.targetOffset, offsets.checkpoint.Downstream)
	fd.Consequence = fmt.Sprintf("If the committed offset on %s is correct, a consumer that fails over skips up to %d offsets.",
		f.Source, offsets.targetOffset-offsets.checkpoint.Downstream)
	fd.ConfirmCommands = []finding.SuggestedCommand{
		repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)}
	if offsets.sourceKnown {
		fd.AddEvidence("U", offsets.sourceOffset)
	}
	if offsets.predatesRewind {
		fd.Cause = fmt.Sprintf("the group was rewound on %s from at least %d to %d; its offset on %s (%d) still reflects the earlier checkpoint, and MirrorMaker 2 only ever raises the offset of an empty group", f.Source, offsets.checkpoint.Upstream, offsets.sourceOffset, f.Target, offsets.targetOffset)
	}
	if offsets.targetOffset > offsets.upperBound {
		fd.Consequence = fmt.Sprintf("If the committed offset on %s is correct, a consumer that fails over skips at least %d offsets.", f.Source, offsets.targetOffset-offsets.upperBound)
	}
	before, consumes := row.PreviousSourceOffset()
	if consumes {
		fd.AddEvidence("U before", before)
	}
	if offsets.mayBeRight() {
		fd.Consequence = ""
	}
	fd.Cause += "; " + offsets.explain(row, consumes) + otherWriterHint(row)
}

// isOffsetFrozen reports whether the group has no members on the target and MirrorMaker 2 will not lower its offset either.
func isOffsetFrozen(row flow.GroupPartition) bool {
	g, st := row.TargetGroup().Get()
	kind, _ := g.EffectiveType()
	return st == snapshot.Known && !g.State.ValueOr("").Active() && row.Flow.CannotDescribeGroupType(kind) != flow.Yes
}

// explain returns the likely reason why the target offset is above the checkpoint. If there are two, it says how to tell them apart.
func (o offsetComparison) explain(row flow.GroupPartition, consumes bool) string {
	f := row.Flow
	restartsCoarser := f.PossibleReleases().TranslationGenerations.Has(mm2.Gen341) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen352)
	switch {
	case row.WasConsumedOnTarget() && !o.pastEnd() && (consumes || f.Src.GroupHasMembers(row.Group)):
		return fmt.Sprintf("its own consumers committed that offset and it now runs on %s, as after a failback or a drill; if its progress on %s was not translated back, it consumes those records again", f.Source, f.Target)
	case row.MayHaveMoved() && row.WasConsumedOnTarget() && !o.pastEnd():
		return fmt.Sprintf("its own consumers committed that offset and it is idle on %s: either the group has moved to %s (and %d is correct), or that was a drill (and a failover skips what the drill consumed)", f.Source, f.Target, o.targetOffset)
	case o.mayBeRight() && !o.predatesRewind && !f.Model.IsFromPaste() && row.RecordComparison() == nil && row.PredictFailover().Outcome == finding.OutcomeUnknown:
		return "the offset syncs do not show whether it is too high; translate and follow set offsets that are more precise than a checkpoint: use --records to confirm it"
	case o.mayBeRight() && !o.predatesRewind && restartsCoarser:
		return "up to 3.7.0 this is normal after a restart, which makes checkpoints less precise; since 3.7.1 it indicates a rewind or a commit by another client: pass --mm2-version to decide"
	case o.pastEnd():
		return fmt.Sprintf("it is beyond the log end offset of the target topic (%d), so no consumer on %s committed it: it is left over from an earlier checkpoint that was too high, or from a target topic that was longer", o.end, f.Target)
	case o.mayBeRight():
		return "the offset syncs do not show whether it is too high: after a rewind, a checkpoint may be less precise than the previous one"
	case consumes:
		return fmt.Sprintf("the group is consuming on %s, so its lower translated offset is the correct one", f.Source)
	case o.predatesRewind:
		return fmt.Sprintf("its committed offset corresponds to at most %d on %s. Use --observe to see whether the group is consuming from there", o.upperBound, f.Target)
	}
	return fmt.Sprintf("committed offset %d on %s corresponds to at most %d on %s. Either it follows a drill or a rewind on %s (and records are skipped on %s), or the group has failed over to %s (and %d is correct). Use --observe to see whether the group is still consuming on %s", o.sourceOffset, f.Source, o.upperBound, f.Target, f.Source, f.Target, f.Target, o.targetOffset, f.Source)
}

// otherWriterHint names the checkpoints topic of another flow into the target, which may have committed the offset. That takes a topic
// that keeps its name, because the offsets of two flows are otherwise for different topics.
func otherWriterHint(row flow.GroupPartition) string {
	if row.TargetTopicName != row.Topic || row.WasConsumedOnTarget() {
		return ""
	}
	return flow.CachePerFlow(row.Flow, "other checkpoints topic", func(f *flow.Flow) string {
		suffix := strings.TrimPrefix(f.CheckpointsTopic, f.Source)
		for _, topic := range f.Dst.Topics().ValueOr(nil) {
			if alias, found := strings.CutSuffix(topic.Name, suffix); found && alias != f.Source && alias != f.Target {
				return fmt.Sprintf("; %s also has %s, so a second flow may be committing offsets for this group (MM2D-312)", f.Target, topic.Name)
			}
		}
		return ""
	})
}

// fixOffsetTooHigh returns alternative fixes for a target offset that is too high. Setting an exact offset is not offered if the checkpoint
// predates a rewind on the source, because MirrorMaker 2 would raise the offset to that checkpoint again.
func fixOffsetTooHigh(x check.MergedFinding) []repair.Fix {
	rows := x.GroupPartitions()
	var fixes []repair.Fix
	if slices.ContainsFunc(rows, mayHaveFailedOver) {
		fixes = append(fixes, failBack(x.Flow, rows))
	}
	above := slices.DeleteFunc(slices.Clone(rows), func(row flow.GroupPartition) bool { o, _ := compareOffsets(row); return o.predatesRewind })
	if len(above) > 0 {
		fixes = append(fixes, setExactly(x.Flow, above))
	}
	return append(fixes, repair.DeleteTargetOffsetsFix(x.Flow, rows))
}

// mayHaveFailedOver reports whether the group may have consumed on the target, in a failover or drill, so that only the target has its progress.
func mayHaveFailedOver(row flow.GroupPartition) bool {
	o, _ := compareOffsets(row)
	_, consumes := row.PreviousSourceOffset()
	return !consumes && !o.pastEnd() && o.targetOffset > o.upperBound && row.IsIdleOnSource()
}

func failBack(f *flow.Flow, rows []flow.GroupPartition) repair.Fix {
	fix := repair.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf("Only if the group really processed those records on %s (a failover, not a drill): advance its offsets on %s to match, before it runs on that cluster again.", f.Target, f.Source)}
	done := map[string]bool{}
	for _, row := range rows {
		if done[row.Group] {
			continue
		}
		done[row.Group] = true
		fix.Steps = append(fix.Steps, repair.ManualStep{Text: "review the plan; nothing is written", Command: repair.TranslateCommand(f, "--group", flow.QuotePattern(row.Group), "--reverse", "")})
	}
	return fix
}

// setExactly returns a fix that rewinds the target offsets to the exact values found by comparing records.
func setExactly(f *flow.Flow, rows []flow.GroupPartition) repair.Fix {
	fix := repair.Fix{Mode: mm2.ModeKafka, Text: fmt.Sprintf("After a drill, or a rewind on %s: rewind the group on %s to the exact offset, while it is empty there. A journal saves the previous offset.", f.Source, f.Target)}
	fix.Steps = repair.SetExactOffsetsSteps(f, rows, "--allow-rewind")
	return fix
}
