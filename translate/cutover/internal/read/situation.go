package read

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// SituationOfMove connects to the clusters of the wave's next move, or of its unfinished one. It sets the flow of a new wave. If
// a connection fails or a cluster has the wrong ID, it returns the situation along with the error.
func (r *Reader) SituationOfMove(
	ctx context.Context, q *request.Request, w *history.Wave, waves []*history.Wave,
) (*situation.Situation, error) {
	if !r.session.IsLive() {
		return nil, problem.Usagef("cutover observes live clusters, but the input is a snapshot; " +
			"pass the configuration of MirrorMaker 2")
	}
	if r.planning.Ledgers == nil { // the plan in the downtime must not read again what the readiness check has read
		r.planning.Ledgers = &fetch.Ledgers{}
	}
	r.planning.Records = cmp.Or(r.planning.Records, &fetch.RecordStore{Now: time.Now})

	s := newSituation(q, waves)
	s.Wave = w
	if w.Flow == "" {
		id, err := r.selectFlow(ctx, s)
		if err != nil {
			return nil, err
		}
		w.Flow = id.String()
	}
	direction := mm2.ParseFlowID(w.Flow)
	s.History = history.New(r.Store, waves, direction)
	if s.IsReverse {
		direction = direction.Reversed()
	}
	s.From = plan.Cluster{Alias: direction.Source, Lost: q.Planning.SourceLost}
	s.To = plan.Cluster{Alias: direction.Target}
	s.Described = r.flowsBetween(direction)

	// A move that was made between the two clusters shows that somebody has prepared the target for the groups.
	if isFirstFailover := s.IsSourceLost() && s.Drill == cutover.NoDrill && len(s.History.Written) == 0; isFirstFailover {
		if err := scope.RefuseFlowForRecords(s, r.ConfiguredModel()); err != nil {
			return nil, err
		}
	}
	err := r.connectForMove(ctx, s)
	s.Third = r.ThirdClusters(s)
	return s, err
}

// SituationOfStatus returns the history of the pair of clusters that cutover status shows, and the flow by which it has chosen
// them. It does not connect to them yet.
func (r *Reader) SituationOfStatus(
	ctx context.Context, q *request.Request, waves []*history.Wave,
) (*situation.Situation, mm2.FlowID, error) {
	s := newSituation(q, waves)
	id, err := r.flowOfStatus(ctx, s)
	if err != nil {
		return nil, id, err
	}
	s.History = history.New(r.Store, waves, id)
	s.From.Alias, s.To.Alias = s.History.Home.Source, s.History.Home.Target
	return s, id, nil
}

func newSituation(q *request.Request, waves []*history.Wave) *situation.Situation {
	intent := situation.Intent{
		NamedFlow:    q.Planning.Flow,
		IsReverse:    q.Planning.Reverse,
		Drill:        q.Drill,
		IsRehearsal:  q.IsRehearsal,
		StandIn:      q.StandIn,
		Accept:       q.Accept,
		AddedTopics:  q.AddedTopics,
		StatePath:    q.StatePath,
		Ignored:      q.Planning.Ignored,
		Optional:     q.Planning.Optional,
		Tool:         q.Planning.Tool,
		CommandLines: q.CommandLines,
	}
	if q.Session != nil {
		intent.Purposes = q.Session.Request.Scope.Purposes
	}
	plans := situation.EarlierPlans{StaleEpochs: map[planner.CommittedEpoch]bool{}, KeptTopics: map[string][]string{}}
	return &situation.Situation{Intent: intent, State: q.State, Waves: waves, EarlierPlans: plans}
}

// selectFlow returns the MirrorMaker 2 flow along which a new wave moves. After a failback, the configuration has flows
// in both directions; the state file or the earlier waves then show which one is meant.
func (r *Reader) selectFlow(ctx context.Context, s *situation.Situation) (mm2.FlowID, error) {
	fork := r.session.Fork()
	defer fork.Close()
	o := r.planning
	o.Flow = s.NamedFlow
	if s.State != nil && !o.Reverse {
		o.Flow = cmp.Or(o.Flow, s.State.Flow)
	}
	if n := len(s.Waves); n > 0 {
		// The history knows this direction, even if its flow has been removed since, or never existed.
		home := history.New(r.Store, s.Waves, mm2.ParseFlowID(s.Waves[n-1].Flow)).Home
		o.Flow = cmp.Or(o.Flow, home.String())
		if id := mm2.ParseFlowID(planner.NormalizeFlowName(o.Flow)); id == home || id == home.Reversed() {
			if err := fork.IncludeFormerFlow(ctx, id); err != nil {
				return id, err
			}
		}
	}

	p, err := operations.NewPlanner(ctx, fork, o)
	if err != nil {
		return mm2.FlowID{}, err
	}
	return p.Flow, nil
}

// flowOfStatus returns the flow whose clusters are compared with the history: that of --flow, of the latest wave, or of
// the input. It is zero if there is none.
func (r *Reader) flowOfStatus(ctx context.Context, s *situation.Situation) (mm2.FlowID, error) {
	if n := len(s.Waves); n > 0 && s.NamedFlow == "" {
		return mm2.ParseFlowID(s.Waves[n-1].Flow), nil
	}
	if !r.IsLive() {
		return mm2.FlowID{}, nil
	}

	named := mm2.ParseFlowID(planner.NormalizeFlowName(s.NamedFlow))
	_, isInInput := r.session.FindFlow(named)
	if !isInInput && r.session.HasClusterBeside(named) && slices.Contains(history.FlowsOf(s.Waves), named) {
		return named, nil
	}

	flows := r.session.Flows()
	areOpposite := len(flows) == 2 && flows[0].Source == flows[1].Target && flows[0].Target == flows[1].Source
	if areOpposite { // either shows the whole pair
		s.NamedFlow = cmp.Or(s.NamedFlow, flows[0].Name())
	}
	return r.selectFlow(ctx, s)
}
