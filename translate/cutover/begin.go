package cutover

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// recheckAfter is how long the readiness check of an interrupted move stays valid. A run that resumes the move sooner
// does not repeat the check, so that a quick restart does not prolong the downtime.
const recheckAfter = time.Hour

// beginOrContinue runs the checks that come before the operator is asked to stop any application. A new move, or one
// whose check is outdated, gets the full readiness check. For any other, at most the deployment of MirrorMaker 2 is
// checked again. If it succeeds, r.move is set.
func (r *runner) beginOrContinue(ctx context.Context) error {
	if r.continuesFailover() { // a source that is back was needed only to find groups that still run there
		r.forgetSource()
	}
	if err := r.useSavedOffsets(); err != nil {
		return err
	}
	r.useSavedLedgers()

	if r.needsCheck() {
		err := r.begin(ctx)
		if errors.Is(err, errNoGroupLeft) && r.history.HasWritten(r.wave) {
			return r.alreadyMovedError()
		}
		return err
	}
	if err := r.recheckDeployment(ctx); err != nil {
		return err
	}
	r.report(Event{Kind: EventContinued})
	return nil
}

// needsCheck reports whether the move is new, or its readiness check no longer applies.
func (r *runner) needsCheck() bool {
	m := r.move
	if m == nil {
		return true
	}
	if m.IsWritten() {
		return false
	}
	isOtherKind := m.IsFailover() != r.isSourceLost() || m.IsConsumersOnly != r.wave.IsConsumersOnly
	hasOtherScope := len(r.ownGroups) != len(m.Groups) || r.hasNewSelection || len(r.AddedTopics)+len(r.assumedDrills) > 0
	// follow goes on after a failover that has written nothing, and the source may have got new groups.
	mayLackGroups := m.IsFailover() && !m.HasBegunToWrite()
	isOutdated := isOtherKind || hasOtherScope || mayLackGroups || r.Now().Sub(m.Times.Checked) > recheckAfter
	return r.DryRun || isOutdated
}

// begin runs the readiness check. If that passes, it adds the move to the wave (the groups that move together, and the
// record of their moves), in place of an interrupted move if there is one. Except in a dry run, it saves the move with
// the groups' current source offsets.
func (r *runner) begin(ctx context.Context) error {
	started := r.Now().UTC()
	found, err := r.check(ctx, func(w *history.Wave) error { return r.saveCorrected(w) })
	if err != nil {
		return err
	}
	if err := r.stopUnlessReady(found.Readiness); err != nil {
		return err
	}

	if r.move != nil && !r.isSourceLost() && !r.move.IsFailover() {
		// The saved offsets are about to be replaced, and may be the only copy.
		lost, err := r.lostOffsets(found.plan)
		err = cmp.Or(err, r.stopOnObstacles(lost, nil))
		if err != nil {
			return err
		}
	}

	m := r.newMove(found, started)
	if old := r.move; old != nil {
		m.KeepHistoryOf(old)
		r.wave.Moves = r.wave.Moves[:len(r.wave.Moves)-1]
	}
	r.waves = lists.AppendNew(r.waves, r.wave)
	r.wave.Moves = append(r.wave.Moves, m)

	if !r.DryRun {
		if err := r.storeNewMove(ctx, m, found); err != nil {
			return err
		}
	}
	r.move, r.accepted = m, m.Accepted
	r.report(Event{Kind: EventChecked, Readiness: found.Readiness})
	return nil
}

// newMove returns the record of a move that has passed its readiness check.
func (r *runner) newMove(found *checkResult, started time.Time) *history.Move {
	m := &history.Move{
		IsReverse:       r.Planning.Reverse,
		From:            r.fromInfo,
		To:              r.toInfo,
		Topics:          r.withRoles(topicMoves(found.plan)),
		Groups:          []history.GroupMove{},
		IsConsumersOnly: found.IsConsumersOnly,
		IsTwoWay:        r.pair.isTwoWay,
		Drill:           r.newDrill(),
		EarlierDrills:   r.assumedDrills,
		TakesAll:        found.takesAll,
		StateFile:       r.StatePath,
		Accepted:        recorded(found.Accepted),
		Unavoidable:     recorded(found.Unavoidable),
		Notes:           found.NotesExcept(NoteResumingFlow),
		Streams:         found.Streams,
		Shortfalls:      found.unsetGroups,
		OtherFlows:      found.otherFlows,
		UsesReturnFlow:  found.usesReturnFlow,
		Times:           history.Times{Started: started, Checked: r.history.NextTime(r.Now())},
	}

	for _, id := range found.Groups {
		m.Groups = append(m.Groups, history.GroupMove{ID: id, SourceTopics: r.sourceTopics[id]})
	}
	if m.WasMadeWithoutSource() && r.State != nil {
		m.From.ID = r.State.SourceID
	}
	return m
}

// storeNewMove saves a new move and the source offsets of its groups. Another process may have put the same groups into
// another wave meanwhile, so it checks for that again once its own file is visible.
func (r *runner) storeNewMove(ctx context.Context, m *history.Move, found *checkResult) error {
	if err := r.saveSource(ctx, found); err != nil {
		return refusef("saving the offsets: %w; nothing was written to Kafka; free some space, or use --dir", err)
	}
	if err := r.save(); err != nil || r.move != nil {
		return err
	}

	// The move is new. Give it up if a pending move of another wave has one of its groups.
	waves, err := r.Store.Waves()
	otherWaves := filter(waves, func(w *history.Wave) bool { return w.Name != r.Name })
	others := *r.route
	others.history = history.New(r.Store, otherWaves, r.direction())
	err = cmp.Or(err, others.refusePending(m.GroupIDs()))
	if err != nil {
		m.Times.GivenUp = r.Now().UTC()
		_ = r.save() // if this fails, the move stays pending, and cutover status says how to give it up
	}
	return err
}

// recheckDeployment checks MirrorMaker 2 again when a move is resumed before its offsets are written. It returns an
// error if a KafkaMirrorMaker2 resource is not applied, records are replicated in a loop, or records do not reach the
// target. The operator may have changed the deployment since the readiness check, as when setting up a failback.
func (r *runner) recheckDeployment(ctx context.Context) error {
	if r.isSourceLost() || r.move.IsWritten() {
		return nil
	}
	r.readPair(ctx)
	loops, err := r.checkLoops(ctx)
	if err != nil {
		return err
	}
	if err := r.stopOnObstacles(append(unappliedSpecObstacles(r.readUnappliedSpecs()), loops...), nil); err != nil {
		return err
	}
	return r.recheckArrivals(ctx)
}
