package collect

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ApplyPastedConnectStatus updates f from a saved Connect REST response, Strimzi resource status or MSK Connect describe-connector output. It reports
// whether the document contained anything usable.
func ApplyPastedConnectStatus(f *snapshot.Flow, n *confdoc.Node) bool {
	switch {
	case n.AtPath("kafka_cluster_id") != nil:
		f.WorkerVersion, f.WorkerCluster = n.AtPath("version").ScalarText(), n.AtPath("kafka_cluster_id").ScalarText()
		return true
	case lookUpField(n, "connector", "state") != nil:
		return applyStatus(f, n)
	case n.AtPath("connectorState") != nil:
		state := restState{State: n.AtPath("connectorState").ScalarText(), Trace: n.AtPath("stateDescription", "message").ScalarText()}
		return setTaskStatus(f, statusOfNamed(f, n.AtPath("connectorName").ScalarText(), -1, state))
	case n.AtPath("offsets").ListItems() != nil:
		return !hasSeveral(f, "MirrorSourceConnector") && applySourceOffsets(f, n.AtPath("offsets").ListItems())
	case len(n.ListItems()) > 0 && n.ListItems()[0].AtPath("config", "task.assigned.groups") != nil:
		return !hasSeveral(f, "MirrorCheckpointConnector") && applyTasks(f, n.ListItems())
	}
	taken := false
	for _, item := range n.ListItems() {
		taken = ApplyPastedConnectStatus(f, item) || taken
	}
	for _, member := range n.EffectiveFields() {
		taken = ApplyPastedConnectStatus(f, member.Value) || taken
	}
	return taken
}

// lookUpField looks up a path, also accepting the capitalized names that kubectl describe prints.
func lookUpField(n *confdoc.Node, path ...string) *confdoc.Node {
	for _, name := range path {
		n = cmp.Or(n.AtPath(name), n.AtPath(strings.ToUpper(name[:1])+name[1:]))
	}
	return n
}

// connectorClassNamed returns the class of the flow's connector with the given name, or "" if the flow has no such connector.
func connectorClassNamed(f *snapshot.Flow, name string) string {
	for i, own := range []string{f.SourceConnector, f.CheckpointConnector, ""} {
		if class := connectorClasses[i]; name != "" && (name == own || name == class || name == f.Name()+"."+class) {
			return class
		}
	}
	return ""
}

// statusOfNamed returns the status of a connector or task. It has no class if the connector is not of this flow.
func statusOfNamed(f *snapshot.Flow, name string, task int, state restState) snapshot.TaskStatus {
	status := taskStatus(connectorClassNamed(f, name), task, state)
	for _, connector := range f.EffectiveConfigs().Several {
		if connector.Name == name {
			status.Connector, status.Name = connector.Class, name
		}
	}
	return status
}

// hasSeveral reports whether what one connector says of its offsets or groups is only a part of the flow's.
func hasSeveral(f *snapshot.Flow, class string) bool {
	return len(f.EffectiveConfigs().SeveralOf(class)) > 0
}

var (
	checkpointNamePattern = lazy.MustCompile(`(?i)checkpoint|\bcpc\b`)
	sourceNamePattern     = lazy.MustCompile(`(?i)(?:mirror|mm2).?(?:source|src|msc)`)
)

// adoptConnector records a connector name from pasted output as the flow's source or checkpoint connector, if the name
// looks like one and the flow has none yet. It does nothing if a configuration file describes the flow.
func adoptConnector(f *snapshot.Flow, name string) {
	switch {
	case f.FileConfig.Known():
	case f.CheckpointConnector == "" && checkpointNamePattern.MatchString(name):
		f.CheckpointConnector, f.Mode = name, mm2.ModeConnect
	case f.SourceConnector == "" && sourceNamePattern.MatchString(name):
		f.SourceConnector, f.Mode = name, mm2.ModeConnect
	}
}

func applyStatus(f *snapshot.Flow, n *confdoc.Node) bool {
	name := lookUpField(n, "name").ScalarText()
	adoptConnector(f, name)
	class := connectorClassNamed(f, name)
	stateOf := func(n *confdoc.Node) restState {
		return restState{
			State:    lookUpField(n, "state").ScalarText(),
			WorkerID: n.AtPath("worker_id").ScalarText(),
			Trace:    lookUpField(n, "trace").ScalarText(),
			Version:  n.AtPath("version").ScalarText(),
		}
	}
	tasks := lookUpField(n, "tasks")
	for _, t := range tasks.ListItems() {
		id, _ := strconv.Atoi(t.AtPath("id").ScalarText())
		setTaskStatus(f, statusOfNamed(f, name, id, stateOf(t)))
	}
	if tasks.IsKind(confdoc.MapNode) { // kubectl describe omits YAML's dashes, so a task list parses as a map
		setTaskStatus(f, statusOfNamed(f, name, 0, stateOf(tasks)))
	} else if class == "MirrorCheckpointConnector" && !hasSeveral(f, class) && tasks != nil && len(tasks.ListItems()) == 0 {
		f.AssignedGroups = snapshot.KnownFact(snapshot.AssignedGroups{Groups: []string{}})
	}
	return setTaskStatus(f, statusOfNamed(f, name, -1, stateOf(lookUpField(n, "connector"))))
}

func setTaskStatus(f *snapshot.Flow, t snapshot.TaskStatus) bool {
	if t.Connector == "" {
		return false
	}
	all := f.Tasks.ValueOr(nil)
	at, there := slices.BinarySearchFunc(all, t, func(a, b snapshot.TaskStatus) int {
		return cmp.Or(cmp.Compare(a.Connector, b.Connector), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Task, b.Task))
	})
	if there {
		all = slices.Delete(all, at, at+1)
	}
	if t.State != "" && t.State != "DESTROYED" {
		all = slices.Insert(all, at, t)
	}
	f.Tasks = snapshot.KnownFact(all)
	return true
}

func applySourceOffsets(f *snapshot.Flow, offsets []*confdoc.Node) bool {
	found := sourceOffsets{}
	for _, o := range offsets {
		partition, errPartition := strconv.ParseInt(o.AtPath("partition", "partition").ScalarText(), 10, 32)
		offset, errOffset := strconv.ParseInt(o.AtPath("offset", "offset").ScalarText(), 10, 64)
		if errPartition == nil && errOffset == nil {
			where := sourcePartition{o.AtPath("partition", "cluster").ScalarText(), new(int32(partition)), o.AtPath("partition", "topic").ScalarText()}
			found.put(f.Source, where, &sourceOffset{&offset}, 0)
		}
	}
	if len(found) > 0 {
		f.ConnectorOffsets = found.fact()
	}
	return len(found) > 0
}

func applyTasks(f *snapshot.Flow, tasks []*confdoc.Node) bool {
	if connectorClassNamed(f, tasks[0].AtPath("id", "connector").ScalarText()) == "" {
		return false
	}
	var groups []string
	for _, t := range tasks {
		groups = append(groups, strings.Split(t.AtPath("config", "task.assigned.groups").ScalarText(), ",")...)
	}
	slices.Sort(groups)
	f.AssignedGroups = snapshot.KnownFact(snapshot.AssignedGroups{Groups: groups, Tasks: len(tasks)})
	return true
}

// ApplyConnectTopicRecords updates f from a dump of the Connect worker's config, status and offset topics. whole says that the dump is
// complete; only then does a missing record prove that a value is absent.
func ApplyConnectTopicRecords(f *snapshot.Flow, records []kafka.Record, whole bool, v mm2.Version) {
	configs, found := map[string]configRecord{}, sourceOffsets{}
	for _, r := range records {
		var value struct {
			storedStatus
			sourceOffset
		}
		var config *storedConfig
		if r.Value != nil && (json.Unmarshal(r.Value, &value) != nil || json.Unmarshal(r.Value, &config) != nil) {
			whole = false
			continue
		}
		var connector string
		var where sourcePartition
		if t, isStatus := parseStatusKey(string(r.Key)); isStatus {
			t = statusOfNamed(f, t.Connector, t.Task, restState{State: string(value.State), WorkerID: value.WorkerID, Trace: value.Trace, Version: value.Version})
			t.Time = r.Timestamp
			setTaskStatus(f, t)
		} else if json.Unmarshal(r.Key, &[]any{&connector, &where}) != nil {
			configs[string(r.Key)] = configRecord{config, r.Timestamp}
		} else if class := connectorClassNamed(f, connector); class == "MirrorSourceConnector" && !hasSeveral(f, class) {
			found.put(f.Source, where, &value.sourceOffset, r.Timestamp)
		}
	}
	if whole && len(found) > 0 {
		f.ConnectorOffsets = found.fact()
	}
	applyConfigs(f, configsOfFlow(f, configs), whole, v)
}

func applyConfigs(f *snapshot.Flow, configs map[string]configRecord, whole bool, v mm2.Version) {
	running, told := runningConfig(configs, v).Get()
	if told != snapshot.Known {
		return
	}
	if whole {
		f.RunningConfig, f.AssignedGroups = snapshot.KnownFact(running), assignedGroups(configs)
		return
	}
	// If the dump lacks a connector's configuration, use the settings in f.RunningConfig, or else in f.FileConfig.
	rest := f.RunningConfig.ValueOr(f.FileConfig.ValueOr(snapshot.ConnectorConfigs{}))
	for shown, other := range map[*[]snapshot.ConfigEntry][]snapshot.ConfigEntry{
		&running.Source: rest.Source, &running.Checkpoint: rest.Checkpoint, &running.Heartbeat: rest.Heartbeat} {
		if *shown == nil {
			*shown = other
		}
	}
	if running.Source == nil || running.Checkpoint == nil {
		f.FileConfig = snapshot.KnownFact(running)
	} else {
		f.RunningConfig = snapshot.KnownFact(running)
	}
}

// AliasesFromTopics returns the cluster aliases in internal topic names. The first list comes from ALIAS.checkpoints.internal and
// mm2-configs.ALIAS.internal, and the second from mm2-offset-syncs.ALIAS.internal.
func AliasesFromTopics(topics []string) (sources, ofSyncs []string) {
	i := newTopicIndex(topics)
	sources = slices.AppendSeq(slices.Collect(maps.Keys(i.checkpoints)), maps.Keys(i.configs))
	slices.Sort(sources)
	return slices.Compact(sources), slices.Sorted(maps.Keys(i.syncs))
}

// FlowFromTopics infers a flow without a configuration from the topic names on its source and target.
func FlowFromTopics(source, target string, onSource, onTarget []string) snapshot.Flow {
	return discoveredFlow(newTopicIndex(onSource), newTopicIndex(onTarget), source, target, nil)
}
