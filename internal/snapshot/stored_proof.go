package snapshot

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// StoredProof is a translation from a plan, journal or state file that was given as input. It rests on no assumption,
// and was found for the same two topics and the same leader epoch of the target as the snapshot has.
type StoredProof struct {
	Group     string `json:"group"`
	Topic     string `json:"topic"` // source topic name
	Partition int32  `json:"partition"`
	// SafeOffset is a target offset that skips no record for SourceOffset, and so for every higher committed offset.
	SourceOffset int64 `json:"sourceOffset"`
	SafeOffset   int64 `json:"safeOffset"`
	// WasCommitted is set if a journal shows that the group had SafeOffset on the target.
	WasCommitted bool `json:"wasCommitted,omitempty"`
}

// SavedOffset is the translation that a state file keeps for a group, where MirrorMaker 2 commits no offset: in a
// topic that was replicated from the target, without group offset sync, or above the checkpoint of a group that is busy or
// whose offset is assumed. Unlike a StoredProof, it may rest on assumptions.
type SavedOffset struct {
	Group         string `json:"group"`
	Topic         string `json:"topic"` // source topic name
	Partition     int32  `json:"partition"`
	SourceOffset  int64  `json:"sourceOffset"`
	TargetOffset  int64  `json:"targetOffset"`
	IsExact       bool   `json:"exact,omitempty"`
	EvidenceLevel string `json:"evidenceLevel"`
	Assumptions   string `json:"assumptions,omitempty"`
	Time          int64  `json:"time"` // when SourceOffset was last read, in Unix ms
	// MaxDuplicates limits the consumed records at or after TargetOffset.
	MaxDuplicates int64 `json:"maxDuplicates,omitempty"`
	// PreviousTargetOffset is the TargetOffset that was current in the snapshot just before. It is kept here, because a
	// snapshot is also compared with much older ones.
	PreviousTargetOffset *int64 `json:"previousTargetOffset,omitempty"`
}

// SavedGroups are the groups for which a state file has translated offsets.
type SavedGroups struct {
	IDs         []string // sorted
	ConfirmedAt int64    // when the oldest of their offsets was last read on the source, in Unix ms
}

func (g SavedGroups) Has(id string) bool { return sorted.Contains(g.IDs, id) }

// StoredObstacle is a target offset at which a state file that was given as input knows of a target-only record.
type StoredObstacle struct {
	Topic     string `json:"topic"` // source topic name
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
	// IsCertain is false if the records from Offset on are only unexplained, or if a log may have been truncated since.
	IsCertain bool `json:"certain,omitempty"`
	// ConsumedBy lists the groups that have consumed the record on the target.
	ConsumedBy []string `json:"groups,omitempty"`
}

// StoredLoss is what a state file knows of the records that a target partition lacks. It has either the partition's holes,
// or the count for one group.
type StoredLoss struct {
	Topic     string      `json:"topic"` // source topic name
	Partition int32       `json:"partition"`
	Holes     []loss.Hole `json:"holes,omitempty"`
	// Absent was counted for Group from SourceOffset on.
	Group        string      `json:"group,omitempty"`
	SourceOffset int64       `json:"sourceOffset,omitempty"`
	Absent       loss.Absent `json:"absent,omitzero"`
}
