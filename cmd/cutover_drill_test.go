package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// drill is a failover of on-a and idle from a to b, after which test consumers have read on b and production stays on a.
type drill struct {
	*twoFlows
	failover []string
}

func newDrill(t *testing.T, isTwoWay bool, selection ...string) drill {
	d := drill{twoFlows: newTwoFlows(t)}
	if !isTwoWay {
		config, err := os.ReadFile(d.config)
		d.check(err)
		d.check(os.WriteFile(d.config, []byte(strings.Replace(string(config), "b->a.enabled=true\n", "", 1)), 0o600))
	}
	d.consumeAsMember(d.clusters["a"], "idle", "b.orders")
	d.failover = []string{"cutover", "run", "failover", "--flow", "a:b", "--source-lost", "--state", d.state, "--dir", d.history(),
		"--yes", "--no-wait", "--quiet-period", "40ms"}
	d.expect(0, "", "follow", "--dry-run", "--once", "--state-out", d.state)
	d.expect(0, "written to", slices.Concat(d.failover, selection)...)
	d.consumeAsMember(d.clusters["b"], "on-a", "a.orders")
	d.commit("b", "on-a", "orders", 60)

	// A newer state file with the same offsets lets the move continue, which records that the group has run on b.
	d.saveState()
	d.expect(0, "", slices.Concat(d.failover, selection)...)
	d.commit("a", "on-a", "orders", 45)
	d.saveState()
	return d
}

func (d drill) history() string { return filepath.Join(filepath.Dir(d.state), "history") }

func (d drill) saveState() {
	run("follow", d.config, d.history(), "--dry-run", "--once", "--state-out", d.state) // its verdict does not matter here
}

func (d drill) commit(cluster, group, topic string, offset int64) {
	fakekafka.Commit(d, d.admins[cluster], group, kadm.Offset{Topic: topic, At: offset, LeaderEpoch: 0})
}

// expectRefusal returns the two commands that the failover offers.
func (d drill) expectRefusal() (afterDrill, afterRealMove []string) {
	d.Helper()
	code, out, errs := run(append(d.failover, d.config)...)
	commands := printedCommands(errs)
	if code != 4 || !strings.Contains(errs, "newer commits of on-a") || len(commands) != 2 {
		d.Fatalf("exit %d, want a refusal with two commands\n%s%s", code, out, errs)
	}
	return commands[0], commands[1]
}

func (d drill) runPrinted(command []string) {
	d.Helper()
	if code, out, errs := run(command...); code != 0 {
		d.Fatalf("%v: exit %d\n%s%s", command, code, out, errs)
	}
}

func TestFailoverAfterAnUnfinishedDrill(t *testing.T) {
	for name, isTwoWay := range map[string]bool{"one-way": false, "two-way": true} {
		t.Run(name, func(t *testing.T) {
			d := newDrill(t, isTwoWay)
			d.commit("b", "idle", "a.orders", 80)
			d.clusters["a"].Close()
			afterDrill, afterRealMove := d.expectRefusal()
			d.runPrinted(afterRealMove)
			d.expectOffsets("b", "on-a", "a.orders=40 orders=60")

			d.runPrinted(afterDrill)
			d.expectOffsets("b", "on-a", "a.orders=35 orders=50")
			d.expectOffsets("b", "idle", "a.orders=30 orders=50")

			// A second run continues the new move, and keeps production's progress.
			d.commit("b", "on-a", "a.orders", 70)
			d.runPrinted(afterDrill)
			d.expectOffsets("b", "on-a", "a.orders=70 orders=50")
		})
	}
}

func TestFailoverOfAllGroupsAfterADrillOfOne(t *testing.T) {
	for want, wasDrill := range map[string]bool{"a.orders=35 orders=50": true, "a.orders=40 orders=60": false} {
		t.Run(fmt.Sprint(wasDrill), func(t *testing.T) {
			d := newDrill(t, true, "--group", "on-a")
			afterDrill, command := d.expectRefusal()
			if wasDrill {
				command = afterDrill
			}
			d.runPrinted(command)
			d.expectOffsets("b", "on-a", want)
			d.expectOffsets("b", "idle", "a.orders=30 orders=50")
		})
	}
}
