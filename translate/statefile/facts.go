package statefile

import (
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
)

// Facts are what a move needs beside the offsets. Each is nil in a file before version 6, and if it could not be read.
type Facts struct {
	Deployment *saved.Deployment `json:"deployment,omitempty"`
	Inventory  *saved.Inventory  `json:"inventory,omitempty"` // of the source
}

// FactsMaxAge is how often a service reads the facts again.
const FactsMaxAge = 5 * time.Minute

// Harm is what a plan has found amiss at one offset. Without the source, none of it can be found again.
type Harm struct {
	// These count unconsumed records that the target lacks, as the fields of the same names in a plan's row do.
	DeletedOnTarget int64 `json:"gone,omitempty"`
	MinDeleted      int64 `json:"goneAtLeast,omitempty"`
	DeletedOnBoth   int64 `json:"goneOnBoth,omitempty"`
	Missing         int64 `json:"missing,omitempty"`
	MaxMissing      int64 `json:"missingUpTo,omitempty"`
	// Replayed is the part of Missing that the operator has produced again. It is not stored: a file may be older or newer
	// than the replay, so it always has the whole count, and its reader subtracts what the history says.
	Replayed int64 `json:"-"`
	// CountedFrom is the source's log start offset if that lay above the commit, and otherwise 0.
	CountedFrom int64 `json:"countedFrom,omitempty"`
	// Hold has the offset that was first proposed, and the cost of either choice.
	Hold account.Obstacle `json:"hold,omitzero"`
	// Doubt says why records may be skipped, although none was counted.
	Doubt string `json:"doubt,omitempty"`
}

// Absent counts the unconsumed records that only the source has. What both clusters have deleted is no loss of a failover.
func (h Harm) Absent() loss.Absent {
	return loss.Absent{
		Dropped: loss.Count{Min: h.Missing - h.Replayed, Max: max(h.Missing, h.MaxMissing)},
		Deleted: loss.Count{Min: h.MinDeleted, Max: max(h.MinDeleted, h.DeletedOnTarget-h.DeletedOnBoth)},
	}
}

// AsStored returns what a file keeps of h.
func (h Harm) AsStored() Harm {
	h.Replayed = 0
	return h
}

// GroupNames returns the source's groups that the file knows apart from their offsets, sorted. s may be nil.
func (s *State) GroupNames() []string {
	if s == nil {
		return nil
	}
	ids := slices.Clone(s.ExcludedGroups)
	if s.Inventory != nil {
		ids = slices.AppendSeq(append(ids, s.Inventory.Unread...), maps.Keys(s.Inventory.Consumed))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
