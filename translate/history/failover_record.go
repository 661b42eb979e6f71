package history

import (
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// failoverSuffix ends the file name of a failover record: a state file without group offsets, which a failover saves
// for later commands. The record describes the clusters and flows, and has the target's log end offsets in all
// replicated topics, including those that did not move.
const failoverSuffix = "failover.json"

// SaveFailoverRecord writes the failover record of the wave's last move, which must be one without its source.
func (s Store) SaveFailoverRecord(w *Wave, record *statefile.State) error {
	return disk.WriteAtomic(s.movePath(w, failoverSuffix), record.Write)
}

// FailoverRecord returns what a failover has saved. It is empty for a planned move, and if the file is missing or
// damaged.
func (s Store) FailoverRecord(e Entry) *statefile.State {
	record, err := readFile(s.Path(moveFileName(e.Wave, e.Number, failoverSuffix)), statefile.Read)
	if err != nil || !e.IsFailover() {
		return &statefile.State{}
	}
	return record
}

// DeploymentOfLastFailover returns the clusters and flows that a failover has saved, so that later commands need no
// configuration. It is nil unless the last move along a selected flow was such a failover.
func (s Store) DeploymentOfLastFailover(isSelected func(mm2.FlowID) bool) *saved.Deployment {
	waves, _ := s.Waves() // a command that needs the waves reads them again, and reports the error
	var last Entry
	drills := calledDrillsIn(waves)
	for _, e := range entriesOf(waves) {
		hasTakenEffect := e.IsWritten() || e.IsPending() && e.IsFailover()
		isLatest := last.Move == nil || e.Times.Checked.After(last.Times.Checked)
		if hasTakenEffect && !drills.kindOf(e).IsDrill() && isLatest && isSelected(mm2.ParseFlowID(e.Wave.Flow)) {
			last = e
		}
	}
	if last.Move == nil {
		return nil
	}
	return s.FailoverRecord(last).Deployment
}
