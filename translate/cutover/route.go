package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Request describes a move to check or to run.
type Request struct {
	Session   *session.Session // opened without filters for groups, topics or flows that would hide the wave's
	Store     history.Store
	Selection history.Selection
	Accept    []string // IDs of obstacles
	// AddedTopics are named with --topic on a way back: topics that the groups have written since they came.
	AddedTopics []string

	// Planning gives the flow, the direction and the read budget. A wave that has moved before keeps the flow that is
	// recorded in its file.
	Planning    operations.Options
	PlanOptions plan.Options
	State       *statefile.State // the state file of watch or follow, used if the source is lost; may be nil
	Diagnosis   diagnose.Options

	IsConsumersOnly bool // the producers keep running
	IsRehearsal     bool // nothing will be written
	// StandIn is set in the rehearsal of a failover that was given a configuration.
	StandIn *StandInTrial

	// These return command lines of cutover run, compare and diagnose for the same clusters.
	RunCommand      func(wave *history.Wave, flags ...string) string
	CompareCommand  func(flags ...string) string
	DiagnoseCommand func(flags ...string) string

	Now   func() time.Time
	Sleep func(context.Context, time.Duration) error
}

// isSourceLost reports whether the operator has given up the source, which is then never contacted.
func (q *Request) isSourceLost() bool { return q.Planning.SourceLost }

// route is a Request for which the direction of the move is known and both clusters are connected, unless the source is
// lost.
type route struct {
	*Request
	wave     *history.Wave   // has no name for a check
	waves    []*history.Wave // all in the directory
	history  *history.History
	pair     pair
	previous *history.Arrival // how the groups came to the source; nil if no move has brought them there

	// ownGroups are the groups that a wave which has moved before is to move now. movesAgain is set if an earlier move
	// should have put them on the target already.
	ownGroups    []string
	movesAgain   bool
	accepted     []history.Obstacle  // by earlier runs of the move
	sourceTopics map[string][]string // by group: the topics in which it has committed, or to which it subscribes
	outputs      []string            // the topics that the groups themselves write, sorted
	takesAll     bool                // see Move.TakesAll
	// staleEpochs can be seen only while the consumers run, and are needed after they have stopped.
	staleEpochs map[planner.CommittedEpoch]bool

	fromInfo, toInfo plan.Cluster
	from, to         *cluster // nil unless connected
}

// newRoute connects to the clusters of the wave's next move, or of its unfinished one. It sets the flow of a new wave.
func newRoute(ctx context.Context, q *Request, w *history.Wave, waves []*history.Wave) (*route, error) {
	if !q.Session.IsLive() {
		return nil, problem.Usagef("cutover observes live clusters, but the input is a snapshot; pass the configuration of MirrorMaker 2")
	}
	if q.Planning.Ledgers == nil { // the plan in the downtime must not read again what the readiness check has read
		q.Planning.Ledgers = &fetch.Ledgers{}
	}
	q.Planning.Records = cmp.Or(q.Planning.Records, &fetch.RecordStore{Now: time.Now})
	r := &route{Request: q, wave: w, waves: waves, staleEpochs: map[planner.CommittedEpoch]bool{}}
	if w.Flow == "" {
		id, err := r.selectFlow(ctx)
		if err != nil {
			return nil, err
		}
		w.Flow = id.String()
	}
	direction := mm2.ParseFlowID(w.Flow)
	r.history = history.New(q.Store, waves, direction)
	if q.Planning.Reverse {
		direction = direction.Reversed()
	}
	r.fromInfo, r.toInfo = plan.Cluster{Alias: direction.Source, Lost: q.isSourceLost()}, plan.Cluster{Alias: direction.Target}
	var err error
	if r.to, err = r.connect(ctx, &r.toInfo); err == nil && !r.isSourceLost() {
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
	if r.State != nil && !o.Reverse {
		o.Flow = cmp.Or(o.Flow, r.State.Flow)
	}
	if n := len(r.waves); n > 0 {
		// The history knows this direction, even if its flow has been removed since, or never existed.
		home := history.New(r.Store, r.waves, mm2.ParseFlowID(r.waves[n-1].Flow)).Home
		o.Flow = cmp.Or(o.Flow, home.String())
		if id := mm2.ParseFlowID(normalizedFlow(o.Flow)); id == home || id == home.Reversed() {
			if err := s.IncludeFormerFlow(ctx, id); err != nil {
				return id, err
			}
		}
	}
	p, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return mm2.FlowID{}, err
	}
	return p.Flow, nil
}

// normalizedFlow turns the form "a:b" of --flow into a flow's name.
func normalizedFlow(flag string) string { return strings.Replace(flag, ":", "->", 1) }

func (r *route) connect(ctx context.Context, info *plan.Cluster) (c *cluster, err error) {
	if c, err = openCluster(r.Session, info.Alias); err == nil {
		info.Bootstrap = r.Session.ClientConfigs[info.Alias].Bootstrap
		info.ID, err = c.id(ctx)
	}
	return c, err
}

// clusterNamed returns the connection to one of the two clusters, or nil if there is none.
func (r *route) clusterNamed(alias string) *cluster {
	if alias == r.fromInfo.Alias {
		return r.from
	}
	return r.to
}

// isConnectedTo reports whether requests can be sent to a cluster. One without a connection need not be lost:
// cutover status goes on without whichever cluster fails to answer.
func (r *route) isConnectedTo(alias string) bool { return r.clusterNamed(alias) != nil }

func (r *route) isConnectedToBoth() bool {
	return r.isConnectedTo(r.fromInfo.Alias) && r.isConnectedTo(r.toInfo.Alias)
}

// checkClusterIDs refuses to go on if an alias leads to another cluster than it did in one of the recorded moves.
func (r *route) checkClusterIDs() error {
	for _, w := range r.history.Waves {
		for _, m := range w.Moves {
			for _, recorded := range []plan.Cluster{m.From, m.To} {
				for _, now := range []plan.Cluster{r.fromInfo, r.toInfo} {
					if recorded.Alias == now.Alias && recorded.ID != "" && r.isConnectedTo(now.Alias) && recorded.ID != now.ID {
						return problem.Errorf(problem.WriteRefused, "%s belongs to other clusters: its %q has the ID %s, but the "+
							"given address leads to %s; check the configuration, or keep this migration in another directory "+
							"with --dir", r.Store.WavePath(w.Name), now.Alias, recorded.ID, now.ID)
					}
				}
			}
		}
	}
	return nil
}

// freeName returns the first of PREFIX-1, PREFIX-2, ... that no wave has, ignoring case.
func (r *route) freeName(prefix string) string {
	for n := 1; ; n++ {
		name := fmt.Sprintf("%s-%d", prefix, n)
		if !slices.ContainsFunc(r.waves, func(w *history.Wave) bool { return strings.EqualFold(w.Name, name) }) {
			return name
		}
	}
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

// plan translates the offsets of groups, and measures how far all topics are replicated. It writes nothing.
func (r *route) plan(ctx context.Context, set history.Set, allOrNothing bool) (*plan.Plan, error) {
	s := r.sessionFor(set.Groups)
	defer s.Close()
	s.Request.AllReplicatedTopics = true
	sel := planner.Selection{Groups: quotePatterns(set.Groups), ExtraTopics: set.Topics, Move: r.moveOf(set.Groups)}
	sel.Move.IsProducersOnly = len(set.Groups) == 0
	p, err := r.planWith(ctx, s, sel, allOrNothing)
	if err != nil {
		return nil, err
	}
	for g, row := range p.Rows() {
		if row.HasStaleEpoch {
			r.staleEpochs[planner.CommittedEpochOf(g.Group, row)] = true
		}
	}
	return p, nil
}

// moveOf tells a plan what the history and the operator know about the groups.
func (r *route) moveOf(groups []string) *planner.Move {
	return &planner.Move{
		Subscriptions:        r.sourceTopics,
		Stays:                r.history.StaysOn(r.toInfo.Alias, groups),
		StaleEpochs:          r.staleEpochs,
		IsTwoWay:             r.pair.isTwoWay,
		IsConsumersOnly:      r.wave.IsConsumersOnly,
		StartsAtEnd:          r.isAccepted(AcceptStartAtEnd),
		KeepsTargetOffsets:   r.isAccepted(AcceptKeepOffsets),
		KeepsRestoredOffsets: r.isAccepted(LostOffsets),
		AcceptsLag:           r.isAccepted(AcceptLag),
	}
}

// acceptedIDs returns the IDs that this run or an earlier one of the move was given with --accept.
func (r *route) acceptedIDs() []string {
	ids := slices.Clone(r.Accept)
	for _, o := range r.accepted {
		ids = append(ids, o.ID)
	}
	return ids
}

func (r *route) isAccepted(id string) bool { return slices.Contains(r.acceptedIDs(), id) }

// downtimeComparisonBytes limits the final plan's reading of ranges that nothing speaks against, if the readiness check
// could not afford them all. It would otherwise spend a second read budget on them while the clients are stopped.
const downtimeComparisonBytes = 64 << 20

func (r *route) planWith(ctx context.Context, s *session.Session, sel planner.Selection, allOrNothing bool) (*plan.Plan, error) {
	o := r.planningOptions()
	if isFinal := allOrNothing; isFinal && o.Ledgers.HasUnreadRanges() && !r.PlanOptions.RequireProof {
		o.ComparisonBytes = new(atomic.Int64)
		o.ComparisonBytes.Store(downtimeComparisonBytes)
	}
	if !o.Reverse {
		keepOnlyFlow(s, o.Flow)
		// A group that has been on the target may read topics that either flow has written, and neither need still exist.
		for _, id := range []mm2.FlowID{r.direction(), r.direction().Reversed()} {
			if len(sel.Move.Stays) == 0 && !r.isActiveActive() {
				break
			}
			if err := s.IncludeFormerFlow(ctx, id); err != nil {
				return nil, err
			}
		}
	}
	pl, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return nil, err
	}
	sel.Options, sel.State, sel.Now = r.PlanOptions, r.State, r.Now().UTC().Format(time.RFC3339)
	sel.Options.AllGroups, sel.Options.IncludeStreams, sel.Options.AllOrNothing = true, true, allOrNothing
	sel.Options.Accept = slices.DeleteFunc(slices.Clone(plan.Acceptable), func(id string) bool { return !r.isAccepted(id) })
	p, _, err := pl.Plan(ctx, sel)
	if err == nil && (p.From.Alias != r.fromInfo.Alias || p.To.Alias != r.toInfo.Alias) {
		return nil, problem.Usagef("the input has no flow along which offsets can be translated from %q to %q", r.fromInfo.Alias, r.toInfo.Alias)
	}
	return p, err
}
