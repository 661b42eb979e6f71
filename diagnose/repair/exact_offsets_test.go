package repair

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

func TestGroupsShareACommandUnlessItWouldSetMore(t *testing.T) {
	f := flowWithSeveral("RUNNING")
	row := func(group, topic string) flow.GroupPartition { return f.ResolveGroupPartition(group, topic, 0) }
	rows := []flow.GroupPartition{row("g1", "orders"), row("g2", "payments"), row("g3", "orders")}
	healthy := []flow.GroupPartition{row("g1", "audit"), row("g3", "payments")}
	var got [][]string
	for _, batch := range translateBatches(&flow.Flow{GroupPartitions: slices.Concat(rows, healthy)}, rows) {
		got = append(got, distinct(batch, groupOfRow))
	}
	if fmt.Sprint(got) != "[[g1 g2] [g3]]" {
		t.Error(got)
	}
}
