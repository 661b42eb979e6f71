package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Residence says where a group lives, in terms of one flow's source and target.
type Residence struct {
	Assigned Assignment
	// Runs is where it has members, or where its consumers are seen to commit. It is unknown for a stopped group.
	Runs Home
	// Home is the cluster from which it is judged: where it runs, or else where it is assigned, or else where its traces point.
	Home Home
	// MayBeDrill is set if it runs away from its assigned home. Without such a home, it is set if its consumers may have
	// changed clusters, since a drill and a move leave the same offsets.
	MayBeDrill bool
	// Target says whether the target's offsets may be replaced unattended.
	Target TargetRole
}

// IsAway reports whether the group runs on a cluster that is not its assigned home.
func (r Residence) IsAway() bool {
	return r.Assigned.Home == OnSource && r.Runs.Includes(OnTarget) || r.Assigned.Home == OnTarget && r.Runs.Includes(OnSource)
}

// MayBelongOnTarget reports whether the group's consumers on the target may be the real ones. No advice may then begin with
// stopping or rewinding them.
func (r Residence) MayBelongOnTarget() bool {
	if r.Assigned.Home != HomeUnknown {
		return r.Assigned.Home.Includes(OnTarget)
	}
	return r.MayBeDrill || r.Home == OnTarget
}

// IsSurelyOnSource reports whether the source is the group's home by more than traces: it runs only there, or is assigned there.
func (r Residence) IsSurelyOnSource() bool {
	return r.Home == OnSource && (r.Runs == OnSource || r.Assigned.Home == OnSource) && !r.MayBelongOnTarget()
}

var residenceCache flow.Cache[Residence]

// Of says where a group lives. If the source cannot be reached, a group of an active/active pair lives on the
// target only by its members there, the history or a declaration.
func Of(f *flow.Flow, group string) Residence {
	return residenceCache.PerGroup(f, group, func(f *flow.Flow, group string) Residence {
		return Observer{IsTwoWay: IsTwoWay(f)}.Of(f, group)
	})
}

// Observer is what a command that keeps polling knows beyond its latest snapshot.
type Observer struct {
	IsTwoWay bool // from Pairing.IsTwoWay
	Memory   Memory
}

// Of says where the group lives that o remembers.
func (o Observer) Of(f *flow.Flow, group string) Residence {
	r := Residence{Assigned: assignmentOf(f, group), Runs: o.whereRuns(f, group)}
	r.Home = weigh(o.gatherEvidence(f, group, r.Runs))
	r.MayBeDrill = o.mayBeDrill(f, group, r)
	r.Target = o.roleOfTarget(f, group, r)
	return r
}

func (o Observer) gatherEvidence(f *flow.Flow, group string, runs Home) homeEvidence {
	g := homeEvidence{
		IsSourceUnread:     isUnreadOnSource(f, group),
		RunsOnSource:       runs.Includes(OnSource),
		RunsOnTarget:       runs.Includes(OnTarget),
		HasOffsetsOnTarget: len(offsetsOn(f.Dst, group)) > 0,
		Declared:           declaredHome(f, group),
		IsRecordedOnSource: f.Moves.HasReturned(group),
		IsRecordedOnTarget: f.IsRecordedOnTarget(group),
	}
	// A failover leaves the offsets behind what the group had consumed. A planned move rarely does.
	if g.IsRecordedOnTarget && !f.Moves.IsBehind(group) {
		g.HasConsumedSinceMove = slices.ContainsFunc(f.SourceRowsOf(group), isLeftBehindOnTarget)
	}
	switch {
	case !g.needsTraces():
	case o.IsTwoWay:
		g.Traces = tracesInTwoWayPair(f, group)
	case !g.HasOffsetsOnTarget:
	case HasReturnedToSource(f, group):
		g.Traces.PointToSource = true
	default:
		g.Traces.PointToTarget = isOnlySyncedToSource(f, group) || f.Moves == nil && hasTracesOfMove(f, group, f.SourceRowsOf(group))
	}
	return g
}

func (o Observer) whereRuns(f *flow.Flow, group string) Home {
	onSource, onTarget := f.Src.GroupHasMembers(group), f.Dst.GroupHasMembers(group)
	previous := f.InPreviousSnapshot()
	if o.IsTwoWay {
		// Offsets advance on the standby too, so only a consumer's commit counts.
		if previous != nil && !onSource && !onTarget {
			return HomeOn(f.Src.HasConsumedSince(previous.Src, group), f.Dst.HasConsumedSince(previous.Dst, group))
		}
		return HomeOn(onSource, onTarget)
	}
	if onSource || isUnreadOnSource(f, group) {
		return HomeOn(onSource, onTarget)
	}
	rows := f.SourceRowsOf(group)
	onTarget = onTarget || slices.ContainsFunc(rows, isConsumedWithoutMembers)
	mayBeSyncedToSource := isReturnFlow(f) || onTarget && f.ReverseFlow() != nil
	if mayBeSyncedToSource && assignmentOf(f, group).Home == OnTarget {
		return HomeOn(previous != nil && f.Src.HasConsumedSince(previous.Src, group), onTarget)
	}
	return HomeOn(slices.ContainsFunc(rows, flow.GroupPartition.IsRunningOnSource), onTarget)
}

func (o Observer) mayBeDrill(f *flow.Flow, group string, r Residence) bool {
	switch {
	case r.Assigned.Home != HomeUnknown:
		return r.IsAway()
	case r.Runs.Includes(OnSource) && f.ReverseFlow() != nil && !readsTopicOfTarget(f, group):
		return false // the opposite flow has nothing of this group, so it is judged as in a one-way flow
	case o.IsTwoWay && f.Dst.GroupHasConsumed(group):
		return f.Src.GroupHasConsumed(group) && !RunsOnBothByDesign(f, group)
	case r.Home.Includes(OnSource), isUnreadOnSource(f, group):
		return false // nothing shows that it has left
	}
	return slices.ContainsFunc(f.SourceRowsOf(group), mayBeUsedOnTarget)
}

func isUnreadOnSource(f *flow.Flow, group string) bool {
	g := flow.LookupGroup(f.Src, group)
	hasUnreadState := g.Unknown() || g.Known() && g.OrZero().State.Unknown()
	return hasUnreadState && f.Src.ConnectionFailure == nil
}

func offsetsOn(c *flow.Cluster, group string) []snapshot.CommittedOffset {
	return flow.LookupGroup(c, group).OrZero().Offsets.OrZero()
}
