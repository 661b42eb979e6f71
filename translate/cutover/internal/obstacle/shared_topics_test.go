package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestSharedTopics(t *testing.T) {
	view := &situation.SourceView{TopicsOf: map[string][]string{
		"audit": words("orders"), "billing": words("orders"), "web": words("clicks"),
	}}
	lost, consumersOnly := aToB(), aToB()
	lost.From.Lost, consumersOnly.Wave.IsConsumersOnly = true, true
	const shared = "shared-topics[audit][orders]"
	for name, c := range map[string]struct {
		s      *situation.Situation
		groups string
		want   outcome
	}{
		"all readers move":    {aToB(), "audit billing", outcome{}},
		"a reader stays":      {aToB(), "billing", outcome{shared, "Add these groups to this move"}},
		"it reads the output": {consumersOnly, "billing", outcome{shared, "Move these groups first"}},
		"it has moved before": {aToB(testwaves.Of("first", testwaves.Written, "audit")), "billing", outcome{}},
		"failover":            {lost, "billing", outcome{}},
	} {
		c.want.check(t, name, SharedTopics(c.s, history.Set{Groups: words(c.groups), Topics: words("orders")}, view))
	}
}
