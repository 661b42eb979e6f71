package collect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// readWorker reads the flow's effective connector configuration, assigned groups, task states and source offsets, from the Connect REST API
// or the worker's internal topics.
func (c *collector) readWorker(ctx context.Context, f *snapshot.Flow) {
	if c.readsConnectAPI(f) {
		c.readConnect(ctx, f)
		return
	}
	if !c.readsWorkerTopics(f) {
		unknown := &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "in Connect mode this is available only from the worker's own topics " +
			"and its REST API"}
		f.RunningConfig, f.AssignedGroups, f.Tasks = snapshot.UnknownFact[snapshot.ConnectorConfigs](unknown), snapshot.UnknownFact[snapshot.AssignedGroups](unknown), snapshot.UnknownFact[[]snapshot.TaskStatus](unknown)
		f.ConnectorOffsets, f.CheckpointTaskStarts = snapshot.UnknownFact[[]snapshot.ConnectorOffset](unknown), snapshot.UnknownFact[[]int64](unknown)
		return
	}
	configs, status, positions := *f, *f, *f // each goroutine writes to its own copy
	var wg sync.WaitGroup
	wg.Go(func() { c.readConfigs(ctx, &configs) })
	wg.Go(func() { c.readStatus(ctx, &status) })
	wg.Go(func() { c.readSourceOffsets(ctx, &positions) })
	wg.Wait()
	f.RunningConfig, f.AssignedGroups, f.Principal = configs.RunningConfig, configs.AssignedGroups, configs.Principal
	f.AssignedPartitions, f.DifferingSettings = configs.AssignedPartitions, configs.DifferingSettings
	f.Tasks, f.CheckpointTaskStarts, f.ConnectorOffsets = status.Tasks, status.CheckpointTaskStarts, positions.ConnectorOffsets
	f.RecentConnectorOffsets = positions.RecentConnectorOffsets
}

func (c *collector) readsConnectAPI(f *snapshot.Flow) bool {
	return (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeStrimzi) && c.connectOf(f) != nil
}

func (c *collector) readsWorkerTopics(f *snapshot.Flow) bool {
	return !c.readsConnectAPI(f) && f.Mode != mm2.ModeConnect && f.Mode != mm2.ModeMSKConnect
}

// storedConfig is the value of a record in the Connect worker's config topic (mm2-configs in dedicated mode).
type storedConfig struct {
	Properties map[string]string `json:"properties"`
	Tasks      int               `json:"tasks"`
	State      string            `json:"state"`
}

type configRecord struct {
	value *storedConfig // nil for a tombstone
	time  int64
}

func (c *collector) readConfigs(ctx context.Context, f *snapshot.Flow) {
	type records = map[string]configRecord
	empty := func() records { return records{} }
	recs, reason := readWorkerTopic(ctx, c, f, mm2.ConfigStorageTopic, empty, func(recs records, r *kafka.Record) error {
		rec := configRecord{time: r.Timestamp}
		if r.Value != nil {
			rec.value = &storedConfig{}
			if err := json.Unmarshal(r.Value, rec.value); err != nil {
				return err
			}
			c.Passwords.AddSettings(rec.value.Properties)
		}
		recs[string(r.Key)] = rec
		return nil
	})
	if reason = explainForStrimzi(f, reason); reason != nil {
		f.RunningConfig, f.AssignedGroups = snapshot.UnknownFact[snapshot.ConnectorConfigs](reason), snapshot.UnknownFact[snapshot.AssignedGroups](reason)
		return
	}
	v := mm2.LowestApacheReleaseOf(c.MM2Version)
	recs = configsOfFlow(f, recs)
	f.RunningConfig, f.AssignedGroups, f.AssignedPartitions = runningConfig(recs, v), assignedGroups(recs), storedTaskPartitions(recs)
	f.DifferingSettings = c.Files.differencesFrom(f, storedConnectors(recs), v)
	if r, ok := recs["connector-MirrorSourceConnector"]; ok && r.value != nil && f.Principal == (snapshot.Principals{}) {
		f.Principal = principalsOf(r.value.Properties)
	}
}

// readWorkerTopic reads the Connect worker's config, status or offset topic. It creates a value with empty, calls add
// with that value for each record, and returns it. A record for which add fails is reported as unreadable.
// If the topic is too large, it returns a reason together with the value for the newest records.
func readWorkerTopic[S any](ctx context.Context, c *collector, f *snapshot.Flow, name mm2.WorkerName, empty func() S,
	add func(S, *kafka.Record) error) (state S, _ *snapshot.UnknownReason) {
	cl, topic := c.workerCluster(f), f.WorkerName(name)
	st, reason := c.topicState(ctx, cl, topic)
	switch st {
	case snapshot.Absent:
		return state, &snapshot.UnknownReason{
			Code:    snapshot.ReasonNoOrigin,
			Cluster: cl.Alias,
			API:     "Metadata " + topic,
			Why: "the topic does not exist: " +
				"MirrorMaker 2 has not run this flow in dedicated mode, or its worker uses different topic names",
		}
	case snapshot.Unknown:
		return state, reason
	}
	limit := c.workerRecordLimit()
	if c.shortTopics.has(cl, topic) {
		limit = 0
	}
	type summary struct {
		state      S
		unreadable []*snapshot.UnknownReason
	}
	read, err := topicReader[*summary]{
		flow: f.Name(), topic: c.partitionsOf(cl, topic, c.partitionIDs(cl, topic)...), maxRecords: limit,
		create: func() *summary { return &summary{state: empty()} },
		add: func(s *summary, r *kafka.Record) {
			if err := add(s.state, r); err != nil {
				s.unreadable = append(s.unreadable, &snapshot.UnknownReason{Code: snapshot.ReasonUnreadable, Cluster: cl.Alias, API: "Fetch " + topic,
					Why: fmt.Sprintf("record at offset %d of partition %d: %v", r.Offset, r.Partition, err)})
			}
		},
	}.read(ctx, c)
	for _, reason := range read.summary.unreadable {
		c.recordFailedRead(reason)
	}
	if err != nil {
		return state, unknownReason(cl.Alias, "Fetch", topic, err)
	}
	if read.lacksOldest {
		reason = unknownReason(cl.Alias, "Fetch", topic, errTooManyRecords)
		reason.Code = snapshot.ReasonTooLarge
	}
	return read.summary.state, reason
}

// defaultMaxWorkerRecords limits the records read from a worker topic. The topic is compacted, but its active segments are
// not, and Connect stores an offset a minute for each active partition and group partition.
const defaultMaxWorkerRecords = 3_000_000

var errTooManyRecords = errors.New("the topic is too large, so only its newest records were read")

var connectorClasses = []string{"MirrorSourceConnector", "MirrorCheckpointConnector", "MirrorHeartbeatConnector"}

func runningConfig(recs map[string]configRecord, v mm2.Version) snapshot.Fact[snapshot.ConnectorConfigs] {
	var out snapshot.ConnectorConfigs
	for _, m := range storedConnectors(recs) {
		es := NonSecretSettings(m.Class, m.settingsInEffect(), v)
		out.Enabled = true
		out.Time = max(out.Time, recs["connector-"+m.Class].time)
		switch m.Class {
		case "MirrorSourceConnector":
			out.Source = es
		case "MirrorCheckpointConnector":
			out.Checkpoint = es
		default:
			out.Heartbeat = es
		}
	}
	if !out.Enabled {
		return snapshot.AbsentFact[snapshot.ConnectorConfigs]()
	}
	return snapshot.KnownFact(out)
}

var componentByClass = map[string]conf.Component{
	"MirrorSourceConnector":     conf.SourceConnector,
	"MirrorCheckpointConnector": conf.CheckpointConnector,
	"MirrorHeartbeatConnector":  conf.HeartbeatConnector,
}

// NonSecretSettings returns the allowlisted connector settings, with defaults filled in. Other settings may contain secrets and are dropped.
func NonSecretSettings(class string, props map[string]string, v mm2.Version) []snapshot.ConfigEntry {
	var out []snapshot.ConfigEntry
	for _, setting := range collected.Connector.Settings() {
		isUnused := setting.OnlyIfUsed && !isUsedBy(setting.Key, componentByClass[class])
		if isUnused || setting.IsDerived {
			continue
		}
		if value, isSet := props[setting.Key]; isSet {
			out = append(out, setting.Entry(snapshot.ConfigEntry{Value: value, Rule: snapshot.RuleStored}))
		} else if value, hasDefault := defaultOf(setting.Key, v); hasDefault && !setting.OnlyIfSet {
			out = append(out, setting.Entry(snapshot.ConfigEntry{Value: value, Default: true}))
		}
	}
	return out
}

func assignedGroups(recs map[string]configRecord) snapshot.Fact[snapshot.AssignedGroups] {
	const prefix = "task-MirrorCheckpointConnector-"
	commit, ok := recs["commit-MirrorCheckpointConnector"]
	if !ok || commit.value == nil {
		if _, has := recs["connector-MirrorCheckpointConnector"]; !has {
			return snapshot.UnknownFact[snapshot.AssignedGroups](&snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Why: "the worker has no checkpoint connector"})
		}
		return snapshot.KnownFact(snapshot.AssignedGroups{Time: recs["connector-MirrorCheckpointConnector"].time, Groups: []string{}})
	}
	out := snapshot.AssignedGroups{Tasks: commit.value.Tasks, Time: commit.time, Groups: []string{}}
	for key, r := range recs {
		n, err := strconv.Atoi(strings.TrimPrefix(key, prefix))
		if !strings.HasPrefix(key, prefix) || err != nil || n >= commit.value.Tasks || r.value == nil {
			continue // not a current task: the topic also keeps the configs of removed tasks
		}
		for g := range strings.SplitSeq(r.value.Properties["task.assigned.groups"], ",") {
			if g != "" {
				out.Groups = append(out.Groups, g)
			}
		}
	}
	slices.Sort(out.Groups)
	return snapshot.KnownFact(out)
}

// storedStatus is the value of a record in the Connect worker's status topic (mm2-status in dedicated mode).
type storedStatus struct {
	State    string `json:"state"`
	Trace    string `json:"trace"`
	WorkerID string `json:"worker_id"`
	Version  string `json:"version"` // from 4.1 on (KIP-891)
}

func (c *collector) readStatus(ctx context.Context, f *snapshot.Flow) {
	type state struct {
		rows   map[string]snapshot.TaskStatus
		starts []int64
	}
	empty := func() *state { return &state{rows: map[string]snapshot.TaskStatus{}} }
	stored, reason := readWorkerTopic(ctx, c, f, mm2.StatusStorageTopic, empty, func(stored *state, r *kafka.Record) error {
		t, ok := parseStatusKey(string(r.Key))
		if ok {
			t.Connector, ok = classOf(f, t.Connector)
		}
		if !ok {
			return nil // a record of another flow, or one that tracks a connector's active topics
		}
		if r.Value == nil {
			delete(stored.rows, string(r.Key))
			return nil
		}
		var s storedStatus
		if err := json.Unmarshal(r.Value, &s); err != nil {
			return err
		}
		t.State, t.Worker, t.Version, t.Time = snapshot.ConnectorState(s.State), s.WorkerID, s.Version, r.Timestamp
		t.Trace = shortTrace(s.Trace)
		if t.Connector == "MirrorCheckpointConnector" && t.Task == 0 && t.State == snapshot.Running {
			stored.starts = append(stored.starts, r.Timestamp)
		}
		stored.rows[string(r.Key)] = t
		return nil
	})
	if reason = explainForStrimzi(f, reason); reason != nil {
		f.Tasks, f.CheckpointTaskStarts = snapshot.UnknownFact[[]snapshot.TaskStatus](reason), snapshot.UnknownFact[[]int64](reason)
		return
	}
	f.CheckpointTaskStarts = snapshot.KnownFact(newestStarts(slices.Clone(stored.starts)))
	out := make([]snapshot.TaskStatus, 0, len(stored.rows))
	for _, t := range stored.rows {
		if t.State != "DESTROYED" {
			out = append(out, t)
		}
	}
	slices.SortFunc(out, func(a, b snapshot.TaskStatus) int {
		return cmp.Or(cmp.Compare(a.Connector, b.Connector), cmp.Compare(a.Task, b.Task))
	})
	f.Tasks = snapshot.KnownFact(out)
}

const maxTaskStarts = 50

func newestStarts(ts []int64) []int64 {
	slices.Sort(ts)
	ts = slices.Compact(ts)
	return append([]int64{}, ts[max(0, len(ts)-maxTaskStarts):]...)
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
