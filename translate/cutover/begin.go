package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// recheckAfter is how long the readiness check of an interrupted move stays valid. A run that resumes the move sooner
// does not repeat the check, so that a quick restart does not prolong the downtime.
const recheckAfter = time.Hour

// needsCheck reports whether the move is new, or its readiness check no longer applies.
func (r *runner) needsCheck() bool {
	m := r.move
	if m == nil || m.IsWritten() {
		return m == nil
	}
	hasChanged := m.IsFailover() != r.isSourceLost() || len(r.ownGroups) != len(m.Groups) || r.hasNewSelection
	hasChanged = hasChanged || m.IsConsumersOnly != r.wave.IsConsumersOnly || len(r.AddedTopics) > 0
	return r.DryRun || hasChanged || r.Now().Sub(m.Times.Checked) > recheckAfter
}

// begin runs the readiness check. If that passes, it adds the move to the wave and, except in a dry run, saves it with
// the groups' current source offsets.
func (r *runner) begin(ctx context.Context) error {
	started := r.Now().UTC()
	ready, err := r.check(ctx)
	if err != nil {
		return err
	}
	if err := r.stopUnlessReady(ready); err != nil {
		return err
	}
	if r.move != nil && !r.isSourceLost() && !r.move.IsFailover() { // the saved offsets are about to be replaced, and may be the only copy
		lost, err := r.lostOffsets(ready.plan)
		if err = cmp.Or(err, r.stopOnObstacles(lost, nil)); err != nil {
			return err
		}
	}
	m := &history.Move{
		IsReverse:       r.Planning.Reverse,
		From:            r.fromInfo,
		To:              r.toInfo,
		Topics:          r.withRoles(topicMoves(ready.plan)),
		Groups:          []history.GroupMove{},
		IsConsumersOnly: ready.IsConsumersOnly,
		IsTwoWay:        r.pair.isTwoWay,
		TakesAll:        r.takesAll,
		Accepted:        recorded(ready.Accepted),
		Unavoidable:     recorded(ready.Unavoidable),
		Notes:           ready.Notes,
		Streams:         ready.Streams,
		UsesReturnFlow:  ready.usesReturnFlow,
		Times:           history.Times{Started: started, Checked: r.history.NextTime(r.Now())},
	}
	for _, id := range ready.Groups {
		m.Groups = append(m.Groups, history.GroupMove{ID: id, SourceTopics: r.sourceTopics[id]})
	}
	if m.IsFailover() && r.State != nil {
		m.From.ID = r.State.SourceID
	}
	if old := r.move; old != nil {
		m.KeepHistoryOf(old)
		r.wave.Moves = r.wave.Moves[:len(r.wave.Moves)-1]
	}
	if !slices.Contains(r.waves, r.wave) {
		r.waves = append(r.waves, r.wave)
	}
	r.wave.Moves = append(r.wave.Moves, m)
	if !r.DryRun {
		if err := r.storeNewMove(ctx, m, ready); err != nil {
			return err
		}
	}
	r.move, r.accepted = m, m.Accepted
	r.report(Event{Kind: EventChecked, Readiness: ready})
	return nil
}

// storeNewMove saves a new move and the source offsets of its groups. Another process may have put the same groups into
// another wave meanwhile, so it checks for that again once its own file is visible.
func (r *runner) storeNewMove(ctx context.Context, m *history.Move, ready *Readiness) error {
	if err := r.saveSource(ctx, ready); err != nil {
		return problem.Errorf(problem.WriteRefused, "saving the offsets: %w; nothing was written to Kafka; free some space, or use --dir", err)
	}
	if err := r.save(); err != nil || r.move != nil {
		return err
	}
	waves, err := r.Store.Waves()
	others := *r.route
	others.history = history.New(r.Store, slices.DeleteFunc(waves, func(w *history.Wave) bool { return w.Name == r.Name }), r.direction())
	if err = cmp.Or(err, others.refusePending(m.GroupIDs())); err != nil {
		m.Times.GivenUp = r.Now().UTC()
		_ = r.save() // if this fails, the move stays pending, and cutover status says how to give it up
	}
	return err
}

// recheckDeployment stops a move that is resumed before its write, if a resource is not applied, or records loop or do not
// arrive. The steps that set up a return flow are taken between two runs, and so after the readiness check.
func (r *runner) recheckDeployment(ctx context.Context) error {
	if r.isSourceLost() || r.move.IsWritten() {
		return nil
	}
	r.readPair(ctx)
	loops, err := r.loopObstacles(ctx)
	if err != nil {
		return err
	}
	if err := r.stopOnObstacles(append(r.unappliedSpecObstacles(), loops...), nil); err != nil {
		return err
	}
	return r.recheckArrivals(ctx)
}
