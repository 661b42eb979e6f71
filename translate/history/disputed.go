package history

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// CommittedSince returns the groups of a move that were seen on its source after the write, at other offsets than it
// has translated. The time alone shows nothing, because a state file also renews that of an unchanged offset.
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

// DisregardLastStay makes the history answer as if the group's last move had been rolled back, so that what it has read
// in a drill does not count as consumed. The waves' files keep the moves.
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
