package planner_test

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestTargetGroupRefusals(t *testing.T) {
	onTarget := func(edit func(*snapshot.Group)) change { return group(onB, "payments", edit) }
	static := snapshot.Member{ID: "consumer-1", InstanceID: "pod-1", Host: "/192.0.2.1"}
	denied := &snapshot.UnknownReason{Code: "denied", Cluster: "b", API: "DescribeGroups", Why: "not authorized"}
	kafka41 := func(s *snapshot.Snapshot) { s.Clusters[onB].Version = snapshot.KnownFact("4.1") }
	unreadVersion := func(s *snapshot.Snapshot) { unread(&s.Clusters[onB].Version) }
	seenBefore := func(s *snapshot.Snapshot) { s.Previous = snapshotWith() }
	newGroup := drop(onB, "payments")

	checkScenarios(t, []scenario{
		{name: "members not listed", changes: changes{running(onB)}, says: "Its members are unknown"},
		{name: "static member", changes: changes{running(onB, static)}, says: "(group.instance.id pod-1) on 192.0.2.1"},
		{
			name:    "many members",
			changes: changes{running(onB, slices.Repeat([]snapshot.Member{{ID: "consumer"}}, 7)...)},
			says:    "and 2 more",
		},
		{
			name:    "members at the group's home",
			changes: changes{running(onB, static), movedToB},
			says:    "Leave the group as it is",
		},
		{
			name:    "members, in a move",
			changes: changes{running(onB, static), movedToB},
			sel:     planner.Selection{Move: &planner.Move{}},
			says:    "fix: Stop the consumers",
		},
		{
			name:    "state not read",
			changes: changes{onTarget(func(g *snapshot.Group) { unread(&g.State) })},
			says:    "some requests to a cluster failed",
		},
		{
			name:    "state denied",
			changes: changes{onTarget(func(g *snapshot.Group) { g.State = snapshot.UnknownFact[kafka.GroupState](denied) })},
			says:    "grant mm2doctor's user permission",
		},
		{
			name:    "type not read",
			changes: changes{onTarget(func(g *snapshot.Group) { unread(&g.Type) })},
			says:    "the type of group payments on b",
		},
		{
			name:    "offsets not read",
			changes: changes{onTarget(func(g *snapshot.Group) { unread(&g.Offsets) })},
			says:    "cannot determine the committed offset",
		},
		{name: "incompatible types", changes: changes{shareGroup(onB)}, says: "these types cannot be converted"},
		{name: "incompatible type at the group's home", changes: changes{shareGroup(onB), movedToB}, says: "Leave the group as it is"},
		{
			name:    "streams group only on the target",
			changes: changes{groupType(onB, kafka.TypeStreams)},
			says:    "only with --include-streams",
		},
		{
			name:    "new streams group on Kafka 4.1",
			changes: changes{groupType(onA, kafka.TypeStreams), newGroup, kafka41},
			sel:     planner.Selection{Options: withStreams},
			says:    "prevents the streams application from joining",
		},
		{
			name:    "new streams group on an unknown version",
			changes: changes{groupType(onA, kafka.TypeStreams), newGroup, unreadVersion},
			sel:     planner.Selection{Options: withStreams},
			says:    "the Kafka version of b",
		},
		{
			name:    "share group on Kafka 4.1",
			changes: changes{shareGroup(onA, sharePosition("orders", 400, 100)), newGroup, kafka41},
			says:    "but change nothing",
		},
		{
			name:    "commits without members",
			changes: changes{seenBefore, targetOffset(350)},
			says:    "moved from 301 to 350",
		},
		{
			name:    "commits without members at the group's home",
			changes: changes{seenBefore, targetOffset(350), declaredHome("b")},
			says:    "its progress there: find and stop",
		},
		{
			name:    "empty for an hour",
			changes: changes{consumedUpTo(350), onTarget(func(g *snapshot.Group) { g.StateSince = snapshotTime - 60*minute })},
			says:    "is empty (for",
		},
	})
}
