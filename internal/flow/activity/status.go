package activity

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Status says whether MirrorMaker 2 runs a flow. All commands read this value, and add only policy and wording.
type Status struct {
	Process Liveness
	// Evidence describes why the process is suspect or down.
	Evidence string
	// SourceAtRest and CheckpointsAtRest are the state of connectors that somebody has paused or stopped, and otherwise empty.
	SourceAtRest, CheckpointsAtRest snapshot.ConnectorState
	// IsSourceDown is set if a source connector or one of its tasks has failed, or is paused or stopped.
	IsSourceDown bool
	// IsDisabled is set if a dedicated MirrorMaker 2 has stored the flow as disabled, and is not starting to enable it.
	IsDisabled bool

	flow *flow.Flow
}

var statusCache flow.Cache[*Status]

// StatusOf returns the status of a flow. The result is shared and must not be modified.
func StatusOf(f *flow.Flow) *Status { return statusCache.PerFlow(f, findStatus) }

func findStatus(f *flow.Flow) *Status {
	s := &Status{
		SourceAtRest:      PausedOrStoppedState(f, flow.SourceConnectorClass),
		CheckpointsAtRest: PausedOrStoppedState(f, flow.CheckpointConnectorClass),
		IsSourceDown:      SourceConnectorDownReason(f) != "",
		IsDisabled:        IsStoredAsDisabled(f) && !IsBeingEnabled(f),
		flow:              f,
	}
	s.Process, s.Evidence = detectLiveness(f)
	return s
}

// IsProcessMissing reports whether MirrorMaker 2 is down, or has been silent for a time that a restart could still explain.
func (s *Status) IsProcessMissing() bool { return s.Process >= LivenessSuspect }

// IsReplicationDown reports whether the source connector has failed or was stopped, or MirrorMaker 2 appears to be down.
func (s *Status) IsReplicationDown() bool { return s.IsProcessMissing() || s.IsSourceDown }

// IsCertainlyStopped reports whether the flow does not replicate, for another reason than a restart.
func (s *Status) IsCertainlyStopped() bool {
	return s.Process == LivenessDown || s.IsSourceDown || s.IsDisabled
}

// MayBeStopped reports whether anything suggests that the flow does not replicate.
func (s *Status) MayBeStopped() bool {
	return s.IsCertainlyStopped() || s.IsProcessMissing() || s.SignOfStop() != ""
}

// IsSwitchedOff reports whether the flow is in a state that only an operator brings about. Silence is also what a crash leaves.
func (s *Status) IsSwitchedOff() bool { return s.SourceAtRest != "" || s.IsDisabled }

// IsHalted reports whether the flow stays stopped until somebody starts it. A failed task may come back at any time, and so may
// the connectors of a Connect cluster, on another worker.
func (s *Status) IsHalted() bool {
	return s.SourceAtRest != "" || !s.flow.RunsOnConnect() && s.Process == LivenessDown
}

// AreCheckpointsAtRest reports whether the checkpoint connector is paused or stopped, or stands still with its whole flow.
func (s *Status) AreCheckpointsAtRest() bool {
	return s.CheckpointsAtRest != "" || s.IsProcessMissing() || s.IsDisabled
}

// RunsCheckpoints says whether a checkpoint connector can commit offsets, and on what evidence. A process that may only be
// restarting can.
func (s *Status) RunsCheckpoints() (runs tristate.Value, evidence string) {
	const class = flow.CheckpointConnectorClass
	f := s.flow
	mayRun := func(own *flow.Flow) bool { return ConnectorDownReason(own, class) == "" }
	if !slices.ContainsFunc(f.PerConnector(class), mayRun) {
		return tristate.No, ConnectorDownReason(f, class)
	}
	if _, _, hasHeartbeats := HeartbeatAgeAndIntervalMs(f); hasHeartbeats && f.LastHeartbeat.OrZero() > 0 {
		age := finding.FormatAge(max(0, f.Model.SnapshotStartMs-f.LastHeartbeat.OrZero()))
		return tristate.Of(s.Process != LivenessDown), "its newest heartbeat is " + age + " old"
	}
	if previous := f.InPreviousSnapshot(); previous != nil && previous.ConnectorOffsets.Known() && f.ConnectorOffsets.Known() {
		if !slices.Equal(previous.ConnectorOffsets.OrZero(), f.ConnectorOffsets.OrZero()) {
			return tristate.Yes, "its connector offsets are advancing"
		}
	}
	for _, t := range f.Tasks.OrZero() {
		if t.Connector == class && t.Task >= 0 && t.State == snapshot.Running {
			return tristate.Yes, fmt.Sprintf("its checkpoint task %d reports RUNNING", t.Task)
		}
	}
	return tristate.Unknown, "it is unknown whether MirrorMaker 2 is running: " + f.Tasks.Reason().String()
}

// MayBeRestarting reports whether MirrorMaker 2 is silent, but not yet for longer than a restart takes.
func (s *Status) MayBeRestarting() bool {
	return s.Process == LivenessSuspect || s.Process == LivenessLeft
}

// MayHaveFailedToStart reports whether MirrorMaker 2 is silent, or has yet to leave any trace of the flow.
func MayHaveFailedToStart(f *flow.Flow) bool {
	_, hasWritten := LastActivity(f)
	status := StatusOf(f)
	return status.IsProcessMissing() || status.Process != LivenessRunning && !hasWritten
}
