package history

import (
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// clusterIDs holds the ID of each cluster by its alias. Two deployments may use the same aliases.
type clusterIDs map[string]string

// contradicts reports whether the alias of c is known to stand for another cluster. An empty ID is unknown.
func (ids clusterIDs) contradicts(c plan.Cluster) bool {
	return planner.IDsDiffer(c.ID, ids[c.Alias])
}

func (ids clusterIDs) contradictsMove(m *Move) bool {
	return ids.contradicts(m.From) || ids.contradicts(m.To)
}
