package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Flow says what a flow is for. All connectors of a flow share that.
type Flow struct {
	Purpose   mm2.Purpose
	Role      Role
	Judged    Judged
	Departure Departure
	// MayBeForFailback is set beside the role ForFailback, and if what would show that role could not be read.
	MayBeForFailback bool
}

// Role says whether groups may fail over along a flow.
type Role int

const (
	ToStandby Role = iota
	// ForRecords means that the operator has set the flow up for records alone.
	ForRecords
	// ForFailback means that it is set up like a return flow, and nothing outranks that.
	ForFailback
)

// Judged says what a diagnosis asks of a flow.
type Judged int

const (
	// ByOffsets means that it asks where the groups would resume. That includes groups that have all moved, since group offset sync
	// can harm them on the target.
	ByOffsets Judged = iota
	// ByRecordsAlone means that the operator has opted out of group offsets, and has named no group all the same.
	ByRecordsAlone
	// AsReturnFlow means that only the records have to arrive, because a failback translates the offsets itself.
	AsReturnFlow
)

func Of(f *flow.Flow) Flow {
	s := Flow{Purpose: residence.PurposeOf(f), Departure: *residence.DepartureOf(f), MayBeForFailback: residence.MayBeForFailback(f)}
	switch {
	case s.Purpose.IsOptedOutOfOffsets():
		s.Role = ForRecords
	case residence.IsForFailback(f):
		s.Role = ForFailback
	}
	switch {
	case residence.JudgesOffsets(f):
	case s.Role == ForRecords:
		s.Judged = ByRecordsAlone
	default:
		s.Judged = AsReturnFlow
	}
	return s
}

type (
	// Departure says whether production has left a flow's source, and what a stop of the flow then means.
	Departure = residence.Departure
	// UnrecordedMove is what the clusters show of a move that no history records.
	UnrecordedMove = residence.UnrecordedMove
	// Retirement describes a flow that is stopped and no longer needed.
	Retirement = residence.Retirement
	// Stop says how far a departure explains that a flow does not replicate.
	Stop = residence.Stop
)

const (
	NotLeft           = residence.NotLeft
	StoppedBesideMove = residence.StoppedBesideMove
	StoppedAfterMove  = residence.StoppedAfterMove
	StoppedInOrder    = residence.StoppedInOrder
	Retired           = residence.Retired
)
