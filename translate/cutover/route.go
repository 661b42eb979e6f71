package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Request describes a move to check or to run.
type Request struct {
	Session   *session.Session // opened without filters for groups, topics or flows that would hide the wave's
	Store     Store
	Selection Selection
	Accept    []string // IDs of obstacles

	// Planning gives the flow, the direction and the read budget. A wave that has moved before keeps the flow that is
	// recorded in its file.
	Planning    operations.Options
	PlanOptions plan.Options
	State       *statefile.State // the state file of watch or follow, used if the source is lost; may be nil
	Diagnosis   diagnose.Options

	// PausedResources names the KafkaMirrorMaker2 resources of the input whose reconciliation is paused.
	PausedResources []string

	Now   func() time.Time
	Sleep func(context.Context, time.Duration) error
}

// route is a Request for which the direction of the move is known and both clusters are connected, unless the source is
// lost.
type route struct {
	*Request
	wave     *Wave // has no name for a check
	previous *Move // the move that this one reverses; nil for the first
	others   []*Wave

	fromInfo, toInfo plan.Cluster
	from, to         *cluster // from is nil if it is lost
}

// newRoute connects to the clusters of the wave's next move, or of its unfinished one. It sets the flow of a new wave.
func newRoute(ctx context.Context, q *Request, w *Wave, others []*Wave) (*route, error) {
	if !q.Session.IsLive() {
		return nil, problem.Usagef("cutover observes live clusters, but the input is a snapshot; pass the configuration of MirrorMaker 2")
	}
	r := &route{Request: q, wave: w, others: others}
	if w.Flow == "" {
		id, err := r.selectFlow(ctx)
		if err != nil {
			return nil, err
		}
		w.Flow = id.String()
	}
	direction := mm2.ParseFlowID(w.Flow)
	for _, m := range w.Moves {
		if m.IsWritten() && m.IsReverse != q.Planning.Reverse {
			r.previous = m
		}
	}
	if q.Planning.Reverse {
		direction = direction.Reversed()
	}
	r.fromInfo, r.toInfo = plan.Cluster{Alias: direction.Source, Lost: q.Planning.SourceLost}, plan.Cluster{Alias: direction.Target}
	var err error
	if r.to, err = r.connect(ctx, &r.toInfo); err == nil && !r.fromInfo.Lost {
		r.from, err = r.connect(ctx, &r.fromInfo)
	}
	if err != nil {
		return r, err
	}
	return r, r.checkClusterIDs()
}

// selectFlow returns the MirrorMaker 2 flow along which a new wave moves. After a failback, the configuration has flows
// in both directions; the state file or the earlier waves then show which one is meant.
func (r *route) selectFlow(ctx context.Context) (mm2.FlowID, error) {
	s := r.Session.Fork()
	defer s.Close()
	o := r.Planning
	if r.State != nil {
		o.Flow = cmp.Or(o.Flow, r.State.Flow)
	}
	if n := len(r.others); n > 0 {
		o.Flow = cmp.Or(o.Flow, r.others[n-1].Flow)
	}
	p, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return mm2.FlowID{}, err
	}
	return p.Flow, nil
}

func (r *route) connect(ctx context.Context, info *plan.Cluster) (c *cluster, err error) {
	if c, err = openCluster(r.Session, info.Alias); err == nil {
		info.Bootstrap = r.Session.ClientConfigs[info.Alias].Bootstrap
		info.ID, err = c.id(ctx)
	}
	return c, err
}

func (r *route) checkClusterIDs() error {
	for _, m := range r.wave.Moves {
		for _, recorded := range []plan.Cluster{m.From, m.To} {
			for _, now := range []plan.Cluster{r.fromInfo, r.toInfo} {
				if recorded.Alias == now.Alias && recorded.ID != "" && !now.Lost && recorded.ID != now.ID {
					return problem.Errorf(problem.WriteRefused, "%s belongs to other clusters: its %q has the ID %s, but the given address leads to %s; "+
						"check the configuration, or keep this migration in another directory with --dir", r.Store.WavePath(r.wave.Name), now.Alias, recorded.ID, now.ID)
				}
			}
		}
	}
	return nil
}

// waveNameByGroup returns the name of the other wave that each group belongs to, for the waves between the same two clusters.
func (r *route) waveNameByGroup() map[string]string {
	taken, id := map[string]string{}, mm2.ParseFlowID(r.wave.Flow)
	for _, w := range r.others {
		if w.Flow == id.String() || w.Flow == id.Reversed().String() {
			for _, g := range w.LastMove().Groups {
				taken[g.ID] = w.Name
			}
		}
	}
	return taken
}

func (r *route) refuseOverlap(groups []string) error {
	taken := r.waveNameByGroup()
	overlap := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return taken[id] == "" })
	if len(overlap) == 0 {
		return nil
	}
	other := taken[overlap[0]]
	return problem.Errorf(problem.WriteRefused, "a group belongs to one wave, and %s is in wave %s; nothing was written. "+
		"Leave out %s with --exclude-group, or use that wave: cutover run %[2]s --dry-run checks its next move. "+
		"If it has written no offsets, you can instead delete %[4]s",
		overlap[0], other, flow.JoinTruncated(overlap, 5), r.Store.WavePath(other))
}

// sessionFor returns a session that reads only these groups. The caller closes it.
func (r *route) sessionFor(groups []string) *session.Session {
	s := r.Session.Fork()
	s.Request.GroupFilter = func(id string) bool { return sortedContains(groups, id) }
	s.Request.NamedGroups, s.Request.Scope.Groups = slices.Clip(groups), quotePatterns(groups)
	return s
}

// keepOnlyFlow makes a session read one flow, and reports whether it has that flow.
func keepOnlyFlow(s *session.Session, name string) bool {
	flows := &s.Request.Flows
	s.Request.UnselectedFlows = slices.Concat(s.Request.UnselectedFlows, slices.DeleteFunc(slices.Clone(*flows), func(f snapshot.Flow) bool {
		return f.Name() == name
	}))
	*flows = slices.DeleteFunc(*flows, func(f snapshot.Flow) bool { return f.Name() != name })
	return len(*flows) > 0
}

func quotePatterns(names []string) []string {
	out := make([]string, len(names))
	for i, name := range names {
		out[i] = flow.QuotePattern(name)
	}
	return out
}

func (r *route) direction() mm2.FlowID {
	return mm2.FlowID{Source: r.fromInfo.Alias, Target: r.toInfo.Alias}
}

// planningOptions returns the options for translating the offsets of this move. If the move reverses an earlier one, it
// is planned as a failback of the flow that the earlier move used. Such a plan covers both the records that this flow
// has replicated, and those produced since.
func (r *route) planningOptions() operations.Options {
	o := r.Planning
	o.Flow, o.Reverse = r.direction().String(), false
	wasCarried := func(m *Move) bool { return m.From.Alias == r.toInfo.Alias && (!m.IsReverse || m.UsesReturnFlow) }
	if r.previous != nil && !o.SourceLost && slices.ContainsFunc(r.wave.Moves, wasCarried) {
		o.Flow, o.Reverse = r.direction().Reversed().String(), true
	}
	return o
}

// plan translates the offsets of groups, and measures how far all topics are replicated. It writes nothing.
func (r *route) plan(ctx context.Context, set Set, allOrNothing bool) (*plan.Plan, error) {
	s := r.sessionFor(set.Groups)
	defer s.Close()
	s.Request.AllReplicatedTopics = true
	return r.planWith(ctx, s, plan.Selection{Groups: quotePatterns(set.Groups), ExtraTopics: set.Topics}, allOrNothing)
}

func (r *route) planWith(ctx context.Context, s *session.Session, sel plan.Selection, allOrNothing bool) (*plan.Plan, error) {
	o := r.planningOptions()
	if !o.Reverse {
		keepOnlyFlow(s, o.Flow)
	}
	planner, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return nil, err
	}
	sel.Options, sel.State, sel.Now = r.PlanOptions, r.State, r.Now().UTC().Format(time.RFC3339)
	sel.Options.AllGroups, sel.Options.IncludeStreams, sel.Options.AllOrNothing = true, true, allOrNothing
	p, _, err := planner.Plan(ctx, sel)
	if err == nil && (p.From.Alias != r.fromInfo.Alias || p.To.Alias != r.toInfo.Alias) {
		return nil, problem.Usagef("the input has no flow along which offsets can be translated from %q to %q", r.fromInfo.Alias, r.toInfo.Alias)
	}
	return p, err
}
