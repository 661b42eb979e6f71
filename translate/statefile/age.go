package statefile

import (
	"maps"
	"slices"
)

// SavedGroups is what a state file offers to a failover.
type SavedGroups struct {
	IDs         []string // sorted
	ConfirmedAt int64    // when the oldest of their offsets was last read on the source, in Unix ms
}

// SavedGroups returns the groups that have translated offsets, and the time of the oldest. That time, and not
// WrittenAt, gives the file's age: a writer keeps the entries that it cannot refresh, with their old times. Groups
// that were deleted on the source do not count.
func (s *State) SavedGroups() SavedGroups {
	oldest, isSaved := s.WrittenAt, map[string]bool{}
	add := func(group string, time int64) {
		if _, hasVanished := s.Vanished[group]; !hasVanished {
			oldest, isSaved[group] = min(oldest, time), true
		}
	}
	isTranslated := func(target int64) bool { return target >= 0 }
	for i := range s.Positions {
		if e := &s.Positions[i]; isTranslated(e.Target) {
			add(e.Group, e.Time)
		}
	}
	for i := range s.PackedGroups {
		if g := &s.PackedGroups[i]; slices.ContainsFunc(g.TargetOffsets, isTranslated) {
			add(g.Group, g.Time)
		}
	}
	return SavedGroups{IDs: slices.Sorted(maps.Keys(isSaved)), ConfirmedAt: oldest}
}
