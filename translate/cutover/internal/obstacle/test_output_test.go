package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

func TestOutputOfADrill(t *testing.T) {
	view := situation.NewSourceView("a", &saved.Inventory{
		Topics:    words("app-sums-changelog orders totals"),
		Consumed:  map[string][]string{"app": words("orders"), "audit": words("orders"), "billing": words("orders")},
		Pipelines: []saved.Pipeline{{Group: "billing", Outputs: words("totals"), IsCertain: true}},
	})
	for name, c := range map[string]struct {
		drill  cutover.DrillStep
		groups string
		want   string
	}{
		"it only reads": {cutover.StartDrill, "audit", ""},
		"its output":    {cutover.StartDrill, "audit billing", "test-output[billing][totals]"},
		"its changelog": {cutover.StartDrill, "app", "test-output[app][app-sums-changelog]"},
		"the end":       {cutover.EndDrill, "billing", ""},
		"a real move":   {cutover.NoDrill, "billing", ""},
	} {
		s := aToB()
		s.Drill = c.drill
		outcome{obstacles: c.want}.check(t, name, TestOutput(s, words(c.groups), view))
	}
}
