package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestLostOffsets(t *testing.T) {
	saved := &statefile.State{Positions: []statefile.Entry{{Group: "billing", Topic: "orders"}}}
	lost := outcome{"lost-offsets[billing][]", "--state w.json"}
	for name, c := range map[string]struct {
		row  plan.Row
		want outcome
	}{
		"still committed":   {plan.Row{Topic: "orders", SourceOrigin: plan.FromCommit}, outcome{}},
		"expired":           {plan.Row{Topic: "orders", SourceOrigin: plan.FromLogEnd}, lost},
		"another partition": {plan.Row{Topic: "orders", Partition: 1, SourceOrigin: plan.FromCommit}, lost},
	} {
		p := &plan.Plan{Groups: []plan.Group{{Group: "billing", Rows: []plan.Row{c.row}}}}
		c.want.check(t, name, LostOffsets(saved, "w.json", p))
	}
}
