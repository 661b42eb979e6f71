package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A move is disputed if its groups have gone on committing on the cluster that they left. Either it was a drill, or
// those are stragglers. Only the operator can say which.

// DisputedMoveError is returned for a run that depends on whether an earlier move was a drill.
type DisputedMoveError struct {
	Move snapshot.UnconfirmedMove
	// IsWayBack is set if the run would take the groups back. Otherwise it is a failover in the direction of the move.
	IsWayBack bool
}

func (e *DisputedMoveError) Error() string {
	if e.Move.IsDisputed() {
		return residence.DescribeDispute(&e.Move) + "; nothing was written"
	}
	return fmt.Sprintf("%q has other offsets for %s than the failover of wave %s knew, and it is unknown whether they were "+
		"committed before or after it; nothing was written", e.Move.From, flow.JoinTruncated(e.Move.Undated, 5), e.Move.Wave)
}

// settleMoves returns a DisputedMoveError if the run depends on whether an earlier move was a drill, unless the operator
// says which: it was real with --accept real-move, and a drill if it is repeated as a failover with --allow-rewind.
func (r *runner) settleMoves(ctx context.Context) error {
	moves := filter(r.history.MovesToConfirm(), r.dependsOn)
	if r.isAccepted(AcceptRealMove) {
		return r.confirmMoves(moves)
	}
	if len(moves) == 0 {
		return nil
	}

	flows := r.readFlowsWithGroups(ctx, true)
	var drills []history.MoveID
	for _, e := range moves {
		move, err := r.evidenceOn(e, flows)
		isWayBack := e.From.Alias == r.toInfo.Alias
		// Nobody fails over from a one-way standby on which only test consumers have run.
		showsRealMove := r.isSourceLost() && !e.IsTwoWay
		isInDoubt := move.IsDisputed() || isWayBack && !showsRealMove && mayHaveStayed(move, flows)
		switch {
		case err != nil:
			return err
		case !isInDoubt:
		case r.history.PlanOf(e).Err != nil: // without it, every offset looks changed
			return r.history.PlanOf(e).Err
		case !isWayBack && r.isSourceLost() && r.PlanOptions.AllowRewind:
			drills = append(drills, r.history.MovesOfStay(e)...)
		default:
			return problem.Wrap(problem.WriteRefused, &DisputedMoveError{Move: move, IsWayBack: isWayBack})
		}
	}
	r.assumeDrills(drills)
	return nil
}

// dependsOn reports whether the run could skip records if the move e was a drill: a failover would leave the groups at the
// offsets of the test consumers, and a failback would carry those home.
func (r *runner) dependsOn(e history.Entry) bool {
	if len(r.selectedGroupsOf(e)) == 0 {
		return false
	}
	if e.From.Alias == r.fromInfo.Alias {
		return r.isSourceLost() || r.continuesFailover()
	}
	hasWritten := r.move != nil && r.move.IsWritten()
	returnsStragglers := !e.IsFailover() && r.isAccepted(AcceptKeepOffsets)
	return !hasWritten && !returnsStragglers
}

// evidenceOn returns what the clusters and the state file show against the move e.
func (r *route) evidenceOn(e history.Entry, flows history.FlowsBySource) (snapshot.UnconfirmedMove, error) {
	move := r.history.Unconfirmed(e)
	for _, f := range flows {
		if seen := f.Moves.UnconfirmedMoveOf(move.Groups[0]); seen != nil {
			move.Committing = sortedSet(append(move.Committing, seen.Committing...))
			move.Undated = sortedSet(append(move.Undated, seen.Undated...))
		}
	}
	if r.State == nil || r.State.Flow != (mm2.FlowID{Source: move.From, Target: move.To}).String() {
		return move, nil
	}
	committing, err := r.history.CommittedSince(e, r.State)
	move.Committing = sortedSet(append(move.Committing, committing...))
	return move, err
}

// mayHaveStayed reports whether groups have commits of unknown age on the cluster that they left, while the flow from there
// still runs as before their failover.
func mayHaveStayed(move snapshot.UnconfirmedMove, flows history.FlowsBySource) bool {
	f := flows[move.From]
	if f == nil || history.IsHalted(f) {
		return false
	}
	return slices.ContainsFunc(move.Undated, func(group string) bool { return residence.MayHaveStayed(f, group) })
}

// confirmMoves records that the moves were real. A dry run only assumes it.
func (r *runner) confirmMoves(moves []history.Entry) (err error) {
	for _, e := range moves {
		e.Wave.Confirm(r.Now())
		switch {
		case r.DryRun:
		case e.Wave == r.wave:
			err = cmp.Or(err, r.save())
		default:
			err = cmp.Or(err, r.Store.ConfirmMoves(e.Wave.Name, r.Now()))
		}
	}
	return err
}

// assumeDrills takes the moves for drills that are under way, in the history and in all further snapshots of this run. Other
// commands learn of it once the run has written its offsets.
func (r *runner) assumeDrills(moves []history.MoveID) {
	if len(moves) == 0 {
		return
	}
	r.assumedDrills = moves
	r.history = history.New(r.Store, r.waves, mm2.ParseFlowID(r.wave.Flow), moves...)
	r.Session.AddMoves = func(snap *snapshot.Snapshot) { r.Store.AddMoves(snap, r.waves, moves...) }
}

// selectedGroupsOf returns the groups of the move e that have not moved since, and that the wave's current selection of
// groups and topics includes.
func (r *runner) selectedGroupsOf(e history.Entry) (groups []string) {
	sel := r.wave.Selection
	isNamed := matchAnyOf(sel.Groups)
	isExcluded := matchAnyOf(sel.ExcludedGroups)
	isNamedTopic := matchAnyOf(sel.Topics)
	for _, g := range e.Groups {
		last, _ := r.history.LastArrival(g.ID)
		fitsTopics := len(sel.Topics) == 0 || slices.ContainsFunc(slices.Concat(g.SourceTopics, g.Topics), isNamedTopic)
		isSelected := isNamed(g.ID) || len(sel.Groups) == 0 && fitsTopics
		if last.Move == e.Move && isSelected && !isExcluded(g.ID) {
			groups = append(groups, g.ID)
		}
	}
	return groups
}

// matchAnyOf returns a function that reports whether a name matches one of the patterns. Without patterns, or with an
// invalid one, the function matches nothing.
func matchAnyOf(patterns []string) func(string) bool {
	if matches, err := flow.CompileNameMatcher(patterns); err == nil && len(patterns) > 0 {
		return matches
	}
	return func(string) bool { return false } // the readiness check reports an invalid pattern
}
