package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ownWorker returns the flow's worker. Without Flow.Workers, only some of its settings are known, and its cluster only
// in dedicated mode.
func ownWorker(f *flow.Flow) snapshot.Worker {
	w := snapshot.Worker{Settings: f.FileConfig.OrZero().Worker}
	if len(f.Workers) > 0 {
		w = f.Workers[0]
	}
	if f.Mode == mm2.ModeDedicated || f.WorkerCluster != "" && f.WorkerCluster == f.Dst.ID.OrZero() {
		w.Cluster = f.Target
	}
	return w
}

// clusterOf returns nil if the worker's cluster is unknown, or is neither source nor target.
func clusterOf(f *flow.Flow, w snapshot.Worker) *flow.Cluster {
	switch w.Cluster {
	case f.Target:
		return f.Dst
	case f.Source:
		return f.Src
	}
	return nil
}

// workerRuns says whether a worker has come as far as running connectors, and has not stopped since.
func workerRuns(f *flow.Flow) tristate.Value {
	liveness := activity.StatusOf(f).Process
	tasks, hasWritten := f.Tasks, f.Syncs.OrZero().Records > 0
	switch {
	case liveness >= activity.LivenessSuspect, slices.ContainsFunc(f.Log.OrZero().Errors, func(x snapshot.LogError) bool { return clues.WasEndedBy(f, x) }):
		return tristate.No
	case liveness == activity.LivenessRunning:
		return tristate.Yes
	case len(tasks.OrZero()) > 0:
		hasLeft := f.Mode == mm2.ModeDedicated && isInGroup(f, ownWorker(f)) == tristate.No
		return tristate.Of(!hasLeft)
	case hasWritten:
		return tristate.Yes
	case f.Model.IsFromPaste():
		return tristate.Unknown
	}
	hasNoConnector := f.RunningConfig.Absent() || tasks.Known() && len(f.RunningConfig.OrZero().Source) == 0
	isRESTSilent := f.ConnectURL != "" && f.RunningConfig.Reason().IsRequestFailure() && f.Syncs.Absent()
	if hasNoConnector || isRESTSilent || hasStorage(f, ownWorker(f)) == tristate.No {
		return tristate.No
	}
	return tristate.Unknown
}

func hasStorage(f *flow.Flow, w snapshot.Worker) tristate.Value {
	all := tristate.Yes
	for _, r := range steps.StorageTopics {
		all = both(all, hasStorageTopic(f, w, r))
	}
	return all
}

func hasStorageTopic(f *flow.Flow, w snapshot.Worker, r steps.Resource) tristate.Value {
	c, name := clusterOf(f, w), resources.OfWorker(w, r, "")
	if c == nil || name == "" {
		return tristate.Unknown
	}
	return exists(c.LookupTopic(name))
}

// isInGroup is unknown for a group that is not listed, because --group narrows the list.
func isInGroup(f *flow.Flow, w snapshot.Worker) tristate.Value {
	c := clusterOf(f, w)
	if c == nil {
		return tristate.Unknown
	}
	group, isKnown := flow.LookupGroup(c, resources.OfWorker(w, steps.WorkerGroup, "")).Value()
	if !isKnown {
		return tristate.Unknown
	}
	return tristate.Of(group.State.OrZero().Active())
}

// longestStartMs is how long a process may run until a worker gives up its start.
const longestStartMs = 5 * 60_000

// oppositeWorker returns the worker of the opposite direction, whose failure ends the whole process. It returns nil if
// the flow has run for long without it, as with connect-mirror-maker's option --clusters.
func oppositeWorker(f *flow.Flow) *snapshot.Worker {
	if len(f.Workers) < 2 {
		return nil
	}
	last, _ := activity.LastActivity(f)
	began := f.Syncs.OrZero().FirstRecordTime
	if began > 0 && last.At-began > longestStartMs && hasStorageTopic(f, f.Workers[1], steps.OffsetsTopic) != tristate.Yes {
		return nil
	}
	return &f.Workers[1]
}

func (t *tracer) ofWorkerStart(id steps.ID) trace {
	found := trace{state: tristate.Yes}
	if t.workerRuns == tristate.Yes {
		return found
	}
	of := func(w snapshot.Worker) tristate.Value {
		switch {
		case id == steps.CreateStorage:
			return hasStorage(t.Flow, w)
		case id <= steps.JoinGroup && isInGroup(t.Flow, w) == tristate.Yes:
			return tristate.Yes
		}
		return t.workerRuns
	}
	found.add(subject{}, of(ownWorker(t.Flow)))
	if w := oppositeWorker(t.Flow); w != nil && id != steps.StartConnectors && t.workerRuns == tristate.No {
		found.add(subject{opposite: w}, of(*w))
	}
	return found
}
