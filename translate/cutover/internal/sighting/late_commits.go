package sighting

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// EvidenceOn returns what the clusters and the state file show against the move e.
func EvidenceOn(s *situation.Situation, e history.Entry, flows history.FlowsBySource) snapshot.UnconfirmedMove {
	move := s.History.Unconfirmed(e)
	for _, f := range flows {
		if seen := f.Moves.UnconfirmedMoveOf(move.Groups[0]); seen != nil {
			move.Committing = sorted.Set(append(move.Committing, seen.Committing...))
			move.Undated = sorted.Set(append(move.Undated, seen.Undated...))
		}
	}
	move.Undated = sorted.Set(append(move.Undated, s.History.ChangedInState(e, s.State)...))
	return move
}

// MayHaveStayed reports whether groups have commits of unknown age on the cluster that they left, while the flow from there
// still runs as before their failover.
func MayHaveStayed(move snapshot.UnconfirmedMove, flows history.FlowsBySource) bool {
	f := flows[move.From]
	if f == nil || activity.StatusOf(f).IsHalted() {
		return false
	}
	return slices.ContainsFunc(move.Undated, func(group string) bool { return standing.GroupOf(f, group).MayHaveStayed })
}
