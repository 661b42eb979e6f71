package cutover

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// failoverSuffix ends the name of a state file without offsets, which a failover leaves for the commands after it. It has
// the deployment, and the target's log ends in all replicated topics, also those outside the wave.
const failoverSuffix = "failover.json"

func (r *runner) saveFailoverRecord(ctx context.Context) error {
	record := &statefile.State{
		Tool:      r.Planning.Tool.Name + " " + r.Planning.Tool.Version,
		Flow:      r.direction().String(),
		TargetID:  r.toInfo.ID,
		WrittenAt: r.Now().UnixMilli(),
	}
	if r.State != nil {
		record.Deployment = r.State.Deployment
	}
	if f := r.pair.flows[r.fromInfo.Alias]; f != nil && f.EffectiveReplicationPolicy().KeepsNames() {
		reading, cancel := context.WithTimeout(ctx, otherEndsTimeout)
		defer cancel()
		ends, _, _ := r.to.logEnds(reading, r.replicatedTopics()) // without them, a topic returns from its start
		for _, topic := range slices.Sorted(maps.Keys(ends)) {
			for id, end := range ends[topic] {
				record.LogEnds = append(record.LogEnds,
					statefile.LogEnds{Topic: topic, Partition: int32(id), Source: kafka.NoOffset, Target: end, Time: record.WrittenAt})
			}
		}
	}
	return r.Store.SaveFailoverRecord(r.wave, record)
}

// otherEndsTimeout keeps a topic outside the wave, such as one without a leader, from delaying a failover.
const otherEndsTimeout = 5 * time.Second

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
