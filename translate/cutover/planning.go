package cutover

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// planningOptions returns the options for translating the offsets of this move. If the move reverses an earlier one, it
// is planned as a failback of the flow that the earlier move used. Such a plan covers both the records that this flow
// has replicated, and those produced since. On an active/active pair, both directions are alike.
func (r *route) planningOptions() operations.Options {
	o := r.Planning
	o.Flow, o.Reverse = r.direction().String(), false
	isEnabled := slices.ContainsFunc(r.enabledFlows(), func(f snapshot.Flow) bool { return f.Source == r.toInfo.Alias })
	isWayBack := r.previous != nil && (r.previous.WasReplicated || isEnabled)
	if isWayBack && !r.isSourceLost() && !r.isActiveActive() {
		o.Flow, o.Reverse = r.direction().Reversed().String(), true
	}
	return o
}

// planPurpose says at which step of a move a plan is made.
type planPurpose int

const (
	forCheck planPurpose = iota // while the applications run
	forWrite                    // while they are stopped; the plan is applied to all groups or to none
)

// plan translates the offsets of groups, and measures how far all topics are replicated. It writes nothing.
// It keeps the stale leader epochs that it finds in r.staleEpochs, for later plans.
func (r *route) plan(ctx context.Context, set history.Set, purpose planPurpose) (*plan.Plan, error) {
	s := r.sessionFor(set.Groups)
	defer s.Close()
	s.Request.AllReplicatedTopics = true
	sel := planner.Selection{Groups: quotePatterns(set.Groups), ExtraTopics: set.Topics, Move: r.moveOf(set.Groups)}
	sel.Move.IsProducersOnly = len(set.Groups) == 0
	sel.Move.IsBesideFollow = purpose == forCheck && r.Store.IsFollowed()
	p, err := r.planWith(ctx, s, sel, purpose)
	if err != nil {
		return nil, err
	}
	r.rememberKeptTopics(p)
	for g, row := range p.Rows() {
		if row.HasStaleEpoch {
			r.staleEpochs[planner.CommittedEpochOf(g.Group, row)] = true
		}
	}
	return p, nil
}

// moveOf returns what the planner needs to know about the move of the groups: their subscriptions, the periods that
// they have spent on the target before (stays), and what the operator has stated with --accept.
func (r *route) moveOf(groups []string) *planner.Move {
	return &planner.Move{
		Subscriptions:        r.sourceTopics,
		Stays:                r.history.StaysOn(r.toInfo.Alias, groups),
		StaleEpochs:          r.staleEpochs,
		EarlierFlows:         history.FlowsOf(r.waves),
		Parts:                r.third().parts,
		KeptTopics:           r.third().keptTopics,
		LeavesOut:            r.leavesOut,
		IsTwoWay:             r.pair.isTwoWay,
		IsConsumersOnly:      r.wave.IsConsumersOnly,
		StartsAtEnd:          r.isAccepted(AcceptStartAtEnd),
		KeepsTargetOffsets:   r.isAccepted(AcceptKeepOffsets),
		KeepsRestoredOffsets: r.isAccepted(LostOffsets),
		AcceptsLag:           r.isAccepted(AcceptLag),
	}
}

// downtimeComparisonBytes limits how much the final plan reads to compare offset ranges that show no sign of a problem.
// It applies if the readiness check ran out of read budget for such ranges. The final plan would otherwise spend a
// second budget on them while the clients are stopped.
const downtimeComparisonBytes = 64 << 20

// planWith translates the offsets of the groups that sel selects, with the options of this move. It fails if the plan
// does not lead from the move's source to its target. It changes the flows of s, which must be a fork of the session.
func (r *route) planWith(ctx context.Context, s *session.Session, sel planner.Selection, purpose planPurpose) (*plan.Plan, error) {
	o := r.planningOptions()
	isFinal := purpose == forWrite
	if isFinal && o.Ledgers.HasUnreadRanges() && !r.PlanOptions.RequireProof {
		o.ComparisonBytes = new(atomic.Int64)
		o.ComparisonBytes.Store(downtimeComparisonBytes)
	}
	if !o.Reverse {
		keepOnlyFlow(s, o.Flow)
	}

	// A group that has been on the target may read topics that either flow has written, and neither need still exist.
	needsBothFlows := len(sel.Move.Stays) > 0 || r.isActiveActive()
	if !o.Reverse && needsBothFlows {
		for _, id := range []mm2.FlowID{r.direction(), r.direction().Reversed()} {
			if err := s.IncludeFormerFlow(ctx, id); err != nil {
				return nil, err
			}
		}
	}

	pl, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return nil, err
	}

	sel.Options = r.PlanOptions
	sel.State = r.State
	if r.isSourceLost() {
		sel.Arrivals = r.history.ArrivalsOn(r.fromInfo.Alias)
	}
	sel.Now = r.Now().UTC().Format(time.RFC3339)
	sel.Options.AllGroups = true
	sel.Options.IncludeStreams = true
	sel.Options.AllOrNothing = isFinal
	sel.Options.Accept = filter(plan.Acceptable, r.isAccepted)
	p, _, err := pl.Plan(ctx, sel)
	if err != nil {
		return p, err
	}

	hasDirectionOfMove := p.From.Alias == r.fromInfo.Alias && p.To.Alias == r.toInfo.Alias
	if !hasDirectionOfMove {
		return nil, problem.Usagef("the input has no flow along which offsets can be translated from %q to %q",
			r.fromInfo.Alias, r.toInfo.Alias)
	}
	return p, nil
}

// addPlan copies the notes, offset totals, subscriptions and last known lag of found.plan into the report, and returns the
// plan's obstacles.
func (r *route) addPlan(ctx context.Context, found *checkResult) []Obstacle {
	p := found.plan
	obstacles, notes := r.obstaclesOfPlan(p, r.readPlanFacts(ctx, p))
	found.note(notes...)
	kind, age := r.stateAgeNotes(p)
	found.noteAs(kind, age...)

	found.Offsets = totalOffsets(p)
	found.LastLag = lastKnownLag(p)
	hasOtherParts := findCaveat(p, plan.CaveatKeptTopics) != nil || len(found.Staying) > 0
	if topics := topicsToRead(p); hasOtherParts || history.RenamesTopics(topicMoves(p)) {
		found.Subscriptions = subscriptionsOf(found.Groups, func(id string) []string { return topics[id] })
	}
	return obstacles
}

// stateAgeNotes say how old the state file is from which a plan was made. They are only for the readiness check: their text
// changes every second, so a move would keep it once for each plan.
func (r *route) stateAgeNotes(p *plan.Plan) (NoteKind, []string) {
	age, isFromFile := findCaveat(p, plan.CaveatStateAge), r.withSource == nil
	switch {
	case age == nil, !isFromFile:
		return NotePlain, nil
	case age.HasStateGaps:
		return NotePlain, []string{age.Text()}
	}
	return NoteStateAge, []string{age.Text()}
}

// planFacts is what must be known beside a plan to judge it, and to say how to remove its obstacles.
type planFacts struct {
	// syncingFlow is the flow from the source as it is now. It is read only if it may overwrite the plan's offsets.
	syncingFlow *flow.Flow
	// absentTopics are those of the plan that no group in it consumes, and that their producers would not find on the target.
	absentTopics    []string
	createsOnDemand bool // the target's brokers create topics; read only if there are absentTopics
	// target says how a command reaches the target, and settings has "key=value" by replicated topic. Both are read only if
	// topics must be created.
	target   snapshot.Cluster
	settings map[string][]string
}

// readPlanFacts reads only what the plan gives a reason for, since the applications may be stopped.
func (r *route) readPlanFacts(ctx context.Context, p *plan.Plan) (facts planFacts) {
	if slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Code == codes.WillBeOverwritten }) {
		facts.syncingFlow = r.readFlows(ctx)[r.fromInfo.Alias]
	}
	facts.absentTopics = r.to.absentTopics(ctx, r.unconsumedProducerTopics(p))
	if len(facts.absentTopics) > 0 {
		r.explain(ctx, "the broker settings", func(ctx context.Context) { facts.createsOnDemand = r.to.createsTopicsOnDemand(ctx) })
	}

	consumed, unconsumed := r.topicsToCreate(p, facts)
	if topics := sorted.Set(slices.Concat(consumed, unconsumed)); len(topics) > 0 {
		remote, _ := replicasOf(p, topics)
		r.explain(ctx, "the topic settings", func(ctx context.Context) {
			facts.settings = r.to.copiedSettingsOf(ctx, slices.Collect(maps.Values(remote)))
		})
		facts.target = r.Session.AccessTo(r.toInfo.Alias)
	}
	return facts
}

// obstaclesOfPlan returns the obstacles (reasons not to move yet) and notes that follow from a plan, including an
// obstacle for the topics that producers will not find on the target.
func (r *route) obstaclesOfPlan(p *plan.Plan, facts planFacts) (obstacles []Obstacle, notes []string) {
	obstacles, notes = planObstacles(p)
	obstacles = append(r.withOverwriteFix(obstacles, facts.syncingFlow), r.missingTopicsObstacle(p, facts)...)
	return obstacles, append(notes, r.laterTopicsNotes(p)...)
}

// topicMoves returns the plan's topics that have a target topic.
func topicMoves(p *plan.Plan) []history.TopicMove {
	out := []history.TopicMove{}
	for _, e := range p.LogEnds { // sorted by topic
		if len(out) == 0 || out[len(out)-1].Topic != e.From.Topic {
			out = append(out, history.TopicMove{Topic: e.From.Topic, TargetTopic: e.To.Topic})
		}
	}
	return out
}

// isMadeWithoutSource is true for the plan of a failover, and for that of a drill.
func isMadeWithoutSource(p *plan.Plan) bool { return p.From.Lost }
