package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// migration is the result of all moves in one direction: some groups have left one cluster, its source, and now run on
// the other.
type migration struct {
	history  *History
	from, to string // aliases
	source   ClusterState
	isTwoWay bool

	// forward is the flow that the groups came along, and back the opposite one. Each is nil unless it is enabled.
	forward, back *flow.Flow

	moved   []string // the groups that have left
	staying []string // those that have not, or whose location is in doubt
}

// newMigration returns a migration without groups.
func (h *History) newMigration(direction mm2.FlowID, pair PairState) migration {
	return migration{
		history:  h,
		from:     direction.Source,
		to:       direction.Target,
		source:   pair.Clusters[direction.Source],
		isTwoWay: pair.IsTwoWay,
		forward:  pair.Flows[direction.Source],
		back:     pair.Flows[direction.Target],
	}
}

// migrations returns one migration for each cluster to which groups have moved. It leaves out a cluster that cannot be
// read, since only a failover matters for its groups.
func (h *History) migrations(pair PairState) (migrations []migration) {
	for _, direction := range []mm2.FlowID{h.Home.Reversed(), h.Home} {
		m := h.newMigration(direction, pair)
		m.moved, m.staying = h.splitByArrival(pair.Groups, m.to)
		if len(m.moved) > 0 && pair.Clusters[m.to].IsRead {
			migrations = append(migrations, m)
		}
	}
	return migrations
}

// splitByArrival sorts the groups by their relation to the cluster alias. moved are those that a move has brought
// there. staying are those that may still need the other cluster: they are not assigned to alias, are in a pending
// move, or contradict their history. Any other group has always run on alias, and is in neither list.
//
// A failed-over group with members on both clusters is in both lists: a cluster that has just come back lists the
// members that it had until their sessions time out.
func (h *History) splitByArrival(groups []GroupStatus, alias string) (moved, staying []string) {
	for _, g := range groups {
		if g.Flow != h.Home.String() {
			continue
		}
		_, isPending := h.pending[g.Group]
		_, hasMoved := h.LastArrival(g.Group)
		switch {
		case g.State == ActiveOnBoth && g.Cluster == alias && h.CameByFailover(g.Group) && !isPending:
			moved, staying = append(moved, g.Group), append(staying, g.Group)
		case g.Cluster != alias || g.NeedsAttention() || isPending:
			staying = append(staying, g.Group)
		case hasMoved:
			moved = append(moved, g.Group)
		}
	}
	return sorted.Set(moved), sorted.Set(staying)
}

// forwardTask and backTask return a task in the direction of the migration, and in the opposite direction.
func (m migration) forwardTask(kind TaskKind) Task { return Task{Kind: kind, From: m.from, To: m.to} }
func (m migration) backTask(kind TaskKind) Task    { return Task{Kind: kind, From: m.to, To: m.from} }

// isReturn reports whether the migration goes against the first move of the history.
func (m migration) isReturn() bool { return m.to == m.history.Home.Source }

// wasFailover reports whether any of the moved groups arrived by a failover.
func (m migration) wasFailover() bool { return slices.ContainsFunc(m.moved, m.history.CameByFailover) }

// needsForwardFlow reports whether records may still be produced on the source, and must reach the groups.
func (m migration) needsForwardFlow() bool {
	return m.isTwoWay || len(m.history.ProducersLeftOn(m.from).Topics) > 0
}

// producerTopics returns the names under which producers write the groups' topics, on either cluster.
func (m migration) producerTopics(groups []string) []string {
	return sorted.Set(lists.Map(m.history.arrivalOn(m.to, groups).Topics, TopicMove.producersTopic))
}
