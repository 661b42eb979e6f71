package finding

// FactKindSet is a bit set of the kinds of snapshot data that a check can require, such as committed offsets or task states.
type FactKindSet uint64

const (
	FileConfig                FactKindSet = 1 << iota // the user's configuration file
	RunningConfig                                     // the running configuration, which MirrorMaker 2 stores in Kafka Connect
	EffectiveSettings                                 // each setting's running value, else its value in the file, else its default
	TaskStates                                        // connector and task states
	AssignedGroups                                    // groups assigned to the checkpoint tasks
	SyncsTopic                                        // the offset-syncs topic as a whole
	PartitionSyncs                                    // the offset syncs of one partition
	MisplacedSyncsTopic                               // an offset-syncs topic on the wrong cluster
	PartitionCheckpoint                               // the checkpoint of one group and partition
	CheckpointsTopic                                  // the checkpoints topic as a whole
	SourceTopic                                       // the source topic's metadata
	SourceLogOffsets                                  // source log start and end offsets
	TargetTopic                                       // the target topic's metadata
	TargetLogOffsets                                  // target log start and end offsets
	SourceGroups                                      // the list of groups on the source
	SourceGroup                                       // a group's state and type on the source
	SourceOffset                                      // the committed offset on the source
	TargetGroup                                       // a group's state and members on the target
	TargetOffset                                      // the committed offset on the target
	PreviousSnapshot                                  // the snapshot taken before the one being diagnosed
	ConnectorOffsets                                  // the source connector's stored offset for the partition
	OtherSyncsTopics                                  // offset-syncs topics left from an earlier cluster alias, separator or offset-syncs.topic.location
	MisplacedCheckpointsTopic                         // a checkpoints topic on the source cluster instead of the target
	CheckpointTaskStartTimes                          // start times of the checkpoint tasks
	LogMessages                                       // recognised messages in MirrorMaker 2's log
	Heartbeats
)

// Granularity says how often a check runs: once per snapshot, cluster, flow, topic, group and so on.
type Granularity int

const (
	PerSnapshot Granularity = iota
	PerCluster
	PerFlow
	PerTopic
	PerPartition // once per source partition that a group consumes
	PerGroup
	PerGroupPartition
)
