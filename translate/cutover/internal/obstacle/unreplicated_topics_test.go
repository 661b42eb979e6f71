package obstacle

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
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
