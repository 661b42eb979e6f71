package flow

import (
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

const (
	KeyCleanupPolicy   = "cleanup.policy"
	KeyMaxMessageBytes = "max.message.bytes"
	KeyTimestampType   = "message.timestamp.type"
)

// TopicSetting returns a config entry of a topic.
func (c *Cluster) TopicSetting(name, key string) snapshot.Fact[snapshot.ConfigEntry] {
	topic := c.LookupTopic(name)
	t, st := topic.Get()
	if st != snapshot.Known {
		return snapshot.ConvertMissingFact[snapshot.ConfigEntry](topic)
	}
	return c.setting(collected.Topic, t.Config, key)
}

func (c *Cluster) setting(scope collected.Scope, es snapshot.Fact[[]snapshot.ConfigEntry], key string) snapshot.Fact[snapshot.ConfigEntry] {
	list, st := es.Get()
	if st != snapshot.Known {
		return snapshot.UnknownFact[snapshot.ConfigEntry](es.Reason())
	}
	if e := FindConfigEntry(list, key); e != nil {
		return snapshot.KnownFact(*e)
	}
	return c.coverage.Missing(scope, key)
}

func (model *Model) BrokerConfigInt(c *Cluster, key string) snapshot.Fact[int64] {
	e := c.setting(collected.Broker, c.Settings, key)
	x, st := e.Get()
	if st != snapshot.Known {
		return snapshot.ConvertMissingFact[int64](e)
	}
	n, err := strconv.ParseInt(strings.TrimSpace(x.Value), 10, 64)
	if err != nil {
		return snapshot.UnknownFact[int64](&snapshot.UnknownReason{
			Code:    snapshot.ReasonUnreadable,
			Cluster: c.Alias,
			API:     "DescribeConfigs broker",
			Why:     key + " is not a number: " + x.Value,
		})
	}
	return snapshot.KnownFact(n)
}

// LastReplicatedOffset returns the source connector's stored offset for a partition: the offset of the last record that it replicated.
func (f *Flow) LastReplicatedOffset(topic string, part int32) snapshot.Fact[snapshot.ConnectorOffset] {
	ps := f.foundConnectorOffsets()
	if p := FindPartition(ps, topic, part, func(p *snapshot.ConnectorOffset) (string, int32) { return p.Topic, p.Partition }); p != nil {
		return snapshot.KnownFact(*p)
	}
	if !f.ConnectorOffsets.Known() {
		return snapshot.ConvertMissingFact[snapshot.ConnectorOffset](f.ConnectorOffsets)
	}
	return snapshot.AbsentFact[snapshot.ConnectorOffset]()
}

// foundConnectorOffsets returns the stored offsets that were read, which are all only if ConnectorOffsets is known.
func (f *Flow) foundConnectorOffsets() []snapshot.ConnectorOffset {
	return f.ConnectorOffsets.ValueOr(f.RecentConnectorOffsets)
}

func (f *Flow) LogMessages(kind string) []snapshot.LogMessage {
	return lists.Filter(f.Log.ValueOr(snapshot.LogSummary{}).Problems, func(s snapshot.LogMessage) bool { return s.Kind == kind })
}

// IsSelected is false for a flow that --flow leaves out. No check runs on it, and its offset syncs and log offsets may
// be unknown.
func (f *Flow) IsSelected() bool { return !f.isUnselected }

// OtherFlows returns the other flows of the deployment, whether or not they are selected.
func (f *Flow) OtherFlows() []*Flow {
	return lists.Filter(f.Model.AllFlows, func(o *Flow) bool { return o != f })
}

func (f *Flow) OffsetSyncsCluster() *Cluster {
	if f.SyncsCluster == f.Target {
		return f.Dst
	}
	return f.Src
}

func (f *Flow) CheckpointTaskHasGroup(group string) bool {
	return f.assignedGroups[group]
}

// PartitionSyncSummary returns the summary of a source partition's offset syncs, or nil if it has none.
func (f *Flow) PartitionSyncSummary(topic string, part int32) *snapshot.PartitionSyncs {
	return f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: part}]
}

// CheckpointFor returns a group's newest checkpoint for a target partition, or nil.
func (f *Flow) CheckpointFor(group, copied string, part int32) *snapshot.Checkpoint {
	return findCheckpoint(f.checkpointsByGroup[group], copied, part)
}
