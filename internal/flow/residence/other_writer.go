package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

var toolOffsetsCache flow.Cache[bool]

// HasNoOtherWriter reports whether nothing commits on the target in the place of a group offset sync that is off. It needs the
// group's state on both clusters, since its own consumers may be the ones that do. A tool, such as follow, serves all groups.
func HasNoOtherWriter(row flow.GroupPartition) bool {
	isStateRead := func(c *flow.Cluster) bool {
		g := flow.LookupGroup(c, row.Group)
		return g.Absent() || g.OrZero().State.Known()
	}
	hasOffsetsOfTool := func(f *flow.Flow) bool { return slices.ContainsFunc(f.GroupPartitions, mayBeSetByTool) }
	return isStateRead(row.Flow.Src) && isStateRead(row.Flow.Dst) && !toolOffsetsCache.PerFlow(row.Flow, hasOffsetsOfTool)
}

func mayBeSetByTool(row flow.GroupPartition) bool {
	commit, hasCommit := row.TargetCommit().Value()
	if !hasCommit {
		return false
	}
	evidence := evidenceOf(row, commit)
	previous, hasPrevious := row.InPreviousSnapshot()
	evidence.HasRisen = hasPrevious && commit.Offset > previous.TargetOffset().ValueOr(commit.Offset)
	return committer.SuggestsTool(evidence) || offsetbounds.IsTargetOffsetProved(row)
}
