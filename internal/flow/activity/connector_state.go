package activity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

func SourceConnectorDownReason(f *flow.Flow) string {
	return ConnectorDownReason(f, flow.SourceConnectorClass)
}

// ConnectorDownReason returns why a connector is not running (it or a task is FAILED, PAUSED or STOPPED), or "".
func ConnectorDownReason(f *flow.Flow, name string) string {
	_, why := connectorDown(f, name)
	return why
}

// PausedOrStoppedState returns "STOPPED" if all connectors of a class are stopped, "PAUSED" if the others are paused, and
// otherwise "".
func PausedOrStoppedState(f *flow.Flow, class string) (state snapshot.ConnectorState) {
	for _, own := range f.PerConnector(class) {
		atRest, _ := connectorDown(own, class)
		if atRest == "" {
			return ""
		}
		if state != snapshot.Paused {
			state = atRest
		}
	}
	return state
}

// connectorDown returns why a connector is not running, and its state if it is PAUSED or STOPPED. If the task states are unknown, it uses
// the state requested in the Strimzi resource.
func connectorDown(f *flow.Flow, name string) (atRest snapshot.ConnectorState, why string) {
	ts, st := f.Tasks.Get()
	e, asked := strimziPauses(f, name)
	if st != snapshot.Known {
		if asked && !wroteRecently(f, name) {
			state := snapshot.ConnectorState(strings.ToUpper(e.Value))
			return state, fmt.Sprintf("the resource sets the connector to %s (%s)", state, flow.ConfigOrigin(e))
		}
		return "", ""
	}
	for _, t := range ts {
		if t.Connector != name {
			continue
		}
		connector := strings.TrimSpace("the connector " + t.Name)
		switch t.State {
		case snapshot.Failed:
			return "", describeFailure(t)
		case snapshot.Paused, snapshot.Stopped:
			if asked {
				return t.State, fmt.Sprintf("the connector is %s, as set in the resource (%s)", t.State, flow.ConfigOrigin(e))
			}
			return t.State, connector + " is " + string(t.State)
		}
	}
	if asked && e.Value == "stopped" && isListedWithoutTasks(ts, name) { // without its source, it stays RUNNING until its clients give up
		return snapshot.Stopped, fmt.Sprintf("the resource stops the connector (%s), and it has no task", flow.ConfigOrigin(e))
	}
	return "", ""
}

func isListedWithoutTasks(statuses []snapshot.TaskStatus, class string) bool {
	isOwn := func(t snapshot.TaskStatus) bool { return t.Connector == class }
	isOwnTask := func(t snapshot.TaskStatus) bool { return isOwn(t) && t.Task >= 0 }
	return slices.ContainsFunc(statuses, isOwn) && !slices.ContainsFunc(statuses, isOwnTask)
}

// FailureOf describes the first failed connector or task of a class, or returns "".
func FailureOf(f *flow.Flow, class string) string {
	for _, t := range f.Tasks.OrZero() {
		if t.Connector == class && t.State == snapshot.Failed {
			return describeFailure(t)
		}
	}
	return ""
}

func describeFailure(t snapshot.TaskStatus) string {
	what := fmt.Sprintf("task %d", t.Task)
	if t.Task < 0 {
		what = strings.TrimSpace("the connector " + t.Name)
	} else if t.Name != "" {
		what += " of " + t.Name
	}
	return what + " failed: " + t.Trace
}

// strimziPauses reports whether the Strimzi resource pauses or stops the connector. Kafka before 3.5 implies an
// operator older than 0.38, which supports only the pause field and not the state field.
func strimziPauses(f *flow.Flow, connector string) (snapshot.ConfigEntry, bool) {
	if f.Mode != mm2.ModeStrimzi {
		return snapshot.ConfigEntry{}, false
	}
	e := flow.FindConfigEntry(flow.ConnectorConfig(f.Settings().Configured, connector), collected.KeyState)
	if e == nil || e.Value != "paused" && e.Value != "stopped" {
		return snapshot.ConfigEntry{}, false
	}
	v := f.PossibleReleases().Version
	if !v.IsZero() && v.Before(3, 5, 0) && !slices.Contains(f.StrimziResource().Sections, flow.StrimziConnectorField(connector)+".pause") {
		return snapshot.ConfigEntry{}, false
	}
	return *e, true
}

// wroteRecently reports whether the connector recently wrote an offset sync or checkpoint. If so, a Strimzi resource that pauses the
// connector cannot be the one that is deployed.
func wroteRecently(f *flow.Flow, connector string) bool {
	var last int64
	if connector == flow.SourceConnectorClass {
		last = f.LastSyncTime()
	} else {
		last = f.LastCheckpointTime()
	}
	return last > 0 && f.Model.SnapshotEndMs-last < f.CheckpointDeadlineMs()
}

// DownConnector returns the first of PerConnector that has failed, or is paused or stopped. Without one, it returns f.
func DownConnector(f *flow.Flow, class string) *flow.Flow {
	for _, own := range f.PerConnector(class) {
		if ConnectorDownReason(own, class) != "" {
			return own
		}
	}
	return f
}
