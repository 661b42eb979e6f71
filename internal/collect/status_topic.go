package collect

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// storedStatus is the value of a record in the Connect worker's status topic (mm2-status in dedicated mode).
type storedStatus struct {
	State      snapshot.ConnectorState `json:"state"`
	Trace      string                  `json:"trace"`
	WorkerID   string                  `json:"worker_id"`
	Generation int                     `json:"generation"` // of the workers' group
	Version    string                  `json:"version"`    // from 4.1 on (KIP-891)
}

// isLateRelease reports whether a worker has released a task that another one already runs. Connect ignores such a record.
func (s storedStatus) isLateRelease(before storedStatus) bool {
	return s.State == snapshot.Unassigned && before.State == snapshot.Running && s.WorkerID != before.WorkerID &&
		s.Generation <= before.Generation
}

type statusRecord struct {
	storedStatus
	time int64
}

// connectorStates is what a status topic says about one connector.
type connectorStates struct {
	byTask map[int]statusRecord // -1 is the connector itself
	starts []int64              // of task 0
}

// statusRecords summarizes a status topic by the names of the connectors.
type statusRecords map[string]*connectorStates

func (recs statusRecords) add(r *kafka.Record) error {
	key, isState := parseStatusKey(string(r.Key))
	if !isState {
		return nil // it tracks a connector's active topics
	}
	states := recs[key.Connector]
	if states == nil {
		states = &connectorStates{byTask: map[int]statusRecord{}}
		recs[key.Connector] = states
	}
	if r.Value == nil {
		delete(states.byTask, key.Task)
		return nil
	}
	var status storedStatus
	if err := json.Unmarshal(r.Value, &status); err != nil {
		return err
	}
	if key.Task >= 0 && status.isLateRelease(states.byTask[key.Task].storedStatus) {
		return nil
	}
	if key.Task == 0 && status.State == snapshot.Running {
		states.starts = append(states.starts, r.Timestamp)
	}
	states.byTask[key.Task] = statusRecord{status, r.Timestamp}
	return nil
}

// of returns the states of a connector and its tasks, in that order.
func (recs statusRecords) of(name, class string) (states []snapshot.TaskStatus) {
	if recs[name] == nil {
		return nil
	}
	for task, r := range recs[name].byTask {
		if r.State != "DESTROYED" {
			states = append(states, snapshot.TaskStatus{
				Connector: class, Task: task, State: r.State, Worker: r.WorkerID, Trace: shortTrace(r.Trace), Version: r.Version, Time: r.time,
			})
		}
	}
	slices.SortFunc(states, func(a, b snapshot.TaskStatus) int { return cmp.Compare(a.Task, b.Task) })
	return states
}

const maxTaskStarts = 50

// newestStarts returns when the first task of any of the connectors has started, oldest first.
func (recs statusRecords) newestStarts(connectors ...string) []int64 {
	starts := []int64{}
	for _, name := range connectors {
		if recs[name] != nil {
			starts = append(starts, recs[name].starts...)
		}
	}
	slices.Sort(starts)
	starts = slices.Compact(starts)
	return slices.Clone(starts[max(0, len(starts)-maxTaskStarts):])
}

// shortTrace reduces a stack trace to its message and its root cause, which usually names the bad setting or missing ACL.
func shortTrace(trace string) string {
	out := mm2.ExceptionWithoutRecordData(exceptionMessage(trace), trace)
	if i := strings.LastIndex(trace, "Caused by: "); i >= 0 {
		out += "; " + mm2.ExceptionWithoutRecordData(exceptionMessage(trace[i:]), trace)
	}
	return mm2.RedactMessage(out)
}

func exceptionMessage(trace string) string {
	m, _, _ := strings.Cut(trace, "\n\tat ")
	return strings.Join(strings.Fields(m), " ")
}

func parseStatusKey(key string) (snapshot.TaskStatus, bool) {
	if name, ok := strings.CutPrefix(key, "status-connector-"); ok {
		return snapshot.TaskStatus{Connector: name, Task: -1}, true
	}
	name, ok := strings.CutPrefix(key, "status-task-")
	i := strings.LastIndexByte(name, '-')
	if !ok || i < 0 {
		return snapshot.TaskStatus{}, false
	}
	n, err := strconv.Atoi(name[i+1:])
	return snapshot.TaskStatus{Connector: name[:i], Task: n}, err == nil
}
