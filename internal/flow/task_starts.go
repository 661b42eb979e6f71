package flow

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// LastTaskStartTime returns when one of the connector's tasks last entered RUNNING, in Unix ms.
func (f *Flow) LastTaskStartTime(connector string) (int64, bool) {
	var at int64
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Connector == connector && t.Task >= 0 && t.State == snapshot.Running {
			at = max(at, t.Time)
		}
	}
	return at, at > 0
}

// ConnectorStartTime returns when the connector last entered RUNNING, in Unix ms. The Connect REST API does not report this time.
func (f *Flow) ConnectorStartTime(connector string) (int64, bool) {
	ts, _ := f.Tasks.Get()
	for _, t := range ts {
		if t.Connector == connector && t.Task < 0 && t.State == snapshot.Running {
			return t.Time, t.Time > 0
		}
	}
	return 0, false
}

// StartupGraceMs is the time in ms that a connector may need after starting to create its internal topics.
const StartupGraceMs = 60_000

// ConnectorJustStarted reports whether the connector is known to have started within the last minute.
func (f *Flow) ConnectorJustStarted(connector string) bool {
	if at, ok := f.ConnectorStartTime(connector); ok {
		return f.Model.SnapshotEndMs-at < StartupGraceMs
	}
	if run, st := f.RunningConfig.Get(); st == snapshot.Known && run.Time > 0 {
		return f.Model.SnapshotEndMs-run.Time < StartupGraceMs
	}
	// Connect's status and config topics gave no start time. Estimate it from the first offset sync, which the source connector writes with
	// the first replicated record.
	s, st := f.Syncs.Get()
	return st == snapshot.Known && s.FirstRecordTime > 0 && f.Model.SnapshotEndMs-s.FirstRecordTime < StartupGraceMs
}

// TaskStateEvidence returns the states of a connector and its tasks, as evidence for a finding.
func (f *Flow) TaskStateEvidence(connector string) finding.NamedValues {
	ts, _ := f.Tasks.Get()
	var o finding.NamedValues
	for _, t := range ts {
		if t.Connector != connector {
			continue
		}
		name := "connector"
		if t.Task >= 0 {
			name = fmt.Sprintf("task %d", t.Task)
		}
		if t.Name != "" {
			name += " (" + t.Name + ")"
		}
		state := string(t.State)
		if t.Time > 0 {
			state += ", " + finding.FormatAge(f.Model.SnapshotEndMs-t.Time) + " ago"
		}
		o = append(o, snapshot.NameValue{Name: name, Value: state})
	}
	return o
}

// LastSourceTaskStartTime returns when a source task last entered RUNNING, in Unix ms.
func (f *Flow) LastSourceTaskStartTime() (int64, bool) {
	return f.LastTaskStartTime(SourceConnectorClass)
}
