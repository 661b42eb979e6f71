package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// route is a Request to move a wave (a set of consumer groups that move together), for which the direction is known and
// both clusters are connected, unless the source is lost. It also holds what the checks have found out so far.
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
	// staleEpochs holds the stale leader epochs that earlier plans have found in commits. They can be detected only
	// while the consumers run, and are needed after they have stopped.
	staleEpochs map[planner.CommittedEpoch]bool

	fromInfo, toInfo plan.Cluster
	from, to         *cluster // nil unless connected
	// withSource is set in a drill that reads its offsets from the source. It is this route before the source was forgotten.
	withSource *route
}

// newRoute connects to the clusters of the wave's next move, or of its unfinished one. It sets the flow of a new wave.
// If a connection fails or a cluster has the wrong ID, it returns the route along with the error.
func newRoute(ctx context.Context, q *Request, w *history.Wave, waves []*history.Wave) (*route, error) {
	if !q.Session.IsLive() {
		return nil, problem.Usagef("cutover observes live clusters, but the input is a snapshot; " +
			"pass the configuration of MirrorMaker 2")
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
	r.fromInfo = plan.Cluster{Alias: direction.Source, Lost: q.isSourceLost()}
	r.toInfo = plan.Cluster{Alias: direction.Target}

	err := r.refuseFlowForRecords()
	if err != nil {
		return nil, err
	}
	r.to, err = r.connect(ctx, &r.toInfo)
	if err == nil && !r.isSourceLost() {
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
		if id := mm2.ParseFlowID(planner.NormalizeFlowName(o.Flow)); id == home || id == home.Reversed() {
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

// connect opens the cluster that info names, and fills in its address and ID. The cluster is nil only if the input
// lacks it.
func (r *route) connect(ctx context.Context, info *plan.Cluster) (c *cluster, err error) {
	c, err = openCluster(r.Session, info.Alias)
	if err == nil {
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

func (r *route) setConnection(alias string, c *cluster) {
	if alias == r.fromInfo.Alias {
		r.from = c
	} else {
		r.to = c
	}
}

// isConnectedTo reports whether requests can be sent to a cluster. One without a connection need not be lost:
// cutover status goes on without whichever cluster fails to answer.
func (r *route) isConnectedTo(alias string) bool { return r.clusterNamed(alias) != nil }

func (r *route) isConnectedToBoth() bool {
	return r.isConnectedTo(r.fromInfo.Alias) && r.isConnectedTo(r.toInfo.Alias)
}

// checkClusterIDs returns an error if a connected cluster has another ID than its alias had in a recorded move.
func (r *route) checkClusterIDs() error {
	for _, w := range r.history.Waves {
		for _, m := range w.Moves {
			if err := cmp.Or(r.checkClusterID(w, m.From), r.checkClusterID(w, m.To)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *route) checkClusterID(w *history.Wave, recorded plan.Cluster) error {
	for _, now := range []plan.Cluster{r.fromInfo, r.toInfo} {
		isComparable := recorded.Alias == now.Alias && recorded.ID != "" && r.isConnectedTo(now.Alias)
		if isComparable && recorded.ID != now.ID {
			return refusef("%s belongs to other clusters: its %q has the ID %s, but the given address leads to %s; "+
				"check the configuration, or keep this migration in another directory with --dir",
				r.Store.WavePath(w.Name), now.Alias, recorded.ID, now.ID)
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

// direction returns the move's source and target as a flow ID. Such a flow need not exist.
func (r *route) direction() mm2.FlowID {
	return mm2.FlowID{Source: r.fromInfo.Alias, Target: r.toInfo.Alias}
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
