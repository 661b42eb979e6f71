package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Status is the result of `cutover status`. It lists each group once: first those of each wave, in the order in which
// the waves were started, and then those that are in no wave. A wave is a named set of groups that move to another
// cluster together.
type Status struct {
	SchemaVersion int                   `json:"schemaVersion"`
	Tool          finding.ToolInfo      `json:"tool"`
	Command       string                `json:"command"`
	Groups        []history.GroupStatus `json:"groups"`
	Tasks         []Task                `json:"tasks"` // what is left to do, the most urgent first
	IsLive        bool                  `json:"live"`  // the clusters were contacted
	Dir           string                `json:"directory"`
	Waves         int                   `json:"waves"`                // how many were found there
	ReadErrors    []string              `json:"readErrors,omitempty"` // of the clusters and plans that could not be read
	Notes         []string              `json:"notes,omitempty"`      // risks for which there is no task
	WayBack       *WayBack              `json:"wayBack,omitempty"`    // after a failover whose source has returned

	// HasUncheckedGroups is set if groups have left the pair of clusters that was read. A note names them.
	HasUncheckedGroups bool `json:"-"`
}

// NeedsAttention reports whether the clusters contradict the history of any group, or have a loop or a failed flow.
func (s *Status) NeedsAttention() bool {
	return s.HasLoop() || s.HasFailedFlow() || slices.ContainsFunc(s.Groups, history.GroupStatus.NeedsAttention)
}

// HasLoop reports whether records are replicated in a loop, or would be if a flow were resumed.
func (s *Status) HasLoop() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool {
		return t.Kind == history.TaskEndLoop || t.Kind == history.TaskPreventLoop
	})
}

// HasFailedFlow reports whether a flow that the groups depend on has a failed connector or task.
func (s *Status) HasFailedFlow() bool {
	return slices.ContainsFunc(s.Tasks, func(t Task) bool { return t.Kind == history.TaskRepairFlow })
}

// ReadStatus reads the waves' files and, if q has a session, compares them with the clusters.
func ReadStatus(ctx context.Context, q Request) (*Status, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}

	if len(waves) == 0 && q.Session != nil && q.Planning.Flow == "" && q.Session.IsLive() {
		if model := q.Session.ConfiguredModel(); model.HasThirdCluster() {
			return readStatusOfAll(ctx, q, model)
		}
	}
	return readStatusOfPair(ctx, q, waves)
}

func readStatusOfPair(ctx context.Context, q Request, waves []*history.Wave) (*Status, error) {
	status := &Status{
		SchemaVersion: SchemaVersion,
		Tool:          q.Planning.Tool,
		Command:       "cutover status",
		Groups:        []history.GroupStatus{},
		Tasks:         []Task{},
		IsLive:        q.Session != nil,
		Dir:           q.Store.Dir,
		Waves:         len(waves),
	}

	r := &route{Request: &q, waves: waves}
	live, err := r.flowOfStatus(ctx)
	if err != nil {
		return nil, err
	}
	addRecordedGroups(status, q.Store, waves, live)

	r.history = history.New(q.Store, waves, live)
	r.fromInfo.Alias, r.toInfo.Alias = r.history.Home.Source, r.history.Home.Target
	if q.Session == nil {
		status.Tasks = append(status.Tasks, r.withInstructions(r.history.UnfinishedMoveTasks(status.Groups), nil)...)
		r.addDrillTasks(ctx, status)
		return status, nil
	}

	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	if err := cmp.Or(r.compareWithClusters(reading, status), ctx.Err()); err != nil {
		return nil, err
	}
	return status, nil
}

// flowOfStatus returns the flow whose clusters are compared with the history: that of --flow, of the latest wave, or of
// the input. It is zero if there is none.
func (r *route) flowOfStatus(ctx context.Context) (mm2.FlowID, error) {
	if n := len(r.waves); n > 0 && r.Planning.Flow == "" {
		return mm2.ParseFlowID(r.waves[n-1].Flow), nil
	}
	if r.Session == nil {
		return mm2.FlowID{}, nil
	}
	named := mm2.ParseFlowID(planner.NormalizeFlowName(r.Planning.Flow))
	_, isInInput := r.Session.FindFlow(named)
	if !isInInput && r.Session.HasClusterBeside(named) && slices.Contains(history.FlowsOf(r.waves), named) {
		return named, nil
	}
	flows := r.Session.Flows()
	areOpposite := len(flows) == 2 && flows[0].Source == flows[1].Target && flows[0].Target == flows[1].Source
	if areOpposite { // either shows the whole pair
		r.Planning.Flow = cmp.Or(r.Planning.Flow, flows[0].Name())
	}
	return r.selectFlow(ctx)
}

// addRecordedGroups adds the recorded status of the groups of all waves, one pair of clusters after the other. live is
// the flow that flowOfStatus has chosen.
func addRecordedGroups(status *Status, store history.Store, waves []*history.Wave, live mm2.FlowID) {
	for _, h := range history.OfEachPair(store, waves, live) {
		status.Groups = append(status.Groups, h.RecordedStatus()...)
	}
	status.Groups = withoutPastMoves(status.Groups, live)
}

// withoutPastMoves leaves out what a group's later move to a third cluster has outdated, unless it is of the pair that is asked about.
func withoutPastMoves(groups []history.GroupStatus, live mm2.FlowID) []history.GroupStatus {
	type stay struct{ group, cluster string }
	leftAt := map[stay]time.Time{}
	for _, g := range groups {
		if id := mm2.ParseFlowID(g.Flow); g.Cluster == id.Target {
			leftAt[stay{g.Group, id.Source}] = g.Since
		}
	}
	return slices.DeleteFunc(groups, func(g history.GroupStatus) bool {
		id := mm2.ParseFlowID(g.Flow)
		return id != live && id != live.Reversed() && leftAt[stay{g.Group, g.Cluster}].After(g.Since)
	})
}
