package clues

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// CompetingFlow returns another flow into the same target that has a checkpoint for the same group and target
// partition, and that checkpoint. Both are nil if there is none.
func CompetingFlow(row flow.GroupPartition) (*flow.Flow, *snapshot.Checkpoint) {
	for _, other := range row.Flow.Model.FlowsInto(row.Flow.Target) {
		if other.Source == row.Flow.Source {
			continue
		}
		if c := other.CheckpointFor(row.Group, row.TargetTopicName, row.Part); c != nil {
			return other, c
		}
	}
	return nil, nil
}

// StillCommits reports whether the flow currently commits the group's offsets. A flow that now excludes the group does
// not, even if it still has an old checkpoint for it.
func StillCommits(f *flow.Flow, group string) bool {
	return f.IsGroupOffsetSyncOn() == tristate.Yes && !f.GroupFilterDecision(group).IsExcluded()
}

// IsSyncedByCompetingFlow reports whether a flow from another cluster commits the group's offsets in one of the same
// target partitions. Only one flow may do that, so the others must exclude the group.
func IsSyncedByCompetingFlow(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(f.SourceRowsOf(group), func(row flow.GroupPartition) bool {
		other, _ := CompetingFlow(row)
		return other != nil && StillCommits(other, group)
	})
}
