package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

var toolOffsetsCache, groupsLeftBehindCache flow.Cache[bool]

// HasNoOtherWriter reports whether nothing commits on the target in the place of a group offset sync that is off. It needs the
// group's state on both clusters, since its own consumers may be the ones that do. A tool, such as follow, serves all groups,
// but shows only in those that have consumed. So another group's offset does not speak for one that has gone on without it.
func HasNoOtherWriter(f *flow.Flow, group string) bool {
	isStateRead := func(c *flow.Cluster) bool {
		g := flow.LookupGroup(c, group)
		return g.Absent() || g.OrZero().State.Known()
	}
	hasOffsetsOfTool := func(f *flow.Flow) bool { return slices.ContainsFunc(f.GroupPartitions, mayBeSetByTool) }
	mayBeServed := toolOffsetsCache.PerFlow(f, hasOffsetsOfTool) && !groupsLeftBehindCache.PerGroup(f, group, isLeftBehindByTool)
	return isStateRead(f.Src) && isStateRead(f.Dst) && !mayBeServed
}

func isLeftBehindByTool(f *flow.Flow, group string) bool {
	rows := f.PartitionsOfGroup(group)
	return slices.ContainsFunc(rows, offsetbounds.HasPassedCheckpoint) && !slices.ContainsFunc(rows, mayBeSetByTool)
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
