package begin

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// RecheckAfter is how long the readiness check of an interrupted move stays valid. A run that resumes the move sooner
// does not repeat the check, so that a quick restart does not prolong the downtime.
const RecheckAfter = time.Hour

// Move runs the checks that come before the operator is asked to stop any application. A new move, or one
// whose check is outdated, gets the full readiness check. For any other, at most the deployment of MirrorMaker 2 is
// checked again. If it succeeds, rec.Move is set.
func Move(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	if ContinuesFailover(rec) { // a source that is back was needed only to find groups that still run there
		in.ForgetSource(s)
	}
	if err := useSavedOffsets(in, s, rec); err != nil {
		return err
	}
	useSavedLedgers(in, s, rec)

	if needsCheck(s, rec) {
		err := checkAndRecord(ctx, in, s, rec)
		if errors.Is(err, scope.ErrNoGroupLeft) && s.History.HasWritten(s.Wave) {
			return AlreadyMovedError(s)
		}
		return err
	}
	if err := recheckDeployment(ctx, in, s, rec); err != nil {
		return err
	}
	rec.Report(cutover.Event{Kind: cutover.EventContinued})
	return nil
}

// needsCheck reports whether the move is new, or its readiness check no longer applies.
func needsCheck(s *situation.Situation, rec *record.Recorder) bool {
	m := rec.Move
	if m == nil {
		return true
	}
	if m.IsWritten() {
		return false
	}
	isOtherKind := m.IsFailover() != s.IsSourceLost() || m.IsConsumersOnly != s.Wave.IsConsumersOnly
	hasOtherScope := len(s.OwnGroups) != len(m.Groups) || s.HasNewSelection || len(s.AddedTopics)+len(s.AssumedDrills) > 0
	// follow goes on after a failover that has written nothing, and the source may have got new groups.
	mayLackGroups := m.IsFailover() && !m.HasBegunToWrite()
	isOutdated := isOtherKind || hasOtherScope || mayLackGroups || rec.Now().Sub(m.Times.Checked) > RecheckAfter
	return s.IsRehearsal || isOutdated
}

// checkAndRecord runs the readiness check. If that passes, it adds the move to the wave (the groups that move together, and the
// record of their moves), in place of an interrupted move if there is one. Except in a dry run, it saves the move with
// the groups' current source offsets.
func checkAndRecord(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	started := rec.Now().UTC()
	found, err := check.Wave(ctx, in, s, func(w *history.Wave) error { return rec.SaveCorrected(s, w) })
	if err != nil {
		return err
	}
	if err := rec.StopUnlessReady(found.Readiness); err != nil {
		return err
	}

	if rec.Move != nil && !s.IsSourceLost() && !rec.Move.IsFailover() {
		// The saved offsets are about to be replaced, and may be the only copy.
		lost, err := check.LostOffsets(in, s, found.Plan)
		err = cmp.Or(err, rec.StopOnObstacles(s, lost, nil))
		if err != nil {
			return err
		}
	}

	m := newMove(s, rec, found, started)
	if old := rec.Move; old != nil {
		m.KeepHistoryOf(old)
		s.Wave.Moves = s.Wave.Moves[:len(s.Wave.Moves)-1]
	}
	s.Waves = lists.AppendNew(s.Waves, s.Wave)
	s.Wave.Moves = append(s.Wave.Moves, m)

	if !s.IsRehearsal {
		if err := storeNewMove(ctx, in, s, rec, m, found); err != nil {
			return err
		}
	}
	rec.Move, s.AcceptedEarlier = m, m.Accepted
	rec.Report(cutover.Event{Kind: cutover.EventChecked, Readiness: found.Readiness})
	return nil
}

// newMove returns the record of a move that has passed its readiness check.
func newMove(s *situation.Situation, rec *record.Recorder, found *check.Result, started time.Time) *history.Move {
	m := &history.Move{
		IsReverse:       s.IsReverse,
		From:            s.From,
		To:              s.To,
		Topics:          producer.WithRoles(s, ofplan.TopicMoves(found.Plan)),
		Groups:          []history.GroupMove{},
		IsConsumersOnly: found.IsConsumersOnly,
		IsTwoWay:        s.IsTwoWay,
		Drill:           newDrill(s),
		EarlierDrills:   s.AssumedDrills,
		TakesAll:        found.TakesAll,
		StateFile:       s.StatePath,
		Accepted:        record.Recorded(found.Accepted),
		Unavoidable:     record.Recorded(found.Unavoidable),
		Notes:           found.NotesExcept(cutover.NoteResumingFlow),
		Streams:         found.Streams,
		Shortfalls:      found.UnsetGroups,
		OtherFlows:      found.OtherFlows,
		UsesReturnFlow:  found.UsesReturnFlow,
		Times:           history.Times{Started: started, Checked: s.History.NextTime(rec.Now())},
	}

	for _, id := range found.Groups {
		m.Groups = append(m.Groups, history.GroupMove{ID: id, SourceTopics: s.SourceTopics[id]})
	}
	if m.WasMadeWithoutSource() && s.State != nil {
		m.From.ID = s.State.SourceID
	}
	return m
}

// storeNewMove saves a new move and the source offsets of its groups. Another process may have put the same groups into
// another wave meanwhile, so it checks for that again once its own file is visible.
func storeNewMove(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, m *history.Move, found *check.Result,
) error {
	if err := saveSource(ctx, in, s, rec, found); err != nil {
		return cutover.Refusef("saving the offsets: %w; nothing was written to Kafka; free some space, or use --dir", err)
	}
	if err := rec.Save(); err != nil || rec.Move != nil {
		return err
	}

	// The move is new. Give it up if a pending move of another wave has one of its groups.
	waves, err := rec.Store.Waves()
	otherWaves := nameset.Filter(waves, func(w *history.Wave) bool { return w.Name != s.Wave.Name })
	others := *s
	others.History = history.New(rec.Store, otherWaves, s.Direction())
	err = cmp.Or(err, scope.RefusePending(&others, m.GroupIDs()))
	if err != nil {
		m.Times.GivenUp = rec.Now().UTC()
		_ = rec.Save() // if this fails, the move stays pending, and cutover status says how to give it up
	}
	return err
}
