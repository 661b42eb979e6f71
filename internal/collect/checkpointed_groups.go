package collect

import (
	"context"
	"slices"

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

// lookUpGroupsOfLostSource reads a target's groups again if its list may omit some, now that the checkpoints have given the names.
// Otherwise a failover could not tell whether those groups exist there.
func (c *collector) lookUpGroupsOfLostSource(ctx context.Context, target *cluster, flows []snapshot.Flow) {
	var names []string
	for i := range flows {
		if f := &flows[i]; f.Target == target.Alias && c.byAlias[f.Source].IsAssumedLost() {
			names = slices.Concat(names, checkpointedGroups(flows[i:i+1], f.Source), c.SavedGroups)
		}
	}
	if len(names) > 0 && target.mayOmitGroups() {
		target.out.Groups = c.readGroups(ctx, target, names)
	}
}
