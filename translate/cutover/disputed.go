package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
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
	return fmt.Sprintf("%q has other offsets for %s than wave %s moved, and it is unknown whether they were "+
		"committed before or after it; nothing was written", e.Move.From, flow.JoinTruncated(e.Move.Undated, 5), e.Move.Wave)
}

// settleMoves returns a DisputedMoveError if the run depends on whether an earlier move was a drill, unless the operator
// says which with --accept real-move or was-drill.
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
		isWayBack := e.From.Alias == r.toInfo.Alias
		if !isWayBack && r.isSourceLost() && r.isAccepted(AcceptWasDrill) {
			drills = append(drills, r.history.MovesOfStay(e)...)
			continue
		}
		move := r.evidenceOn(e, flows)
		if r.isInDoubt(e, move, flows) {
			// Without the move's plan, every offset looks changed.
			dispute := &DisputedMoveError{Move: move, IsWayBack: isWayBack}
			return cmp.Or(r.history.PlanOf(e).Err, problem.Wrap(problem.WriteRefused, dispute))
		}
	}
	r.assumeDrills(drills)
	return nil
}

// isInDoubt reports whether the run must ask about the move e. Commits of unknown age are normal after a real failover, so
// they count only if nothing else speaks for that.
func (r *runner) isInDoubt(e history.Entry, move snapshot.UnconfirmedMove, flows history.FlowsBySource) bool {
	switch isWayBack := e.From.Alias == r.toInfo.Alias; {
	case move.IsDisputed():
		return true
	case !isWayBack: // the source was read after the move, and is now said to be lost once more
		return r.isSourceLost() && len(move.Undated) > 0
	case r.isSourceLost() && !e.IsTwoWay: // nobody fails over from a standby on which only a test has run
		return false
	}
	return mayHaveStayed(move, flows)
}

// answerLifetime is how long a failover with --accept was-drill is taken for a repetition of the last one that had it.
const answerLifetime = 24 * time.Hour

// dependsOn reports whether the run could skip records if the move e was a drill: a failover would leave the groups at the
// offsets of the test consumers, and a failback would carry those home.
func (r *runner) dependsOn(e history.Entry) bool {
	if len(r.selectedGroupsOf(e)) == 0 {
		return false
	}
	if e.From.Alias == r.fromInfo.Alias {
		// The same command continues a failover. Its --accept was-drill was meant for the move before.
		isJustAnswered := e.Wave == r.wave && len(e.EarlierDrills) > 0 && r.Now().Sub(e.Times.Written) < answerLifetime
		if isJustAnswered && r.isAccepted(AcceptWasDrill) {
			return false
		}
		return r.isSourceLost() || r.continuesFailover()
	}
	hasWritten := r.move != nil && r.move.IsWritten()
	returnsStragglers := !e.IsFailover() && r.isAccepted(AcceptKeepOffsets)
	return !hasWritten && !returnsStragglers
}

// evidenceOn returns what the clusters and the state file show against the move e.
func (r *route) evidenceOn(e history.Entry, flows history.FlowsBySource) snapshot.UnconfirmedMove {
	move := r.history.Unconfirmed(e)
	for _, f := range flows {
		if seen := f.Moves.UnconfirmedMoveOf(move.Groups[0]); seen != nil {
			move.Committing = sorted.Set(append(move.Committing, seen.Committing...))
			move.Undated = sorted.Set(append(move.Undated, seen.Undated...))
		}
	}
	move.Undated = sorted.Set(append(move.Undated, r.history.ChangedInState(e, r.State)...))
	return move
}

// mayHaveStayed reports whether groups have commits of unknown age on the cluster that they left, while the flow from there
// still runs as before their failover.
func mayHaveStayed(move snapshot.UnconfirmedMove, flows history.FlowsBySource) bool {
	f := flows[move.From]
	if f == nil || activity.StatusOf(f).IsHalted() {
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
