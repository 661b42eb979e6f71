package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
)

// ClusterPartition is a partition of a topic on one cluster.
type ClusterPartition struct {
	Cluster string // alias
	kafka.TopicPartition
}

// PartitionPair is a source partition and its target partition. It is shared between groups and must not be modified.
type PartitionPair struct {
	From  ClusterPartition
	To    ClusterPartition
	Syncs OffsetSyncsRef
}

// TranslationRequest asks for the translation of one source offset. With a negative Offset, nothing is translated. The
// result then has only the target's log offsets, OffsetAtTimestamp and, where possible, Impacts.
type TranslationRequest struct {
	*PartitionPair
	Group       string
	Offset      int64
	LeaderEpoch *int32
	// TranslatedBefore is the group's commit if Offset is negative because the caller has its translation. Holes,
	// which are ranges of source records that the target may lack, may have appeared above that commit since.
	TranslatedBefore *int64
	// HasStaleEpoch is set if the group's client is known to commit LeaderEpoch for records of later epochs too.
	HasStaleEpoch bool
	// IsGroupActive is set if the group has members on the source, whose next commit can reveal a stale epoch.
	IsGroupActive bool
	// ConsumedOnTarget is a target offset below which the group is known to have consumed everything. It is set in a
	// failback, to the offset that the group's consumers had committed on that cluster before they left it.
	ConsumedOnTarget int64
	// EarlierConsumption is what the history says that the group has read in the target partition. It may be nil.
	EarlierConsumption *EarlierConsumption
	// Checkpoint is the target offset in the group's checkpoint, if the source has deleted the record at Offset and the
	// checkpoint is not for a higher offset. Otherwise it is 0.
	Checkpoint int64
	// LastCheckpoint is what the group's checkpoint says about the target log. It is set only if the source is lost.
	LastCheckpoint account.Witness
	// Tolerance, unless nil, lets a caller that translates round after round accept the bound from an offset sync.
	Tolerance *Tolerance
	// IsLogEnd is set if Offset is the source's log end offset, translated only to count unreplicated records.
	IsLogEnd bool
	// AllPartitionOffsets replaces Offset for a repartitioned topic: it has the group's offset in every source
	// partition, -1 if none.
	AllPartitionOffsets []int64
	// CompareOffsets lists other target offsets to count duplicates and skipped records for, such as the current commit
	// or the checkpoint.
	CompareOffsets []int64
	// FallbackTimestamp, if not 0, requests the first target offset at or after this timestamp (ms), as with ListOffsets.
	FallbackTimestamp int64
}

// HasSource is false for a target partition whose offsets correspond to nothing on the source.
func (p *PartitionPair) HasSource() bool { return p.From != p.To }

// Tolerance limits how inexact a translation may be. It is meant for a group that keeps committing, whose translated
// offset will soon be replaced anyway.
type Tolerance struct {
	MaxDuplicates int64
	// MinOffset is the lowest target offset that would not set the group back.
	MinOffset int64
}
