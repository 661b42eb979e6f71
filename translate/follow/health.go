package follow

import "github.com/mm2doctor/mm2doctor/internal/offset/proof"

// health is the status word of a line in the text log. The words are those of diagnose, from best to worst.
type health int

const (
	healthy health = iota
	degraded
	unknown
	broken
)

func (h health) String() string { return [...]string{"HEALTHY", "DEGRADED", "UNKNOWN", "BROKEN"}[h] }

func (s State) health() health {
	switch {
	case s.IsHealthy():
		return healthy
	case s.skips(), s == StateReadOrCommitFailed:
		return broken
	case s == StateUnknown:
		return unknown
	}
	return degraded
}

// health returns the worst health of the round's groups. Without a group there is nothing to call healthy.
func (r *Report) health() (worst health) {
	switch {
	case r.Err != nil, len(r.LoopingTopics) > 0:
		return broken
	case len(r.Groups)+r.GroupsOfTarget == 0:
		return unknown
	case r.EvidenceLevels[proof.Unverified] > 0, r.suspectPartitions > 0:
		worst = degraded
	}
	for _, g := range r.Groups {
		worst = max(worst, g.State.health())
	}
	return worst
}
