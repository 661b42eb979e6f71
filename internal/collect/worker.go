package collect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// readWorker reads the flow's effective connector configuration, assigned groups, task states and source offsets, from the Connect REST API
// or the worker's internal topics.
func (c *collector) readWorker(ctx context.Context, f *snapshot.Flow) {
	if c.readsConnectAPI(f) {
		c.readConnect(ctx, f)
		c.dateTasks(ctx, f)
		return
	}
	if f.FoundWorker.Exists() {
		c.readFoundWorker(ctx, f)
		return
	}
	if reason := f.RunningConfig.Reason(); f.Mode == mm2.ModeDiscovered && reason != nil { // from the search for a Connect worker
		setWorkerUnknown(f, reason)
		return
	}
	if !c.readsWorkerTopics(f) {
		setWorkerUnknown(f, snapshot.NotAsked("in Connect mode this is available only from the worker's own topics and its REST API"))
		return
	}
	configs, status, positions := *f, *f, *f // each goroutine writes to its own copy
	var wg task.Group
	wg.Go(func() { c.readConfigs(ctx, &configs) })
	wg.Go(func() { c.readStatus(ctx, &status) })
	wg.Go(func() { c.readSourceOffsets(ctx, &positions) })
	wg.Wait()
	f.RunningConfig, f.AssignedGroups, f.Principal = configs.RunningConfig, configs.AssignedGroups, configs.Principal
	f.AssignedPartitions, f.DifferingSettings = configs.AssignedPartitions, configs.DifferingSettings
	f.Tasks, f.CheckpointTaskStarts, f.ConnectorOffsets = status.Tasks, status.CheckpointTaskStarts, positions.ConnectorOffsets
	f.RecentConnectorOffsets = positions.RecentConnectorOffsets
}

func setWorkerUnknown(f *snapshot.Flow, reason *snapshot.UnknownReason) {
	f.RunningConfig, f.AssignedGroups = snapshot.UnknownFact[snapshot.ConnectorConfigs](reason), snapshot.UnknownFact[snapshot.AssignedGroups](reason)
	f.Tasks, f.CheckpointTaskStarts = snapshot.UnknownFact[[]snapshot.TaskStatus](reason), snapshot.UnknownFact[[]int64](reason)
	f.ConnectorOffsets = snapshot.UnknownFact[[]snapshot.ConnectorOffset](reason)
}

func (c *collector) readsConnectAPI(f *snapshot.Flow) bool {
	return (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeStrimzi) && c.connectOf(f) != nil
}

func (c *collector) readsWorkerTopics(f *snapshot.Flow) bool {
	return f.FoundWorker.Exists() || !c.readsConnectAPI(f) && f.Mode != mm2.ModeConnect && f.Mode != mm2.ModeMSKConnect
}

func (c *collector) readConfigs(ctx context.Context, f *snapshot.Flow) {
	recs, reason := c.readConfigTopic(ctx, f, configRecords.add)
	if reason != nil {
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

// readConfigTopic notes the passwords of every record that add keeps, since an old stack trace may quote a former one.
func (c *collector) readConfigTopic(ctx context.Context, f *snapshot.Flow, add func(configRecords, *kafka.Record) error) (configRecords, *snapshot.UnknownReason) {
	empty := func() configRecords { return configRecords{} }
	return readWorkerTopic(ctx, c, f, mm2.ConfigStorageTopic, empty, func(recs configRecords, r *kafka.Record) error {
		err := add(recs, r)
		if kept := recs[string(r.Key)].value; kept != nil {
			c.Passwords.AddSettings(kept.Properties)
		}
		return err
	})
}

func (c *collector) readStatus(ctx context.Context, f *snapshot.Flow) {
	recs, reason := c.readStatusTopic(ctx, f)
	if reason != nil {
		f.Tasks, f.CheckpointTaskStarts = snapshot.UnknownFact[[]snapshot.TaskStatus](reason), snapshot.UnknownFact[[]int64](reason)
		return
	}
	states := []snapshot.TaskStatus{}
	for _, class := range slices.Sorted(slices.Values(connectorClasses)) {
		states = append(states, recs.of(storedConnectorName(f, class), class)...)
	}
	f.Tasks = snapshot.KnownFact(states)
	f.CheckpointTaskStarts = snapshot.KnownFact(recs.newestStarts(storedConnectorName(f, "MirrorCheckpointConnector")))
}

func (c *collector) readStatusTopic(ctx context.Context, f *snapshot.Flow) (statusRecords, *snapshot.UnknownReason) {
	return readWorkerTopic(ctx, c, f, mm2.StatusStorageTopic, func() statusRecords { return statusRecords{} }, statusRecords.add)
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
		return state, missingTopicReason(f, cl.Alias, topic)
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
