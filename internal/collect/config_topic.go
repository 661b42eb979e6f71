package collect

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// storedConfig is the value of a record in the Connect worker's config topic (mm2-configs in dedicated mode).
type storedConfig struct {
	Properties map[string]string `json:"properties"`
	Tasks      int               `json:"tasks"`
	// State is a target state. A stopped connector has PAUSED there for older workers, and STOPPED in NewState (KIP-875).
	State    snapshot.ConnectorState `json:"state"`
	NewState snapshot.ConnectorState `json:"state.v2"`
}

type configRecord struct {
	value *storedConfig // nil for a tombstone
	time  int64
}

// configRecords has the newest record of each key of a config topic.
type configRecords map[string]configRecord

func (recs configRecords) add(r *kafka.Record) error {
	rec := configRecord{time: r.Timestamp}
	if r.Value != nil {
		rec.value = &storedConfig{}
		if err := json.Unmarshal(r.Value, rec.value); err != nil {
			return err
		}
	}
	recs[string(r.Key)] = rec
	return nil
}

// addUnlessForeign is add for a Connect cluster that may run any connector. It keeps no settings but MirrorMaker 2's.
func (recs configRecords) addUnlessForeign(r *kafka.Record) error {
	key := string(r.Key)
	hasSettings := strings.HasPrefix(key, "connector-") || strings.HasPrefix(key, "task-")
	if isRemoval := r.Value == nil && strings.HasPrefix(key, "connector-"); isRemoval {
		return recs.add(r)
	}
	if hasSettings && !bytes.Contains(r.Value, []byte("Mirror")) { // spares decoding most of them
		delete(recs, key)
		return nil
	}
	if recs.add(r) != nil {
		return nil // Connect skips it too
	}
	if hasSettings && mirrorClassOf(recs[key].value.Properties) == "" {
		delete(recs, key)
	}
	return nil
}

// mirrorClassOf returns the connector class for the settings of one of MirrorMaker 2's connectors or tasks, or "".
func mirrorClassOf(properties map[string]string) string {
	for _, class := range []string{properties["connector.class"], strings.TrimSuffix(properties["task.class"], "Task")} {
		if component, isMirror := conf.ComponentForClass(class); isMirror {
			return component.String()
		}
	}
	return ""
}

// of returns the records of one connector, with the keys that they have in dedicated mode, where its name is its class.
func (recs configRecords) of(name, class string) configRecords {
	own := configRecords{}
	for _, kind := range []string{"connector-", "commit-", "target-state-"} {
		if r, exists := recs[kind+name]; exists {
			own[kind+class] = r
		}
	}
	for key, r := range recs {
		if number, isOwn := strings.CutPrefix(key, "task-"+name+"-"); isOwn && strings.Trim(number, "0123456789") == "" {
			own["task-"+class+"-"+number] = r
		}
	}
	return own
}

// mirrorConnectors returns MirrorMaker 2's connectors of all flows, sorted by name and without their states.
func (recs configRecords) mirrorConnectors() (connectors []MirrorConnector) {
	for _, key := range slices.Sorted(maps.Keys(recs)) {
		name, isConnector := strings.CutPrefix(key, "connector-")
		if !isConnector || recs[key].value == nil {
			continue
		}
		properties := recs[key].value.Properties
		class := mirrorClassOf(properties)
		own := recs.of(name, class)
		assigned := assignedGroups(own).OrZero()
		connectors = append(connectors, MirrorConnector{
			Name: name, Class: class, Properties: properties, task: storedTask(own, class),
			Groups: assigned.Groups, TaskCount: assigned.Tasks, Partitions: storedTaskPartitions(own),
			configuredAt: recs[key].time, assignedAt: assigned.Time,
		})
	}
	return connectors
}

// lastRemoval returns when (Unix ms) a connector was last deleted, or 0. Its tombstone does not say of which class it was.
func (recs configRecords) lastRemoval() (at int64) {
	for key, r := range recs {
		if r.value == nil && strings.HasPrefix(key, "connector-") {
			at = max(at, r.time)
		}
	}
	return at
}

// configExtent has the offsets between which the workers of a config topic stand: they rebalance whenever tasks are committed.
type configExtent struct{ lastCommit, end int64 }

func (e *configExtent) add(r *kafka.Record) {
	if e.end = r.Offset + 1; bytes.HasPrefix(r.Key, []byte("commit-")) {
		e.lastCommit = r.Offset
	}
}

// mayBeReadBy allows for one transaction marker at the end.
func (e configExtent) mayBeReadBy(member connectMember) bool {
	return member.configOffset <= 0 || e.lastCommit < member.configOffset && member.configOffset <= e.end+1
}

// maxSessionKeyAge is twice the default of inter.worker.key.ttl.ms, after which the leader stores a new key (KIP-507).
const maxSessionKeyAge = 2 * time.Hour

// seemAbandoned reports whether the topic has had session keys, and no leader has renewed them.
func (recs configRecords) seemAbandoned(now time.Time) bool {
	key, exists := recs["session-key"]
	return exists && now.Sub(time.UnixMilli(key.time)) > maxSessionKeyAge
}

// targetState returns the state that the operator has asked of a connector.
func (recs configRecords) targetState(connector string) snapshot.ConnectorState {
	if stored := recs["target-state-"+connector].value; stored != nil {
		return cmp.Or(stored.NewState, stored.State)
	}
	return ""
}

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
