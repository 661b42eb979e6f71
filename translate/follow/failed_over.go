package follow

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// This file decides whether a group that was last used on the target is back on the source. A change of its source
// offsets does not show that. After a move, somebody may reset the old group to silence a lag alert, or a forgotten
// consumer may run there. Copying either would move production's offsets.

// homeEvidence is what says, apart from its commits, that the source is a group's home.
type homeEvidence int

const (
	homeUnknown    homeEvidence = iota
	homeOfDrill                 // a recorded drill, which may be older than a move that this history lacks
	homeAssigned                // homes: or a recorded failback
	homeIrrelevant              // nothing is written, or the residence of a two-way pair guards the group
)

// returnEvidence is what a round knows of a group on the source, beside its offsets.
type returnEvidence struct {
	home       homeEvidence
	hasMembers bool
}

// readReturnEvidence must follow the read of the source offsets, and precede observe. It describes only the groups that
// may have been used on the target, and whose source offsets have changed. One that cannot be described has no members.
func (f *Follower) readReturnEvidence(
	ctx context.Context, groups []*group, source map[string]wire.GroupOffsetsResult, now time.Time,
) {
	view := sync.OnceValue(func() *flow.Flow {
		if f.pair != nil {
			return f.pair
		}
		return findFlow(f.snapshotWith(nil, nil, now), f.config.Selection.Flow)
	})
	var refs []wire.GroupIDAndType
	for _, g := range groups {
		g.returnEvidence = returnEvidence{}
		mayBeUsedOnTarget := g.usedOnTarget || g.hasFailedOver || g.firstSeen.IsZero()
		switch {
		case f.config.IsStateOnly || f.isGuardedByMemory(g):
			g.returnEvidence.home = homeIrrelevant
		case mayBeUsedOnTarget && !slices.Equal(g.source, source[g.id].Offsets):
			g.returnEvidence.home = homeEvidenceOf(view(), g.id)
			refs = append(refs, wire.GroupIDAndType{ID: g.id, Type: g.kind})
		}
	}
	if len(refs) == 0 {
		return
	}
	described := f.source.client.DescribeGroups(ctx, refs)
	for _, ref := range refs {
		f.groups[ref.ID].returnEvidence.hasMembers = described[ref.ID].State.Active()
	}
}

func homeEvidenceOf(v *flow.Flow, group string) homeEvidence {
	if standing.PairOf(v).Record == standing.NoHomes {
		return homeUnknown
	}
	switch assigned := standing.GroupOf(v, group).Assigned; {
	case assigned.Home != standing.OnSource:
		return homeUnknown
	case assigned.By == standing.Drill:
		return homeOfDrill
	}
	return homeAssigned
}

// isBackOnSource reports whether the changed source offsets end the group's stay on the target. That takes two of three
// signs: consumers have made the change, the source is known to be its home, and the target has no progress to lose.
func (g *group) isBackOnSource(changed, target []wire.CommittedOffset) bool {
	home := g.returnEvidence.home
	mayBeReset := func(o wire.CommittedOffset) bool { return !g.isConsumerCommit(o) }
	isConsumed := g.returnEvidence.hasMembers || !slices.ContainsFunc(changed, mayBeReset)
	switch {
	case home == homeIrrelevant:
		return true
	case g.hasProgressOnTarget(target):
		return isConsumed && home != homeUnknown
	}
	return isConsumed || home == homeAssigned
}

// hasProgressOnTarget reports whether a consumer has left the group at another offset than the translated one.
func (g *group) hasProgressOnTarget(target []wire.CommittedOffset) bool {
	return slices.ContainsFunc(g.translations, func(t translation) bool {
		i, found := findCommitted(target, t.TargetTopic, t.Partition)
		return found && target[i].Offset != t.Target && g.authorOf(target[i], false).Is(committer.Consumer)
	})
}

// holdIfAdvanced is for changed source offsets that do not show a return. Members may have run on the target without a
// commit that follow has seen, so their group is not advanced either. A rewind is still reported as ahead.
func (g *group) holdIfAdvanced(changed []wire.CommittedOffset) {
	isAdvanced := func(o wire.CommittedOffset) bool {
		before := g.translationFor(o.Topic, o.Partition)
		return before == nil || o.Offset > before.commit()
	}
	g.hasFailedOver = g.hasFailedOver || g.usedOnTarget && slices.ContainsFunc(changed, isAdvanced)
}

// changedSinceSaved returns the source offsets that differ from the state file. Without a saved offset, any may be new.
func (g *group) changedSinceSaved(source []wire.CommittedOffset) []wire.CommittedOffset {
	if len(g.translations) == 0 {
		return source
	}
	return lists.Filter(source, func(o wire.CommittedOffset) bool {
		saved := g.translationFor(o.Topic, o.Partition)
		return saved != nil && saved.commit() != o.Offset
	})
}
