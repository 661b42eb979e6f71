package codes

// Stage is one of the five things that must work for a group to fail over: replication, offset syncs, checkpoints, the commit on the
// target, and the accuracy of the committed offset.
type Stage int

// The stages, in the order in which data flows through them.
const (
	StageReplication Stage = 0  // records are replicated from the source topic to the target topic
	StageOffsetSyncs Stage = 1  // MirrorSourceConnector writes to the offset-syncs topic
	StageCheckpoints Stage = 2  // MirrorCheckpointConnector translates committed offsets and writes checkpoints
	StageCommit      Stage = 3  // checkpoint offsets are committed for the group on the target
	StageAccuracy    Stage = 4  // the offset committed on the target points at the correct record
	StageNone        Stage = -1 // findings about a configuration or mm2doctor's own connection
)
