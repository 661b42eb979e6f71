package follow

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// A group that is deleted at home, or expires there, keeps its offsets on the other cluster and looks new. If they were
// written back, its consumers would skip the records that they were meant to read again. This file tells the two apart.

// groupsCheckpointedBy returns the groups that have had offsets on the flow's source. The flow may be nil.
func groupsCheckpointedBy(v *flow.Flow) map[string]bool {
	groups := map[string]bool{}
	if v != nil {
		for _, c := range v.CheckpointSummary.OrZero().Newest {
			groups[c.Group] = true
		}
	}
	return groups
}

// rememberTraces keeps what a two-way pair shows of a group's home, since a deletion erases that.
func (f *Follower) rememberTraces(g *group) {
	assigned := residence.AssignedHome(f.pair, g.id)
	// A standby's offsets are checkpointed too, so a checkpoint counts only if follow knows nothing else of the group.
	hasLeftOnlyCheckpoints := f.checkpointedOnTarget[g.id] && len(g.target) == 0 && len(g.translations) == 0
	delete(f.checkpointedOnTarget, g.id)
	switch {
	case assigned == residence.OnSource:
		g.mayLiveOnTarget = false
	case assigned == residence.OnTarget, f.pair.Dst.GroupHasConsumed(g.id), hasLeftOnlyCheckpoints && len(g.source) > 0:
		g.mayLiveOnTarget = true
	}
	g.hasOwnersCommit = g.hasOwnersCommit || len(g.target) == 0 && g.hasMovedInTopicOfSource(f.pair)
}

// hasMovedInTopicOfSource ignores remote topics, in which MirrorMaker 2 may still sync the offsets of a deleted group.
func (g *group) hasMovedInTopicOfSource(v *flow.Flow) bool {
	return slices.ContainsFunc(g.source, func(o wire.CommittedOffset) bool {
		before := g.translationFor(o.Topic, o.Partition)
		return before != nil && before.commit() != o.Offset && !v.IsReplicatedFromTarget(o.Topic)
	})
}

// forgetTraces is for a group without offsets on either cluster, whose id is free for a new group.
func (g *group) forgetTraces() {
	g.mayLiveOnTarget, g.hasOwnersCommit, g.usedOnTarget = false, false, false
}

// observeDeletion must precede observe, which replaces the previous offsets.
func (f *Follower) observeDeletion(g *group, target []wire.CommittedOffset) {
	if isGuardedByRole := f.isTwoWay && g.targetID == g.id; isGuardedByRole {
		g.hasFailedOver = g.hasFailedOver && len(target) > 0
		return
	}
	wasDeleted := func(t translation) bool {
		_, had := findCommitted(g.target, t.TargetTopic, t.Partition)
		_, has := findCommitted(target, t.TargetTopic, t.Partition)
		isFromStateFile := g.firstSeen.IsZero() && t.Target >= 0
		return (had || isFromStateFile) && !has
	}
	g.hasFailedOver = g.hasFailedOver || g.usedOnTarget && slices.ContainsFunc(g.translations, wasDeleted)
}

// assignOneWayRoles keeps a group from being recreated on a target to which cutover has moved it.
func (f *Follower) assignOneWayRoles(now time.Time) {
	var absent []*group
	for _, g := range f.dueGroups(now) {
		g.role = followed
		if len(g.target) == 0 && !g.isExcluded {
			absent = append(absent, g)
		}
	}
	if len(absent) == 0 || f.config.AddMoves == nil {
		return
	}
	moves := f.viewOfPair(absent, now).Moves
	for _, g := range absent {
		if moves.IsOnTarget(g.id) {
			g.role = deletedAfterMove
		}
	}
}

func deletedOnTargetStatus(v *flow.Flow) GroupStatus {
	because := fmt.Sprintf("it may have lived on %s and been deleted or expired there, so its offsets on %s are not written back",
		v.Target, v.Source)
	fix := fmt.Sprintf("%s; only if its home was %s, delete it on %s too", declareHomeHint, v.Target, v.Source)
	return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, fix}
}

func deletedAfterMoveStatus(state State) GroupStatus {
	return GroupStatus{
		State:  state,
		Reason: "it was last used on the target, and has been deleted or has expired there, so it is not recreated",
		Fix:    "if it has moved, delete it on the source too; after a drill, mm2doctor translate --apply recreates it",
	}
}
