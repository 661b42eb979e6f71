package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Memory keeps what a two-way pair has shown of a group's home. A group that is deleted at home, or expires there, keeps its
// offsets on the other cluster and looks new. If they were written back, its consumers would skip the records that they
// were meant to reprocess. A group without members or leader epochs looks as if it had moved, once it is tested on its standby.
type Memory struct {
	// MayLiveOnTarget outlasts the group on the target. It forbids writes there, and never allows one in the other direction.
	MayLiveOnTarget bool
	// hasOwnersCommit is set if a source offset has changed while the target had none that it could be a translation of.
	hasOwnersCommit bool
}

// Poll is what an observer has noticed of a group, and a snapshot does not hold.
type Poll struct {
	// IsKnownOnlyByCheckpoints is set if the opposite flow has checkpoints of a group that is new to the observer. For any
	// other group they show nothing, since a standby's offsets are checkpointed too.
	IsKnownOnlyByCheckpoints bool
	WasFollowedFromTarget    bool     // its offsets on the target were translated to the source, whoever had made them
	ChangedTopics            []string // those in which an offset on the source has changed
}

// Update adds what the flow and a poll show now.
func (m *Memory) Update(f *flow.Flow, group string, poll Poll) {
	isOnlyOnSource := len(offsetsOn(f.Dst, group)) == 0 && len(offsetsOn(f.Src, group)) > 0
	switch assigned := assignmentOf(f, group).Home; {
	case assigned == OnSource:
		m.MayLiveOnTarget = false
	case assigned == OnTarget, f.Dst.GroupHasConsumed(group), poll.IsKnownOnlyByCheckpoints && isOnlyOnSource:
		m.MayLiveOnTarget = true
	case poll.WasFollowedFromTarget, hasOwnersOffsetOnTarget(f, group):
		m.MayLiveOnTarget = true
	}
	// In remote topics, MirrorMaker 2 may still sync the offsets of a deleted group.
	isTopicOfSource := func(topic string) bool { return !f.IsReplicatedFromTarget(topic) }
	m.hasOwnersCommit = m.hasOwnersCommit || isOnlyOnSource && slices.ContainsFunc(poll.ChangedTopics, isTopicOfSource)
}

// hasOwnersOffsetOnTarget takes a group without an assigned home. MirrorMaker 2 never commits in the target's own topics,
// and follow only for a group that has had members on the source. So the first member there erases this evidence.
func hasOwnersOffsetOnTarget(f *flow.Flow, group string) bool {
	opposite := f.ReverseFlow()
	if opposite == nil || f.Src.GroupHasRun(group) || len(offsetsOn(f.Src, group)) == 0 {
		return false
	}
	isInTopicOfTarget := func(c snapshot.CommittedOffset) bool { return opposite.IsReplicatedTopic(c.Topic) }
	return slices.ContainsFunc(offsetsOn(f.Dst, group), isInTopicOfTarget)
}

// roleOfRememberedHome is never a standby. While no consumer has run on the source, the offsets may still show more than
// the memory, such as that the opposite flow follows the group and nothing is amiss.
func (o Observer) roleOfRememberedHome(f *flow.Flow, group string) TargetRole {
	if role := o.roleWithoutMembers(f, group); !role.IsStandby() && !f.Src.GroupHasConsumed(group) {
		return role
	}
	return PossibleFormerHome
}
