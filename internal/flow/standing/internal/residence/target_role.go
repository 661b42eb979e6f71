package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TargetRole says what a flow's target is to a group. It needs more evidence than Residence.Home: if the progress of a drill
// were written to a group's home, the group would skip records there.
type TargetRole int

const (
	Standby TargetRole = iota
	// PresumedStandby is for a group of a two-way pair that has never had members, so that nothing lasting shows its home.
	PresumedStandby
	OnlyHome     // its offsets on the source are translations, left over, or those of a drill
	SecondHome   // it lives on both clusters
	PossibleHome // nothing shows which of the two clusters is the standby
	DisputedHome // within this pair, its consumers have run only away from its declared home
	// PossibleFormerHome is for a group that may have been deleted on the target, or have expired there, or that
	// was followed from there and has since run on the source.
	PossibleFormerHome
	FormerHome // in a one-way flow, the history places the group on the target, where it has no offsets
	// StandbyInDrill is for a group whose offsets on the target belong to test consumers, until the drill ends.
	StandbyInDrill
	// UnconfirmedHome and UnconfirmedStandby are for a group whose last move, to the target or away from it, may have been a drill.
	UnconfirmedHome
	UnconfirmedStandby
)

// IsStandby reports whether the group's progress on the source may be written to the target.
func (t TargetRole) IsStandby() bool { return t == Standby || t == PresumedStandby }

func (o Observer) roleOfTarget(f *flow.Flow, group string, r Residence) TargetRole {
	switch {
	case r.Assigned.Home == OnBoth:
		return SecondHome
	case f.Drills.On(f.Target, group).IsUnderWay():
		return StandbyInDrill
	case r.Assigned.Home == OnTarget && f.Moves.UnconfirmedMoveOf(group).IsDisputed():
		return UnconfirmedHome
	case r.Assigned.Home == OnSource && MayHaveStayed(f, group):
		return UnconfirmedStandby
	case o.IsTwoWay:
		return o.roleInTwoWayPair(f, group, r)
	case r.Assigned.Home != OnTarget:
		return Standby
	case r.Assigned.By == History && len(offsetsOn(f.Dst, group)) == 0:
		return FormerHome
	case len(offsetsOn(f.Dst, group)) == 0 && len(offsetsOn(f.Src, group)) > 0 && !f.Dst.GroupHasConsumed(group):
		return DisputedHome
	}
	return OnlyHome
}

// roleInTwoWayPair takes a cluster on which the group's consumers have run for a standby only if it is assigned to the other.
func (o Observer) roleInTwoWayPair(f *flow.Flow, group string, r Residence) TargetRole {
	hasRunOnSource, hasRunOnTarget := f.Src.GroupHasConsumed(group), f.Dst.GroupHasConsumed(group)
	hasRunOnlyOnTarget := hasRunOnTarget && !hasRunOnSource && f.Drills.On(f.Target, group) == nil
	awaitsFirstStart := r.Assigned == Assignment{OnSource, History} && hasRunOnlyOnTarget
	contradictsDeclaration := r.Assigned.Home == OnSource && hasRunOnlyOnTarget && f.Dst.GroupHasRun(group)
	livesOnThirdCluster := r.Assigned == Assignment{HomeUnknown, Declaration}
	switch {
	case r.Assigned.Home == OnTarget, awaitsFirstStart:
		return OnlyHome
	case contradictsDeclaration, livesOnThirdCluster && hasRunOnSource:
		return DisputedHome
	case r.Assigned.Home == OnSource:
		return Standby
	case r.Home == OnBoth:
		return SecondHome
	case r.Home == OnTarget:
		return OnlyHome
	case hasRunOnTarget:
		return PossibleHome
	case o.Memory.MayLiveOnTarget:
		return o.roleOfRememberedHome(f, group)
	case r.Home == OnSource && f.Src.GroupHasRun(group):
		return Standby
	}
	return o.roleWithoutMembers(f, group)
}

// roleWithoutMembers relies on the fact that MirrorMaker 2 commits only in remote topics.
func (o Observer) roleWithoutMembers(f *flow.Flow, group string) TargetRole {
	opposite, source, target := f.ReverseFlow(), offsetsOn(f.Src, group), offsetsOn(f.Dst, group)
	isInTopicOfSource := func(c snapshot.CommittedOffset) bool { return !f.IsReplicatedFromTarget(c.Topic) }
	isInTopicOfTarget := func(c snapshot.CommittedOffset) bool { return opposite != nil && opposite.IsReplicatedTopic(c.Topic) }
	mayHaveOnlyTranslations := len(source) > 0 && !o.Memory.hasOwnersCommit && !f.Src.GroupHasConsumed(group)
	switch {
	case len(target) == 0 && mayHaveOnlyTranslations:
		return PossibleFormerHome
	case len(target) > 0 && !slices.ContainsFunc(source, isInTopicOfSource):
		return OnlyHome
	case slices.ContainsFunc(target, isInTopicOfTarget):
		return PossibleHome
	}
	return PresumedStandby
}
