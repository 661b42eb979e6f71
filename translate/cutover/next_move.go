package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// findNextMove decides what the run does with its wave (the groups that move together): it either continues r.move, or
// begins a new move, for which r.move is cleared. If the wave already has moves, it puts the groups to move in
// r.ownGroups. isDone is set if there is no move to make, and the run has only recorded late commits on the source.
func (r *runner) findNextMove(ctx context.Context) (isDone bool, _ error) {
	if err := r.settleMoves(ctx); err != nil {
		r.move = nil // its summary would ask for the consumers to be started
		return false, err
	}

	// Continue a move that has yet to write its offsets, with the groups for which it is still the pending move.
	if r.move != nil && r.move.IsPending() {
		mayLeaveOut, isExcluded := r.hasNewSelection && !r.move.HasBegunToWrite(), matchAnyOf(r.wave.Selection.ExcludedGroups)
		r.ownGroups = slices.DeleteFunc(r.move.GroupIDs(), func(id string) bool {
			pending, _ := r.history.PendingMove(id)
			return pending.Move != r.move || mayLeaveOut && isExcluded(id)
		})
		return false, nil
	}

	// The operator has called an earlier move a drill, so this failover selects its groups afresh.
	if len(r.assumedDrills) > 0 {
		r.move = nil
		r.accepted = nil
		return false, nil
	}
	if !r.history.HasWritten(r.wave) {
		return false, nil
	}

	changed, err := r.recordChangedOffsets(ctx)
	if err != nil {
		return false, err
	}
	hasNoticed, err := r.chooseGroups(ctx, changed)
	switch {
	case len(r.ownGroups) > 0:
		r.move, r.accepted = nil, nil
		return false, err
	case r.move != nil || r.isSourceLost(): // the source is not needed to finish, and may have been switched off
		return false, nil
	case hasNoticed || err != nil:
		return true, err
	}
	return false, r.alreadyMovedError()
}

// recordChangedOffsets returns the groups whose target offsets are no longer those that r.move has written, and records
// an incident for them. It fails if the incident is new and the run would write without asking for confirmation: a
// script that reruns the command only to get the report must not undo a rollback.
func (r *runner) recordChangedOffsets(ctx context.Context) ([]string, error) {
	if r.move == nil || r.move.IsProducersOnly() {
		return nil, nil
	}
	changed, reason, err := r.changedSinceWrite(ctx)
	if err != nil {
		return nil, err
	}

	incident := r.move.AddIncident(history.ChangedOffsets, r.Now(), changed, reason)
	writesUnasked := r.Confirm == nil && !r.DryRun
	if incident == nil || !writesUnasked {
		return changed, nil
	}
	r.report(Event{Kind: EventContinued})
	r.report(Event{Kind: EventIncident, Incident: incident})
	return nil, problem.Errorf(problem.CheckFailed, "the offsets of %s on %q are no longer those that were written; "+
		"do not start these groups there. Run the same command again to set the offsets",
		flow.JoinTruncated(changed, 5), r.toInfo.Alias)
}

// chooseGroups sets r.ownGroups to the groups to move next, for a wave that has written offsets before. If groups that
// were moved to the target run elsewhere or have wrong offsets there, it chooses those and sets r.movesAgain. Otherwise
// it chooses the wave's groups that are on the source.
//
// changed are the groups whose offsets are known to differ from those that were written. hasNoticed is set if it has
// recorded that groups committed on the source after they had left.
func (r *runner) chooseGroups(ctx context.Context, changed []string) (hasNoticed bool, _ error) {
	var arrived []string
	isExcluded := matchAnyOf(r.wave.Selection.ExcludedGroups)
	for _, id := range r.history.GroupsOf(r.wave) {
		last, hasMoved := r.history.LastArrival(id)
		switch {
		case isExcluded(id) && r.isSourceLost():
		case r.history.Location(id) == r.fromInfo.Alias:
			r.ownGroups = append(r.ownGroups, id)
		case hasMoved && last.Wave == r.wave:
			arrived = append(arrived, id)
		}
	}

	if len(arrived) == 0 {
		return false, nil
	}
	seen := r.newSightings(r.readFlows(ctx))
	errs := r.lookAtClusters(ctx, seen, arrived, r.Quiet)
	if err := cmp.Or(errs[r.toInfo.Alias], errs[r.fromInfo.Alias]); err != nil {
		return false, err
	}

	displaced := intersect(changed, arrived)
	var late []string
	for _, id := range arrived {
		switch seen.place(r.history, id) {
		case residence.RunsElsewhere, residence.OffsetsAreAmiss:
			displaced = append(displaced, id)
		case residence.CommittedOnBoth:
			late = append(late, id)
		}
	}

	if len(displaced) > 0 {
		r.ownGroups = sorted.Set(displaced)
		r.movesAgain = true
	}
	if len(late) == 0 || r.DryRun {
		return false, nil
	}
	return true, r.recordLateCommits(late, seen[r.fromInfo.Alias])
}

// recordLateCommits records an incident for groups that committed on the source after they had left, and have since
// stopped. It saves the sum of each group's source offsets, so that later runs report only further commits.
func (r *runner) recordLateCommits(groups []string, source *sighting) error {
	byMove := map[*history.Move][]string{}
	for _, id := range groups {
		last, _ := r.history.LastArrival(id)
		last.Group(id).NoticedOffsetSum = offsetSum(source.groups[id])
		byMove[last.Move] = append(byMove[last.Move], id)
	}
	for m, names := range byMove {
		m.AddIncident(history.LateConsumers, r.Now(), names, "")
	}
	return r.save()
}

// alreadyMovedError returns the error for a run whose wave is already on the target, with advice on moving it back.
func (r *runner) alreadyMovedError() error {
	if last := r.wave.LastMove(); len(r.history.GroupsOf(r.wave)) == 0 {
		return refusef("wave %s has moved only producers, to %q; nothing was written. They go "+
			"back together with their consumers, and mm2doctor cutover status shows how", r.wave.Name, last.To.Alias)
	}
	to := r.toInfo.Alias
	since := ""
	for _, m := range r.wave.Moves {
		if m.IsWritten() && m.To.Alias == to {
			since = ", since " + m.Times.Written.Format(time.RFC3339)
		}
	}
	return refusef("wave %s is already on %q%s; nothing was written. mm2doctor "+
		"cutover status shows what is left to do. To move the wave back: %s",
		r.wave.Name, to, since, r.commandTo(r.wave, r.fromInfo.Alias))
}
