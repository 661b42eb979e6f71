package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Memory keeps what a two-way pair has shown of a group's home. A group that is deleted at home, or expires there, keeps its
// offsets on the other cluster and looks new. If they were written back, its consumers would skip the records that they
// were meant to read again.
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
	}
	// In remote topics, MirrorMaker 2 may still sync the offsets of a deleted group.
	isTopicOfSource := func(topic string) bool { return !f.IsReplicatedFromTarget(topic) }
	m.hasOwnersCommit = m.hasOwnersCommit || isOnlyOnSource && slices.ContainsFunc(poll.ChangedTopics, isTopicOfSource)
}
