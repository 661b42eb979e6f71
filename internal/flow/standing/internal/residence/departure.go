package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Departure says whether production has left a flow's source, and what a stop of the flow then means. The zero value is a flow
// that nobody has left.
type Departure struct {
	Stop Stop
	// Move is nil unless the clusters show a move that no history records. The flow may still run.
	Move *UnrecordedMove
	// Retirement is nil unless Stop is Retired.
	Retirement *Retirement
	// HasEndedOffsetSync is set if the checkpoint connector is at rest, and is meant to be: that protects the groups that have
	// moved from a rewind (KAFKA-19794). Replication may go on.
	HasEndedOffsetSync bool

	isLeft, appearsLeft bool // the evidence for the flow's purpose
}

// Stop says how far a departure explains that a flow does not replicate.
type Stop int

const (
	// NotLeft means that the flow runs, or that no move is seen beside its stop.
	NotLeft Stop = iota
	// StoppedBesideMove means that a move is seen, but does not explain the stop: that has another cause, or is itself in doubt.
	StoppedBesideMove
	// StoppedAfterMove means that production appears to be on the target. Only the operator can say whether it is.
	StoppedAfterMove
	// StoppedInOrder means that an operator has switched the flow off after its records had arrived. Some groups may have yet to move.
	StoppedInOrder
	// Retired means that the flow is stopped, and all its groups have left. If that is only inferred, the operator is asked.
	Retired
)

var departureCache flow.Cache[*Departure]

// DepartureOf never returns nil. All connectors of a flow share the result, which must not be modified.
func DepartureOf(f *flow.Flow) *Departure { return departureCache.PerFlow(f.Whole(), findDeparture) }

// isRetired reports whether the flow is stopped and no longer needed, so that a diagnosis asks nothing of it.
func isRetired(f *flow.Flow) bool { return DepartureOf(f).Stop == Retired }

func findDeparture(f *flow.Flow) *Departure {
	move := findUnrecordedMove(f)
	retirement := findRetirement(f, move)
	d := &Departure{
		Stop:               stopBeside(f, move),
		Move:               move,
		HasEndedOffsetSync: hasEndedOffsetSync(f, move),
		isLeft:             retirement != nil && len(retirement.InferredGroups) == 0,
		appearsLeft:        move != nil || retirement != nil,
	}
	// A command that asks for single checks needs the flow, as a failback needs its return flow. To it, a stop stays a fault.
	if retirement != nil && scope.Of(f.Model).IsWholeDiagnosis && f.IsSelected() {
		d.Stop, d.Retirement = Retired, retirement
	}
	return d
}

// stopBeside judges the stop of a flow that is not retired. move may be nil.
func stopBeside(f *flow.Flow, move *UnrecordedMove) Stop {
	status := activity.StatusOf(f)
	if move == nil || !status.MayBeStopped() {
		return NotLeft
	}
	// A failed task and a lost source have findings of their own, which name the cause.
	hasOtherCause := activity.FailureOf(f, flow.SourceConnectorClass) != "" || f.Src.ConnectionFailure != nil
	// A sign of a stop also arises from a restart or from transaction markers, so a test consumer is not enough beside it.
	isInDoubt := !status.IsCertainlyStopped() && !move.HasOwnRecords
	switch {
	case move.IsOrderly:
		return StoppedInOrder
	case hasOtherCause, isInDoubt, scope.Of(f.Model).IsForMove:
		return StoppedBesideMove
	}
	return StoppedAfterMove
}

func hasEndedOffsetSync(f *flow.Flow, move *UnrecordedMove) bool {
	status := activity.StatusOf(f)
	if !status.AreCheckpointsAtRest() {
		return false
	}
	// A move that is only inferred counts too: the operator is asked about it before any step that would resume the connector.
	_, haveAllMoved := allGroupsThatMoved(f)
	isSwitchedOffForMove := move != nil && status.IsSwitchedOff() && !scope.Of(f.Model).IsForMove
	return isSwitchedOffForMove || haveAllMoved && mm2.PurposeOf(evidenceAtWork(f)).Basis != mm2.ByDeclaration
}

// ExplainsStop reports whether the departure is what a diagnosis should report about the stop, instead of a fault of MirrorMaker 2.
func (d Departure) ExplainsStop() bool { return d.Stop == StoppedAfterMove || d.IsStopExpected() }

// IsStopExpected reports whether the flow is stopped, and is meant to be.
func (d Departure) IsStopExpected() bool { return d.Stop == StoppedInOrder || d.Stop == Retired }

// GroupsInQuestion returns the groups whose apparent move would explain the stop, and that the operator has yet to place.
func (d Departure) GroupsInQuestion() []string {
	switch {
	case d.Stop == Retired:
		return d.Retirement.InferredGroups
	case d.ExplainsStop():
		return d.Move.InferredGroups
	}
	return nil
}

// IsStopInQuestion reports whether the right step for the stopped flow depends on which cluster is production.
func (d Departure) IsStopInQuestion() bool {
	return d.Stop != NotLeft && d.Move != nil && !d.Move.IsOrderly && !d.IsAccountedFor()
}

// IsAccountedFor reports whether the flow is retired, and has left no record on the source that the history does not explain.
func (d Departure) IsAccountedFor() bool { return d.Stop == Retired && d.Retirement.IsAccountedFor }

// IsSettled reports whether the flow is retired, the operator has answered for the consumers, and the target's records for the
// producers.
func (d Departure) IsSettled() bool {
	return d.Stop == Retired && d.Move != nil && d.Move.IsConfirmed() && d.Move.HasOwnRecords
}

// MaySourceBeInUse reports whether records on the source leave open that producers still write there.
func (d Departure) MaySourceBeInUse() bool {
	if d.Stop == Retired {
		return !d.Retirement.Unreplicated.IsZeroCount()
	}
	return d.Move != nil && !d.Move.IsOrderly
}
