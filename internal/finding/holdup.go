package finding

import "slices"

// Holdup is what a group waits for, if its outcome is pending or unknown and no finding says why.
type Holdup string

// The first five are signs that a job of MirrorMaker 2 has stopped. They are in the order of its steps.
const (
	HoldupProcess     Holdup = "process"      // MirrorMaker 2 itself has been silent
	HoldupReplication Holdup = "replication"  // records wait, and do not arrive
	HoldupOffsetSyncs Holdup = "offset-syncs" // records arrive without offset syncs
	HoldupCheckpoints Holdup = "checkpoints"  // no group gets a checkpoint
	HoldupCommits     Holdup = "commits"      // checkpoints are not committed on the target

	HoldupOwnCheckpoint Holdup = "own-checkpoint" // the group's checkpoint is late or missing, and others come
	HoldupDiscovery     Holdup = "discovery"      // MirrorMaker 2 has yet to find the group
	HoldupTopic         Holdup = "topic"          // the target has no such partition yet
	HoldupComparison    Holdup = "comparison"     // only the records show whether the offset is safe
)

// Stops lists the holdups that suggest a stop. An earlier one would also explain the later ones.
var Stops = []Holdup{HoldupProcess, HoldupReplication, HoldupOffsetSyncs, HoldupCheckpoints, HoldupCommits}

// StopAt names the stop of a stage's job. StageNone stands for the process.
func StopAt(stage Stage) Holdup { return Stops[stage-StageNone] }

// StoppedStage is the inverse of StopAt.
func (h Holdup) StoppedStage() (_ Stage, isStop bool) {
	at := slices.Index(Stops, h)
	return StageNone + Stage(at), at >= 0
}

// SuspectedStop is a job of MirrorMaker 2 that appears to have stopped, while no finding proves or explains it.
type SuspectedStop struct {
	Flow   string `json:"flow"`
	Holdup Holdup `json:"holdup"`
	Text   string `json:"text"` // such as "checkpoints may have stopped"
	// Subject is a partition that shows the stop, and Why says how.
	Subject Subject `json:"subject"`
	Why     string  `json:"why"`
	// CoversFlow is set if the job is seen at work nowhere, so that every group on the source has this Holdup. Otherwise only
	// some partitions or groups wait for it.
	CoversFlow bool `json:"coversFlow,omitempty"`
}
