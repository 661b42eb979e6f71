package history

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// GroupState says where a group stands in a migration. A wave is a named set of groups that move to the other cluster
// together.
type GroupState string

const (
	OnSource     GroupState = "on-source"
	OnTarget     GroupState = "on-target" // it runs only there, but no wave has moved it
	Moving       GroupState = "moving"    // its wave has begun a move, and has not written its offsets yet
	Moved        GroupState = "moved"
	MovingBack   GroupState = "moving-back"
	RolledBack   GroupState = "rolled-back" // it is on the source again, by a failback or a rollback
	InDrill      GroupState = "in-drill"    // test consumers may run on its standby
	ActiveOnBoth GroupState = "active-on-both"
	WrongCluster GroupState = "on-wrong-cluster" // it runs only on the cluster that it has left, or has not moved to yet

	AtHomeOnTarget GroupState = "at-home-on-target" // it belongs there, and has never moved
	AtHomeOnBoth   GroupState = "at-home-on-both"   // it runs on both clusters by design
	HomeUnknown    GroupState = "home-unknown"      // nothing shows to which cluster of a two-way pair it belongs
)

// GroupProblem is something wrong with a group that is on the right cluster.
type GroupProblem string

const (
	OffsetsChanged  GroupProblem = "offsets-changed"   // it lacks offsets that its move has written
	CommittedOnBoth GroupProblem = "committed-on-both" // it has also committed on the cluster that it left
	MoveDisputed    GroupProblem = "move-disputed"     // its move may have been a drill
)

// GroupStatus says where one group should run, and whether the clusters agree.
type GroupStatus struct {
	Group   string       `json:"group"`
	Wave    string       `json:"wave,omitempty"` // the last that has moved it
	Flow    string       `json:"flow"`
	State   GroupState   `json:"state"`
	Problem GroupProblem `json:"problem,omitempty"`
	Cluster string       `json:"cluster"` // the alias of the cluster on which it should run; empty for both, or if unknown
	Since   time.Time    `json:"since,omitzero"`
	// IsAwayFromHome is set if it runs on another cluster than its declaration or the history says, as in a drill.
	IsAwayFromHome bool `json:"awayFromHome,omitempty"`
	// The numbers of members on the flow's source and target; nil if unknown.
	SourceMembers *int `json:"sourceMembers"`
	TargetMembers *int `json:"targetMembers"`
}

// NeedsAttention reports whether the clusters contradict the group's history.
func (g GroupStatus) NeedsAttention() bool {
	return g.State == ActiveOnBoth || g.State == WrongCluster || g.Problem != ""
}

// RecordedStatus returns the status of each group that is in a wave, from the stored files alone. A group in several
// waves is listed once, with the wave that decides its status.
func (h *History) RecordedStatus() (groups []GroupStatus) {
	for _, w := range h.Waves {
		ids := h.GroupsOf(w)
		for id, drill := range h.drills {
			if drill.Wave == w {
				ids = append(ids, id)
			}
		}
		for _, id := range sorted.Set(ids) {
			if status, last := h.StatusOf(id); last == w {
				groups = append(groups, status)
			}
		}
	}
	return groups
}

// StatusOf returns the recorded status of a group, and the wave of its pending or last move. The wave is nil if the
// group is in no move, or only in abandoned ones; the returned State is then meaningless.
func (h *History) StatusOf(group string) (GroupStatus, *Wave) {
	s := GroupStatus{Group: group, Flow: h.Home.String(), Cluster: h.Location(group), State: Moved}
	isHome := s.Cluster == h.Origin(group)
	if isHome {
		s.State = RolledBack
	}

	e, isPending := h.pending[group]
	switch undone, wasRolledBack := h.rolledBack[group]; {
	case isPending && e.From.Alias == h.Origin(group):
		s.State, s.Since = Moving, e.Times.Started
	case isPending:
		s.State, s.Since = MovingBack, e.Times.Started
	case h.IsInDrill(group):
		e = h.drills[group].Entry
		s.State, s.Since = InDrill, e.Times.Written
	case wasRolledBack:
		e, s.Since = undone, undone.timeOf(RolledBackOffsets)
	case h.HasMoved(group):
		e, _ = h.LastArrival(group)
		s.Since = e.Times.Written
	default:
		return s, nil
	}
	s.Wave = e.Wave.Name
	return s, e.Wave
}
