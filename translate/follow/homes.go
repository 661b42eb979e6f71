package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Where each cluster is the other's standby, a group has offsets on both. Only those on its standby are written.
// All are translated and saved, since a failover may take any group.

// standalonePeriod is how long a consumer that uses assign() counts as running after a commit.
const standalonePeriod = 30 * time.Second

// sourceActivity is what follow remembers of a group's consumers on the source.
type sourceActivity struct {
	hasMembers    bool
	consumedAt    time.Time // last commit by a consumer outside the group
	subscriptions []string  // of its last members, sorted
	describedAt   time.Time // in a one-way flow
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
	g.observeSubscriptions(d)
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

// isWritten reports whether the target is the group's standby.
func (g *group) isWritten() bool { return g.residence.Target.IsStandby() }

// locateGroups asks where the groups of this round live, and returns notes on those that follow begins to leave alone,
// or whose home it only presumes.
func (f *Follower) locateGroups(now time.Time) (notes []GroupStatus) {
	groups := slices.DeleteFunc(slices.Clone(f.sortedGroups()), func(g *group) bool { return !f.needsResidence(g, now) })
	if len(groups) == 0 && !f.isTwoWay {
		return nil
	}
	isFirstRound := f.pair == nil
	f.pair = f.viewOfPair(groups, now)
	f.noteLeftoverMembers(groups, now)
	for _, g := range groups {
		before := g.residence
		if f.isTwoWay {
			g.memory.Update(f.pair, g.id, f.pollOf(g))
		}
		g.residence = f.residenceOf(g)
		g.isDue = g.isDue || g.residence.Target != before.Target || g.residence.IsAway() != before.IsAway()
		returned := standing.Assignment{Home: standing.OnSource, By: standing.History}
		if g.residence.Assigned == returned && before.Assigned != returned && g.firstSeen.Before(now) {
			clear(g.foreign) // the move that was just recorded accounts for them
		}
		if f.isTwoWay {
			g.reviseFailover()
		} else {
			f.noteFailback(g, before.Assigned)
		}
		if before.Target == standing.StandbyInDrill || g.residence.Target == standing.StandbyInDrill {
			g.forgetTestConsumers()
		}
		if g.residence.Target == standing.SecondHome && before.Target != standing.SecondHome && len(g.source) > 0 {
			notes = append(notes, GroupStatus{Reason: fmt.Sprintf("group %s lives on both clusters, so it is left unchanged", g.id)})
		}
	}
	if isFirstRound && f.isTwoWay && !f.config.IsStateOnly {
		notes = append(notes, f.presumedHomeNotes(groups)...)
	}
	return notes
}

// presumedHomeNotes names the groups that follow will create on the target although it knows nothing of their past. One that
// was deleted there after a drill on the source looks the same, and a state file that begins now cannot tell either.
func (f *Follower) presumedHomeNotes(groups []*group) []GroupStatus {
	var ids []string
	for _, g := range groups {
		isOnlyOnSource := len(g.source) > 0 && len(g.target) == 0
		hasKnownPast := len(g.translations) > 0 || g.residence.Assigned.By != standing.Nobody
		if g.isWritten() && isOnlyOnSource && !hasKnownPast {
			ids = append(ids, g.id)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return []GroupStatus{{Reason: fmt.Sprintf("presumed to live on %[1]s, having offsets only there: %[3]s. A group that was deleted "+
		"on %[2]s after a drill on %[1]s looks the same, and would skip on %[2]s what the drill consumed",
		f.pair.Source, f.pair.Target, flow.JoinTruncated(ids, 5))}}
}

func (f *Follower) needsResidence(g *group, now time.Time) bool {
	if f.isTwoWay {
		return g.wasReadAt(now) && g.targetID == g.id // a group that --group-map renames cannot meet its own offsets
	}
	return g.wasReadAt(now) && !f.config.IsStateOnly && (f.isDue(g, now) || !g.isWritten())
}

func (f *Follower) residenceOf(g *group) standing.Residence {
	if !f.isTwoWay && standing.PairOf(f.pair).Record == standing.NoHomes {
		return standing.Residence{Target: standing.Standby} // this saves the work: only an assignment could change it
	}
	return standing.Observer{IsTwoWay: f.isTwoWay, Memory: g.memory}.Of(f.pair, g.id)
}

// reviseFailover clears hasFailedOver if the group is back on the source, or the history explains its commits on the target.
// A failback explains only those made before it: later ones come from a drill or another failover.
func (g *group) reviseFailover() {
	isRecorded := g.residence.Assigned.By == standing.History
	hasReturned := isRecorded && g.residence.Assigned.Home == standing.OnSource
	hasMoved := isRecorded && g.residence.Assigned.Home == standing.OnTarget
	runsAtHome := g.residence.Target == standing.Standby && g.onSource.hasMembers && !g.targetInfo.State.Active()
	hasJustReturned := g.mayFailBack && hasReturned
	if g.hasFailedOver && (runsAtHome || hasJustReturned || hasMoved) {
		g.hasFailedOver, g.isDue = false, true
	}
	g.mayFailBack = !hasReturned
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
	f.addMoves(s, now)
	return findFlow(s, f.config.Selection.Flow)
}

// addMoves adds the present history of cutover to a snapshot, and keeps the result for the plans of this round.
func (f *Follower) addMoves(s *snapshot.Snapshot, now time.Time) {
	s.Flows = slices.Clone(s.Flows)
	if f.config.AddMoves != nil {
		f.config.AddMoves(s)
	}
	f.flowsWithMoves, f.unselectedWithMoves, f.movesReadAt = s.Flows, s.UnselectedFlows, now
}

func describeActivity(protocol string, isRunning bool) wire.GroupDescription {
	d := wire.GroupDescription{Exists: true, State: kafka.StateEmpty, Type: kafka.TypeClassic, ProtocolType: protocol}
	if isRunning {
		d.State = kafka.StateStable
	}
	return d
}

const declareHomeHint = "declare its home under homes: in .mm2doctor.yaml, then restart follow"

func adviceIfMoved(r standing.Residence) string {
	if r.Assigned.By == standing.History {
		return "if it has moved, " + r.HowToAssign()
	}
	return "if it has moved, " + declareHomeHint
}

// unwrittenStatus returns the status of a group whose standby is not the target. It is zero if nothing is amiss.
func (f *Follower) unwrittenStatus(g *group) GroupStatus {
	switch v, r := f.pair, g.residence; r.Target {
	case standing.StandbyInDrill, standing.UnconfirmedHome, standing.UnconfirmedStandby:
		return drillStatus(v, g.id)
	case standing.OnlyHome:
		if r.IsAway() && !g.hasLeftoverMembers && !v.Drills.Of(g.id).IsUnderWay() && r.Assigned.Home == standing.OnTarget {
			because := r.Describe(v) + ", so its progress is not written there"
			return GroupStatus{State: StateRefused, Reason: because, Fix: adviceIfMoved(r)}
		}
	case standing.PossibleFormerHome:
		if len(g.target) > 0 {
			return heldAtOriginStatus(v)
		}
		return deletedOnTargetStatus(v)
	case standing.FormerHome:
		return f.deletedAfterMoveStatus(g, StateRefused)
	case standing.DisputedHome:
		because := "its consumers have run on another cluster than its declared home, so it is left unchanged"
		return GroupStatus{StateRefused, codes.GroupHomeUnknown, because, "if it lives there, " + declareHomeHint}
	case standing.PossibleHome:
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
	if !f.isTwoWay || g.targetID != g.id || !v.IsReplicatedFromTarget(r.Topic) {
		return GroupStatus{}
	}
	const consequence = "its offsets in %s on %s are not written, so a failover must go through cutover: %s"
	if opposite := v.ReverseFlow(); opposite != nil && maySyncOffsets(opposite, g.id, r.TargetTopic) {
		why := fmt.Sprintf("MirrorMaker 2 may sync them back to %s, which would undo a rewind there", v.Source)
		fix := fmt.Sprintf("set %s = false for %s, or add the group to groups.exclude of that flow; then restart MirrorMaker 2 and follow",
			mm2.KeySyncGroupOffsetsEnabled, opposite.Name())
		return GroupStatus{StateRefused, codes.BothFlowsSyncGroup, fmt.Sprintf(consequence, r.TargetTopic, v.Target, why), fix}
	}
	// With offsets in the target's own topics, both clusters would look alike once a reset has erased its leader epochs.
	if g.residence.Target == standing.PresumedStandby {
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
