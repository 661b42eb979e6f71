package cutover

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// GroupState says where a group stands in a migration.
type GroupState string

const (
	OnSource     GroupState = "on-source"
	Moving       GroupState = "moving" // its wave has begun a move, and has not written its offsets yet
	Moved        GroupState = "moved"
	MovingBack   GroupState = "moving-back"
	RolledBack   GroupState = "rolled-back"
	ActiveOnBoth GroupState = "active-on-both"
	WrongCluster GroupState = "on-wrong-cluster" // it runs only on the cluster that it has left, or has not moved to
)

// Status is the result of `cutover status`. It lists the groups of each wave, in the order in which the waves were
// started, and then the groups that are in no wave.
type Status struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Command       string           `json:"command"`
	Groups        []GroupStatus    `json:"groups"`
	IsLive        bool             `json:"live"` // the clusters were contacted
	Dir           string           `json:"directory"`
	Waves         int              `json:"waves"`                // how many were found there
	ReadErrors    []string         `json:"readErrors,omitempty"` // of the clusters that could not be read
}

type GroupStatus struct {
	Group string     `json:"group"`
	Wave  string     `json:"wave,omitempty"`
	Flow  string     `json:"flow"`
	State GroupState `json:"state"`
	Since time.Time  `json:"since,omitzero"`
	// The numbers of members on the flow's source and target; nil if unknown.
	SourceMembers *int `json:"sourceMembers"`
	TargetMembers *int `json:"targetMembers"`
}

// HasMisplacedGroup reports whether any group has members on both clusters, or on the one where it should not run.
func (s *Status) HasMisplacedGroup() bool {
	return slices.ContainsFunc(s.Groups, func(g GroupStatus) bool { return g.State == ActiveOnBoth || g.State == WrongCluster })
}

// ReadStatus reads the waves' files and, if q has a session, the clusters.
func ReadStatus(ctx context.Context, q Request) (*Status, error) {
	waves, err := q.Store.Waves()
	if err != nil {
		return nil, err
	}
	s := &Status{SchemaVersion: SchemaVersion, Tool: q.Planning.Tool, Command: "cutover status", Groups: []GroupStatus{},
		IsLive: q.Session != nil}
	s.Dir, s.Waves = q.Store.Dir, len(waves)
	for _, w := range waves {
		m := w.LastMove()
		for _, g := range m.Groups {
			s.Groups = append(s.Groups,
				GroupStatus{Group: g.ID, Wave: w.Name, Flow: w.Flow, State: m.groupState(), Since: laterTime(m.Times.Started, m.Times.Written)})
		}
	}
	if q.Session == nil {
		return s, nil
	}
	r := &route{Request: &q, others: waves}
	var id mm2.FlowID
	if n := len(waves); n > 0 && q.Planning.Flow == "" {
		id = mm2.ParseFlowID(waves[n-1].Flow)
	} else if id, err = r.selectFlow(ctx); err != nil {
		return nil, err
	}
	r.wave = &Wave{Flow: id.String()}
	reading, cancel := q.Session.ContextWithDeadline(ctx)
	defer cancel()
	if err := cmp.Or(s.addMembers(reading, r, id.Source, true), s.addMembers(reading, r, id.Target, false), ctx.Err()); err != nil {
		return nil, err
	}
	for i := range s.Groups {
		s.Groups[i].markIfMisplaced()
	}
	return s, nil
}

// addMembers counts the members of the flow's groups on one cluster. On the source, it first adds the groups that are in no wave.
func (s *Status) addMembers(ctx context.Context, r *route, alias string, isSource bool) error {
	c, err := openCluster(r.Session, alias)
	if err != nil {
		return err
	}
	fail := func(err error) error {
		s.ReadErrors = append(s.ReadErrors, finding.MaskURLPasswords(err.Error()))
		return nil
	}
	id, err := c.id(ctx)
	if err != nil {
		return fail(err)
	}
	for _, w := range r.others {
		other := route{Request: r.Request, wave: w}
		if other.toInfo.Alias, other.toInfo.ID = alias, id; w.Flow == r.wave.Flow {
			if err := other.checkClusterIDs(); err != nil {
				return err
			}
		}
	}
	if isSource {
		v, err := c.inventory(ctx)
		if err != nil {
			return fail(err)
		}
		rest, _ := v.selectSet(Selection{}, r.waveNameByGroup()) // it fails if no group is left
		for _, id := range rest.Groups {
			s.Groups = append(s.Groups, GroupStatus{Group: id, Flow: r.wave.Flow, State: OnSource})
		}
	}
	var ids []string
	for _, g := range s.Groups {
		ids = append(ids, g.Group)
	}
	groups, err := c.groups(ctx, sortedSet(ids))
	if err != nil {
		return fail(err)
	}
	for i := range s.Groups {
		switch g, n := &s.Groups[i], len(groups[s.Groups[i].Group].Members); {
		case g.Flow != r.wave.Flow:
		case isSource:
			g.SourceMembers = &n
		default:
			g.TargetMembers = &n
		}
	}
	return nil
}

func (g *GroupStatus) markIfMisplaced() {
	runs := func(members *int) bool { return members != nil && *members > 0 }
	belongsOnTarget := slices.Contains([]GroupState{Moved, MovingBack}, g.State)
	switch onSource, onTarget := runs(g.SourceMembers), runs(g.TargetMembers); {
	case onSource && onTarget:
		g.State = ActiveOnBoth
	case onSource && belongsOnTarget, onTarget && !belongsOnTarget:
		g.State = WrongCluster
	}
}

func (m *Move) groupState() GroupState {
	switch {
	case m.IsReverse && m.IsWritten():
		return RolledBack
	case m.IsReverse:
		return MovingBack
	case m.IsWritten():
		return Moved
	}
	return Moving
}
