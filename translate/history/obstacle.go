package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Obstacle records a problem that would normally have blocked a cutover or failover, such as a topic that is not
// replicated. The move went ahead because the operator accepted the problem, or because it could not be fixed without
// the lost source.
type Obstacle struct {
	ID     string      `json:"id"` // as --accept takes it
	Title  string      `json:"title"`
	Cause  string      `json:"cause"`
	Impact string      `json:"impact,omitempty"`
	Groups []string    `json:"groups,omitempty"`
	Topics []string    `json:"topics,omitempty"`
	Fix    finding.Fix `json:"fix,omitzero"`

	IsAcceptable   bool `json:"acceptable"`
	IsFailoverOnly bool `json:"failoverOnly,omitempty"` // it concerned only the offsets that MirrorMaker 2 syncs
	IsUnknown      bool `json:"unknown,omitempty"`      // something could not be checked
}

// Accept records obstacles that the operator has accepted. It keeps the first of each ID.
func (m *Move) Accept(obstacles ...Obstacle) { m.Accepted = withNewIDs(m.Accepted, obstacles) }

// AddUnavoidable records obstacles that only the lost source could remove. Each replaces an earlier one with its ID.
func (m *Move) AddUnavoidable(obstacles ...Obstacle) {
	m.Unavoidable = withNewIDs(obstacles, m.Unavoidable)
}

// withNewIDs appends the obstacles whose ID is not in the list yet.
func withNewIDs(list, more []Obstacle) []Obstacle {
	for _, o := range more {
		if !slices.ContainsFunc(list, func(known Obstacle) bool { return known.ID == o.ID }) {
			list = append(list, o)
		}
	}
	return list
}
