package cutover

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// A drill is planned like a failover, from a state and without the source, so it cannot write at home. Unless the operator
// passes --source-lost to rehearse with the state file, that state is read from the source just before. Ending a drill is
// the same move once more, after which nobody is started.

// DrillStep says what a run does about a drill.
type DrillStep int

const (
	NoDrill DrillStep = iota
	StartDrill
	EndDrill
)

// findDrillWave is findWave for a run that starts or ends a drill. It sets the direction of the run.
func (run *Run) findDrillWave(w *history.Wave, waves []*history.Wave) (*history.Wave, error) {
	if last := w.LastMove(); last.IsPending() && !last.IsDrill() {
		return nil, refuseRun("wave %s is in the middle of a move; give the drill another name", w.Name)
	}
	h := history.New(run.Store, waves, mm2.ParseFlowID(w.Flow))
	if run.Drill == EndDrill {
		drill, isFound := h.DrillToEnd(w)
		switch {
		case !isFound:
			return nil, refuseRun("wave %s has no drill to end, or another wave has taken its groups since; "+
				"mm2doctor cutover status shows which", w.Name)
		case !run.Selection.IsEmpty() && !run.Selection.Equal(w.Selection):
			return nil, refuseRun("a drill ends for all its groups; omit the group and topic flags")
		}
		run.Planning.Flow, run.Planning.Reverse = w.Flow, drill.Last.IsReverse
		return w, nil
	}

	hasRealMove := slices.ContainsFunc(h.Written, func(e history.Entry) bool { return e.Wave == w })
	if hasRealMove && !w.IsReusable() {
		return nil, refuseRun("wave %s has moved its groups for real; give the drill another name", w.Name)
	}
	run.hasNewSelection = !run.Selection.Equal(w.Selection)
	w.Selection = run.Selection
	run.orientFailover(w)
	return w, nil
}

// runDrill starts or ends a drill. The contexts are those of runSteps.
func (r *runner) runDrill(ctx, waiting context.Context) error {
	if err := r.beginOrContinueDrill(waiting); err != nil {
		return err
	}
	if r.DryRun {
		return r.reportCurrentWaits(waiting)
	}
	if err := r.recordInvocation(); err != nil {
		return err
	}
	wasWrittenEarlier := r.move.IsWritten()
	if !wasWrittenEarlier {
		if err := r.awaitQuietAndWrite(ctx, waiting); err != nil {
			return r.dropUnwrittenDrill(err)
		}
	}
	r.report(Event{Kind: EventWritten, Offsets: r.move.Offsets, IsOfEarlierRun: wasWrittenEarlier})
	if r.NoWait && !r.move.EndsDrill() {
		return nil
	}
	return r.finish(ctx, waiting)
}

func (r *runner) beginOrContinueDrill(ctx context.Context) error {
	isContinued, err := r.continuesDrill(ctx)
	if err != nil {
		return err
	}
	if isContinued {
		r.move = r.wave.LastMove()
		r.recallCheck()
		r.forgetSource()
		r.report(Event{Kind: EventContinued})
		return nil
	}
	if r.Drill == EndDrill {
		if err := r.takeUpDrill(); err != nil {
			return err
		}
	} else if err := r.settleMoves(ctx); err != nil {
		return err
	}
	if !r.isSourceLost() {
		r.readPair(ctx)
		live := *r.route
		live.Request = new(*r.Request)
		r.withSource = &live
		r.forgetSource()
		if err := r.readStateFromSource(ctx, r.ownGroups); err != nil {
			return err
		}
	}
	return r.begin(ctx)
}

// continuesDrill reports whether the run only has to watch for the test consumers of a drill that has set its offsets.
// A drill that was forgotten, or whose offsets have expired, begins again from production's present offsets.
func (r *runner) continuesDrill(ctx context.Context) (bool, error) {
	if !r.isWatchingDrill() || residence.IsDrillOverdue(r.Now().Sub(r.wave.LastMove().Times.Written)) {
		return false, nil
	}
	last := r.wave.LastMove()
	live, err := r.to.groups(ctx, last.GroupIDs())
	hasLostOffsets := func(g history.GroupMove) bool { return g.Offsets != nil && len(live[g.ID].Offsets) == 0 }
	return !slices.ContainsFunc(last.Groups, hasLostOffsets), err
}

// isWatchingDrill reports whether the wave's last move has begun this drill, and has not seen its test consumers resume.
func (r *runner) isWatchingDrill() bool {
	if r.Drill != StartDrill || r.hasNewSelection || len(r.wave.Moves) == 0 {
		return false
	}
	last := r.wave.LastMove()
	isOfOtherMove := func(group string) bool {
		drill, _ := r.history.LastDrill(group)
		return drill.Move != last
	}
	isWatching := last.Kind() == history.DrillStart && last.IsWritten() && !last.IsFinished()
	return isWatching && last.To.Alias == r.toInfo.Alias && !slices.ContainsFunc(last.GroupIDs(), isOfOtherMove)
}

// takeUpDrill selects the groups of the drill that the run ends. Unless the history has that drill under way, the operator
// must say that there was one: the command may be run by mistake while production is on the standby.
func (r *runner) takeUpDrill() error {
	r.drillToEnd, _ = r.history.DrillToEnd(r.wave)
	if isUnderWay := len(r.drillToEnd.Moves) == 0; !isUnderWay && !r.isAccepted(AcceptWasDrill) {
		last, why := r.drillToEnd.Last, "has ended its drill already"
		if !last.IsDrill() {
			why = "has moved its groups without --drill"
		}
		return refusef("wave %s %s; nothing was written. If production is on %q, and only test consumers have run on %q "+
			"since, add --accept %s", r.Name, why, last.From.Alias, last.To.Alias, AcceptWasDrill)
	}
	r.assumeDrills(r.drillToEnd.Moves)
	r.ownGroups, r.movesAgain = r.drillToEnd.Groups, true
	return nil
}

// readStateFromSource sets r.State to the groups' present offsets on the source, and their translations. Without groups, it
// takes those that the wave selects.
func (r *runner) readStateFromSource(ctx context.Context, groups []string) error {
	live := r.withSource
	if r.State == nil {
		facts := operations.FactsReader(r.Session, r.direction())(ctx, statefile.Facts{})
		if facts.Inventory == nil || len(facts.Inventory.Unread) > 0 {
			return live.from.wrapReadError(errors.New("not all of its groups could be read; mm2doctor diagnose shows why"))
		}
		r.State, live.sourceTopics = &statefile.State{Facts: facts}, facts.Inventory.Consumed
	}
	view := newSourceView(r.fromInfo.Alias, r.State.Inventory)
	set := view.setOf(filter(groups, view.hasGroup), nil)
	if len(groups) == 0 {
		var err error
		if set, err = selectAmong(view, history.Selection{Groups: r.wave.Selection.Groups}, view.hasGroup); err != nil {
			return err
		}
	}

	live.PlanOptions.AllowRewind = true // a refused row would lose its translation; the drill's own plan has that guard
	p, err := live.plan(ctx, set, forCheck)
	if err != nil {
		return err
	}
	if p.HasConnectionErrors() {
		return problem.Errorf(problem.Incomplete, "%s", p.Findings[0].Cause)
	}
	state := operations.StateOf(p, r.Planning.Ledgers)
	state.Flow, state.Facts = r.direction().String(), r.State.Facts
	r.State = state
	return nil
}

// replanDrill returns a plan to write at once, in place of the one from the start of the quiet period. Production and group
// offset sync go on in a drill, so that one is out of date.
//
// It returns nil if another client has committed on the standby meanwhile, such as a test consumer that uses assign().
func (r *runner) replanDrill(ctx context.Context, earlier *plan.Plan) (*plan.Plan, error) {
	if r.withSource != nil && !r.move.IsProducersOnly() {
		if err := r.readStateFromSource(ctx, r.move.GroupIDs()); err != nil {
			return nil, err
		}
	}
	candidate, err := r.newCandidatePlan(ctx)
	if err != nil {
		return nil, err
	}
	if groups := groupsCommittingBetween(earlier, candidate.plan); len(groups) > 0 {
		r.report(Event{Kind: EventWaiting, Waits: []Wait{{Kind: WaitTargetCommits, Names: groups}}})
		return nil, nil
	}
	return candidate.plan, r.measureTestOutput(ctx)
}

// groupsCommittingBetween returns the groups whose target offsets have changed from one plan to the next, unless group
// offset sync explains that.
func groupsCommittingBetween(earlier, later *plan.Plan) (groups []string) {
	before := map[groupPartition]int64{}
	for g, row := range earlier.Rows() {
		if row.CurrentCommit != nil {
			before[groupPartition{group: g.Group, TopicPartition: row.TargetPartition()}] = row.CurrentCommit.Offset
		}
	}
	for g, row := range later.Rows() {
		now := row.CurrentCommit
		hasChanged := now != nil && now.Offset != before[groupPartition{group: g.Group, TopicPartition: row.TargetPartition()}]
		if hasChanged && !row.MayBeSynced {
			groups = append(groups, g.Group)
		}
	}
	return sorted.Set(groups)
}

// dropUnwrittenDrill takes back the move of a drill that has failed before its write, so that follow goes on. It returns
// the error that ended the run.
func (r *runner) dropUnwrittenDrill(err error) error {
	if r.wave.DropUnwrittenDrill(r.Now()) {
		r.move = nil
		_ = r.save() // if this fails, the drill stays under way, and cutover status says how to end it
	}
	return err
}

// newDrill returns what the move records about its drill, or nil if it is a real move.
func (r *runner) newDrill() *history.Drill {
	if r.Drill == NoDrill {
		return nil
	}
	return &history.Drill{
		IsEnd:       r.Drill == EndDrill,
		ReadsSource: r.withSource != nil,
		Deleted:     filter(r.drillToEnd.Groups, r.isDeletedOnSource),
	}
}

// isDeletedOnSource reports whether a drill has read the source, and has not found the group. Its checkpoints may remain.
func (r *route) isDeletedOnSource(group string) bool {
	return r.withSource != nil && len(r.State.Inventory.Consumed[group]) == 0
}

// checkDrillIsCurrent fails if another wave has set the offsets while a drill was waiting. The consumers on the standby may
// then be production.
func (r *runner) checkDrillIsCurrent() error {
	if !r.move.IsDrill() {
		return nil
	}
	waves, err := r.Store.Waves()
	if err == nil && history.HasMovedOn(r.wave, waves) {
		return refuseRun("another wave has taken groups of this drill meanwhile, so leave their consumers running; " +
			"mm2doctor cutover status shows where they are")
	}
	return err
}
