package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestMoves(t *testing.T) {
	move := func(m planner.Move) planner.Selection { return planner.Selection{Groups: payments, Move: &m} }
	after := func(stay planner.Stay) planner.Selection {
		stay.Topics = []string{"a.orders"}
		return move(planner.Move{Stays: map[string]planner.Stay{"payments": stay}})
	}
	leftAt450 := map[kafka.TopicPartition]planner.Departure{{Topic: "a.orders", Partition: 1}: {Offset: 450}}

	checkScenarios(t, []scenario{
		{
			name: "partition without a commit",
			sel:  move(planner.Move{}),
			says: "start at the beginning of these partitions",
		},
		{
			name: "partition without a commit starts at the end",
			sel:  move(planner.Move{StartsAtEnd: true}),
			says: "start at the end of these partitions",
		},
		{
			name:    "topic for the producers",
			changes: changes{addTopic(onB, "orders", 5)},
			sel:     move(planner.Move{}),
			says:    "the group has no offset on a for these records",
		},
		{
			name:    "target topics not read",
			changes: changes{unreadTopics(onB)},
			sel:     move(planner.Move{}),
			says:    "whether topic a.orders exists on b",
		},
		{name: "drill", changes: changes{consumedUpTo(450)}, sel: move(planner.Move{}), says: "would rewind"},
		{
			name:    "offsets on the target are kept",
			changes: changes{consumedUpTo(450)},
			sel:     move(planner.Move{KeepsTargetOffsets: true}),
			says:    "has consumed up to here on b",
		},
		{
			name:    "return after a cutover",
			changes: changes{consumedUpTo(450)},
			sel:     after(planner.Stay{HasRun: true, Departure: leftAt450}),
			says:    "has consumed up to here on b",
		},
		{
			name:    "return after a failover",
			changes: changes{consumedUpTo(350)},
			sel:     after(planner.Stay{HasRun: true, WasLost: true}),
			says:    "0-100 duplicates",
		},
		{
			name:    "return to an offset that a tool has raised",
			changes: changes{targetOffset(450)},
			sel:     after(planner.Stay{}),
			says:    "at 400",
		},
		{
			name:    "return of a group that has expired",
			changes: changes{drop(onA, "payments"), consumedUpTo(450)},
			sel:     after(planner.Stay{HasRun: true}),
			says:    "has consumed up to here on b",
		},
	})
}
