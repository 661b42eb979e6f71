package begin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// FindNextMove decides what the run does with its wave (the groups that move together): it either continues rec.Move, or
// begins a new move, for which rec.Move is cleared. If the wave already has moves, it puts the groups to move in
// s.OwnGroups. isDone is set if there is no move to make, and the run has only recorded late commits on the source.
func FindNextMove(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) (isDone bool, _ error) {
	if err := settleMoves(ctx, in, s, rec); err != nil {
		rec.Move = nil // its summary would ask for the consumers to be started
		return false, err
	}

	// Continue a move that has yet to write its offsets, with the groups for which it is still the pending move.
	if rec.Move != nil && rec.Move.IsPending() {
		mayLeaveOut, isExcluded := s.HasNewSelection && !rec.Move.HasBegunToWrite(), nameset.MatchAnyOf(s.Wave.Selection.ExcludedGroups)
		s.OwnGroups = slices.DeleteFunc(rec.Move.GroupIDs(), func(id string) bool {
			pending, _ := s.History.PendingMove(id)
			return pending.Move != rec.Move || mayLeaveOut && isExcluded(id)
		})
		return false, nil
	}

	// The operator has called an earlier move a drill, so this failover selects its groups afresh.
	if len(s.AssumedDrills) > 0 {
		rec.Move = nil
		s.AcceptedEarlier = nil
		return false, nil
	}
	if !s.History.HasWritten(s.Wave) {
		return false, nil
	}

	changed, err := recordChangedOffsets(ctx, in, s, rec, opts)
	if err != nil {
		return false, err
	}
	hasNoticed, err := chooseGroups(ctx, in, s, rec, opts, changed)
	switch {
	case len(s.OwnGroups) > 0:
		rec.Move, s.AcceptedEarlier = nil, nil
		return false, err
	case rec.Move != nil || s.IsSourceLost(): // the source is not needed to finish, and may have been switched off
		return false, nil
	case hasNoticed || err != nil:
		return true, err
	}
	return false, AlreadyMovedError(s)
}

// recordChangedOffsets returns the groups whose target offsets are no longer those that rec.Move has written, and records
// an incident for them. It fails if the incident is new and the run would write without asking for confirmation: a
// script that reruns the command only to get the report must not undo a rollback.
func recordChangedOffsets(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) ([]string, error) {
	if rec.Move == nil || rec.Move.IsProducersOnly() {
		return nil, nil
	}
	changed, reason, err := verify.ChangedSinceWrite(ctx, in, s, rec)
	if err != nil {
		return nil, err
	}

	incident := rec.Move.AddIncident(history.ChangedOffsets, rec.Now(), changed, reason)
	writesUnasked := opts.Confirm == nil && !s.IsRehearsal
	if incident == nil || !writesUnasked {
		return changed, nil
	}
	rec.Report(cutover.Event{Kind: cutover.EventContinued})
	rec.Report(cutover.Event{Kind: cutover.EventIncident, Incident: incident})
	return nil, problem.Errorf(problem.CheckFailed, "the offsets of %s on %q are no longer those that were written; "+
		"do not start these groups there. Run the same command again to set the offsets",
		flow.JoinTruncated(changed, 5), s.To.Alias)
}

// chooseGroups sets s.OwnGroups to the groups to move next, for a wave that has written offsets before. If groups that
// were moved to the target run elsewhere or have wrong offsets there, it chooses those and sets s.MovesAgain. Otherwise
// it chooses the wave's groups that are on the source.
//
// changed are the groups whose offsets are known to differ from those that were written. hasNoticed is set if it has
// recorded that groups committed on the source after they had left.
func chooseGroups(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions, changed []string,
) (hasNoticed bool, _ error) {
	var arrived []string
	isExcluded := nameset.MatchAnyOf(s.Wave.Selection.ExcludedGroups)
	for _, id := range s.History.GroupsOf(s.Wave) {
		last, hasMoved := s.History.LastArrival(id)
		switch {
		case isExcluded(id) && s.IsSourceLost():
		case s.History.Location(id) == s.From.Alias:
			s.OwnGroups = append(s.OwnGroups, id)
		case hasMoved && last.Wave == s.Wave:
			arrived = append(arrived, id)
		}
	}

	if len(arrived) == 0 {
		return false, nil
	}
	seen := sighting.NewPair(s, in.Flows(ctx, s))
	errs := in.LookAtClusters(ctx, s, seen, arrived, opts.Quiet)
	if err := cmp.Or(errs[s.To.Alias], errs[s.From.Alias]); err != nil {
		return false, err
	}

	displaced := nameset.Intersect(changed, arrived)
	var late []string
	for _, id := range arrived {
		switch seen.Place(s.History, id) {
		case standing.RunsElsewhere, standing.OffsetsAreAmiss:
			displaced = append(displaced, id)
		case standing.CommittedOnBoth:
			late = append(late, id)
		}
	}

	if len(displaced) > 0 {
		s.OwnGroups = sorted.Set(displaced)
		s.MovesAgain = true
	}
	if len(late) == 0 || s.IsRehearsal {
		return false, nil
	}
	return true, recordLateCommits(s, rec, late, seen[s.From.Alias])
}

// recordLateCommits records an incident for groups that committed on the source after they had left, and have since
// stopped. It saves the sum of each group's source offsets, so that later runs report only further commits.
func recordLateCommits(s *situation.Situation, rec *record.Recorder, groups []string, source *sighting.Cluster) error {
	byMove := map[*history.Move][]string{}
	for _, id := range groups {
		last, _ := s.History.LastArrival(id)
		last.Group(id).NoticedOffsetSum = sighting.OffsetSum(source.Groups[id])
		byMove[last.Move] = append(byMove[last.Move], id)
	}
	for m, names := range byMove {
		m.AddIncident(history.LateConsumers, rec.Now(), names, "")
	}
	return rec.Save()
}

// HasWaveArrived reports whether all groups of the wave have left the source, and no move is left to continue.
func HasWaveArrived(s *situation.Situation, rec *record.Recorder) bool {
	isOnSource := func(id string) bool { return s.History.Location(id) == s.From.Alias }
	return rec.Move == nil && s.History.HasWritten(s.Wave) && !slices.ContainsFunc(s.History.GroupsOf(s.Wave), isOnSource)
}

// AlreadyMovedError returns the error for a run whose wave is already on the target, with advice on moving it back.
func AlreadyMovedError(s *situation.Situation) error {
	if last := s.Wave.LastMove(); len(s.History.GroupsOf(s.Wave)) == 0 {
		return cutover.Refusef("wave %s has moved only producers, to %q; nothing was written. They go "+
			"back together with their consumers, and mm2doctor cutover status shows how", s.Wave.Name, last.To.Alias)
	}
	to := s.To.Alias
	since := ""
	for _, m := range s.Wave.Moves {
		if m.IsWritten() && m.To.Alias == to {
			since = ", since " + m.Times.Written.Format(time.RFC3339)
		}
	}
	return cutover.Refusef("wave %s is already on %q%s; nothing was written. mm2doctor "+
		"cutover status shows what is left to do. To move the wave back: %s",
		s.Wave.Name, to, since, advice.CommandTo(s, s.Wave, s.From.Alias))
}
