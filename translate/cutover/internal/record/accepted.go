package record

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/fixscript"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/obstacle"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// statements are what the operator says with --accept about things that cannot be observed, as the report records them.
var statements = []struct{ id, title, cause string }{
	{cutover.AcceptStartAtEnd, "Partitions without a commit start at the end", "the operator chose so"},
	{cutover.AcceptKeepOffsets, "The groups have consumed up to their offsets on the target", "the operator said so"},
	{plan.AcceptOriginsDeleted, "Records that the source has deleted need no proof", "the operator chose so"},
	{plan.AcceptStaleEpoch, "The consumers commit stale leader epochs", "the operator said so"},
	{plan.AcceptReadLeftBehind, "The groups start before the records that the failover left behind", "the operator chose so"},
	{plan.AcceptPassLeftBehind, "The groups skip the records that the failover left behind", "the operator chose so"},
	{cutover.AcceptResumed, "The groups run on the target", "the operator said so"},
}

// opposites has the values of --accept with which a later run of a move takes back an earlier one's.
var opposites = map[string]string{
	plan.AcceptReadLeftBehind: plan.AcceptPassLeftBehind,
	plan.AcceptPassLeftBehind: plan.AcceptReadLeftBehind,
}

// IsTakenBack reports whether this run's flags overrule what an earlier run of the move has accepted.
func IsTakenBack(s *situation.Situation, o history.Obstacle) bool {
	opposite, hasOpposite := opposites[o.ID]
	return hasOpposite && slices.Contains(s.Accept, opposite)
}

// AddInvocation saves who runs the move, and what they have stated with --accept.
func (r *Recorder) AddInvocation(s *situation.Situation, opts request.RunOptions) error {
	invocation := history.Invocation{Operator: opts.Operator, Time: r.Now().UTC(), Tool: s.Tool}
	r.Move.Runs = append(r.Move.Runs, invocation)
	for _, stated := range statements {
		isTooLate := r.Move.IsWritten() && opposites[stated.id] != "" // the choice was made with the write
		if s.IsAccepted(stated.id) && !isTooLate {
			r.Move.Accept(history.Obstacle{ID: stated.id, Title: stated.title, Cause: stated.cause, IsAcceptable: true})
		}
	}
	return r.Save()
}

// Recorded converts obstacles to the form that a wave's file has.
func Recorded(obstacles []cutover.Obstacle) []history.Obstacle {
	return lists.Map(obstacles, cutover.Obstacle.Record)
}

// StopOnObstacles records in the move the obstacles (reasons not to move yet) that are accepted or unavoidable. If any
// other remains, it reports that and returns the error that ends the run.
func (r *Recorder) StopOnObstacles(s *situation.Situation, obstacles []cutover.Obstacle, notes []string) error {
	ready := s.NewReadiness(r.Now())
	ready.Groups, ready.Notes = r.Move.GroupIDs(), notes
	ready.Topics, _ = history.TopicNames(r.Move.Topics)
	obstacle.SetVerdict(s, ready, obstacles)
	r.Move.Accept(Recorded(ready.Accepted)...)
	r.Move.AddUnavoidable(Recorded(ready.Unavoidable)...)
	s.AcceptedEarlier = r.Move.Accepted
	return r.StopUnlessReady(ready)
}

// StopUnlessReady reports the remaining obstacles, if there are any, and returns the error that ends the run.
func (r *Recorder) StopUnlessReady(ready *cutover.Readiness) error {
	if ready.Verdict == cutover.Ready {
		return nil
	}
	fixscript.WriteForObstacles(r.Store.Dir, r.Session, ready, r.Wave.Name)
	r.Report(cutover.Event{Kind: cutover.EventBlocked, Readiness: ready})
	if ready.Verdict == cutover.Unknown {
		return cutover.ErrUnknown
	}
	return cutover.ErrNotReady
}
