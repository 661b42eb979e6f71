package history

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// CommittedSince returns the groups of a move that were seen on its source after the write, at other offsets than it has
// translated. The time alone shows nothing, because a state file also renews that of an unchanged offset.
func (h *History) CommittedSince(e Entry, state *statefile.State) (groups []string, _ error) {
	stored := h.PlanOf(e)
	if stored.Err != nil {
		return nil, stored.Err
	}
	type key struct {
		group string
		kafka.TopicPartition
	}
	translated := map[key]int64{}
	for g, row := range stored.Rows() {
		if row.SourceCommit != nil {
			translated[key{g.Group, kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}}] = row.SourceCommit.Offset
		}
	}
	for i := range state.Positions {
		saved := &state.Positions[i]
		before, wasTranslated := translated[key{saved.Group, kafka.TopicPartition{Topic: saved.Topic, Partition: saved.Partition}}]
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

// DisregardLastStay makes this run plan as if the group had never left, so that what it has read in a drill does not
// count as consumed. The waves' files keep the moves.
func (h *History) DisregardLastStay(group string) {
	standby := h.Location(group)
	for last, hasMoved := h.LastArrival(group); hasMoved && last.To.Alias == standby; last, hasMoved = h.LastArrival(group) {
		h.arrivals[group], h.rolledBack[group] = h.arrivals[group][:len(h.arrivals[group])-1], last
	}
}
