package read

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// planningOptions returns the options for translating the offsets of this move. If the move reverses an earlier one, it
// is planned as a failback of the flow that the earlier move used. Such a plan covers both the records that this flow
// has replicated, and those produced since. On an active/active pair, both directions are alike.
func (r *Reader) planningOptions(s *situation.Situation) operations.Options {
	o := r.planning
	o.SourceLost, o.Optional = s.IsSourceLost(), s.OptionalInMove()
	o.Flow, o.Reverse = s.Direction().String(), false
	isEnabled := slices.ContainsFunc(s.EnabledFlows(), func(f snapshot.Flow) bool { return f.Source == s.To.Alias })
	isWayBack := s.Previous != nil && (s.Previous.WasReplicated || isEnabled)
	if isWayBack && !s.IsSourceLost() && !s.IsActiveActive() {
		o.Flow, o.Reverse = s.Direction().Reversed().String(), true
	}
	return o
}

// PlanPurpose says at which step of a move a plan is made.
type PlanPurpose int

const (
	ForCheck PlanPurpose = iota // while the applications run
	ForWrite                    // while they are stopped; the plan is applied to all groups or to none
)

// Plan translates the offsets of groups, and measures how far all topics are replicated. It writes nothing.
// It keeps the stale leader epochs that it finds in s.StaleEpochs, for later plans.
func (r *Reader) Plan(ctx context.Context, s *situation.Situation, set history.Set, purpose PlanPurpose) (*plan.Plan, error) {
	fork := r.SessionFor(set.Groups)
	defer fork.Close()
	fork.Request.AllReplicatedTopics = true
	sel := planner.Selection{Groups: nameset.QuotePatterns(set.Groups), ExtraTopics: set.Topics, Move: moveOf(s, set.Groups)}
	sel.Move.IsProducersOnly = len(set.Groups) == 0
	sel.Move.IsBesideFollow = purpose == ForCheck && r.Store.IsFollowed()
	p, err := r.planWith(ctx, s, fork, sel, purpose)
	if err != nil {
		return nil, err
	}
	rememberKeptTopics(s, p)
	for g, row := range p.Rows() {
		if row.HasStaleEpoch {
			s.StaleEpochs[planner.CommittedEpochOf(g.Group, row)] = true
		}
	}
	return p, nil
}

// moveOf returns what the planner needs to know about the move of the groups: their subscriptions, the periods that
// they have spent on the target before (stays), and what the operator has stated with --accept.
func moveOf(s *situation.Situation, groups []string) *planner.Move {
	return &planner.Move{
		Subscriptions:        s.SourceTopics,
		Stays:                s.History.StaysOn(s.To.Alias, groups),
		StaleEpochs:          s.StaleEpochs,
		EarlierFlows:         history.FlowsOf(s.Waves),
		Parts:                s.Third.Parts,
		KeptTopics:           s.KeptTopics,
		LeavesOut:            func(group, topic string) bool { return thirdcluster.LeavesOut(s, group, topic) },
		IsTwoWay:             s.IsTwoWay,
		IsConsumersOnly:      s.Wave.IsConsumersOnly,
		StartsAtEnd:          s.IsAccepted(cutover.AcceptStartAtEnd),
		KeepsTargetOffsets:   s.IsAccepted(cutover.AcceptKeepOffsets),
		KeepsRestoredOffsets: s.IsAccepted(cutover.LostOffsets),
		AcceptsLag:           s.IsAccepted(cutover.AcceptLag),
	}
}

// downtimeComparisonBytes limits how much the final plan reads to compare offset ranges that show no sign of a problem.
// It applies if the readiness check ran out of read budget for such ranges. The final plan would otherwise spend a
// second budget on them while the clients are stopped.
const downtimeComparisonBytes = 64 << 20

// planWith translates the offsets of the groups that sel selects, with the options of this move. It fails if the plan
// does not lead from the move's source to its target. It changes the flows of s, which must be a fork of the session.
func (r *Reader) planWith(
	ctx context.Context, s *situation.Situation, fork *session.Session, sel planner.Selection, purpose PlanPurpose,
) (*plan.Plan, error) {
	o := r.planningOptions(s)
	isFinal := purpose == ForWrite
	if isFinal && o.Ledgers.HasUnreadRanges() && !r.planOptions.RequireProof {
		o.ComparisonBytes = new(atomic.Int64)
		o.ComparisonBytes.Store(downtimeComparisonBytes)
	}
	if !o.Reverse {
		keepOnlyFlow(fork, o.Flow)
	}

	// A group that has been on the target may read topics that either flow has written, and neither need still exist.
	needsBothFlows := len(sel.Move.Stays) > 0 || s.IsActiveActive()
	if !o.Reverse && needsBothFlows {
		for _, id := range []mm2.FlowID{s.Direction(), s.Direction().Reversed()} {
			if err := fork.IncludeFormerFlow(ctx, id); err != nil {
				return nil, err
			}
		}
	}

	pl, err := operations.NewPlanner(ctx, fork, o)
	if err != nil {
		return nil, err
	}

	sel.Options = r.planOptions
	sel.State = s.State
	if s.IsSourceLost() {
		sel.Arrivals = s.History.ArrivalsOn(s.From.Alias)
	}
	sel.Now = r.Now().UTC().Format(time.RFC3339)
	sel.Options.AllGroups = true
	sel.Options.IncludeStreams = true
	sel.Options.AllOrNothing = isFinal
	sel.Options.Accept = nameset.Filter(plan.Acceptable, s.IsAccepted)
	p, _, err := pl.Plan(ctx, sel)
	if err != nil {
		return p, err
	}

	hasDirectionOfMove := p.From.Alias == s.From.Alias && p.To.Alias == s.To.Alias
	if !hasDirectionOfMove {
		return nil, problem.Usagef("the input has no flow along which offsets can be translated from %q to %q",
			s.From.Alias, s.To.Alias)
	}
	return p, nil
}

// rememberKeptTopics keeps what a plan has seen of the other parts on the target, for the plans after they have stopped.
func rememberKeptTopics(s *situation.Situation, p *plan.Plan) {
	maps.Copy(s.KeptTopics, ofplan.TopicsOfCaveat(p, plan.CaveatKeptTopics))
}
