package cutover

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// pair is what the flows between a route's clusters show: whether each is the other's standby, and where groups live.
type pair struct {
	flows    history.FlowsBySource
	isTwoWay bool
	// showsHomes is set if the groups were read. Otherwise a group that no wave has moved is taken for one of the source.
	showsHomes bool
}

// readPair sets r.pair. It spares a one-way pair the reading of all groups.
func (r *route) readPair(ctx context.Context) {
	described, enabled := len(r.flowsBetweenClusters()), len(r.enabledFlows())
	needsHomes := r.isSourceLost() || len(r.Session.Request.Scope.Homes) > 0
	hasGroups := needsHomes || enabled == 2
	r.pair = pair{flows: r.readFlowsWithGroups(ctx, hasGroups)}
	for _, f := range r.pair.flows {
		r.pair.isTwoWay = residence.Pairing{IsOppositeDisabled: enabled < described}.IsTwoWay(f)
	}
	if r.pair.showsHomes = needsHomes || r.pair.isTwoWay; r.pair.showsHomes && !hasGroups {
		r.pair.flows = r.readFlowsWithGroups(ctx, true)
	}
}

// isResident reports whether a group lives on the move's target, or on both clusters by design.
func (r *route) isResident(group string) bool {
	f := r.pair.flows[r.fromInfo.Alias]
	if f == nil {
		return r.pair.runsOnBothByDesign(group)
	}
	return r.pair.showsHomes && residence.IsResident(f, group, r.isSourceLost())
}

func (p pair) runsOnBothByDesign(group string) bool {
	for _, f := range p.flows {
		if p.showsHomes && residence.RunsOnBothByDesign(f, group) {
			return true
		}
	}
	return false
}

func (p pair) isAway(group string) bool {
	for _, f := range p.flows {
		if p.showsHomes && residence.Of(f, group).IsAway() {
			return true
		}
	}
	return false
}

// homeOf returns the alias of the one cluster on which a group belongs, or "".
func (p pair) homeOf(group string) string {
	var aliases []string
	for _, f := range p.flows {
		r := residence.Of(f, group)
		home := r.Assigned.Home
		mayHaveEndedDrill := r.MayBeDrill && r.Runs == residence.HomeUnknown
		if home == residence.HomeUnknown && p.isTwoWay && !mayHaveEndedDrill {
			home = r.Home
		}
		aliases = append(aliases, home.Alias(f))
	}
	if aliases = sortedSet(aliases); len(aliases) != 1 { // the flows differ if one cannot read the group
		return ""
	}
	return aliases[0]
}

// isActiveActive reports whether records can be produced on either cluster, and reach the other under a name of their own.
func (r *route) isActiveActive() bool {
	f := r.pair.flows[r.fromInfo.Alias]
	if f == nil || !r.pair.isTwoWay {
		return false
	}
	const topic = "topic"
	replica, isKnown := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, topic)
	return isKnown && replica != topic
}

// getsRecordsOfTarget reports whether a group that stays on the source also consumes what is produced to a topic on the target.
func (r *route) getsRecordsOfTarget(group, topic string) bool {
	back := r.pair.flows[r.toInfo.Alias]
	if back == nil || !r.isActiveActive() || !back.IsReplicatedTopic(topic) {
		return false
	}
	g, replica := flow.LookupGroup(back.Dst, group).OrZero(), back.TargetTopicName(topic)
	if len(g.Subscriptions) > 0 {
		return slices.Contains(g.Subscriptions, replica)
	}
	for _, o := range g.Offsets.OrZero() {
		if o.Topic == replica && !committer.AuthorOf(flow.CommitEvidence(&g, o, back)).MayBe(committer.MirrorMaker) {
			return true
		}
	}
	return false
}

// leftOutResidents returns the groups that a move without --group leaves out because they live on the target, and a
// note that names them.
func (r *route) leftOutResidents(v *sourceView, moving []string) (ids, notes []string) {
	f := r.pair.flows[r.fromInfo.Alias]
	if f == nil || len(r.wave.Selection.Groups) > 0 {
		return nil, nil
	}
	for id := range v.topicsOf {
		if r.isResident(id) && !sortedContains(moving, id) {
			ids = append(ids, id)
		}
	}
	if slices.Sort(ids); len(ids) > 0 {
		notes = append(notes, planner.DescribeResidents(f, ids, r.isSourceLost()))
	}
	return ids, notes
}

func (r *route) noteResidents(x *Readiness, v *sourceView) {
	ids, notes := r.leftOutResidents(v, x.Groups)
	x.Residents, x.Notes = ids, append(x.Notes, notes...)
	if f := r.pair.flows[r.fromInfo.Alias]; f != nil {
		if away := planner.DescribeGroupsAway(f, slices.Concat(x.Groups, ids)); away != nil {
			x.Notes = append(x.Notes, away.Message)
		}
	}
}

// withResidents names them in an error that says that no group is left.
func (r *route) withResidents(err error, v *sourceView) error {
	if _, notes := r.leftOutResidents(v, nil); len(notes) > 0 && errors.Is(err, errNoGroupLeft) {
		return problem.Errorf(problem.WriteRefused, "%w: %s", errNoGroupLeft, notes[0])
	}
	return err
}

// addSurvivors adds the target's own groups to what is known of a lost source, so that --exclude-group can name them.
func (r *route) addSurvivors(v *sourceView) {
	if f := r.pair.flows[r.fromInfo.Alias]; f != nil && len(r.wave.Selection.Groups) == 0 {
		for _, id := range planner.Survivors(f) {
			v.topicsOf[id] = []string{}
		}
	}
}
