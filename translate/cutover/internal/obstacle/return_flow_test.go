package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestReturnFlow(t *testing.T) {
	fault, orders := &finding.Finding{Code: codes.TopicNotReplicated}, words("orders")
	missing := codes.TopicNotReplicated.String() + "[][orders]!"
	for name, c := range map[string]struct {
		back situation.ReturnFlow
		want outcome
	}{
		"no new records":    {situation.ReturnFlow{}, outcome{}},
		"a flow takes them": {situation.ReturnFlow{IsNeeded: true}, outcome{}},
		"no flow": {
			situation.ReturnFlow{Fault: fault, Topics: orders},
			outcome{missing, `produced on "a" must be replicated back`},
		},
		"start offsets": {
			situation.ReturnFlow{Fault: fault, Topics: orders, HasStartOffsets: true},
			outcome{missing, "lower the start"},
		},
		"late records": {
			situation.ReturnFlow{Fault: fault, Topics: orders, GrownTopics: orders},
			outcome{missing, `also grew on "b"`},
		},
	} {
		s := aToB()
		s.Previous = &history.Arrival{From: "b", To: "a", MayMissEarlyWrites: true}
		c.want.check(t, name, ReturnFlow(s, c.back))
	}
}
