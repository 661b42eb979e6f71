// Package steps lists what MirrorMaker 2 does, in its order: each step with the trace that it leaves and what it needs.
//
// It is plain data. It names no topic of a particular flow, and tests nothing.
package steps

import "slices"

// Step is one thing that MirrorMaker 2 does.
type Step struct {
	ID     ID
	Action string // follows "MirrorMaker 2 cannot"
	Trace  string // what shows that the step was done
	Role   Role
	Needs  []Need
}

// Role says what depends on a step.
type Role int

const (
	Replication Role = iota // some records or group offsets
	WorkerStart             // everything that the worker runs
	Bookkeeping             // only a restart, or monitoring
	SideJob                 // neither records nor group offsets
)

// Need is a condition without which a step fails.
type Need struct {
	Kind      Kind
	On        Resource
	Operation string // of an ACL, as Kafka's protocol spells it
	Client    Client
	// IsOptional is set if MirrorMaker 2 logs the failure and goes on.
	IsOptional bool
}

// Kind is what a need demands of its resource.
type Kind int

const (
	ACL              Kind = iota
	ReachableBrokers      // from MirrorMaker 2's host, at the addresses that they advertise
	Replicas              // as many brokers as the replication factor of the new topic
	FreeName              // a legal name that collides with no other
	ValidSettings         // the brokers know and allow each setting of the new topic
	PolicyConsent         // of create.topic.policy.class.name (KIP-108), and of any other limit on new topics
	Compaction            // cleanup.policy is compact and nothing else (KAFKA-9216, 2.6)
	OnePartition          // KAFKA-9216
	BrokersTopic          // __consumer_offsets for a group, and __transaction_state for a transactional id
	Timeout               // of the session or the transaction, within the brokers' limits
	Partitions            // each exists; a task's producer waits for a missing one for ever
	Leaders
	InSyncReplicas
	AcceptedRecords // by their size, key and timestamp
	Quota
	Transforms // which pass records on to their target topic
	NoCycle    // the name does not look like that of a topic which has been on the source before (KAFKA-9914, 4.4)
)

// Client is who sends a request. On Kafka Connect, each has its own credentials.
type Client int

const (
	Connector Client = iota // source.cluster.* and target.cluster.*
	Worker
	TaskProducer // producer.* of the worker, and producer.override.* of the connector
)

// Resource is the part that a topic, group, transactional id or cluster plays in a flow.
type Resource int

const (
	OffsetsTopic Resource = iota
	StatusTopic
	ConfigTopic
	SourceTopic
	TargetTopic
	SyncsTopic
	CheckpointsTopic
	HeartbeatsTopic
	WorkerGroup
	SourceGroup
	TargetGroup
	LeaderTransactionalID
	TaskTransactionalID
	SourceCluster
	TargetCluster
	SyncsCluster
)

// ACLType returns the resource type as Kafka's protocol spells it.
func (r Resource) ACLType() string {
	switch r {
	case WorkerGroup, SourceGroup, TargetGroup:
		return "GROUP"
	case LeaderTransactionalID, TaskTransactionalID:
		return "TRANSACTIONAL_ID"
	case SourceCluster, TargetCluster, SyncsCluster:
		return "CLUSTER"
	}
	return "TOPIC"
}

// Step returns the row of Table.
func (id ID) Step() *Step { return &Table[id] }

// Operations returns the ACL operations that the steps perform on a resource, in the order of the arguments.
func Operations(on Resource, ids ...ID) (operations []string) {
	for _, id := range ids {
		for _, need := range id.Step().Needs {
			if need.Kind == ACL && need.On == on && !slices.Contains(operations, need.Operation) {
				operations = append(operations, need.Operation)
			}
		}
	}
	return operations
}

// LeaderID returns the transactional id with which the leading worker writes to the config topic (KIP-618, 3.3).
func LeaderID(workerGroup string) string { return "connect-cluster-" + workerGroup }

// TaskIDPrefix returns the start of each task's transactional id, which goes on with CONNECTOR-TASK (KIP-618).
func TaskIDPrefix(workerGroup string) string { return workerGroup + "-" }

// IsOfCheckpointConnector reports whether only group offsets depend on the step.
func (id ID) IsOfCheckpointConnector() bool { return CreateCheckpointsTopic <= id && id <= Commit }
