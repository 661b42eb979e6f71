package checkcmd

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
)

func TestFirstScreenShowsTheConditionsOfAdvice(t *testing.T) {
	const head = "clusters = a, b\na.bootstrap.servers = a:1\nb.bootstrap.servers = b:1,b:2,b:3\na->b.enabled = true\n" +
		"sync.group.offsets.enabled = true\n"
	for _, c := range []struct{ line, version, want string }{
		{"replication.factor = 6", "3.9.1", "list of b has 3 addresses. Fix - replication.factor = 6 + replication.factor = 3 " +
			"Note Do this only if b has fewer than 6 brokers; the configuration does not show how many it has."},
		{"topics = x", "2.8.0", "Fix Upgrade to 3.7.2 or later. Before you upgrade, run `mm2doctor check` with `--upgrade-to` and the new version"},
		{"a.consumer.auto.offset.reset = latest", "3.9.1", "= earliest Note A partition without a stored offset is then replicated from its beginning."},
		{"topics.blacklist = x", "4.1.1", "this fix can change which topics are replicated."},
	} {
		t.Run(c.line, func(t *testing.T) {
			testfiles.ChdirWithFiles(t, map[string]string{"f": head + c.line + "\n"})
			if got := outputOf("f", "--mm2-version", c.version); !strings.Contains(strings.Join(strings.Fields(got), " "), c.want) {
				t.Errorf("got\n%s\nwant %s", got, c.want)
			}
		})
	}
}
