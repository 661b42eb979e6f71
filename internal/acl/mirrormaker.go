package acl

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// addMirrorMaker adds the ACLs that MirrorMaker 2's principal needs for the flow's worker and connectors.
func (b builder) addMirrorMaker() {
	if runsNothing := b.HasComponent(conf.SourceConnector) && !b.Enabled && !b.HasHerder; runsNothing {
		return
	}
	b.addWorker()
	if b.isEnabled(conf.HeartbeatConnector, "emit.heartbeats.enabled") {
		b.add(b.Target, "heartbeats", literalResources(kindTopic, b.names.Heartbeats), create, write)
	} else if b.HasComponent(conf.HeartbeatConnector) {
		b.add(b.Target, "the heartbeats topic is created even if no heartbeats are emitted", literalResources(kindTopic, b.names.Heartbeats), create)
	}
	if b.Enabled && b.HasComponent(conf.SourceConnector) {
		b.addSourceConnector()
	}
	if b.Enabled && b.HasComponent(conf.CheckpointConnector) {
		b.addCheckpointConnector()
	}
}

func (b builder) addWorker() {
	group, _ := b.StringSetting(conf.Worker, "group.id")
	if group == "" {
		b.addNote("the ACLs for the Connect worker itself are not included: also pass its properties file")
		return
	}
	worker := "the worker of " + b.Name()
	if !b.Enabled {
		worker += ", which runs only for heartbeats"
	}
	storage := literalResources(kindTopic, b.names.ConnectConfigs, b.names.ConnectStatus, b.names.ConnectOffsets)
	b.add(b.workerCluster(), "topics of "+worker, storage, create, read, write, describeConfigs)
	b.add(b.workerCluster(), "group of "+worker, literalResources(kindGroup, group), read)
	// Exactly-once (KIP-618, 3.3) uses the transactional IDs connect-cluster-GROUP (leader worker) and GROUP-CONNECTOR-TASK (each task).
	if support, _ := b.StringSetting(conf.Worker, "exactly.once.source.support"); support != "" && !strings.EqualFold(support, "disabled") {
		ids := []Resource{{kindTransaction, "connect-cluster-" + group, false}, {kindTransaction, group + "-", true}}
		b.add(b.workerCluster(), "exactly.once.source.support", ids, write)
	}
}

// heartbeatTopics returns the source's own and replicated heartbeats topics, which MirrorMaker 2 replicates regardless of the topic filter.
func (b builder) heartbeatTopics() []Resource {
	names := []string{b.names.Heartbeats}
	for _, into := range b.setup.EnabledFlows() {
		if into.Target == b.Source && into.Source != b.Target {
			copied, _ := into.Policy().FormatRemoteTopic(into.Source, b.names.Heartbeats)
			names = append(names, copied)
		}
	}
	return literalResources(kindTopic, names...)
}

func (b builder) addSourceConnector() {
	topics := append(b.replicatedTopics(), b.heartbeatTopics()...)
	b.add(b.Source, "read the topics and their configs", topics, read, describeConfigs)
	onCopies := []string{create, write, alter}
	if b.isEnabled(conf.SourceConnector, "sync.topic.configs.enabled") {
		onCopies = append(onCopies, alterConfigs)
	}
	b.add(b.Target, "create and write the target topics; Alter adds partitions", b.remoteTopics(topics), onCopies...)
	b.add(b.names.OffsetSyncsCluster, "offset syncs", literalResources(kindTopic, b.names.OffsetSyncs), create, write, read)
	if b.isEnabled(conf.SourceConnector, "sync.topic.acls.enabled") {
		b.add(b.Source, "read the ACLs to replicate", wholeCluster, describe)
		b.addRisky(b.Target, "replicate ACLs", "a principal with this permission can grant any other; not needed with sync.topic.acls.enabled = false",
			wholeCluster, alter)
	}
}

func (b builder) addCheckpointConnector() {
	seen := b.replicatedGroups()
	if !b.HasComponent(conf.SourceConnector) {
		seen = append(seen, b.replicatedTopics()...)
	}
	b.add(b.Source, "read the groups' committed offsets", seen, describe)
	b.add(b.names.OffsetSyncsCluster, "offset syncs", literalResources(kindTopic, b.names.OffsetSyncs), read)
	// Since 3.7.1, a task reads the checkpoints topic at startup (KAFKA-15905).
	b.add(b.Target, "checkpoints", literalResources(kindTopic, b.names.Checkpoints), create, write, read)
	if b.isEnabled(conf.CheckpointConnector, "sync.group.offsets.enabled") {
		b.add(b.Target, "commit translated offsets: Kafka requires Read on both the group and the topic",
			slices.Concat(b.replicatedGroups(), b.remoteTopics(b.replicatedTopics())), read)
	}
}
