package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These aliases hide the snapshot types that Flow and Cluster embed, so diagnostic checks must use the accessors below. Each accessor calls
// markRead, which lets a test verify that a check reads only the snapshot data that it declares.
type (
	snapshotFlow    = snapshot.Flow
	snapshotCluster = snapshot.Cluster
)

// markRead records that the given kinds of snapshot data were read (see TrackFactsRead).
func (model *Model) markRead(k finding.FactKindSet) { model.read |= k }

// TrackFactsRead calls run and returns the kinds of snapshot data that it read, such as finding.TaskStates.
func (model *Model) TrackFactsRead(run func()) finding.FactKindSet {
	before := model.read
	model.read = 0
	run()
	read := model.read
	model.read |= before
	return read
}

func (f *Flow) markRead(k finding.FactKindSet) { f.Model.markRead(k) }

func (f *Flow) FileConnectorConfigs() snapshot.Fact[snapshot.ConnectorConfigs] {
	f.markRead(finding.FileConfig)
	return f.snapshotFlow.FileConfig
}

func (f *Flow) RunningConnectorConfigs() snapshot.Fact[snapshot.ConnectorConfigs] {
	f.markRead(finding.RunningConfig)
	return f.snapshotFlow.RunningConfig
}

func (f *Flow) Tasks() snapshot.Fact[[]snapshot.TaskStatus] {
	f.markRead(finding.TaskStates)
	return f.snapshotFlow.Tasks
}

// CheckpointTaskGroups returns the consumer groups that the checkpoint connector has assigned to its tasks.
func (f *Flow) CheckpointTaskGroups() snapshot.Fact[snapshot.AssignedGroups] {
	f.markRead(finding.AssignedGroups)
	return f.snapshotFlow.AssignedGroups
}

func (f *Flow) SourceTaskPartitions() snapshot.Fact[[]snapshot.TopicPartitions] {
	f.markRead(finding.RunningConfig)
	return f.snapshotFlow.AssignedPartitions
}

func (f *Flow) CheckpointTaskHasGroup(group string) bool {
	f.markRead(finding.AssignedGroups)
	return f.assignedGroups[group]
}

func (f *Flow) Syncs() snapshot.Fact[snapshot.OffsetSyncSummary] {
	f.markRead(finding.SyncsTopic)
	return f.snapshotFlow.Syncs
}

// PartitionSyncSummary returns the summary of a source partition's offset syncs, or nil if it has none.
func (f *Flow) PartitionSyncSummary(topic string, part int32) *snapshot.PartitionSyncs {
	f.markRead(finding.PartitionSyncs)
	return f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: part}]
}

// SyncsTopicOnWrongCluster returns an offset-syncs topic found on the cluster where none is expected.
func (f *Flow) SyncsTopicOnWrongCluster() snapshot.Fact[snapshot.TopicLocation] {
	f.markRead(finding.MisplacedSyncsTopic)
	return f.snapshotFlow.MisplacedSyncsTopic
}

// UnexpectedSyncsTopics returns offset-syncs topics with names other than the expected one.
func (f *Flow) UnexpectedSyncsTopics() snapshot.Fact[[]snapshot.TopicLocation] {
	f.markRead(finding.OtherSyncsTopics)
	return f.snapshotFlow.OtherSyncsTopics
}

func (f *Flow) CheckpointTopicSummary() snapshot.Fact[snapshot.CheckpointSummary] {
	f.markRead(finding.CheckpointsTopic)
	return f.snapshotFlow.CheckpointSummary
}

// CheckpointFor returns a group's newest checkpoint for a target partition, or nil.
func (f *Flow) CheckpointFor(group, copied string, part int32) *snapshot.Checkpoint {
	f.markRead(finding.PartitionCheckpoint)
	return findCheckpoint(f.checkpointsByGroup[group], copied, part)
}

// CheckpointsTopicOnSource returns a checkpoints topic found on the source instead of the target.
func (f *Flow) CheckpointsTopicOnSource() snapshot.Fact[snapshot.TopicLocation] {
	f.markRead(finding.MisplacedCheckpointsTopic)
	return f.snapshotFlow.MisplacedCheckpointsTopic
}

func (f *Flow) CheckpointTaskStartTimes() snapshot.Fact[[]int64] {
	f.markRead(finding.CheckpointTaskStartTimes)
	return f.snapshotFlow.CheckpointTaskStarts
}

// LastHeartbeatTime returns the timestamp of the flow's newest heartbeat, in Unix ms.
func (f *Flow) LastHeartbeatTime() snapshot.Fact[int64] {
	f.markRead(finding.Heartbeats)
	return f.snapshotFlow.LastHeartbeat
}

// SourceConnectorOffsets returns the source offsets that the source connector has stored in Connect's offsets topic.
func (f *Flow) SourceConnectorOffsets() snapshot.Fact[[]snapshot.ConnectorOffset] {
	f.markRead(finding.ConnectorOffsets)
	return f.snapshotFlow.ConnectorOffsets
}

func (f *Flow) Log() snapshot.Fact[snapshot.LogSummary] {
	f.markRead(finding.LogMessages)
	return f.snapshotFlow.Log
}

func (f *Flow) Settings() Settings {
	f.markRead(finding.EffectiveSettings)
	return f.settings
}

func (f *Flow) PossibleReleases() *PossibleReleases {
	f.markRead(finding.MM2VersionRange)
	return &f.generations
}

func (f *Flow) InPreviousSnapshot() *Flow {
	f.markRead(finding.PreviousSnapshot)
	return f.earlier
}

// role says whether reads of a cluster's topics and groups are recorded as source or as target data. It is zero outside a flow.
type role struct{ topic, group, groups finding.FactKindSet }

var (
	asSource = role{finding.SourceTopic, finding.SourceGroup, finding.SourceGroups}
	asTarget = role{finding.TargetTopic, finding.TargetGroup, finding.OtherTargetGroups}
)

func (c *Cluster) markRead(k finding.FactKindSet) {
	if c.model != nil {
		c.model.markRead(k)
	}
}

// Topics returns all topics visible to the principal.
func (c *Cluster) Topics() snapshot.Fact[[]snapshot.Topic] {
	c.markRead(c.role.topic)
	return c.snapshotCluster.Topics
}

// Topic returns the named topic, or nil if it is not listed.
func (c *Cluster) Topic(name string) *snapshot.Topic {
	c.markRead(c.role.topic)
	return c.topicByName[name]
}

// Groups returns all groups visible to the principal.
func (c *Cluster) Groups() snapshot.Fact[[]snapshot.Group] {
	c.markRead(c.role.groups)
	return c.groups
}

// Group returns the group with this ID, or nil if it is not listed.
func (c *Cluster) Group(id string) *snapshot.Group {
	c.markRead(c.role.group)
	return c.groupByID[id]
}

func (c *Cluster) Settings() snapshot.Fact[[]snapshot.ConfigEntry] {
	c.markRead(finding.BrokerSettings)
	return c.snapshotCluster.Settings
}

func (c *Cluster) Acls() snapshot.Fact[[]snapshot.Acl] {
	c.markRead(finding.AclRules)
	return c.snapshotCluster.Acls
}

func (c *Cluster) InitialConnectionFailure() *snapshot.ConnectionFailure {
	c.markRead(finding.InitialConnection)
	return c.snapshotCluster.ConnectionFailure
}
