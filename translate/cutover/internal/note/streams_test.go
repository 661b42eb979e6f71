package note

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestRiskToStreamsState(t *testing.T) {
	const changelog = "totals-counts-changelog"
	view := situation.NewSourceView("a", &saved.Inventory{
		Topics:   []string{"orders", changelog},
		Consumed: map[string][]string{"totals": {"orders"}, "reader": {changelog}},
	})
	for name, c := range map[string]struct {
		change         func(*plan.Plan)
		cameByFailover bool
		want           history.StateRisk
	}{
		"planned":        {change: func(*plan.Plan) {}},
		"renamed":        {change: func(p *plan.Plan) { p.LogEnds[0].To.Topic = "a." + changelog }, want: history.RiskNoChangelog},
		"not replicated": {change: func(p *plan.Plan) { p.LogEnds = nil }, want: history.RiskNoChangelog},
		"failover":       {change: func(p *plan.Plan) { p.From.Lost = true }, want: history.RiskFailover},
		"failback":       {change: func(*plan.Plan) {}, cameByFailover: true, want: history.RiskAfterFailover},
		"accepted lag":   {change: func(p *plan.Plan) { p.LogEnds[0].Unreplicated = 1 }, want: history.RiskInexactOffsets},
		"duplicates":     {change: func(p *plan.Plan) { p.Groups[0].Rows[0].Duplicates = 1 }, want: history.RiskInexactOffsets},
	} {
		rows := []plan.Row{{Action: plan.ActionCommit, TargetOffset: new(int64(5))}}
		p := &plan.Plan{Groups: []plan.Group{{Group: "totals", Rows: rows}, {Group: "reader"}}, LogEnds: make([]plan.LogEnd, 1)}
		p.LogEnds[0].From.Topic, p.LogEnds[0].To.Topic = changelog, changelog
		c.change(p)
		got := WithFinalRisks(StreamsApplications(p, view, func(string) bool { return c.cameByFailover }), p)
		if want := []history.StreamsApplication{{Group: "totals", Risk: c.want}}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
