package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Where each cluster is the other's standby, a group has offsets on both. This file decides which of them are written.
// All are translated and saved, since a failover may take any group.

// standalonePeriod is how long a consumer that uses assign() counts as running after a commit.
const standalonePeriod = 30 * time.Second

// role is what a flow does with a group.
type role int

const (
	followed role = iota
	// followedOneWay is for a group that has never had members. With offsets in the target's own topics, both
	// clusters would look alike once a reset has erased its leader epochs, so it gets none there.
	followedOneWay
	standbyOnSource // its offsets on the source are only translations
	runsOnBoth
	awayFromHome // it runs on the source, although a declaration or the history places it on the target
	homeUnknown
	homeInDoubt          // within this pair, its consumers have run only away from its declared home
	maybeDeletedOnTarget // its offsets on the source may be left over from a life on the target
	deletedAfterMove     // in a one-way flow, the history places it on the target, where it has no offsets
)

func (r role) isWritten() bool { return r == followed || r == followedOneWay }

// sourceActivity is what a two-way flow remembers of a group's consumers on the source.
type sourceActivity struct {
	hasMembers    bool
	consumedAt    time.Time // last commit by a consumer outside the group
	subscriptions []string  // of its last members, sorted
}

// observeSource must precede observe, which replaces the previous offsets.
func (g *group) observeSource(offsets []wire.CommittedOffset, d wire.GroupDescription, now time.Time) {
	a := &g.onSource
	isNewProgress := func(o wire.CommittedOffset) bool { return g.isConsumerCommit(o) && g.isChangedSourceOffset(o) }
	if !g.firstSeen.IsZero() && !a.hasMembers && !d.State.Active() && slices.ContainsFunc(offsets, isNewProgress) {
		a.consumedAt = now
	}
	g.isDue = g.isDue || a.hasMembers != d.State.Active()
	a.hasMembers, g.protocol = d.State.Active(), cmp.Or(d.ProtocolType, g.protocol)
	if topics := slices.Compact(slices.Sorted(slices.Values(d.SubscribedTopics))); len(topics) > 0 && !slices.Equal(topics, a.subscriptions) {
		a.subscriptions, g.isDue = topics, true
	}
}

func (g *group) isConsumerCommit(o wire.CommittedOffset) bool {
	return g.authorOf(o, false).Is(committer.Consumer)
}

func (g *group) whereRuns(now time.Time) (onSource, onTarget bool) {
	if onSource, onTarget = g.onSource.hasMembers, g.targetInfo.State.Active(); onSource || onTarget {
		return onSource, onTarget
	}
	return now.Sub(g.onSource.consumedAt) < standalonePeriod, now.Sub(g.consumedAt) < standalonePeriod
}

// assignRoles decides for the groups that this round has read, and returns notes on those that it begins to leave alone.
func (f *Follower) assignRoles(now time.Time) (notes []GroupStatus) {
	if !f.isTwoWay {
		f.assignOneWayRoles(now)
		return nil
	}
	// A group that --group-map renames cannot meet its own offsets.
	groups := slices.DeleteFunc(slices.Clone(f.sortedGroups()), func(g *group) bool { return !g.wasReadAt(now) || g.targetID != g.id })
	f.pair = f.viewOfPair(groups, now)
	for _, g := range groups {
		before := g.role
		f.rememberTraces(g)
		g.role = g.roleIn(f.pair, now)
		g.isDue = g.isDue || g.role != before
		g.reviseFailover(f.pair.Moves)
		if g.role == runsOnBoth && before != runsOnBoth && len(g.source) > 0 {
			notes = append(notes, GroupStatus{Reason: fmt.Sprintf("group %s lives on both clusters, so it is left unchanged", g.id)})
		}
	}
	return notes
}

// reviseFailover clears hasFailedOver if the group is back on the source, or the history explains its commits on the target.
// A failback explains only those made before it: later ones come from a drill or another failover.
func (g *group) reviseFailover(moves *snapshot.RecordedMoves) {
	runsAtHome := g.role == followed && g.onSource.hasMembers && !g.targetInfo.State.Active()
	hasJustReturned := g.mayFailBack && moves.HasReturned(g.id)
	if g.hasFailedOver && (runsAtHome || hasJustReturned || moves.IsOnTarget(g.id)) {
		g.hasFailedOver, g.isDue = false, true
	}
	g.mayFailBack = !moves.HasReturned(g.id)
}

// viewOfPair returns the flow with the present state of the groups, and the history of cutover.
func (f *Follower) viewOfPair(groups []*group, now time.Time) *flow.Flow {
	var sources, targets []snapshot.Group
	for _, g := range groups {
		onSource, onTarget := g.whereRuns(now)
		sources = append(sources, snapshotGroup(g.id, describeActivity(g.protocol, onSource), g.source))
		targets = append(targets, snapshotGroup(g.id, describeActivity(g.targetInfo.ProtocolType, onTarget), g.target))
	}
	s := f.snapshotWith(sources, targets, now)
	s.Flows = slices.Clone(s.Flows)
	if f.config.AddMoves != nil {
		f.config.AddMoves(s)
	}
	// Offsets go both ways here, even along a flow that was set up only to return records.
	for i := range s.Flows {
		s.Flows[i].Moves = cmp.Or(s.Flows[i].Moves, &snapshot.RecordedMoves{})
		s.Flows[i].Moves.IsReturnFlow = false
	}
	return findFlow(s, f.config.Selection.Flow)
}

func describeActivity(protocol string, isRunning bool) wire.GroupDescription {
	d := wire.GroupDescription{Exists: true, State: kafka.StateEmpty, Type: kafka.TypeClassic, ProtocolType: protocol}
	if isRunning {
		d.State = kafka.StateStable
	}
	return d
}

// roleIn allows a write to a cluster on which the group's consumers have run only if the history or a declaration places
// it on the other. A drill looks like a move, and with the drill's progress the group would skip records at home.
func (g *group) roleIn(v *flow.Flow, now time.Time) role {
	home, assigned := residence.Of(v, g.id), residence.AssignedHome(v, g.id)
	runsOnSource, _ := g.whereRuns(now)
	hasRunOnSource, hasRunOnTarget := v.Src.GroupHasConsumed(g.id), v.Dst.GroupHasConsumed(g.id)
	hasRunOnlyOnTarget := hasRunOnTarget && !hasRunOnSource
	awaitsFirstStart := v.Moves.HasReturned(g.id) && hasRunOnlyOnTarget
	contradictsDeclaration := assigned == residence.OnSource && hasRunOnlyOnTarget && g.targetInfo.ProtocolType != ""
	livesOnThirdCluster := assigned == residence.HomeUnknown && len(v.Model.Snap.Scope.Homes.Of(g.id)) > 0
	switch {
	case assigned == residence.OnTarget && runsOnSource:
		return awayFromHome
	case assigned == residence.OnTarget, awaitsFirstStart:
		return standbyOnSource
	case contradictsDeclaration, livesOnThirdCluster && hasRunOnSource:
		return homeInDoubt
	case assigned == residence.OnSource:
		return followed // while it runs on the target, it is reported as in use
	case home == residence.OnBoth:
		return runsOnBoth
	case home == residence.OnTarget:
		return standbyOnSource
	case hasRunOnTarget:
		return homeUnknown
	case g.mayLiveOnTarget:
		return maybeDeletedOnTarget
	case home == residence.OnSource && g.protocol != "":
		return followed
	}
	return g.roleWithoutMembers(v)
}

// roleWithoutMembers relies on the fact that MirrorMaker 2 commits only in remote topics.
func (g *group) roleWithoutMembers(v *flow.Flow) role {
	opposite := v.ReverseFlow()
	isInTopicOfSource := func(o wire.CommittedOffset) bool { return !v.IsReplicatedFromTarget(o.Topic) }
	isInTopicOfTarget := func(o wire.CommittedOffset) bool { return opposite != nil && opposite.IsReplicatedTopic(o.Topic) }
	mayHaveOnlyTranslations := len(g.source) > 0 && !g.hasOwnersCommit && !v.Src.GroupHasConsumed(g.id)
	switch {
	case len(g.target) == 0 && mayHaveOnlyTranslations:
		return maybeDeletedOnTarget
	case len(g.target) > 0 && !slices.ContainsFunc(g.source, isInTopicOfSource):
		return standbyOnSource
	case slices.ContainsFunc(g.target, isInTopicOfTarget):
		return homeUnknown
	}
	return followedOneWay
}

const declareHomeHint = "declare its home under homes: in .mm2doctor.yaml, then restart follow"

// unwrittenStatus returns the status of a group whose role allows no write. It is zero if nothing is amiss.
func (f *Follower) unwrittenStatus(g *group) GroupStatus {
	switch v := f.pair; g.role {
	case awayFromHome:
		because := fmt.Sprintf("it runs on %s, but its home is %s: this may be a drill, so its progress is not written there", v.Source, v.Target)
		if v.Moves.IsOnTarget(g.id) {
			return GroupStatus{State: StateRefused, Reason: because, Fix: "if it has moved, mm2doctor cutover status shows what to do"}
		}
		return GroupStatus{State: StateRefused, Reason: because, Fix: "if it has moved, " + declareHomeHint}
	case maybeDeletedOnTarget:
		return deletedOnTargetStatus(v)
	case deletedAfterMove:
		return deletedAfterMoveStatus(StateRefused)
	case homeInDoubt:
		because := "its consumers have run on another cluster than its declared home, so it is left unchanged"
		return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, "if it lives there, " + declareHomeHint}
	case homeUnknown:
		because := fmt.Sprintf("nothing shows whether it lives on %s or on %s, so it is left unchanged", v.Source, v.Target)
		if v.Src.GroupHasConsumed(g.id) && v.Dst.GroupHasConsumed(g.id) {
			because = fmt.Sprintf("it has run on both %s and %s, and a drill looks like a move, so it is left unchanged", v.Source, v.Target)
		}
		return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, declareHomeHint}
	}
	return GroupStatus{}
}

// withheldStatus returns why a group gets no offset in one of the target's own topics, or the zero value.
func (f *Follower) withheldStatus(g *group, r *plan.Row) GroupStatus {
	v := f.pair
	if v == nil || g.targetID != g.id || !v.IsReplicatedFromTarget(r.Topic) {
		return GroupStatus{}
	}
	const consequence = "its offsets in %s on %s are not written, so a failover must go through cutover: %s"
	if opposite := v.ReverseFlow(); opposite != nil && maySyncOffsets(opposite, g.id, r.TargetTopic) {
		why := fmt.Sprintf("MirrorMaker 2 may sync them back to %s, which would undo a rewind there", v.Source)
		fix := fmt.Sprintf("set %s = false for %s, or add the group to groups.exclude of that flow; then restart MirrorMaker 2 and follow",
			mm2.KeySyncGroupOffsetsEnabled, opposite.Name())
		return GroupStatus{StateRefused, codes.BothFlowsSyncGroup, fmt.Sprintf(consequence, r.TargetTopic, v.Target, why), fix}
	}
	if g.role == followedOneWay {
		const why = "it has never had members, so nothing lasting shows its home"
		return GroupStatus{StateRefused, codes.GroupHomeUnknown, fmt.Sprintf(consequence, r.TargetTopic, v.Target, why), declareHomeHint}
	}
	return GroupStatus{}
}

func maySyncOffsets(v *flow.Flow, group, topic string) bool {
	if v.IsGroupOffsetSyncOn() == tristate.No || v.GroupFilterDecision(group).IsExcluded() {
		return false
	}
	filter := v.ExplainCheckpointTopicFilter(topic)
	return filter.Passes || !filter.Known
}
