package lint

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestExpectationsAgainstFilters(t *testing.T) {
	for _, c := range []struct {
		name, text string
		expect     Expectations
		want       string
	}{
		{"everything passes", "", Expectations{Groups: []string{"billing"}, Topics: []string{"orders"}, ActiveCluster: "east"}, ""},
		{"a group that is not asked for", "groups = ledger\n", Expectations{Groups: []string{"billing", "ledger"}}, "6 error group-filtered-out"},
		{"a topic that is left out", "topics.exclude = ord.*\n", Expectations{Topics: []string{"orders"}}, "6 error group-topic-filtered-out"},
		{"the other side is active", "", Expectations{ActiveCluster: "west"}, "1 error flow-not-enabled"},
		{"a list that is filled in", "groups = {{ g }}\n", Expectations{Groups: []string{"billing"}}, "6 info placeholder-unresolved"},
		{"an alias that nobody has", "", Expectations{ActiveCluster: "north", Groups: []string{"x"}}, "4 warning unknown-alias-in-flow"},
		{"a built-in exclude taken out for it", "groups.exclude = console-consumer-.*, __.*\n", Expectations{Groups: []string{"connect-s3"}}, ""},
		{"a pattern", "groups = app-[0-9]+\n", Expectations{Groups: []string{"app-*"}}, ""},
		{"internal in every release", "", Expectations{Topics: []string{"__stock"}}, "4 error topic-not-mirrored"},
		{"internal up to 3.9", "", Expectations{Topics: []string{"stock.internal"}}, "4 warning topic-not-mirrored"},
	} {
		got := strings.Join(summarize(Run([]loader.File{{Name: "f", Bytes: []byte(head + c.text)}}, Options{Expect: c.expect})), "; ")
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
