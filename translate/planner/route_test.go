package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func TestRouteRefusals(t *testing.T) {
	readsReturned := changes{
		addTopic(onA, "b.local", 500, 500),
		addTopic(onB, "local", 500, 500),
		commits(onA, at("b.local", 1, 40)),
	}
	thirdCluster := func(s *snapshot.Snapshot) {
		s.Flows = append(s.Flows, snapshot.Flow{Source: "c", Target: "a", Policy: snapshot.Policy{Separator: "."}})
	}
	copyOnB := addTopic(onB, "copy", 500, 500)

	checkScenarios(t, []scenario{
		{name: "no target topic", changes: changes{readsAudit}, says: "there is no topic a.audit"},
		{
			name:    "no target partition",
			changes: changes{commits(onA, at("orders", 7, 3)), commits(onB)},
			says:    "a.orders has 2 partitions",
		},
		{name: "target topics not read", changes: changes{unreadTopics(onB)}, says: "whether a.orders-1 exists on b"},
		{
			name:    "custom policy",
			changes: changes{customPolicy, targetTopicNamed("copy")},
			says:    "the replication policy is a custom one",
		},
		{
			name:    "excluded topic",
			changes: changes{readsAudit, setting("topics", "orders")},
			says:    "topic filters exclude",
		},
		{
			name:    "no target topic, and unknown filters",
			changes: changes{readsAudit, unreadConfig},
			says:    "topics without a target topic on b",
		},
		{name: "replicated from the target", changes: readsReturned, says: "translated back with --flow b:a --reverse"},
		{
			name:    "replicated from the target, and translated",
			changes: readsReturned,
			sel:     planner.Selection{TranslatesReturnedTopics: true},
			says:    `b.local-1 to "local"`,
		},
		{
			name:    "replicated from a third cluster",
			changes: changes{thirdCluster, setting("topics", "orders"), commits(onA, at("c.stock", 0, 5))},
			sel:     planner.Selection{Flow: "a->b"},
			says:    "another flow (c->a)",
		},
		{
			name:    "mapping without an exact match",
			changes: changes{copyOnB},
			sel:     ordersMappedTo("copy"),
			lookup:  matching(func(m *search.Translation) { m.Verdict = search.Ambiguous }),
			says:    "there is no proof that copy is replicated from orders",
		},
		{
			name:    "mapping without records",
			changes: changes{copyOnB},
			sel:     ordersMappedTo("copy"),
			lookup:  notFound,
			says:    "no records were compared, and",
		},
		{
			name:    "mapping without matching records",
			changes: changes{copyOnB},
			sel:     ordersMappedTo("copy"),
			lookup:  notMatched,
			says:    "describe its own target topic, not copy",
		},
		{
			name:    "two topics mapped to one",
			changes: changes{addTopic(onA, "audit", 9, 9), commits(onA, at("audit", 1, 5), at("orders", 1, 400))},
			sel:     planner.Selection{TopicMap: map[string]string{"audit": "a.orders"}},
			says:    "both map to",
		},
		{
			name:    "two groups mapped to one",
			changes: changes{secondGroup("refunds")},
			sel:     planner.Selection{GroupMap: map[string]string{"refunds": "payments"}},
			says:    "would both be written",
		},
		{
			name: "translation of MirrorMaker 2 left out",
			sel:  planner.Selection{SkipMM2Translation: true},
			says: "was not computed",
		},
		{
			name:    "topic of the same name on the target",
			changes: changes{addTopic(onB, "orders", 5)},
			says:    "use mm2doctor cutover",
		},
	})
}

func TestFailbackRefusals(t *testing.T) {
	local, readsLocal := addTopic(onB, "local", 500, 500), commits(onB, at("local", 1, 400))
	sameSettings := func(s *snapshot.Snapshot) {
		s.Flows[1].FileConfig, s.Flows[1].Policy = s.Flows[0].FileConfig, s.Flows[0].Policy
	}
	ofTwoFlows := planner.Selection{Flow: "a->b", Reverse: true}

	checkScenarios(t, []scenario{
		{name: "local topic", changes: changes{local, readsLocal}, sel: reversed, says: "no flow replicates it back"},
		{
			name:    "empty local topic",
			changes: changes{addTopic(onB, "local", 0, 0), readsLocal},
			sel:     reversed,
			says:    "topics without records",
		},
		{
			name:    "mapped local topic",
			changes: changes{local, readsLocal},
			sel:     planner.Selection{Reverse: true, TopicMap: map[string]string{"local": "orders"}},
			says:    `local-1 to "orders"`,
		},
		{
			name:    "excluded from the opposite flow",
			changes: changes{local, readsLocal, setting("topics", "orders"), flowBack, sameSettings},
			sel:     ofTwoFlows,
			says:    "exclude from being replicated back",
		},
		{
			name:    "local records not yet replicated back",
			changes: changes{local, readsLocal, addTopic(onA, "b.local", 500, 500), flowBack},
			sel:     ofTwoFlows,
			lookup:  notReplicated,
			says:    "has consumed 7 records",
		},
		{
			name:   "records produced to the target topic",
			sel:    reversed,
			lookup: notReplicated,
			says:   "whether or not group payments has consumed them",
		},
		{
			name:   "unconsumed records only on the target",
			sel:    reversed,
			lookup: matching(func(m *search.Translation) { m.Missing = 3 }),
			says:   "exist only on b",
		},
		{
			name:    "same topic name",
			changes: changes{identityPolicy},
			sel:     reversed,
			says:    "has the same name on both clusters",
		},
	})
}
