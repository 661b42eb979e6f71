package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// The standby begins with replicas from its earlier feed, so only saved offsets make a failover possible (MM2D-409).
func TestCheckSeesTheStateFileThatItAsksFor(t *testing.T) {
	e := newThreeClusters(t)
	e.markAsRun("new", "dr")
	e.write("new", "orders", "old", 0, 100)
	e.write("dr", "orders", "old", 0, 30)
	e.write("dr", "orders", "old", 0, 100)
	for _, at := range []int64{0, 99} {
		key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: at, Downstream: at + 30})
		e.check(err)
		fakekafka.Produce(e, e.clients["dr"], &kgo.Record{Topic: "mm2-offset-syncs.new.internal", Key: key, Value: value})
	}
	fakekafka.Commit(e, e.admins["new"], "billing", fakekafka.Offset("orders", 0, 50))
	e.configure(identityPolicy + "new->dr.enabled=true\nnew->dr.sync.group.offsets.enabled=true\n")

	asksForStateFile := func(flags ...string) bool {
		_, out, errs := run(append(e.cutover("check", e.config, "--flow", "new:dr"), flags...)...)
		t.Log(out, errs)
		return strings.Contains(out, "Keep a state file")
	}
	settings := e.declare(fmt.Sprintf("state: %q\n", e.state))
	if !asksForStateFile(settings) {
		t.Fatal("the state file is not written yet")
	}
	e.expect(0, "", "translate", "--flow", "new:dr", "--state-out", e.state)
	for _, flag := range []string{settings, "--state=" + e.state} {
		if asksForStateFile(flag) {
			t.Errorf("%s: the state file is not seen", flag)
		}
	}
}
