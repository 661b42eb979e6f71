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
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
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
	if !hasOffset || offsetbounds.StartsAtLogStart(row) || !hasCheckpoint && !isPastItsRecords(row) {
		return nil
	}
	isAbove := offset > checkpoint.Downstream
	if !isAbove && !predatesRewind(row, offset, checkpoint) {
		return nil
	}
	if !isOffsetFrozen(row) || standing.RowOf(row).Progress == standing.Moved {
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
	p.isAtHome = p.isConsumingOnSource || standing.GroupOf(row.Flow, row.Group).IsSurelyOnSource()
	return p
}

// isPastItsRecords takes a group without a checkpoint, and reports whether its target offset is sure to be too high all the same.
func isPastItsRecords(row flow.GroupPartition) bool {
	failover, offset := outcome.Predict(row), row.TargetOffset().OrZero()
	return failover.Outcome == finding.OutcomeSkipsRecords && failover.Obstacle == nil && offset > maxExactTargetOffset(row, offset)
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
	failover := outcome.Predict(row)
	if failover.Obstacle != nil {
		// The group would skip records, but they lie far below its target offset. They do not show that it consumed on
		// the target, as in a failover drill, and have their own finding (MM2D-404).
		return bound
	}
	maySkip := failover.Outcome == finding.OutcomeSkipsRecords || standing.RowOf(row).Progress == standing.MayHaveMoved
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
	isAtHome            bool // on the source, so that no failover explains the offset
}

// isBeyondLogEnd reports whether the target offset is beyond the log end, where no consumer can have committed it.
func (p offsetAhead) isBeyondLogEnd() bool { return p.offset > p.logEnd }

// mayBeRight reports whether the target offset may be correct although it is above the checkpoint. It may come from an
// earlier, higher checkpoint: checkpoints can decrease when the checkpoint task evicts old offset syncs from memory.
func (p offsetAhead) mayBeRight() bool { return p.offset <= p.exactAtMost && !p.isBeyondLogEnd() }

// mayHaveFailedOver reports whether the group may have consumed on the target, so that only the target has its progress.
func (p offsetAhead) mayHaveFailedOver() bool {
	return p.offset > p.exactAtMost && !p.isBeyondLogEnd() && !p.isAtHome && p.row.IsIdleOnSource()
}

func (p offsetAhead) Finding() *finding.Finding {
	switch {
	case p.mayBeRight():
		return &finding.Finding{Severity: finding.Info, Kind: check.KindHarmless}
	case p.isConsumingOnSource && !p.isBeyondLogEnd(), outcome.SkipsAtHome(p.row), !p.row.Checkpoint().Known():
		return &finding.Finding{Severity: finding.Error}
	}
	return &finding.Finding{Severity: finding.Warning}
}

func (p offsetAhead) Describe(fd *finding.Finding) {
	row, f, checkpoint := p.row, p.row.Flow, p.row.Checkpoint().OrZero()
	fd.Observed = finding.NamedValues{{Name: "T", Value: p.offset}}
	if row.Checkpoint().Known() {
		fd.AddEvidence("C", f.Model.FormatCheckpoint(checkpoint))
	}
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

	fd.Cause = p.describeOffset() + ". MirrorMaker 2 never lowers it. " + p.likelyReason() + otherWriterHint(row)

	skips := "A consumer that fails over skips %s %s offsets."
	if !p.isAtHome {
		skips = "If the committed offset on " + f.Source + " is correct, a consumer that fails over skips %s %s offsets."
	}
	switch {
	case p.mayBeRight():
		fd.Consequence = ""
	case p.offset > p.exactAtMost && offsetbounds.MayPassOnlyCompacted(row):
		fd.Consequence = fmt.Sprintf(skips, "whatever compaction has left of at least", finding.FormatCount(p.offset-p.exactAtMost))
	case p.offset > p.exactAtMost:
		fd.Consequence = fmt.Sprintf(skips, "at least", finding.FormatCount(p.offset-p.exactAtMost))
	default:
		fd.Consequence = fmt.Sprintf(skips, "up to", finding.FormatCount(p.offset-checkpoint.Downstream))
	}
}

func (p offsetAhead) describeOffset() string {
	row := p.row
	has := fmt.Sprintf("%s has offset %d for %s-%d on %s", row.Group, p.offset, row.Topic, row.Part, row.Flow.Target)
	switch {
	case p.isBeyondLogEnd():
		return fmt.Sprintf("%s, beyond the log end offset %d", has, p.logEnd)
	case p.offset > p.exactAtMost && (p.isAtHome || !row.Checkpoint().Known()):
		return fmt.Sprintf("%s, but belongs at %d or below", has, p.exactAtMost)
	case p.predatesRewind:
		return has
	}
	return fmt.Sprintf("%s, but its checkpoint is only %d", has, row.Checkpoint().OrZero().Downstream)
}

// likelyReason says where the offset may come from. If it may be correct, the text says when.
func (p offsetAhead) likelyReason() string {
	row, f := p.row, p.row.Flow
	isOwnCommit := standing.RowOf(row).WasConsumedOnTarget() && !p.isBeyondLogEnd()
	switch {
	case isOwnCommit && p.isAtHome:
		return "Its own consumers committed it there, as after a failback or a drill"
	case standing.RowOf(row).Progress == standing.MayHaveMoved && (isOwnCommit || !p.mayBeRight()), row.HasRunOnTarget() && !row.Checkpoint().Known() && !p.isAtHome:
		return fmt.Sprintf("If it has moved to %s, the offset is right; after a drill, it skips records", f.Target)
	case p.predatesRewind:
		return fmt.Sprintf("The group was rewound on %s from at least %d to %d", f.Source, row.Checkpoint().OrZero().Upstream, row.SourceOffset().OrZero())
	case p.mayBeRight():
		return p.whyItMayBeRight()
	case offsetbounds.MayBeCopiedFromSource(row):
		return "It was probably copied from " + f.Source + " without translation"
	case p.isBeyondLogEnd():
		return "It was set by hand, or is left over from a wrong checkpoint or a longer target topic"
	case hasFreshCommitWithoutMembers(row):
		return "It is new, so a consumer that uses assign() may also run on " + f.Target
	case p.isAtHome:
		return "The group was rewound on " + f.Source + ", or a drill or a tool set the offset"
	}
	return "It is correct only if the group has failed over; --observe 1m may show that"
}

func (p offsetAhead) whyItMayBeRight() string {
	row, f := p.row, p.row.Flow
	generations := f.PossibleReleases().TranslationGenerations
	switch {
	case offsetbounds.MayBeSettled(row) && outcome.Predict(row).Outcome == finding.OutcomeUnknown:
		return "It may come from translate or follow; --records shows whether it is too high"
	case generations.Has(mm2.Gen341) || generations.Has(mm2.Gen352):
		return "Up to 3.7.0, that is normal after a restart; --mm2-version gives the release"
	}
	return "The offset syncs do not show that it is too high"
}

var otherWriterCache flow.Cache[string]

// otherWriterHint returns text that names the checkpoints topic of another flow into the target, which may have
// committed the offset, or "". This is possible only if the topic keeps its name on the target. Otherwise each flow
// commits offsets for topics with its own prefix.
func otherWriterHint(row flow.GroupPartition) string {
	if row.TargetTopicName != row.Topic || standing.RowOf(row).WasConsumedOnTarget() {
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

// FixesAllGroups is true because one translate command takes any number of groups.
func (offsetAhead) FixesAllGroups() bool { return true }

// Fixes returns alternatives. Setting an exact offset is not offered if the checkpoint predates a rewind on the source,
// because MirrorMaker 2 would raise the offset to that checkpoint again.
func (offsetAhead) Fixes(m check.MergedFinding) (fixes []repair.Fix) {
	problems := check.ProblemsOfType[offsetAhead](m)
	if slices.ContainsFunc(problems, offsetAhead.keepsItsCheckpoint) {
		return repair.CatchUpOrRewindFixes(m.Flow, m.GroupPartitions())
	}
	var aboveCheckpoint []flow.GroupPartition
	for _, p := range problems {
		if !p.predatesRewind {
			aboveCheckpoint = append(aboveCheckpoint, p.row)
		}
	}
	switch groups := groupsOf(aboveCheckpoint); {
	case len(groups) == 1 && slices.ContainsFunc(aboveCheckpoint, hasFreshCommitWithoutMembers):
		fixes = append(fixes, stopAndRewindFix(m.Flow, m.Flow.PartitionsOfGroup(groups[0]), anyClientOf(groups[0]), ""))
	case len(groups) > 0:
		fixes = append(fixes, repair.RewindFix(m.Flow, aboveCheckpoint))
	}
	// The rewind comes first: chosen wrongly, it causes duplicates, whereas this one skips records.
	if slices.ContainsFunc(problems, offsetAhead.mayHaveFailedOver) {
		fixes = append(fixes, failBackFix(m.Flow, m.GroupPartitions()))
	}
	fixes = append(fixes, repair.DeleteTargetOffsetsFix(m.Flow, m.GroupPartitions()))
	return repair.WithHomeFirst(m.GroupPartitions(), fixes)
}

// keepsItsCheckpoint reports whether the group was rewound below every offset sync, so that no new checkpoint replaces the old one.
func (p offsetAhead) keepsItsCheckpoint() bool {
	translation, _, _ := p.row.SimulateTranslation(p.row.SourceOffset().OrZero())
	return p.predatesRewind && translation.Known && translation.Untranslatable
}
