package begin

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A drill is planned like a failover, from a state and without the source, so it cannot write at home. Unless the operator
// passes --source-lost to rehearse with the state file, that state is read from the source just before. Ending a drill is
// the same move once more, after which nobody is started.

// Drill checks and records the start or the end of a drill, or takes up one that has set its offsets. If it succeeds, rec.Move is set.
func Drill(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	isContinued, err := continuesDrill(ctx, in, s, rec)
	if err != nil {
		return err
	}
	if isContinued {
		rec.Move = s.Wave.LastMove()
		RecallCheck(s, rec)
		in.ForgetSource(s)
		rec.Report(cutover.Event{Kind: cutover.EventContinued})
		return nil
	}
	if s.Drill == cutover.EndDrill {
		if err := takeUpDrill(in, s, rec); err != nil {
			return err
		}
	} else if err := settleMoves(ctx, in, s, rec); err != nil {
		return err
	}
	if !s.IsSourceLost() {
		in.Pair(ctx, s)
		s.WithSource = new(*s)
		in.ForgetSource(s)
		if err := in.StateFromSource(ctx, s, s.OwnGroups); err != nil {
			return err
		}
	}
	return checkAndRecord(ctx, in, s, rec)
}

// continuesDrill reports whether the run only has to watch for the test consumers of a drill that has set its offsets.
// A drill that was forgotten, or whose offsets have expired, begins again from production's present offsets.
func continuesDrill(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) (bool, error) {
	if !isWatchingDrill(s) || standing.IsDrillOverdue(rec.Now().Sub(s.Wave.LastMove().Times.Written)) {
		return false, nil
	}
	last := s.Wave.LastMove()
	live, err := in.Target.Groups(ctx, last.GroupIDs())
	hasLostOffsets := func(g history.GroupMove) bool { return g.Offsets != nil && len(live[g.ID].Offsets) == 0 }
	return !slices.ContainsFunc(last.Groups, hasLostOffsets), err
}

// isWatchingDrill reports whether the wave's last move has begun this drill, and has not seen its test consumers resume.
func isWatchingDrill(s *situation.Situation) bool {
	if s.Drill != cutover.StartDrill || s.HasNewSelection || len(s.Wave.Moves) == 0 {
		return false
	}
	last := s.Wave.LastMove()
	isOfOtherMove := func(group string) bool {
		drill, _ := s.History.LastDrill(group)
		return drill.Move != last
	}
	isWatching := last.Kind() == history.DrillStart && last.IsWritten() && !last.IsFinished()
	return isWatching && last.To.Alias == s.To.Alias && !slices.ContainsFunc(last.GroupIDs(), isOfOtherMove)
}

// takeUpDrill selects the groups of the drill that the run ends. Unless the history has that drill under way, the operator
// must say that there was one: the command may be run by mistake while production is on the standby.
func takeUpDrill(in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	s.DrillToEnd, _ = s.History.DrillToEnd(s.Wave)
	if isUnderWay := len(s.DrillToEnd.Moves) == 0; !isUnderWay && !s.IsAccepted(cutover.AcceptWasDrill) {
		last, why := s.DrillToEnd.Last, "has ended its drill already"
		if !last.IsDrill() {
			why = "has moved its groups without --drill"
		}
		return cutover.Refusef("wave %s %s; nothing was written. If production is on %q, and only test consumers have run on %q "+
			"since, add --accept %s", s.Wave.Name, why, last.From.Alias, last.To.Alias, cutover.AcceptWasDrill)
	}
	assumeDrills(in, s, rec, s.DrillToEnd.Moves)
	s.OwnGroups, s.MovesAgain = s.DrillToEnd.Groups, true
	return nil
}

// newDrill returns what the move records about its drill, or nil if it is a real move.
func newDrill(s *situation.Situation) *history.Drill {
	if s.Drill == cutover.NoDrill {
		return nil
	}
	return &history.Drill{
		IsEnd:       s.Drill == cutover.EndDrill,
		ReadsSource: s.WithSource != nil,
		Deleted:     nameset.Filter(s.DrillToEnd.Groups, s.IsDeletedOnSource),
	}
}
