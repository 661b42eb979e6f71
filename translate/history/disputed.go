package history

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// CommittedSince returns the groups that move e has taken to its target, but that have committed on its source
// afterwards according to a state file. The result is sorted. It fails if the move's plan cannot be read.
//
// A saved offset counts if it was seen after the move wrote its offsets, and is not the one that the move translated.
// The time alone is not enough, because a state file also renews the timestamp of an unchanged offset.
func (h *History) CommittedSince(e Entry, state *statefile.State) (groups []string, _ error) {
	stored := h.PlanOf(e)
	if stored.Err != nil {
		return nil, stored.Err
	}

	type key struct {
		group, topic string
		partition    int32
	}

	translated := map[key]int64{}
	for g, row := range stored.Rows() {
		if row.SourceCommit != nil {
			translated[key{g.Group, row.Topic, row.Partition}] = row.SourceCommit.Offset
		}
	}

	for i := range state.Positions {
		saved := &state.Positions[i]
		before, wasTranslated := translated[key{saved.Group, saved.Topic, saved.Partition}]
		isFirstCommit := !wasTranslated && saved.Target >= 0
		hasChanged := isFirstCommit || wasTranslated && before != cmp.Or(saved.TruncatedCommit, saved.Offset)
		isSeenAfterWrite := saved.Time > e.Times.Written.UnixMilli()
		isMoved := stored.Group(saved.Group) != nil && h.Location(saved.Group) == e.To.Alias
		if isMoved && isSeenAfterWrite && hasChanged {
			groups = append(groups, saved.Group)
		}
	}
	return sortedSet(groups), nil
}

// DisregardLastStay treats the moves that last brought a group to its current cluster as rolled back, so that what the
// group has read there in a failover drill does not count as consumed. It changes only this History, and no stored
// file.
func (h *History) DisregardLastStay(group string) {
	standby := h.Location(group)
	for i, e := range slices.Backward(h.arrivals[group]) {
		if e.To.Alias != standby {
			break
		}
		h.arrivals[group] = h.arrivals[group][:i]
		h.rolledBack[group] = e
	}
}
