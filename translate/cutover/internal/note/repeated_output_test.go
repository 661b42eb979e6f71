package note

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestOutputIsRepeatedOnlyWithDuplicates(t *testing.T) {
	for name, c := range map[string]struct {
		outputs         string
		isCertain       bool
		duplicates, end int64 // the planned offset is 100
		want            string
	}{
		"counted duplicates":   {"totals", true, 5, 105, "app writes its output to totals again"},
		"consumed since":       {"totals", true, 0, 120, "app writes its output to totals again"},
		"uncertain":            {"totals", false, 5, 105, "app may write its output to totals again"},
		"beside a changelog":   {"app-sums-changelog totals", true, 5, 105, "its output to totals again"},
		"at the log end":       {"totals", true, 0, 100, ""},
		"only internal topics": {"app-by-key-repartition app-sums-changelog", true, 5, 105, ""},
	} {
		row := plan.Row{Action: plan.ActionCommit, TargetOffset: new(int64(100)), Duplicates: c.duplicates, TargetLogEnd: c.end}
		p := &plan.Plan{From: plan.Cluster{Lost: true}, Groups: []plan.Group{{Group: "app", Rows: []plan.Row{row}}}}
		pipelines := []saved.Pipeline{{Group: "app", Outputs: strings.Fields(c.outputs), IsCertain: c.isCertain}}
		if got := strings.Join(RepeatedOutput(pipelines, p), "\n"); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
