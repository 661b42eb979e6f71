package clues

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// GroupsThatTrigger returns the groups whose negative offset sets off a bug, and so harms every group of their checkpoint
// task. It also returns the cluster that has those offsets. For a bug of another kind, both are nil.
func GroupsThatTrigger(f *flow.Flow, bugID string) (ids []string, on *flow.Cluster) {
	switch bugID {
	case "KAFKA-14545":
		on = f.Src
	case "KAFKA-15607":
		on = f.Dst
	default:
		return nil, nil
	}
	ids, _ = groupsWithNegativeCommit(f, on)
	return ids, on
}

// hasNegativeCommit reports whether any group assigned to the checkpoint tasks has a negative committed offset on the cluster.
func hasNegativeCommit(f *flow.Flow, c *flow.Cluster) tristate.Value {
	switch ids, areAll := groupsWithNegativeCommit(f, c); {
	case len(ids) > 0 && f.AssignedGroups.Known():
		return tristate.Yes
	case len(ids) == 0 && areAll:
		return tristate.No
	}
	return tristate.Unknown
}

// groupsWithNegativeCommit leaves out the groups that are known to have no checkpoint task.
func groupsWithNegativeCommit(f *flow.Flow, c *flow.Cluster) (ids []string, areAll bool) {
	groups, isListed := c.Groups().Value()
	areAll = isListed && !f.Model.IsFromPaste() // kafka-consumer-groups prints a negative offset like a missing one
	isNegative := func(o snapshot.CommittedOffset) bool { return o.Offset < 0 }
	for i := range groups {
		g := &groups[i]
		if f.AssignedGroups.Known() && !f.CheckpointTaskHasGroup(g.ID) {
			continue
		}
		areAll = areAll && !g.Offsets.Unknown()
		if slices.ContainsFunc(g.Offsets.OrZero(), isNegative) {
			ids = append(ids, g.ID)
		}
	}
	return ids, areAll
}
