package demo

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The shop scenarios give the recorded groups the names of a shop's applications. The other scenarios keep the recorded IDs,
// because scripts and stored waves for their clusters name them.
const (
	// ShopScenarioName names the healthy flow that the guides follow.
	ShopScenarioName = "shop"
	// DefaultScenarioName names the most common fault.
	DefaultScenarioName = "shop-without-offset-sync"
	// ShopGroup is the group whose offsets the demo follows.
	ShopGroup = "billing"
)

// shopGroupIDs maps the ID of a recorded group to that of the shop.
var shopGroupIDs = map[string]string{
	"app-00":      ShopGroup,
	"app-03":      "fraud-check",
	"app-10":      "warehouse",
	"g-active":    "shipping",
	"g-head":      "checkout",
	"g-head1":     "notifications",
	"g-late-head": "reporting",
}

var (
	shopSpec = scenarioSpec{
		Scenario: Scenario{Name: ShopScenarioName, Group: ShopGroup,
			Title:   "A shop whose consumers can fail over",
			Symptom: "every stage works"},
		capture: "3.9.1", phase: "p6", groups: healthyGroups, groupIDs: shopGroupIDs,
		fault: addProducerTopics, repair: addProducerTopics,
	}
	shopWithoutOffsetSyncSpec = scenarioSpec{
		Scenario: Scenario{Name: DefaultScenarioName, ExpectedFindingCode: "MM2D-301", Group: ShopGroup,
			Title:   "The shop's records are replicated, but its group offsets are not",
			Symptom: "the orders arrive on b, but billing has no offset there"},
		capture: "3.9.1", phase: "p6", groups: healthyGroups, groupIDs: shopGroupIDs,
		fault: forgetGroupOffsetSync,
	}
	shopWithTestConsumerSpec = scenarioSpec{
		Scenario: Scenario{Name: "shop-with-test-consumer", ExpectedFindingCode: "MM2D-302", Group: "checkout",
			Title:   "One of the shop's groups already has a member on the target",
			Symptom: "the offset of checkout on cluster b has stopped advancing"},
		capture: "3.9.1", phase: "p6", groups: healthyGroupsAnd("g-head"), groupIDs: shopGroupIDs,
		repair: func(w *simulation) error { return w.commitCheckpoints("g-head") }, // the member on the target is part of the recording
	}
)

// renameGroups changes group IDs on both clusters and in the checkpoints. Offsets and times stay as they were recorded.
func (w *simulation) renameGroups(newIDs map[string]string) error {
	for _, cluster := range []*clusterState{w.source, w.target} {
		for id, newID := range newIDs {
			g, exists := cluster.groups[id]
			if !exists {
				continue
			}
			delete(cluster.groups, id)
			cluster.groups[newID] = g
			if len(g.members) > 0 {
				g.members = []string{newID + "-1"}
			}
		}
	}
	return w.keepCheckpoints(func(cp *mm2.Checkpoint) bool {
		cp.Group = cmp.Or(newIDs[cp.Group], cp.Group)
		return true
	})
}
