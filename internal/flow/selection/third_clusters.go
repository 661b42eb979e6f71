package selection

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

// DeselectGroupsOfThirdClusters keeps each flow from judging the groups that it does not protect, because they live elsewhere. The
// partitions of a detour stay. Call it after Apply.
func DeselectGroupsOfThirdClusters(model *flow.Model) {
	detours := detoursIn(model)
	for _, f := range model.Flows {
		var ids []string
		isElsewhere := func(row flow.GroupPartition) bool {
			isLeftOut := !residence.IsJudgedAlong(f, row.Group) && !detours[stream{f, row.Group, row.Topic}]
			if isLeftOut {
				ids = append(ids, row.Group)
			}
			return isLeftOut
		}
		if !slices.ContainsFunc(f.GroupPartitions, isElsewhere) {
			continue
		}
		f.GroupPartitions = slices.DeleteFunc(slices.Clone(f.GroupPartitions), isElsewhere)
		f.ForgetGroupPartitions()
		f.SkippedGroups = AppendSkipped(f.SkippedGroups, f, ids, groupsOfOtherClusters(f))
	}
}

func groupsOfOtherClusters(f *flow.Flow) finding.SkippedGroups {
	isJudgedByOtherFlow := len(f.Model.Flows) > 1
	return finding.SkippedGroups{
		Reason:   "groups that this flow does not protect, because they do not run on " + f.Source,
		IsDetail: isJudgedByOtherFlow,
	}
}

// stream is a topic that a group has an offset in, on a flow's source.
type stream struct {
	flow         *flow.Flow
	group, topic string
}

func detoursIn(model *flow.Model) map[stream]bool {
	detours := map[stream]bool{}
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			if d, exists := residence.DetourOf(row); exists {
				detours[stream{d.Row.Flow, row.Group, d.Row.Topic}] = true
			}
		}
	}
	return detours
}
