package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// syncEffect is what group offset sync does to a planned offset. MirrorMaker 2 periodically commits its latest
// checkpoints to an empty group if they are higher than the group's offsets. If it cannot describe the group, it
// commits lower ones too. The mildest effect comes first.
type syncEffect int

const (
	noCheckpoint            syncEffect = iota // MirrorMaker 2 has nothing to commit
	onlyAdvanced                              // the offset is only advanced as the group progresses
	blockedByNegativeOffset                   // a negative offset blocks the sync of the whole group
	effectUnknown                             // the checkpoint or MirrorMaker 2's version is unknown
	raisedByNextCheckpoint                    // MirrorMaker 2 translates the same commit to a higher offset
	overwritten                               // the current checkpoint will replace the offset
	overwrittenAndSkips                       // the same, and that checkpoint skips records
)

// status returns the value of a group's Persistence.Status that stands for the effect.
func (e syncEffect) status() string {
	switch e {
	case noCheckpoint:
		return plan.StatusHolds
	case onlyAdvanced, blockedByNegativeOffset:
		return plan.StatusRaised
	case effectUnknown:
		return plan.StatusUnknown
	}
	return plan.StatusOverwritten
}

// syncOutlook is the worst effect on any of a group's offsets, given that group offset sync is enabled.
type syncOutlook struct {
	effect  syncEffect
	example *rowDraft // the first row that is overwritten, or the last one with a milder effect
	// wouldRecur is set if MirrorMaker 2 would write a wrong checkpoint again after that was deleted.
	wouldRecur bool
}

// syncOutlookOf predicts what group offset sync will do to each accepted offset of g, and returns the worst effect.
func (d *Draft) syncOutlookOf(g *groupDraft) (outlook syncOutlook) {
	commitsLower := tristate.No
	if kind := kafka.GroupType(g.group.TargetType); kind != "" {
		commitsLower = d.groupSyncFlow.CannotDescribeGroupType(kind)
	}

	for _, x := range g.rows {
		if !x.row.HasAcceptedOffset() {
			continue
		}
		effect := x.syncEffect(commitsLower)
		if effect > outlook.effect || effect == outlook.effect && effect < overwritten {
			outlook.effect, outlook.example = effect, x
		}
		outlook.wouldRecur = outlook.wouldRecur || effect == overwrittenAndSkips && x.isTranslatedHigherByMM2()
	}

	// The offset syncs of a recreated topic are deleted with the checkpoints, and MirrorMaker 2's translation with them.
	outlook.wouldRecur = outlook.wouldRecur && !d.hasRecreatedTopic(g)
	if d.hasBlockingNegativeOffset(g) {
		outlook.effect = max(outlook.effect, blockedByNegativeOffset)
	}
	return outlook
}

// syncEffect predicts what group offset sync will do to x, one group's planned offset in one partition. commitsLower
// says whether MirrorMaker 2 commits a checkpoint even if it is below the group's offset.
func (x *rowDraft) syncEffect(commitsLower tristate.Value) syncEffect {
	checkpoint, exists := x.checkpoint.Value()
	isHigher := exists && checkpoint.Downstream > *x.row.TargetOffset
	isLower := exists && checkpoint.Downstream < *x.row.TargetOffset
	switch {
	case x.checkpoint.Unknown():
		return effectUnknown
	case isHigher && x.leadsToSameRecord(checkpoint.Downstream):
		return onlyAdvanced
	case isHigher && x.isWrongCheckpoint(checkpoint):
		return overwrittenAndSkips
	case isHigher, isLower && commitsLower == tristate.Yes:
		return overwritten
	case x.isTranslatedHigherByMM2():
		return raisedByNextCheckpoint
	case isLower && commitsLower == tristate.Unknown:
		return effectUnknown
	case exists:
		return onlyAdvanced
	}
	return noCheckpoint
}

// leadsToSameRecord reports whether no replicated record lies between the planned offset and a higher one. The counts
// are by the group's own translation, so they say nothing about an offset from a file.
func (x *rowDraft) leadsToSameRecord(higher int64) bool {
	return x.row.Basis != plan.ByFile && plan.SkipsNothing(x.counts, higher)
}

// isWrongCheckpoint reports whether the group is known to skip records if it starts at checkpoint c. It is false for
// the checkpoint of a later source commit than x's, which may rightly be higher.
func (x *rowDraft) isWrongCheckpoint(c *snapshot.Checkpoint) bool {
	r := x.row
	return r.SourceCommit != nil && c.Upstream <= r.SourceCommit.Offset && r.IsKnownToSkipAt(c.Downstream, x.counts)
}

// isTranslatedHigherByMM2 reports whether MirrorMaker 2 would translate the commit to an offset above the planned one,
// and records may lie between the two.
func (x *rowDraft) isTranslatedHigherByMM2() bool {
	own := x.row.MM2Offset
	return own != nil && *own > *x.row.TargetOffset && !x.leadsToSameRecord(*own)
}

// hasBlockingNegativeOffset reports whether the target group has a negative offset that breaks group offset sync. Up to
// 3.5.1 it causes an exception in every interval, and stays cached until a restart (KAFKA-15607).
func (d *Draft) hasBlockingNegativeOffset(g *groupDraft) bool {
	v := d.groupSyncFlow.PossibleReleases().Version
	if g.target == nil || !v.IsZero() && !v.Before(3, 5, 2) {
		return false
	}
	return slices.ContainsFunc(g.target.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return o.Offset < 0 })
}
