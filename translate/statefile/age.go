package statefile

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ConfirmedAt returns when the oldest of some of the file's entries was last read on the source, in Unix ms. That time,
// and not WrittenAt, gives their age: a writer keeps the entries that it cannot refresh, with their old times.
func (s *State) ConfirmedAt(entries []*Entry) int64 {
	oldest := s.WrittenAt
	for _, e := range entries {
		oldest = min(oldest, e.Time)
	}
	return oldest
}

// IsTranslated reports whether the entry has an offset on the target.
func (e *Entry) IsTranslated() bool { return isTranslated(e.Target) }

func isTranslated(target int64) bool { return target >= 0 }

// SavedGroups returns what the file offers to a failover: the groups that have translated offsets, and the ConfirmedAt
// of those offsets, packed or not. Groups that were deleted on the source do not count.
func (s *State) SavedGroups() snapshot.SavedGroups {
	oldest, isSaved := s.WrittenAt, map[string]bool{}
	add := func(group string, time int64) {
		if _, hasVanished := s.Vanished[group]; !hasVanished {
			oldest, isSaved[group] = min(oldest, time), true
		}
	}
	for i := range s.Positions {
		if e := &s.Positions[i]; e.IsTranslated() {
			add(e.Group, e.Time)
		}
	}
	for i := range s.PackedGroups {
		if g := &s.PackedGroups[i]; slices.ContainsFunc(g.TargetOffsets, isTranslated) {
			add(g.Group, g.Time)
		}
	}
	return snapshot.SavedGroups{IDs: slices.Sorted(maps.Keys(isSaved)), ConfirmedAt: oldest}
}
