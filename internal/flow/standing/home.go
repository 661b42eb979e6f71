package standing

import "github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"

type (
	// Residence says where a group is assigned, where it runs, and from which cluster it is judged.
	Residence = residence.Residence
	// Assignment is where the history of cutover or the operator places a group.
	Assignment = residence.Assignment
	// Elsewhere describes a group that has offsets on a flow's source, but lives on a third cluster.
	Elsewhere = residence.Elsewhere
)

// Home says on which of a flow's clusters a group lives.
type Home = residence.Home

const (
	HomeUnknown = residence.HomeUnknown
	OnSource    = residence.OnSource
	OnTarget    = residence.OnTarget
	OnBoth      = residence.OnBoth
)

// HomeOn returns the home that consists of the given clusters.
func HomeOn(source, target bool) Home { return residence.HomeOn(source, target) }

// Authority says on whose word a group has its home.
type Authority = residence.Authority

const (
	Nobody      = residence.Nobody
	History     = residence.History
	Declaration = residence.Declaration
	Drill       = residence.Drill
)

// TargetRole says what a flow's target is to a group, and so whether its offsets there may be replaced unattended.
type TargetRole = residence.TargetRole

const (
	Standby            = residence.Standby
	PresumedStandby    = residence.PresumedStandby
	OnlyHome           = residence.OnlyHome
	SecondHome         = residence.SecondHome
	PossibleHome       = residence.PossibleHome
	DisputedHome       = residence.DisputedHome
	PossibleFormerHome = residence.PossibleFormerHome
	FormerHome         = residence.FormerHome
	StandbyInDrill     = residence.StandbyInDrill
	UnconfirmedHome    = residence.UnconfirmedHome
	UnconfirmedStandby = residence.UnconfirmedStandby
)
