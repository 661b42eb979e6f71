package codes

// Job is a part of MirrorMaker 2's work that a finding shows to be undone.
type Job int

const (
	JobOfEitherConnector Job = iota + 1 // the finding does not show which connector is at fault

	JobOfSourceConnector // any of the following three
	JobFindTopics
	JobReplicate
	JobWriteSyncs

	JobOfCheckpointConnector // any of the following three
	JobFindGroups
	JobWriteCheckpoints
	JobCommitOffsets
)
