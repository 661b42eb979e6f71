package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func sharePosition(topic string, start, lag int64) snapshot.SharePosition {
	return snapshot.SharePosition{Topic: topic, Partition: 1, Start: start, Lag: lag, End: 500}
}

func TestShareGroupRefusals(t *testing.T) {
	onSource, onTarget := shareGroup(onA, sharePosition("orders", 400, 100)), shareGroup(onB)
	unreadProgress := func(g *snapshot.Group) { unread(&g.SharePositions) }
	unreadLogStart := topic(onA, func(t *snapshot.Topic) { unread(&t.Partitions[0].Start) })
	lookup := matching(func(*search.Translation) {})

	checkScenarios(t, []scenario{
		{
			name:    "further on the target",
			changes: changes{onSource, shareGroup(onB, sharePosition("a.orders", 300, 50))},
			lookup:  lookup,
			says:    "has reached offset 450",
		},
		{
			name:    "progress on the source not read",
			changes: changes{onSource, onTarget, group(onA, "payments", unreadProgress)},
			says:    "the progress of share group payments on a",
		},
		{
			name:    "progress on the target not read",
			changes: changes{onSource, onTarget, group(onB, "payments", unreadProgress)},
			lookup:  lookup,
			says:    "the progress of share group payments in",
		},
		{
			name:    "source topics not read",
			changes: changes{onSource, onTarget, unreadTopics(onA)},
			lookup:  lookup,
			says:    "how many partitions orders has",
		},
		{
			name:    "source log not read",
			changes: changes{onSource, onTarget, unreadLogStart},
			lookup:  lookup,
			says:    "the log start and end offsets of orders-0",
		},
		{name: "no progress", changes: changes{shareGroup(onA), onTarget}, says: "groups without committed offsets"},
		{
			name:    "all acknowledged",
			changes: changes{shareGroup(onA, sharePosition("orders", 400, 0)), onTarget},
			lookup:  lookup,
			says:    "all records are acknowledged",
		},
	})
}
