package residence

import "github.com/mm2doctor/mm2doctor/internal/flow"

// IsAssignedAway reports whether the history or a declaration has a group on another cluster than the flow's source, and no member
// there contradicts it. It needs no fact of that other cluster.
func IsAssignedAway(f *flow.Flow, group string) bool {
	return isAssignedElsewhere(f, group) || assignmentOf(f, group).Home == OnTarget && !f.Src.GroupHasMembers(group)
}
