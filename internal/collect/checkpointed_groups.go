package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// checkpointedGroups returns the source groups that have a checkpoint or are assigned to a checkpoint task. The collector fetches them by
// name if ListGroups may omit groups.
func checkpointedGroups(flows []snapshot.Flow, source string) []string {
	var out []string
	for i := range flows {
		if flows[i].Source != source {
			continue
		}
		out = append(out, flows[i].AssignedGroups.ValueOr(snapshot.AssignedGroups{}).Groups...)
		for _, c := range flows[i].CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
			if len(out) == 0 || out[len(out)-1] != c.Group {
				out = append(out, c.Group)
			}
		}
	}
	return sorted.Set(out)
}
