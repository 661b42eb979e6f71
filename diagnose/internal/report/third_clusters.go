package report

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// This file says what a flow's rows do not show in a deployment with a third cluster.

// describeSharedGroups says why groups of several regions need cutover, or returns "".
func describeSharedGroups(f *flow.Flow, groups []finding.GroupOutcome) string {
	var ids []string
	for _, g := range groups {
		if g.Flow == f.Name() && f.SharingOf(g.Group) == flow.SharedAndRunning {
			ids = append(ids, g.Group)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	return fmt.Sprintf("%s writes checkpoints for %s, but cannot sync offsets while the consumers of another source run on %s",
		f.Name(), flow.JoinTruncated(sorted.Set(ids), 3), f.Target)
}

// describeUnselectedFeeders names the earlier hops that --flow leaves out, or returns "".
func describeUnselectedFeeders(f *flow.Flow, groups []finding.GroupOutcome) string {
	ids, feeders := groupsWith(f, groups, func(group string) (names []string) {
		for _, feeder := range standing.GroupOf(f, group).Elsewhere.Feeders {
			if !feeder.IsSelected() {
				names = append(names, feeder.Name())
			}
		}
		return names
	})
	if ids == "" {
		return ""
	}
	return fmt.Sprintf("a failover of %s to %s also depends on %s, which --flow leaves out", ids, f.Target, feeders)
}

// describeUnreadHomes names the other clusters to which stopped groups may have moved unseen, or returns "".
func describeUnreadHomes(f *flow.Flow, groups []finding.GroupOutcome) string {
	ids, homes := groupsWith(f, groups, func(group string) []string { return standing.GroupOf(f, group).UnreadHomes })
	if ids == "" || f.Dst.Groups().Unknown() { // the flow then promises nothing
		return ""
	}
	return fmt.Sprintf("%s may have moved from %s to %s, which was not read", ids, f.Source, homes)
}

// groupsWith lists the flow's groups that have a standby and for which namesOf returns something, and all those names.
func groupsWith(f *flow.Flow, groups []finding.GroupOutcome, namesOf func(group string) []string) (idList, nameList string) {
	var ids, names []string
	for _, g := range groups {
		if g.Flow != f.Name() || g.Standby == "" {
			continue
		}
		if own := namesOf(g.Group); len(own) > 0 {
			ids, names = append(ids, g.Group), append(names, own...)
		}
	}
	return flow.JoinTruncated(sorted.Set(ids), 3), flow.JoinTruncated(sorted.Set(names), 3)
}
