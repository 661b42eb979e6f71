package selection

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
)

// DeselectGroupsOfThirdClusters keeps each flow from judging the groups that it does not protect, because they live elsewhere. The
// partitions of a detour stay. A partition that a flow has handed over to others is judged along those. Call it after Apply.
func DeselectGroupsOfThirdClusters(model *flow.Model) {
	needed := streamsNeededByOtherFlows(model)
	deselectHandedOver(model)
	for _, f := range model.Flows {
		var ids []string
		isElsewhere := func(row flow.GroupPartition) bool {
			isLeftOut := !residence.IsJudgedAlong(f, row.Group) && !needed[stream{f, row.Group, row.Topic}]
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
		f.SkippedGroups = flow.AppendSkipped(f.SkippedGroups, f, ids, groupsOfOtherClusters(f))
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

// streamsNeededByOtherFlows returns the detours, and the hops of each route that has taken over a topic.
func streamsNeededByOtherFlows(model *flow.Model) map[stream]bool {
	needed := map[stream]bool{}
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			if d := residence.DetourOf(row); d != nil {
				needed[stream{d.Row.Flow, row.Group, d.Row.Topic}] = true
			}
			if isJudgedAlongOtherRoute(row) {
				for _, hop := range residence.HandoverOf(row).Route.Hops {
					needed[stream{hop.Flow, row.Group, hop.SourceTopic}] = true
				}
			}
		}
	}
	return needed
}

func isJudgedAlongOtherRoute(row flow.GroupPartition) bool {
	h := residence.HandoverOf(row)
	return h != nil && h.State == residence.JudgedAlongRoute
}

func deselectHandedOver(model *flow.Model) {
	for _, f := range model.Flows {
		if !slices.ContainsFunc(f.GroupPartitions, isJudgedAlongOtherRoute) {
			continue
		}
		var ids []string
		kept := slices.DeleteFunc(slices.Clone(f.GroupPartitions), func(row flow.GroupPartition) bool {
			isHandedOver := isJudgedAlongOtherRoute(row)
			if isHandedOver {
				ids = append(ids, row.Group)
			}
			return isHandedOver
		})
		f.GroupPartitions = kept
		f.ForgetGroupPartitions()
		f.SkippedGroups = flow.AppendSkipped(f.SkippedGroups, f, ids, finding.SkippedGroups{
			Reason:   "their offsets in topics that other flows take to " + f.Target + ", and that are checked there",
			IsDetail: true,
		})
	}
}
