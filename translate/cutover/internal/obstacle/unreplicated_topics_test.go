package obstacle

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestUnusedTopicOfAnEndedReturnFlowNeedsNoReplication(t *testing.T) {
	failback := &history.Arrival{Topics: []history.TopicMove{
		{Topic: "a.audit", TargetTopic: "audit"},
		{Topic: "audit", TargetTopic: "b.audit"},
		{Topic: "orders", TargetTopic: "b.orders"},
		{Topic: "same", TargetTopic: "same"},
	}}
	view := &situation.SourceView{TopicsOf: map[string][]string{"app": words("b.orders")}}
	if got := UnusedReplicas(failback, view); !slices.Equal(got, words("b.audit")) {
		t.Error(got)
	}
}

func TestUnreplicatedTopics(t *testing.T) {
	p := &plan.Plan{
		LogEnds:     []plan.LogEnd{{From: kafka.TopicPartition{Topic: "orders"}, To: kafka.TopicPartition{Topic: "a.orders"}}},
		EmptyTopics: words("empty"),
	}
	earlier := []cutover.Obstacle{{Topics: words("named")}}
	for topics, want := range map[string]outcome{
		"orders":       {},
		"empty":        {},
		"named":        {},
		"local orders": {"unreplicated-topics[][local]", "diagnose --topic local"},
	} {
		want.check(t, topics, UnreplicatedTopics(words(topics), p, earlier))
	}
}
