package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestMissingTopics(t *testing.T) {
	orders := plan.LogEnd{From: kafka.TopicPartition{Topic: "orders", Partition: 2}, To: kafka.TopicPartition{Topic: "a.orders"}}
	lacked := plan.Caveat{Kind: plan.CaveatMissingProducerTopics, Subjects: []plan.CaveatSubject{{Group: "web", Topic: "orders"}}}
	unconsumed := &plan.Plan{LogEnds: []plan.LogEnd{orders}}
	consumed := &plan.Plan{LogEnds: unconsumed.LogEnds, Caveats: []plan.Caveat{lacked}}
	consumersOnly := aToB()
	consumersOnly.Wave.IsConsumersOnly = true
	const missing = "missing-topics[][orders]"
	for name, c := range map[string]struct {
		s                         *situation.Situation
		plan                      *plan.Plan
		isAbsent, createsOnDemand bool
		want                      outcome
	}{
		"it exists":             {aToB(), unconsumed, false, false, outcome{}},
		"a group reads it":      {aToB(), consumed, false, true, outcome{missing, "--topic orders --partitions 3 --config retention.ms=5"}},
		"its producers stay":    {consumersOnly, consumed, false, false, outcome{}},
		"no group reads it":     {aToB(), unconsumed, true, false, outcome{missing, "A producer fails"}},
		"the brokers create it": {aToB(), unconsumed, true, true, outcome{}},
		"a moved group waits":   {afterConsumersOnly(), unconsumed, true, true, outcome{missing, "restart the groups that have moved"}},
	} {
		facts := situation.PlanFacts{CreatesOnDemand: c.createsOnDemand, Target: snapshot.Cluster{Alias: "b"}}
		facts.Settings = map[string][]string{"a.orders": {"retention.ms=5"}}
		if c.isAbsent {
			facts.AbsentTopics = words("orders")
		}
		c.want.check(t, name, missingTopics(c.s, c.plan, facts))
	}
}
