package begin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// settleMoves returns a cutover.DisputedMoveError if the run depends on whether an earlier move was a drill, unless the operator
// says which with --accept real-move or was-drill.
func settleMoves(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	moves := nameset.Filter(s.History.MovesToConfirm(), func(e history.Entry) bool { return dependsOn(s, rec, e) })
	if s.IsAccepted(cutover.AcceptRealMove) {
		return confirmMoves(s, rec, moves)
	}
	if len(moves) == 0 {
		return nil
	}

	flows := in.FlowsWithGroups(ctx, s, true)
	var drills []history.MoveID
	for _, e := range moves {
		isWayBack := e.From.Alias == s.To.Alias
		if !isWayBack && s.IsSourceLost() && s.IsAccepted(cutover.AcceptWasDrill) {
			drills = append(drills, s.History.MovesOfStay(e)...)
			continue
		}
		move := sighting.EvidenceOn(s, e, flows)
		if isInDoubt(s, e, move, flows) {
			// Without the move's plan, every offset looks changed.
			dispute := &cutover.DisputedMoveError{Move: move, IsWayBack: isWayBack}
			return cmp.Or(s.History.PlanOf(e).Err, problem.Wrap(problem.WriteRefused, dispute))
		}
	}
	assumeDrills(in, s, rec, drills)
	return nil
}

// isInDoubt reports whether the run must ask about the move e. Commits of unknown age are normal after a real failover, so
// they count only if nothing else speaks for that.
func isInDoubt(s *situation.Situation, e history.Entry, move snapshot.UnconfirmedMove, flows history.FlowsBySource) bool {
	switch isWayBack := e.From.Alias == s.To.Alias; {
	case move.IsDisputed():
		return true
	case !isWayBack: // the source was read after the move, and is now said to be lost once more
		return s.IsSourceLost() && len(move.Undated) > 0
	case s.IsSourceLost() && !e.IsTwoWay: // nobody fails over from a standby on which only a test has run
		return false
	}
	return sighting.MayHaveStayed(move, flows)
}

// answerLifetime is how long a failover with --accept was-drill is taken for a repetition of the last one that had it.
const answerLifetime = 24 * time.Hour

// dependsOn reports whether the run could skip records if the move e was a drill: a failover would leave the groups at the
// offsets of the test consumers, and a failback would carry those home.
func dependsOn(s *situation.Situation, rec *record.Recorder, e history.Entry) bool {
	if len(selectedGroupsOf(s, e)) == 0 {
		return false
	}
	if e.From.Alias == s.From.Alias {
		// The same command continues a failover. Its --accept was-drill was meant for the move before.
		isJustAnswered := e.Wave == s.Wave && len(e.EarlierDrills) > 0 && rec.Now().Sub(e.Times.Written) < answerLifetime
		if isJustAnswered && s.IsAccepted(cutover.AcceptWasDrill) {
			return false
		}
		return s.IsSourceLost() || ContinuesFailover(rec)
	}
	hasWritten := rec.Move != nil && rec.Move.IsWritten()
	returnsStragglers := !e.IsFailover() && s.IsAccepted(cutover.AcceptKeepOffsets)
	return !hasWritten && !returnsStragglers
}

// confirmMoves records that the moves were real. A dry run only assumes it.
func confirmMoves(s *situation.Situation, rec *record.Recorder, moves []history.Entry) (err error) {
	for _, e := range moves {
		e.Wave.Confirm(rec.Now())
		switch {
		case s.IsRehearsal:
		case e.Wave == s.Wave:
			err = cmp.Or(err, rec.Save())
		default:
			err = cmp.Or(err, rec.Store.ConfirmMoves(e.Wave.Name, rec.Now()))
		}
	}
	return err
}

// assumeDrills takes the moves for drills that are under way, in the history and in all further snapshots of this run. Other
// commands learn of it once the run has written its offsets.
func assumeDrills(in *read.Reader, s *situation.Situation, rec *record.Recorder, moves []history.MoveID) {
	if len(moves) == 0 {
		return
	}
	s.AssumedDrills = moves
	s.History = history.New(rec.Store, s.Waves, mm2.ParseFlowID(s.Wave.Flow), moves...)
	in.AssumeDrills(s)
}

// selectedGroupsOf returns the groups of the move e that have not moved since, and that the wave's current selection of
// groups and topics includes.
func selectedGroupsOf(s *situation.Situation, e history.Entry) (groups []string) {
	sel := s.Wave.Selection
	isNamed := nameset.MatchAnyOf(sel.Groups)
	isExcluded := nameset.MatchAnyOf(sel.ExcludedGroups)
	isNamedTopic := nameset.MatchAnyOf(sel.Topics)
	// With both clusters reachable, topics that no group consumes do not narrow the selection of groups.
	mayTakeAnyGroup := len(sel.Topics) == 0 || !s.IsSourceLost() && !s.History.HasMovedReaderOf(isNamedTopic)
	for _, g := range e.Groups {
		last, _ := s.History.LastArrival(g.ID)
		fitsTopics := mayTakeAnyGroup || slices.ContainsFunc(slices.Concat(g.SourceTopics, g.Topics), isNamedTopic)
		isSelected := isNamed(g.ID) || len(sel.Groups) == 0 && fitsTopics
		if last.Move == e.Move && isSelected && !isExcluded(g.ID) {
			groups = append(groups, g.ID)
		}
	}
	return groups
}
