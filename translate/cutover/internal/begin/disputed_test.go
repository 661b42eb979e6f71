package begin

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// A run must ask about a disputed move of every group that it may take.
func TestTopicWithoutConsumersHidesNoDisputedGroup(t *testing.T) {
	for name, c := range map[string]struct {
		topic              string
		isLost, isSelected bool
	}{
		"its own topic":           {topic: "orders", isSelected: true},
		"another group's topic":   {topic: "clicks"},
		"no consumer":             {topic: "audit", isSelected: true},
		"no consumer, a failover": {topic: "audit", isLost: true},
	} {
		first, second := testwaves.Of("first", testwaves.Written, "billing"), testwaves.Of("second", testwaves.Written, "web")
		first.Moves[0].Groups[0].SourceTopics, second.Moves[0].Groups[0].SourceTopics = []string{"orders"}, []string{"clicks"}
		s := &situation.Situation{Wave: &history.Wave{Selection: history.Selection{Topics: []string{c.topic}}}}
		s.History, s.From.Lost = testwaves.History(first, second), c.isLost
		e, _ := s.History.LastArrival("billing")
		if got := selectedGroupsOf(s, e); (len(got) > 0) != c.isSelected {
			t.Errorf("%s: %v", name, got)
		}
	}
}
