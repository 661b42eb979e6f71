package obstacle

import "testing"

func TestUnsubscribed(t *testing.T) {
	unsubscribed := outcome{"shared-topics[billing][orders]", `miss what the producers write to "b"`}
	for name, c := range map[string]struct {
		consumed map[string][]string
		want     outcome
	}{
		"not read":         {nil, outcome{}},
		"both names":       {map[string][]string{"billing": words("a.orders orders")}, outcome{}},
		"only the replica": {map[string][]string{"billing": words("a.orders")}, unsubscribed},
		"no offsets":       {map[string][]string{"billing": nil}, unsubscribed},
	} {
		c.want.check(t, name, Unsubscribed(afterConsumersOnly(), words("orders"), c.consumed))
	}
}
