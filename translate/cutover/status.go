package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// GroupState says where a group stands in a migration.
type GroupState string

const (
	OnSource     GroupState = "on-source"
	OnTarget     GroupState = "on-target" // it runs only there, but no wave has moved it
	Moving       GroupState = "moving"    // its wave has begun a move, and has not written its offsets yet
	Moved        GroupState = "moved"
	MovingBack   GroupState = "moving-back"
	RolledBack   GroupState = "rolled-back" // it is on the source again, by a failback or a rollback
	ActiveOnBoth GroupState = "active-on-both"
	WrongCluster GroupState = "on-wrong-cluster" // it runs only on the cluster that it has left, or has not moved to yet

	AtHomeOnTarget GroupState = "at-home-on-target" // it belongs there, and has never moved
	AtHomeOnBoth   GroupState = "at-home-on-both"   // it runs on both clusters by design
	HomeUnknown    GroupState = "home-unknown"      // nothing shows to which cluster of a two-way pair it belongs
)

// GroupProblem is something wrong with a group that is on the right cluster.
type GroupProblem string

const (
	OffsetsChanged  GroupProblem = "offsets-changed"   // it lacks offsets that its move has written
	CommittedOnBoth GroupProblem = "committed-on-both" // it has also committed on the cluster that it left
)

// Status is the result of `cutover status`. It lists each group once: first those of each wave, in the order in which
// the waves were started, and then those that are in no wave.
type Status struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Command       string           `json:"command"`
	Groups        []GroupStatus    `json:"groups"`
	Tasks         []Task           `json:"tasks"` // what is left to do, the most urgent first
	IsLive        bool             `json:"live"`  // the clusters were contacted
	Dir           string           `json:"directory"`
	Waves         int              `json:"waves"`                // how many were found there
	ReadErrors    []string         `json:"readErrors,omitempty"` // of the clusters and plans that could not be read
	Notes         []string         `json:"notes,omitempty"`      // risks for which there is no task
}

type GroupStatus struct {
	Group   string       `json:"group"`
	Wave    string       `json:"wave,omitempty"` // the last that has moved it
	Flow    string       `json:"flow"`
	State   GroupState   `json:"state"`
	Problem GroupProblem `json:"problem,omitempty"`
	Cluster string       `json:"cluster"` // the alias of the cluster on which it should run; empty for both, or if unknown
	Since   time.Time    `json:"since,omitzero"`
	// IsAwayFromHome is set if it runs on another cluster than its declaration or the history says, as in a drill.
	IsAwayFromHome bool `json:"awayFromHome,omitempty"`
	// The numbers of members on the flow's source and target; nil if unknown.
	SourceMembers *int `json:"sourceMembers"`
	TargetMembers *int `json:"targetMembers"`
}

// NeedsAttention reports whether the clusters contradict the group's history.
func (g GroupStatus) NeedsAttention() bool {
	return g.State == ActiveOnBoth || g.State == WrongCluster || g.Problem != ""
}

// NeedsAttention reports whether the clusters contradict the history of any group, or have a loop or a failed flow.
func (s *Status) NeedsAttention() bool {
	return s.HasLoop() || s.HasFailedFlow() || slices.ContainsFunc(s.Groups, GroupStatus.NeedsAttention)
}

// commitPause is a little more than the default of auto.commit.interval.ms. Two looks that far apart show whether a
// consumer without members is running.
const commitPause = 6 * time.Second

// ReadStatus reads the waves' files and, if q has a session, compares them with the clusters.
func ReadStatus(ctx context.Context, q Request) (*Status, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}
	s := &Status{
		SchemaVersion: SchemaVersion,
		Tool:          q.Planning.Tool,
		Command:       "cutover status",
		Groups:        []GroupStatus{},
		Tasks:         []Task{},
		IsLive:        q.Session != nil,
		Dir:           q.Store.Dir,
		Waves:         len(waves),
	}
	r := &route{Request: &q, waves: waves}
	var live mm2.FlowID
	if n := len(waves); n > 0 && q.Planning.Flow == "" {
		live = mm2.ParseFlowID(waves[n-1].Flow)
	} else if q.Session != nil {
		if flows := q.Session.Flows(); len(flows) == 2 && flows[0].Source == flows[1].Target && flows[0].Target == flows[1].Source {
			q.Planning.Flow = cmp.Or(q.Planning.Flow, flows[0].Name()) // either shows the whole pair
		}
		if live, err = r.selectFlow(ctx); err != nil {
			return nil, err
		}
	}
	isListed := map[*Wave]bool{}
	for _, w := range waves {
		if isListed[w] {
			continue
		}
		id := mm2.ParseFlowID(w.Flow)
		if id == live.Reversed() { // until a move has written offsets, the history has no direction of its own
			id = live
		}
		h := NewHistory(q.Store, waves, id)
		s.Groups = append(s.Groups, h.RecordedStatus()...)
		for _, w := range h.Waves {
			isListed[w] = true
		}
	}
	r.history = NewHistory(q.Store, waves, live)
	r.fromInfo.Alias, r.toInfo.Alias = r.history.Home.Source, r.history.Home.Target
	if q.Session == nil {
		s.Tasks = append(s.Tasks, r.withInstructions(r.history.UnfinishedMoveTasks(s.Groups), nil)...)
		return s, nil
	}
	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	if err := cmp.Or(s.compareWithClusters(reading, r), ctx.Err()); err != nil {
		return nil, err
	}
	return s, nil
}

// RecordedStatus returns the status of each group as the waves have recorded it.
func (h *History) RecordedStatus() (groups []GroupStatus) {
	for _, w := range h.Waves {
		for _, id := range w.GroupIDs() {
			if status, last := h.StatusOf(id); last == w {
				groups = append(groups, status)
			}
		}
	}
	return groups
}

// StatusOf returns the status of a group, and the wave that decides it. That is nil if all its moves were given up.
func (h *History) StatusOf(group string) (GroupStatus, *Wave) {
	s := GroupStatus{Group: group, Flow: h.Home.String(), Cluster: h.Location(group), State: Moved}
	isHome := s.Cluster == h.Origin(group)
	if isHome {
		s.State = RolledBack
	}
	e, isPending := h.pending[group]
	switch undone, wasRolledBack := h.rolledBack[group]; {
	case isPending && e.From.Alias == h.Origin(group):
		s.State, s.Since = Moving, e.Times.Started
	case isPending:
		s.State, s.Since = MovingBack, e.Times.Started
	case wasRolledBack:
		e, s.Since = undone, undone.timeOf(RolledBackOffsets)
	case h.HasMoved(group):
		e, _ = h.LastArrival(group)
		s.Since = e.Times.Written
	default:
		return s, nil
	}
	s.Wave = e.Wave.Name
	return s, e.Wave
}

// compareWithClusters adds the groups that are in no wave, corrects the state of each group by what the clusters show,
// and lists what is left to do.
func (s *Status) compareWithClusters(ctx context.Context, r *route) error {
	h, clusters, errs := r.history, map[string]*cluster{}, map[string]error{}
	for _, info := range []*plan.Cluster{&r.fromInfo, &r.toInfo} {
		c, err := r.connect(ctx, info)
		switch {
		case c == nil:
			return err
		case err != nil:
			errs[info.Alias], c = err, nil
		}
		clusters[info.Alias] = c
	}
	r.from, r.to = clusters[h.Home.Source], clusters[h.Home.Target]
	if err := r.checkClusterIDs(); err != nil {
		return err
	}
	r.readPair(ctx)
	var listed []string
	for alias, c := range clusters {
		if c == nil || alias != h.Home.Source && !r.pair.isTwoWay {
			continue
		}
		if v, err := c.inventory(ctx); err != nil {
			errs[alias], clusters[alias] = err, nil
		} else {
			listed = slices.AppendSeq(listed, maps.Keys(v.Consumed))
		}
	}
	r.from, r.to = clusters[h.Home.Source], clusters[h.Home.Target]
	s.addGroupsInNoWave(r, sortedSet(listed))

	var ids []string
	for _, g := range s.Groups {
		if g.Flow == h.Home.String() {
			ids = append(ids, g.Group)
		}
	}
	flows := r.pair.flows
	seen := r.newSightings(flows)
	maps.Copy(errs, r.lookAtClusters(ctx, clusters, seen, sortedSet(ids), commitPause))
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Flow == h.Home.String() {
			r.correctStatus(g, seen)
		}
	}
	for _, alias := range slices.Sorted(maps.Keys(errs)) {
		s.ReadErrors = append(s.ReadErrors, finding.MaskURLPasswords(errs[alias].Error()))
	}
	for _, err := range h.PlanErrors() {
		s.ReadErrors = append(s.ReadErrors, err.Error())
	}
	s.addLoops(ctx, r)
	s.Notes = append(s.Notes, progressNotes(h)...)
	s.Notes = append(s.Notes, r.resumingFlowNotesOfHistory(seen)...)
	remaining := h.RemainingTasks(r.readPairState(ctx, s, seen))
	s.Tasks = append(s.Tasks, r.withInstructions(remaining, flows)...)
	return nil
}

// readPairState gathers all that decides what is left to do.
func (r *route) readPairState(ctx context.Context, s *Status, seen sightings) PairState {
	state := PairState{
		Clusters: map[string]ClusterState{},
		Flows:    r.pair.flows,
		Groups:   s.Groups,
		IsTwoWay: r.pair.isTwoWay,
		HasLoop:  s.HasLoop(),
	}
	for alias, here := range seen {
		state.Clusters[alias] = ClusterState{
			IsConnected: r.isConnectedTo(alias),
			IsRead:      here.isRead(),
			Topics:      here.topics,
			IdleGroups:  r.idleGroupsOn(alias, here),
		}
	}
	for alias, topics := range r.history.TopicsToMeasure(state) {
		measured := state.Clusters[alias]
		measured.LogEnds, _, _ = r.clusterNamed(alias).logEnds(ctx, topics) // without them, all topics count as in use
		state.Clusters[alias] = measured
	}
	return state
}

func (s *Status) addGroupsInNoWave(r *route, ids []string) {
	h := r.history
	for _, id := range ids {
		if _, w := h.StatusOf(id); w != nil {
			continue
		}
		g := GroupStatus{Group: id, Flow: h.Home.String(), Cluster: h.Home.Source, State: OnSource}
		switch home := r.pair.homeOf(id); {
		case home == h.Home.Target:
			g.State, g.Cluster = AtHomeOnTarget, home
		case home == "" && r.pair.isTwoWay:
			g.State, g.Cluster = HomeUnknown, ""
		}
		s.Groups = append(s.Groups, g)
	}
}

// correctStatus counts the group's members, and changes its state if the clusters contradict its history.
func (r *route) correctStatus(g *GroupStatus, seen sightings) {
	h := r.history
	members := func(alias string) *int {
		if !seen[alias].isRead() {
			return nil
		}
		return new(len(seen[alias].groups[g.Group].Members))
	}
	g.SourceMembers, g.TargetMembers = members(h.Home.Source), members(h.Home.Target)
	if r.pair.runsOnBothByDesign(g.Group) {
		g.State, g.Cluster = AtHomeOnBoth, ""
		return
	}
	placement := seen.place(h, g.Group)
	g.IsAwayFromHome = r.pair.isAway(g.Group)
	if g.Wave != "" { // the move may be under way, and the history says where to expect it then
		g.IsAwayFromHome = placement == residence.RunsOnBoth || placement == residence.RunsElsewhere
	}
	switch placement {
	case residence.RunsOnBoth:
		g.State = ActiveOnBoth
	case residence.RunsElsewhere:
		if g.Wave != "" {
			g.State = WrongCluster
		} else if g.State != AtHomeOnTarget {
			g.State, g.Cluster = OnTarget, h.Home.Target
		}
	case residence.CommittedOnBoth:
		g.Problem = CommittedOnBoth
	case residence.OffsetsAreAmiss:
		g.Problem = OffsetsChanged
	}
}
