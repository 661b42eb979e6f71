package cutover

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// WayBack is the list of steps from a failover whose source has returned to being protected again.
type WayBack struct {
	Home       string    `json:"home"`
	Standby    string    `json:"standby"`
	FailedOver time.Time `json:"failedOver"`
	Steps      []Step    `json:"steps"`
	// LeftBehind is what is known of the records that never reached the standby, or nil.
	LeftBehind *snapshot.LeftBehind `json:"leftBehind,omitempty"`
}

// Step is one entry of a WayBack. If it is to do, it has the command or the change to MirrorMaker 2 that does it, as far
// as that is known before the earlier steps are done.
type Step struct {
	Kind    history.StepKind  `json:"kind"`
	State   history.StepState `json:"state"`
	File    string            `json:"file,omitempty"`    // the export or the state file
	Service string            `json:"service,omitempty"` // watch or follow, if it is seen to keep the state file
	Command string            `json:"command,omitempty"`
	Fix     finding.Fix       `json:"fix,omitzero"`
	FixScript
	// NextCommand is the status command that sees the result of the fix, if the input of this one cannot.
	NextCommand string `json:"nextCommand,omitempty"`
	// IsFlowMissingFromInput is set if the clusters show a return flow that the input lacks. Command then reads it.
	IsFlowMissingFromInput bool `json:"flowMissingFromInput,omitempty"`
	// MayWorkerBeDown is set if the original flow runs on Connect, and would resume with a worker that is not seen to run.
	MayWorkerBeDown bool `json:"workerMayBeDown,omitempty"`
	// ExportFaults says why the files of an earlier export do not count.
	ExportFaults []snapshot.ExportFault `json:"exportFaults,omitempty"`

	// LostRecords says what the fix does with the records that the failover has left behind. CompactedTopics are those
	// in which an old value would then follow the newer ones of its key.
	LostRecords     LostRecords `json:"lostRecords,omitempty"`
	CompactedTopics []string    `json:"compactedTopics,omitempty"`
}

// LostRecords is what becomes of the records that a failover has left on its source.
type LostRecords string

const (
	LostRecordsArrive LostRecords = "replicated"
	// LostRecordsExcluded means that their topics get excluded. They have arrived if the flow has run in the meantime.
	LostRecordsExcluded LostRecords = "excluded"
	LostRecordsStay     LostRecords = "not-replicated" // the flow remains stopped
)

// Count returns the number of steps in a state. The WayBack may be nil.
func (w *WayBack) Count(state history.StepState) int {
	if w == nil {
		return 0
	}
	return len(nameset.Filter(w.Steps, func(s Step) bool { return s.State == state }))
}
