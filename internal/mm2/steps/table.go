package steps

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// ID names a step. It is its index in Table.
type ID int

const (
	CreateStorage ID = iota
	VerifyStorage
	JoinGroup
	ReadStorage
	StartConnectors
	CreateSyncsTopic
	ListTopics
	CreateTargetTopics
	AddPartitions
	StartTasks
	Fetch
	Produce
	WriteSyncs
	CreateCheckpointsTopic
	ListGroups
	ReadSyncs
	WriteCheckpoints
	Commit
	StoreOffsets
	ReportStatus
	ReloadCheckpoints
	CreateHeartbeatsTopic
	WriteHeartbeats
	SyncTopicSettings
	SyncACLs
)

// Table follows Kafka's DistributedHerder, MirrorSourceConnector, MirrorSourceTask, MirrorCheckpointConnector and
// MirrorCheckpointTask.
var Table = []Step{
	{
		ID:     CreateStorage,
		Action: "create the worker's storage topics",
		Trace:  "the three topics exist",
		Role:   WorkerStart,
		Needs: slices.Concat(
			of(TargetCluster, ReachableBrokers),
			create(Worker, OffsetsTopic), create(Worker, StatusTopic), create(Worker, ConfigTopic),
		),
	},
	{
		ID:     VerifyStorage,
		Action: "use the worker's storage topics",
		Trace:  "the worker is in its group",
		Role:   WorkerStart,
		Needs: slices.Concat(
			of(OffsetsTopic, Compaction), of(StatusTopic, Compaction), of(ConfigTopic, Compaction, OnePartition),
			optional(allow(Worker, "DESCRIBE_CONFIGS", StorageTopics...)),
		),
	},
	{
		ID:     JoinGroup,
		Action: "join the workers' group",
		Trace:  "the worker is in its group",
		Role:   WorkerStart,
		Needs:  slices.Concat(allow(Worker, "READ", WorkerGroup), of(WorkerGroup, BrokersTopic, Timeout)),
	},
	// A worker reads these before it joins, but empty topics let it join even if it may not read them.
	{
		ID:     ReadStorage,
		Action: "read the worker's storage topics",
		Trace:  "connectors run",
		Role:   WorkerStart,
		Needs:  slices.Concat(read(Worker, OffsetsTopic), read(Worker, StatusTopic), read(Worker, ConfigTopic)),
	},
	{
		ID:     StartConnectors,
		Action: "start its connectors",
		Trace:  "connectors run",
		Role:   WorkerStart,
		Needs:  slices.Concat(write(Worker, ConfigTopic), transact(Worker, LeaderTransactionalID)),
	},
	{
		ID:     CreateSyncsTopic,
		Action: "create the offset-syncs topic",
		Trace:  "the topic exists",
		Needs:  create(Connector, SyncsTopic),
	},
	{
		ID:     ListTopics,
		Action: "list the source topics",
		Trace:  "tasks have their partitions",
		Needs:  slices.Concat(of(SourceCluster, ReachableBrokers), allow(Connector, "DESCRIBE", SourceTopic), of(SourceTopic, NoCycle)),
	},
	{
		ID:     CreateTargetTopics,
		Action: "create a target topic",
		Trace:  "each target topic exists",
		Needs:  slices.Concat(allow(Connector, "DESCRIBE_CONFIGS", SourceTopic), create(Connector, TargetTopic), of(TargetTopic, ReachableBrokers)),
	},
	{
		ID:     AddPartitions,
		Action: "add partitions to a target topic",
		Trace:  "each has the source's partitions",
		Needs:  allow(Connector, "ALTER", TargetTopic),
	},
	{
		ID:     StartTasks,
		Action: "start its source tasks",
		Trace:  "the tasks run",
		Needs:  slices.Concat(write(Worker, ConfigTopic), read(Worker, OffsetsTopic), transact(TaskProducer, TaskTransactionalID)),
	},
	{
		ID:     Fetch,
		Action: "fetch records from the source",
		Trace:  "records arrive",
		Needs:  slices.Concat(of(SourceCluster, ReachableBrokers), read(Connector, SourceTopic), of(SourceTopic, Quota, NoCycle)),
	},
	{
		ID:     Produce,
		Action: "produce records to the target",
		Trace:  "records arrive",
		Needs: slices.Concat(
			of(TargetCluster, ReachableBrokers), write(TaskProducer, TargetTopic),
			of(TargetTopic, Partitions, Quota, Transforms), transact(TaskProducer, TaskTransactionalID),
		),
	},
	{
		ID:     WriteSyncs,
		Action: "write offset syncs",
		Trace:  "the topic has offset syncs",
		Needs:  slices.Concat(of(SyncsTopic, ReachableBrokers), write(Connector, SyncsTopic), allow(Connector, "IDEMPOTENT_WRITE", SyncsCluster)),
	},
	{
		ID:     CreateCheckpointsTopic,
		Action: "create the checkpoints topic",
		Trace:  "the topic exists",
		Needs:  create(Connector, CheckpointsTopic),
	},
	{
		ID:     ListGroups,
		Action: "read the offsets of a source group",
		Trace:  "each group has a checkpoint",
		Needs:  allow(Connector, "DESCRIBE", SourceGroup),
	},
	{
		ID:     ReadSyncs,
		Action: "read offset syncs",
		Trace:  "the topic has checkpoints",
		Needs:  slices.Concat(of(SyncsTopic, ReachableBrokers), read(Connector, SyncsTopic)),
	},
	{
		ID:     WriteCheckpoints,
		Action: "write checkpoints",
		Trace:  "the topic has checkpoints",
		Needs:  slices.Concat(write(TaskProducer, CheckpointsTopic), transact(TaskProducer, TaskTransactionalID)),
	},
	{
		ID:     Commit,
		Action: "commit group offsets on the target",
		Trace:  "each checkpoint is committed",
		Needs:  slices.Concat(allow(Connector, "READ", TargetGroup, TargetTopic), of(TargetGroup, BrokersTopic)),
	},
	{
		ID:     StoreOffsets,
		Action: "store its source offsets",
		Trace:  "source offsets are stored",
		Role:   Bookkeeping,
		Needs:  write(Worker, OffsetsTopic),
	},
	{
		ID:     ReportStatus,
		Action: "report the state of its tasks",
		Trace:  "the tasks have a state",
		Role:   Bookkeeping,
		Needs:  slices.Concat(write(Worker, StatusTopic), read(Worker, StatusTopic)),
	},
	// Since 3.7.1 (KAFKA-15905). A task that fails at it goes on without them.
	{
		ID:     ReloadCheckpoints,
		Action: "reload its checkpoints",
		Role:   SideJob,
		Needs:  read(Connector, CheckpointsTopic),
	},
	{
		ID:     CreateHeartbeatsTopic,
		Action: "create the heartbeats topic",
		Role:   SideJob,
		Needs:  create(Connector, HeartbeatsTopic),
	},
	{
		ID:     WriteHeartbeats,
		Action: "write heartbeats",
		Role:   SideJob,
		Needs:  write(TaskProducer, HeartbeatsTopic),
	},
	{
		ID:     SyncTopicSettings,
		Action: "sync topic settings",
		Role:   SideJob,
		Needs:  slices.Concat(allow(Connector, "DESCRIBE_CONFIGS", SourceTopic), allow(Connector, "ALTER_CONFIGS", TargetTopic)),
	},
	{
		ID:     SyncACLs,
		Action: "sync topic ACLs",
		Role:   SideJob,
		Needs:  slices.Concat(allow(Connector, "DESCRIBE", SourceCluster), allow(Connector, "ALTER", TargetCluster)),
	},
}

func of(on Resource, kinds ...Kind) []Need {
	return lists.Map(kinds, func(kind Kind) Need { return Need{Kind: kind, On: on} })
}

func allow(client Client, operation string, resources ...Resource) []Need {
	return lists.Map(resources, func(on Resource) Need { return Need{Kind: ACL, On: on, Operation: operation, Client: client} })
}

func optional(needs []Need) []Need {
	for i := range needs {
		needs[i].IsOptional = true
	}
	return needs
}

func create(client Client, topic Resource) []Need {
	return append(allow(client, "CREATE", topic), of(topic, FreeName, Replicas, ValidSettings, PolicyConsent)...)
}

func read(client Client, topic Resource) []Need {
	return append(allow(client, "READ", topic), of(topic, Leaders)...)
}

func write(client Client, topic Resource) []Need {
	return append(allow(client, "WRITE", topic), of(topic, Leaders, InSyncReplicas, AcceptedRecords)...)
}

// transact applies only with exactly.once.source.support.
func transact(client Client, id Resource) []Need {
	return append(allow(client, "WRITE", id), of(id, BrokersTopic, Timeout)...)
}
