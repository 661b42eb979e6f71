package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Assignment is where the history of cutover or the operator places a group. It does not change during a drill.
type Assignment struct {
	Home Home // unknown also if the group is declared on a third cluster
	By   Authority
}

// Authority says on whose word a group has its home.
type Authority int

const (
	Nobody      Authority = iota
	History               // the last wave that has moved it
	Declaration           // homes: in the settings file
	Drill                 // a recorded drill, whose standby is the other cluster
)

// assignmentOf lets the history outrank a declaration, which a move outdates. A group of both clusters never moves.
func assignmentOf(f *flow.Flow, group string) Assignment {
	switch declared := declaredHome(f, group); {
	case declared == OnBoth:
		return Assignment{OnBoth, Declaration}
	case f.Moves.HasReturned(group):
		return Assignment{OnSource, History}
	case f.IsRecordedOnTarget(group):
		return Assignment{OnTarget, History}
	case len(f.Model.Snap.Scope.Homes.Of(group)) > 0:
		return Assignment{declared, Declaration}
	case declared != HomeUnknown:
		return Assignment{declared, Drill}
	}
	return Assignment{}
}

// declaredHome returns the home by the operator's word: that of the settings file, or else the one that a drill implies.
func declaredHome(f *flow.Flow, group string) Home {
	clusters := f.Model.Snap.Scope.Homes.Of(group)
	if f.SharingOf(group) != flow.NotShared { // the target is the home of another region's consumers
		return HomeOn(slices.Contains(clusters, f.Source), false)
	}
	if drill := f.Drills.Of(group); drill != nil && len(clusters) == 0 {
		return HomeOn(drill.Standby == f.Target, drill.Standby == f.Source)
	}
	return HomeOn(slices.Contains(clusters, f.Source), slices.Contains(clusters, f.Target))
}
