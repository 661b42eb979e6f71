package finding

import "slices"

// PartitionState says how far MirrorMaker 2 has come with a group's offset in one partition.
type PartitionState string

const (
	PartitionOK      PartitionState = "ok"
	PartitionPending PartitionState = "moving"
	PartitionUnknown PartitionState = "unknown"
	// PartitionBlocked means that an earlier stage stops the offset. A finding on the flow, topic or group should give the cause.
	PartitionBlocked PartitionState = "waiting"
)

// PartitionStatus has either the code of the root cause that explains a group partition, or its state.
type PartitionStatus struct {
	Code  Code
	State PartitionState
}

func (s PartitionStatus) String() string {
	if s.Code != 0 {
		return s.Code.String()
	}
	return string(s.State)
}

func (s PartitionStatus) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

func (s *PartitionStatus) UnmarshalText(b []byte) error {
	states := []PartitionState{PartitionOK, PartitionPending, PartitionUnknown, PartitionBlocked}
	if state := PartitionState(b); slices.Contains(states, state) {
		*s = PartitionStatus{State: state}
		return nil
	}
	*s = PartitionStatus{}
	return s.Code.UnmarshalText(b)
}

// Stage returns the stage of the status's code, or StageNone if it has no code.
func (s PartitionStatus) Stage() Stage {
	if s.Code == 0 {
		return StageNone
	}
	return LookupCode(s.Code).Stage
}

// StageState says how one stage of a flow works for all its groups together.
type StageState string

const (
	StageOK       StageState = "ok"
	StagePending  StageState = "moving"
	StageUnknown  StageState = "unknown"
	StageDegraded StageState = "degraded"
	StageBroken   StageState = "broken"
	// StageUnused is only a StageStatus.Label: the stage had nothing to check.
	StageUnused StageState = "-"
)

// ProcessState says whether MirrorMaker 2 is running.
type ProcessState string

const (
	ProcessRunning ProcessState = "yes"
	ProcessStopped ProcessState = "no"
	ProcessSilent  ProcessState = "unknown" // it has written nothing lately, but may be restarting
	ProcessUntold  ProcessState = "untold"  // heartbeats are disabled
)
