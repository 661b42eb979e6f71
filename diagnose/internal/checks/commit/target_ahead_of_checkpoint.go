package commit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var aheadOfCheckpoint = check.Check{
	Code:          codes.TargetAheadOfCheckpoint,
	Granularity:   finding.PerGroupPartition,
	SplitBy:       finding.PerGroup,
	RequiredFacts: commitFacts | finding.PartitionSyncs,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findOffsetAhead)

// findOffsetAhead reports a target offset that is above the checkpoint, or too high after the group was rewound on the
// source. It stays there, because MirrorMaker 2 never lowers the offset of an empty group.
func findOffsetAhead(row flow.GroupPartition) check.Problem {
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	offset, hasOffset := row.TargetOffset().Value()
	if !hasCheckpoint || !hasOffset || offsetbounds.StartsAtLogStart(row) {
		return nil
	}
	isAbove := offset > checkpoint.Downstream
	if !isAbove && !predatesRewind(row, offset, checkpoint) {
		return nil
	}
	if !isOffsetFrozen(row) || residence.HasMoved(row) {
		return nil
	}
	p := offsetAhead{
		row:            row,
		offset:         offset,
		exactAtMost:    maxExactTargetOffset(row, offset),
		logEnd:         flow.UnboundedOffset,
		predatesRewind: !isAbove,
	}
	if end, ok := row.TargetLogEndOffset(); ok {
		p.logEnd = end
	}
	isExplained := offsetbounds.IsTargetOffsetConfirmed(row) || p.mayBeRight() && offsetbounds.KeepsUp(row)
	if isExplained && outcome.Predict(row).Outcome == finding.OutcomeResumes {
		return nil // follow commits exact offsets, which lie above the checkpoints
	}
	if offsetbounds.IsTargetOffsetProved(row) && !p.isBeyondLogEnd() && outcome.Predict(row).Outcome != finding.OutcomeSkipsRecords {
		return nil // translate and cutover do too, and the checkpoint would cause more duplicates
	}
	_, p.isConsumingOnSource = row.PreviousSourceOffset()
	return p
}

// predatesRewind reports whether the group was rewound on the source after the checkpoint, and the target offset does
// not reflect that. A source offset below the checkpoint's proves the rewind, because mm2doctor read the checkpoint
// first. Up to 3.7.0, MirrorMaker 2 may be unable to translate the rewound offset (MM2D-206).
func predatesRewind(row flow.GroupPartition, targetOffset int64, checkpoint snapshot.Checkpoint) bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || sourceOffset >= checkpoint.Upstream {
		return false
	}
	translated, known := row.NextTranslation(sourceOffset)
	return !known || targetOffset > translated
}

// maxExactTargetOffset returns the highest target offset that can correspond to the group's source offset, according to
// the offset syncs and, if available, a comparison of records.
func maxExactTargetOffset(row flow.GroupPartition, targetOffset int64) int64 {
	bound := int64(flow.UnboundedOffset)
	if sourceOffset, ok := row.SourceOffset().Value(); ok {
		if translation, state, _ := row.SimulateTranslation(sourceOffset); state == snapshot.Known {
			bound = translation.MaxTargetOffset
		}
	}
	if outcome.IsExcusedByCompaction(row) {
		return max(bound, targetOffset)
	}
	if offsetbounds.RecordComparison(row) == nil {
		return bound
	}
	failover := outcome.Predict(row)
	if failover.Obstacle != nil {
		// The group would skip records, but they lie far below its target offset. They do not show that it consumed on
		// the target, as in a failover drill, and have their own finding (MM2D-404).
		return bound
	}
	maySkip := failover.Outcome == finding.OutcomeSkipsRecords || residence.MayHaveMoved(row)
	if maySkip && failover.Skipped != nil && failover.Skipped.Min > 0 {
		bound = min(bound, targetOffset-failover.Skipped.Min)
	}
	return bound
}

// isOffsetFrozen reports whether nothing will lower the group's target offset. The group must have no members on the
// target, and be of a type that MirrorMaker 2 can describe: for other types, MirrorMaker 2 commits its checkpoint even
// if that is lower (MM2D-316).
func isOffsetFrozen(row flow.GroupPartition) bool {
	g, exists := row.TargetGroup().Value()
	groupType, _ := g.EffectiveType()
	return exists && !g.State.OrZero().Active() && row.Flow.CannotDescribeGroupType(groupType) != tristate.Yes
}

// offsetAhead is a committed offset on the target that is above the checkpoint, or that was translated before the group
// was rewound on the source.
type offsetAhead struct {
	row                 flow.GroupPartition
	offset              int64 // committed on the target
	exactAtMost         int64
	logEnd              int64 // on the target
	predatesRewind      bool
	isConsumingOnSource bool
}

// isBeyondLogEnd reports whether the target offset is beyond the log end, where no consumer can have committed it.
func (p offsetAhead) isBeyondLogEnd() bool { return p.offset > p.logEnd }

// mayBeRight reports whether the target offset may be correct although it is above the checkpoint. It may come from an
// earlier, higher checkpoint: checkpoints can decrease when the checkpoint task evicts old offset syncs from memory.
func (p offsetAhead) mayBeRight() bool { return p.offset <= p.exactAtMost && !p.isBeyondLogEnd() }

// mayHaveFailedOver reports whether the group may have consumed on the target, so that only the target has its progress.
func (p offsetAhead) mayHaveFailedOver() bool {
	return p.offset > p.exactAtMost && !p.isBeyondLogEnd() && !p.isConsumingOnSource && p.row.IsIdleOnSource()
}

func (p offsetAhead) Finding() *finding.Finding {
	switch {
	case p.mayBeRight():
		return &finding.Finding{Severity: finding.Info, Kind: check.KindHarmless}
	case p.isConsumingOnSource && !p.isBeyondLogEnd():
		return &finding.Finding{Severity: finding.Error}
	}
	return &finding.Finding{Severity: finding.Warning}
}

func (p offsetAhead) Describe(fd *finding.Finding) {
	row, f, checkpoint := p.row, p.row.Flow, p.row.Checkpoint().OrZero()
	fd.Observed = finding.NamedValues{{Name: "T", Value: p.offset}, {Name: "C", Value: f.Model.FormatCheckpoint(checkpoint)}}
	if offset, ok := row.SourceOffset().Value(); ok {
		fd.AddEvidence("U", offset)
	}
	if before, hasChanged := row.PreviousSourceOffset(); hasChanged {
		fd.AddEvidence("U before", before)
	}
	fd.ConfirmCommands = []finding.SuggestedCommand{
		repair.DescribeGroupCommand(f.Dst, row.Group),
		repair.ConsumeCheckpointsCommand(f),
		repair.DescribeGroupCommand(f.Src, row.Group),
	}

	fd.Cause = fmt.Sprintf("the group's offset on %s is %d, although its checkpoint is only "+
		"%d", f.Target, p.offset, checkpoint.Downstream)
	if p.predatesRewind {
		fd.Cause = fmt.Sprintf("the group was rewound on %s from at least %d to %d. Its offset on %s (%d) still "+
			"reflects the "+
			"earlier checkpoint", f.Source, checkpoint.Upstream, row.SourceOffset().OrZero(), f.Target, p.offset)
	}
	fd.Cause += ", and MirrorMaker 2 never lowers an offset. " + p.likelyReason() +
		otherWriterHint(row)

	const skips = "If the committed offset on %s is correct, a consumer that fails over skips %s %s offsets."
	switch {
	case p.mayBeRight():
		fd.Consequence = ""
	case p.offset > p.exactAtMost && offsetbounds.MayPassOnlyCompacted(row):
		fd.Consequence = fmt.Sprintf(skips, f.Source, "whatever compaction has left of at least", finding.FormatCount(p.offset-p.exactAtMost))
	case p.offset > p.exactAtMost:
		fd.Consequence = fmt.Sprintf(skips, f.Source, "at least", finding.FormatCount(p.offset-p.exactAtMost))
	default:
		fd.Consequence = fmt.Sprintf(skips, f.Source, "up to", finding.FormatCount(p.offset-checkpoint.Downstream))
	}
}

// likelyReason returns text that explains why the target offset is above the checkpoint. If two explanations are
// possible, the text says how to tell them apart.
func (p offsetAhead) likelyReason() string {
	row, f := p.row, p.row.Flow
	isOwnCommit := residence.WasConsumedOnTarget(row) && !p.isBeyondLogEnd()
	switch {
	case isOwnCommit && (p.isConsumingOnSource || f.Src.GroupHasMembers(row.Group)):
		return fmt.Sprintf("The group's own consumers committed the higher offset. The group now runs on %s, as "+
			"after a failback or a drill. Unless its progress on %s was translated back, it consumes those records "+
			"again", f.Source, f.Target)
	case isOwnCommit && residence.MayHaveMoved(row):
		return fmt.Sprintf("The group's own consumers committed the higher offset, and the group is idle on %s. If "+
			"it has moved to %s, %d is correct. If that was a drill, a failover skips what the drill consumed",
			f.Source, f.Target, p.offset)
	case residence.MayHaveMoved(row) && !p.mayBeRight():
		return fmt.Sprintf("The group's own consumers may have committed the higher offset, and the group is idle on %s. If "+
			"it has moved to %s, %d is correct. If that was a drill, a failover skips what the drill consumed",
			f.Source, f.Target, p.offset)
	case p.mayBeRight():
		return p.whyItMayBeRight()
	case offsetbounds.MayBeCopiedFromSource(row):
		return fmt.Sprintf("The offset is beyond the log end offset of the target topic (%d), but fits the log on %s. It "+
			"was probably copied from there without translation, unless the target topic was once longer", p.logEnd, f.Source)
	case p.isBeyondLogEnd():
		return fmt.Sprintf("The offset is beyond the log end offset of the target topic (%d), so no consumer on %s "+
			"committed it. It is left over from an earlier checkpoint that was too high, or from a target topic that "+
			"was longer", p.logEnd, f.Target)
	case p.isConsumingOnSource:
		return fmt.Sprintf("The group is consuming on %s, so a failover does not explain its offset on %s. That "+
			"offset is too high", f.Source, f.Target)
	case p.predatesRewind:
		return fmt.Sprintf("The group's source offset corresponds to at most %d on %s. Run diagnose with --observe 1m "+
			"to see whether "+
			"the group is consuming from that source offset", p.exactAtMost, f.Target)
	}
	return fmt.Sprintf("The group's offset on %[2]s (%[1]d) corresponds to at most offset %[3]d on %[4]s. If "+
		"offset %[5]d was committed in a drill, or before the group was rewound on %[2]s, a failover skips "+
		"records. If the group has failed over to %[4]s, %[5]d is "+
		"correct. Run diagnose with --observe 1m to see whether the group is still consuming on %[2]s",
		row.SourceOffset().OrZero(), f.Source, p.exactAtMost, f.Target, p.offset)
}

func (p offsetAhead) whyItMayBeRight() string {
	row, f := p.row, p.row.Flow
	generations := f.PossibleReleases().TranslationGenerations
	canCompareRecords := !f.Model.IsFromPaste() && offsetbounds.RecordComparison(row) == nil
	switch {
	case p.predatesRewind:
	case canCompareRecords && outcome.Predict(row).Outcome == finding.OutcomeUnknown:
		return "The offset syncs do not show whether the offset is too high. It may come from mm2doctor translate or " +
			"follow, which are more precise than a checkpoint. Use --records to find out"
	case generations.Has(mm2.Gen341) || generations.Has(mm2.Gen352):
		return "Up to version 3.7.0, this is normal after a restart, which makes checkpoints less precise. Since " +
			"3.7.1, it indicates a rewind or a commit by another client. Pass --mm2-version to find out which applies"
	}
	return "The offset syncs do not show whether the offset is too high. After a rewind, a checkpoint may be less " +
		"precise than the previous one"
}

var otherWriterCache flow.Cache[string]

// otherWriterHint returns text that names the checkpoints topic of another flow into the target, which may have
// committed the offset, or "". This is possible only if the topic keeps its name on the target. Otherwise each flow
// commits offsets for topics with its own prefix.
func otherWriterHint(row flow.GroupPartition) string {
	if row.TargetTopicName != row.Topic || residence.WasConsumedOnTarget(row) {
		return ""
	}
	return otherWriterCache.PerFlow(row.Flow, func(f *flow.Flow) string {
		suffix := strings.TrimPrefix(f.CheckpointsTopic, f.Source)
		for _, topic := range f.Dst.Topics.OrZero() {
			if alias, found := strings.CutSuffix(topic.Name, suffix); found && alias != f.Source && alias != f.Target {
				return fmt.Sprintf(". Cluster %s also has %s, so a second flow may be committing offsets for this "+
					"group (MM2D-312)", f.Target, topic.Name)
			}
		}
		return ""
	})
}

// Fixes returns alternatives. Setting an exact offset is not offered if the checkpoint predates a rewind on the source,
// because MirrorMaker 2 would raise the offset to that checkpoint again.
func (offsetAhead) Fixes(m check.MergedFinding) (fixes []repair.Fix) {
	problems := check.ProblemsOfType[offsetAhead](m)
	var aboveCheckpoint []flow.GroupPartition
	for _, p := range problems {
		if !p.predatesRewind {
			aboveCheckpoint = append(aboveCheckpoint, p.row)
		}
	}
	if len(aboveCheckpoint) > 0 {
		fixes = append(fixes, rewindToExactOffsetsFix(m.Flow, aboveCheckpoint))
	}
	// The rewind comes first: chosen wrongly, it causes duplicates, whereas this one skips records.
	if slices.ContainsFunc(problems, offsetAhead.mayHaveFailedOver) {
		fixes = append(fixes, failBackFix(m.Flow, m.GroupPartitions()))
	}
	fixes = append(fixes, repair.DeleteTargetOffsetsFix(m.Flow, m.GroupPartitions()))
	return repair.WithHomeFirst(m.GroupPartitions(), fixes)
}
