package follow

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// This file notices that a group was deleted, or has expired. follow must not undo that.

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

// pollOf returns what this round has noticed of a group. The opposite flow's checkpoints count only the first time.
func (f *Follower) pollOf(g *group) standing.Poll {
	poll := standing.Poll{IsKnownOnlyByCheckpoints: f.checkpointedOnTarget[g.id] && len(g.translations) == 0}
	poll.WasFollowedFromTarget = f.takeOrigin(g)
	delete(f.checkpointedOnTarget, g.id)
	for _, o := range g.source {
		if before := g.translationFor(o.Topic, o.Partition); before != nil && before.commit() != o.Offset {
			poll.ChangedTopics = append(poll.ChangedTopics, o.Topic)
		}
	}
	return poll
}

// forgetTraces is for a group without offsets on either cluster, whose id is free for a new group.
func (f *Follower) forgetTraces(g *group) {
	f.takeOrigin(g)
	g.memory, g.usedOnTarget = standing.Memory{}, false
}

// isGuardedByMemory reports whether the group's residence remembers on which cluster of a two-way pair it has run.
func (f *Follower) isGuardedByMemory(g *group) bool { return f.isTwoWay && g.targetID == g.id }

// observeDeletion must precede observe, which replaces the previous offsets.
func (f *Follower) observeDeletion(g *group, target []wire.CommittedOffset) {
	if f.isGuardedByMemory(g) {
		g.hasFailedOver = g.hasFailedOver && len(target) > 0
		return
	}
	wasDeleted := func(t translation) bool {
		_, had := findCommitted(g.target, t.TargetTopic, t.Partition)
		_, has := findCommitted(target, t.TargetTopic, t.Partition)
		isFromStateFile := g.firstSeen.IsZero() && t.Target >= 0
		return (had || isFromStateFile) && !has
	}
	mayHaveMoved := g.usedOnTarget || g.isStopped
	g.hasFailedOver = g.hasFailedOver || mayHaveMoved && slices.ContainsFunc(g.translations, wasDeleted)
}

func deletedOnTargetStatus(v *flow.Flow) GroupStatus {
	because := fmt.Sprintf("it may have lived on %s and been deleted or expired there, so its offsets on %s are not written back",
		v.Target, v.Source)
	fix := fmt.Sprintf("%s; only if its home was %s, delete it on %s too", declareHomeHint, v.Target, v.Source)
	return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, fix}
}

func (f *Follower) deletedAfterMoveStatus(g *group, state State) GroupStatus {
	deletion := gate.Advise("delete it on the source too", f.gateFacts(), gate.OnGroups(gate.Delete, f.source.base.Alias, g.id)...)
	return GroupStatus{
		State:  state,
		Reason: "it was last used on the target, and has been deleted or has expired there, so it is not recreated",
		Fix:    "if it has moved, " + deletion + "; after a drill, mm2doctor translate --apply recreates it",
	}
}

// vanishedGroupNotes names the groups that the source has lost in this round, and whose standby is thus left ahead.
func (f *Follower) vanishedGroupNotes(now time.Time) (notes []GroupStatus) {
	for _, g := range f.sortedGroups() {
		if g.seenDeletedAt.Equal(now) && g.isWritten() && len(g.target) > 0 {
			notes = append(notes, GroupStatus{Reason: fmt.Sprintf("group %s has no offsets on %s any more, and keeps those on %s; "+
				"if it is to start again from the beginning, delete it there too", g.id, f.source.base.Alias, f.target.base.Alias)})
		}
	}
	return notes
}
