package planner_test

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestSelectionErrors(t *testing.T) {
	unreadGroups := func(cluster int) change {
		return func(s *snapshot.Snapshot) { unread(&s.Clusters[cluster].Groups) }
	}
	invalid := []string{"/(/"}
	mappedByContent := byContent()
	mappedByContent.TopicMap = map[string]string{"orders": "copy"}

	checkScenarios(t, []scenario{
		{name: "two flows", changes: changes{flowBack}, says: "select one with --flow"},
		{name: "no such flow", sel: planner.Selection{Flow: "a:c"}, says: "there is no flow a->c"},
		{name: "invalid time", sel: planner.Selection{Now: "noon"}, says: "invalid time"},
		{name: "invalid fallback", sel: planner.Selection{Options: plan.Options{Fallback: "middle"}}, says: "middle"},
		{name: "invalid group pattern", sel: planner.Selection{Groups: invalid}, says: "--group:"},
		{name: "invalid topic pattern", sel: planner.Selection{Topics: invalid}, says: "--topic:"},
		{
			name: "invalid pattern of ignored topics",
			sel:  planner.Selection{Options: plan.Options{IgnoreTargetOnly: invalid}},
			says: "--ignore-target-only:",
		},
		{
			name: "failback from a lost cluster",
			sel:  planner.Selection{Reverse: true, SourceLost: true},
			says: "has no offsets to work from",
		},
		{name: "source groups not listed", changes: changes{unreadGroups(onA)}, says: "use --source-lost"},
		{name: "target groups not listed", changes: changes{unreadGroups(onB)}, says: "grant the user Describe"},
		{
			name: "mapped group does not exist",
			sel:  planner.Selection{GroupMap: map[string]string{"refunds": "payments"}},
			says: "there is no group refunds on a",
		},
		{
			name: "mapped source topic does not exist",
			sel:  planner.Selection{TopicMap: map[string]string{"a.orders": "orders"}},
			says: "there is no topic a.orders on a",
		},
		{name: "mapped target topic does not exist", sel: mappedByContent, says: "there is no topic copy on b"},
	})
}

func TestSelectionsThatMissOffsets(t *testing.T) {
	audit, excludesAudit := []string{"audit"}, setting("topics", "orders")
	incompleteList := func(s *snapshot.Snapshot) {
		request := snapshot.ListGroupsOfBrokerPrefix + "2"
		reason := &snapshot.UnknownReason{Code: "timeout", Cluster: "a", API: request, Why: "no answer"}
		s.Clusters[onA].GroupsComplete = snapshot.UnknownFact[bool](reason)
	}
	sixMoreCheckpoints := func(s *snapshot.Snapshot) {
		for i := range 6 {
			addCheckpoint(fmt.Sprint("refunds-", i), 400, 301)(s)
		}
	}

	checkScenarios(t, []scenario{
		{name: "misspelt group", sel: planner.Selection{Groups: []string{"paymnets"}}, says: "did you mean payments?"},
		{
			name: "list of groups",
			sel:  planner.Selection{Groups: []string{"payments,refunds"}},
			says: "repeat --group for each group",
		},
		{
			name:    "group only on the target",
			changes: changes{drop(onA, "payments")},
			sel:     planner.Selection{Groups: payments},
			says:    "a group of that name exists on b",
		},
		{
			name:    "group not among those listed",
			changes: changes{incompleteList},
			sel:     planner.Selection{Groups: []string{"refunds"}},
			says:    "among those that could be listed",
		},
		{name: "groups not all listed", changes: changes{incompleteList, sixMoreCheckpoints}, says: "(and for 1 more)"},
		{
			name:    "group without offsets",
			changes: changes{commits(onA)},
			sel:     planner.Selection{Groups: payments},
			says:    "not in scope: groups without committed offsets",
		},
		{
			name:    "group with one excluded topic",
			changes: changes{readsAudit, excludesAudit},
			sel:     planner.Selection{Groups: payments},
			says:    "the offsets of group payments in audit",
		},
		{
			name:    "group with only a topic that is not replicated",
			changes: changes{commits(onA, at("audit", 0, 5)), unreadConfig},
			sel:     planner.Selection{Groups: payments},
			says:    "does not replicate audit",
		},
		{
			name:    "type of the group not read",
			changes: changes{group(onA, "payments", func(g *snapshot.Group) { unread(&g.Type) })},
			says:    "the type of group payments on a",
		},
		{
			name:    "offsets of the group not read",
			changes: changes{group(onA, "payments", func(g *snapshot.Group) { unread(&g.Offsets) })},
			sel:     planner.Selection{Options: plan.Options{AllOrNothing: true}},
			says:    "the committed offsets of group payments on a",
		},
		{
			name:    "group still running",
			changes: changes{running(onA)},
			sel:     planner.Selection{Options: plan.Options{AllGroups: true}},
			says:    "it is still consuming on a",
		},
		{name: "excluded group", changes: changes{secondGroup("connect-sink")}, says: "add --all-groups"},
		{name: "console consumer", changes: changes{secondGroup("console-consumer-1")}, says: "console consumers"},
		{
			name:    "Connect worker",
			changes: changes{group(onA, "workers", func(g *snapshot.Group) { g.ProtocolType = "connect" })},
			says:    "other non-consumer groups",
		},
		{name: "negative offset", changes: changes{commits(onA, at("orders", 1, -1))}, says: "which means no offset"},
		{
			name:    "internal topic",
			changes: changes{commits(onA, at("__consumer_offsets", 0, 1))},
			says:    "commits on internal topics",
		},
		{name: "excluded group", changes: changes{secondGroup("connect-sink")}, says: "add --all-groups"},
		{name: "misspelt topic", sel: planner.Selection{Topics: []string{"ordres"}}, says: "did you mean orders?"},
		{
			name:    "topic that is not replicated",
			changes: changes{addTopic(onA, "audit", 10)},
			sel:     planner.Selection{Topics: audit},
			says:    "does not replicate audit",
		},
		{
			name:    "topic under a custom policy",
			changes: changes{addTopic(onA, "audit", 10), customPolicy},
			sel:     planner.Selection{Topics: audit},
			says:    "the replication policy is a custom one",
		},
		{
			name:    "pattern with a topic that is not replicated",
			changes: changes{addTopic(onA, "audit", 10)},
			sel:     planner.Selection{Topics: []string{"*"}},
			says:    "offsets in audit are not translated",
		},
		{
			name:    "topic of an excluded group",
			changes: changes{setting("groups.exclude", "payments")},
			sel:     planner.Selection{Topics: orders},
			says:    "the group filter of a->b excludes payments",
		},
		{
			name:    "topic without offsets",
			changes: changes{commits(onA)},
			sel:     planner.Selection{Topics: orders},
			says:    "--position translates an offset",
		},
		{
			name:    "unused group mapping",
			changes: changes{secondGroup("connect-sink")},
			sel:     planner.Selection{GroupMap: map[string]string{"connect-sink": "sink"}},
			says:    "this plan has no group connect-sink",
		},
		{
			name:    "unused topic mapping",
			changes: changes{addTopic(onA, "audit", 10)},
			sel:     planner.Selection{TopicMap: map[string]string{"audit": "copy"}},
			says:    "no group in this plan has a committed offset",
		},
	})
}
