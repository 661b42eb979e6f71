package follow

import "github.com/mm2doctor/mm2doctor/internal/offset/proof"

// health is the status word of a line in the text log. Of several, the highest counts.
type health int

const (
	noGroups health = iota
	healthy
	degraded
	unknown
	broken
)

func (h health) String() string {
	return [...]string{"NO GROUPS", "HEALTHY", "DEGRADED", "UNKNOWN", "BROKEN"}[h]
}

// Verdict returns the worst status word of one round of each flow.
func Verdict(rounds []*Report) string {
	worst := noGroups
	for _, r := range rounds {
		worst = max(worst, r.health())
	}
	return worst.String()
}

func (s State) health() health {
	switch {
	case s.IsHealthy():
		return healthy
	case s.skips(), s == StateStopped, s == StateRecordsMissing, s == StateReadOrCommitFailed:
		return broken
	case s == StateUnknown:
		return unknown
	}
	return degraded
}

// health returns the worst health of the round's groups. Without a group there is nothing to call healthy.
func (r *Report) health() health {
	worst := healthy
	switch {
	case r.Err != nil, len(r.LoopingTopics) > 0:
		return broken
	case len(r.Groups)+len(r.IgnoredGroups)+r.GroupsOfTarget == 0:
		return noGroups
	case r.EvidenceLevels[proof.Unverified] > 0, r.suspectPartitions > 0:
		worst = degraded
	}
	for _, g := range r.Groups {
		if r.DryRun && g.State == StateCommitPending && g.isWithinLimit {
			continue // no commit has failed, and diagnose calls such offsets healthy
		}
		worst = max(worst, g.State.health())
	}
	return worst
}
