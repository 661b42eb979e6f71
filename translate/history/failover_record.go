package history

import (
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// failoverSuffix ends the name of a state file without offsets, which a failover leaves for the commands after it. It has
// the deployment, and the target's log ends in all replicated topics, also those outside the wave.
const failoverSuffix = "failover.json"

// SaveFailoverRecord saves what later commands need to know of the wave's last move, which is a failover.
func (s Store) SaveFailoverRecord(w *Wave, record *statefile.State) error {
	return disk.WriteAtomic(s.movePath(w, failoverSuffix), record.Write)
}

// FailoverRecord is empty for a planned move, and if the file is missing or damaged.
func (s Store) FailoverRecord(e Entry) *statefile.State {
	record, err := readFile(filepath.Join(s.Dir, moveFileName(e.Wave, e.Number, failoverSuffix)), statefile.Read)
	if err != nil || !e.IsFailover() {
		return &statefile.State{}
	}
	return record
}

// DeploymentOfLastFailover returns nil unless the last move along a selected flow was a failover that saved it.
func (s Store) DeploymentOfLastFailover(isSelected func(mm2.FlowID) bool) *saved.Deployment {
	waves, _ := s.Waves() // the command reports that
	var last Entry
	for _, w := range waves {
		for i, m := range w.Moves {
			counts := isSelected(mm2.ParseFlowID(w.Flow)) && (m.IsWritten() || m.IsPending() && m.IsFailover())
			if counts && (last.Move == nil || m.Times.Checked.After(last.Times.Checked)) {
				last = Entry{Move: m, Wave: w, Number: i + 1}
			}
		}
	}
	if last.Move == nil {
		return nil
	}
	return s.FailoverRecord(last).Deployment
}
