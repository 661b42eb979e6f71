package cutover

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A move is disputed if its groups have gone on committing on the cluster that they left. Either it was a drill, or
// those are stragglers. Only the operator can say which.

// DisputedMoveError is returned for a failover of a wave (a named set of groups that move together) that has an
// unfinished, disputed move.
type DisputedMoveError struct {
	Wave, From, To string
	Written        time.Time
	Groups         []string // whose offsets on the source have changed since
	// StateOfMove is the state file that the move has saved. It shows no later commit, so a run with it goes on.
	StateOfMove string
	// WaveForOthers is an unused name. It is set if the run has offsets to write, and so needs the current state file.
	WaveForOthers string
}

func (e *DisputedMoveError) Error() string {
	return fmt.Sprintf("wave %s set its offsets on %q at %s, but the state file shows newer commits of %s on %q; "+
		"nothing was written",
		e.Wave, e.To, e.Written.Format(time.RFC3339), flow.JoinTruncated(e.Groups, 5), e.From)
}

// reopenDisputedMoves returns the groups that a failover must move again because their last move is disputed. Without
// --allow-rewind, it returns a DisputedMoveError instead.
//
// It returns all selected groups of such a move, since a drill also advances those that have been idle on the source.
// It makes r.history treat their last move as rolled back, so that what they read in the drill does not count as
// consumed.
func (r *runner) reopenDisputedMoves() (groups []string, _ error) {
	isFailoverWithState := r.isSourceLost() && r.State != nil && r.State.Flow == r.direction().String()
	if !isFailoverWithState {
		return nil, nil
	}

	for _, e := range r.history.Written {
		mayBeDisputed := e.Wave == r.wave && !e.IsFinished() && e.From.Alias == r.fromInfo.Alias
		if !mayBeDisputed {
			continue
		}
		selected := r.selectedGroupsOf(e)
		if len(selected) == 0 {
			continue
		}

		committing, err := r.history.CommittedSince(e, r.State)
		switch {
		case err != nil:
			return nil, err
		case len(committing) == 0:
		case r.PlanOptions.AllowRewind:
			groups = append(groups, selected...)
		default:
			return nil, r.disputedMoveError(e, committing)
		}
	}

	for _, id := range groups {
		r.history.DisregardLastStay(id)
	}
	return sortedSet(groups), nil
}

// selectedGroupsOf returns the groups of the move e that have not moved since, and that the wave's current selection of
// groups and topics includes.
func (r *runner) selectedGroupsOf(e history.Entry) (groups []string) {
	sel := r.wave.Selection
	isNamed := matcherOf(sel.Groups)
	isExcluded := matcherOf(sel.ExcludedGroups)
	isNamedTopic := matcherOf(sel.Topics)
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

// matcherOf returns a function that reports whether a name matches one of the patterns. Without patterns, or with an
// invalid one, the function matches nothing.
func matcherOf(patterns []string) func(string) bool {
	if matches, err := flow.CompileNameMatcher(patterns); err == nil && len(patterns) > 0 {
		return matches
	}
	return func(string) bool { return false } // the readiness check reports an invalid pattern
}

// disputedMoveError returns the error for the move e, after which the given groups have committed on the source.
func (r *runner) disputedMoveError(e history.Entry, groups []string) error {
	var waveForOthers string
	onlyContinues := r.move != nil && r.move.IsWritten()
	if !onlyContinues {
		waveForOthers = r.freeName(history.FailoverWave)
	}
	return problem.Wrap(problem.WriteRefused, &DisputedMoveError{
		Wave:          r.wave.Name,
		From:          e.From.Alias,
		To:            e.To.Alias,
		Written:       e.Times.Written,
		Groups:        groups,
		StateOfMove:   r.Store.SavedStatePath(e),
		WaveForOthers: waveForOthers,
	})
}
