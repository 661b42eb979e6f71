package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestOtherFlows(t *testing.T) {
	for name, c := range map[string]struct {
		groups, topics string
		isLost         bool
		want           outcome
	}{
		"records only": {"", "orders", false, outcome{"starved-flow[][orders]", "a->c would get no more records"}},
		"a standby":    {"billing", "orders", false, outcome{"lost-standby[billing][orders]", "and all newer records"}},
		"offsets only": {"billing", "", false, outcome{"lost-standby[billing][]", "check b->c"}},
		"failover":     {"billing", "orders", true, outcome{}},
	} {
		s := aToB()
		s.From.Lost = c.isLost
		task := history.Task{Kind: history.TaskChangeFeed, From: "b", To: "c", Groups: words(c.groups), Topics: words(c.topics)}
		c.want.check(t, name, OtherFlows(s, []history.Task{task}))
	}
}
