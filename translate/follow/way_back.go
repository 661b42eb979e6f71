package follow

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// This file keeps follow from reporting as faults what a recorded failover and the way back leave on the clusters.

// noteLeftoverMembers marks the groups whose members on the source may have died with it. A restarted coordinator lists
// them until their sessions time out.
func (f *Follower) noteLeftoverMembers(groups []*group, now time.Time) {
	var ids []string
	if now.Sub(f.readableSince).Milliseconds() < standing.LeftoverMembersMs {
		ids = standing.GroupsWithLeftoverMembers(f.pair, f.readableSince.UnixMilli())
	}
	for _, g := range groups {
		_, isLeftover := slices.BinarySearch(ids, g.id)
		g.isDue = g.isDue || isLeftover != g.hasLeftoverMembers
		g.hasLeftoverMembers = isLeftover
	}
}

// noteFailback ends a group's stay on the target if a planned move has brought it back since the last round. That move
// has seen its consumers stop there, and has translated their last commits.
func (f *Follower) noteFailback(g *group, before standing.Assignment) {
	wasOnTarget := before == standing.Assignment{Home: standing.OnTarget, By: standing.History}
	if wasOnTarget && f.pair.Moves.HasReturned(g.id) && f.pair.Moves.UnconfirmedMoveOf(g.id) == nil {
		g.hasFailedOver, g.usedOnTarget, g.consumedAt, g.isDue = false, false, time.Time{}, true
	}
}

// mayBeWhereItLeft reports whether the group's offset on the target of a return flow may be the last commit that its
// consumers made before they moved. They have then read what lies below it, unless the log was truncated since.
func (f *Follower) mayBeWhereItLeft(x *partitionEvaluation) bool {
	g := x.group
	hasLeftTarget := f.pair != nil && f.pair.Moves.HasReturned(g.id) && f.pair.Moves.IsReturnFlow && f.pair.Drills.Of(g.id) == nil
	isSeenToChange := g.foreign[x.tp].isNew || x.translation.wasRewound
	i, hasCommit := findCommitted(g.target, x.tp.Topic, x.tp.Partition)
	if !hasLeftTarget || isSeenToChange || !hasCommit || x.current > x.row.TargetLogEnd {
		return false
	}
	author := g.authorOf(g.target[i], g.targetInfo.ProtocolType != "")
	return author.Is(committer.Consumer) || author.MayBe(committer.Member)
}

// keepWhereItLeft claims neither that such an offset skips records nor that it is safe. The commit is not replaced, since
// the failback needs it to know what the group has read.
func (x *partitionEvaluation) keepWhereItLeft() GroupStatus {
	x.translation.isCommitted = true
	return GroupStatus{
		State: StateInexact,
		Reason: fmt.Sprintf("%v stays at offset %d, which its consumers may have reached before they moved; "+
			"only offsets up to %d are proved to skip nothing", x.tp, x.current, x.translation.Target),
		Fix: "if its offsets were reset on either cluster since, a failover may skip records. Otherwise this is expected on the " +
			"way back: cutover sets the offset when it moves the group back",
	}
}
