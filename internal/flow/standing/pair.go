package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Pair says how a flow stands to its two clusters and to the opposite flow. It needs no group's offsets.
type Pair struct {
	// Return says whether the flow is set up to bring only records back for a failback. Without a history that is a guess, which
	// must clear no fault: Flow.Role says whether the flow is judged so.
	Return tristate.Value
	// IsTwoWay is set if each of the clusters is the standby of the other.
	IsTwoWay bool
	Outage   Outage
	Record   Record
}

// Outage says which cluster of a flow may be a lost production cluster.
type Outage int

const (
	NoOutage Outage = iota
	// SourceLost means that no broker of the source answers, while the target does.
	SourceLost
	// OppositeSourceLost means that the target cannot be reached, and is the source of the opposite flow.
	OppositeSourceLost
)

// Record says how much the history and the settings file say about the homes of a flow's groups.
type Record int

const (
	// NoHomes means that no group has an assigned home, which saves a caller the work of asking for each.
	NoHomes Record = iota
	// SomeHomes means that a move, a drill or a declaration may have assigned one.
	SomeHomes
	// FailedOver means that the history also has groups whose last move was a failover along the flow.
	FailedOver
)

func PairOf(f *flow.Flow) Pair {
	return Pair{Return: residence.ReturnFlow(f), IsTwoWay: residence.IsTwoWay(f), Outage: outageOf(f), Record: recordOf(f)}
}

func outageOf(f *flow.Flow) Outage {
	switch {
	case residence.MayHaveLostSource(f):
		return SourceLost
	case residence.LeadsToLostSource(f):
		return OppositeSourceLost
	}
	return NoOutage
}

func recordOf(f *flow.Flow) Record {
	switch {
	case residence.HasRecordedFailover(f):
		return FailedOver
	case f.Moves != nil, len(f.Drills) > 0, len(f.Model.Snap.Scope.Homes) > 0:
		return SomeHomes
	}
	return NoHomes
}

// Pairing decides Pair.IsTwoWay for a command that knows more about the two flows than a snapshot holds.
type Pairing = residence.Pairing
