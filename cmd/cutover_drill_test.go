package cmd

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cutovercmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// drill is a failover of on-a and idle from a to b, after which test consumers have read on b and production stays on a.
type drill struct {
	*twoFlows
	failover []string
}

func newDrillEstate(t *testing.T, isTwoWay bool) drill {
	d := drill{twoFlows: newTwoFlows(t)}
	if !isTwoWay {
		d.editConfig("b->a.enabled=true\n", "")
	}
	d.consumeAsMember(d.clusters["a"], "idle", "b.orders")
	d.failover = []string{"cutover", "run", "failover", "--flow", "a:b", "--source-lost", "--state", d.state, "--dir", d.history(),
		"--yes", "--no-wait", "--quiet-period", "40ms"}
	d.expect(0, "", "follow", "--dry-run", "--once", "--state-out", d.state)
	return d
}

func (d drill) editConfig(old, replacement string) {
	config, err := os.ReadFile(d.config)
	d.check(err)
	d.check(os.WriteFile(d.config, []byte(strings.Replace(string(config), old, replacement, 1)), 0o600))
}

func newDrill(t *testing.T, isTwoWay bool, selection ...string) drill {
	d := newDrillEstate(t, isTwoWay)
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
	commands := screens.Commands(errs)
	if code != 4 || !strings.Contains(errs, "other offsets for on-a") || len(commands) != 2 {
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
			afterDrill, _ := d.expectRefusal()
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

func TestConfirmedFailoverKeepsItsOffsets(t *testing.T) {
	d := newDrill(t, false)
	d.clusters["a"].Close()
	d.expect(4, "If that move was a drill", append(d.failover, "--allow-rewind")...) // a runbook's flag answers nothing
	_, afterRealMove := d.expectRefusal()
	d.runPrinted(afterRealMove)
	d.expect(0, "", d.failover...)
	d.expectOffsets("b", "on-a", "a.orders=40 orders=60")
}

func (d drill) wave(name string, flags ...string) []string {
	return append([]string{"cutover", "run", name, "--flow", "a:b", "--dir", d.history(), "--yes", "--no-wait", "--quiet-period", "40ms"}, flags...)
}

func TestUndeclaredDrillIsNotCarriedHome(t *testing.T) {
	d := newDrill(t, true)
	d.expect(4, "If that move was a drill", d.wave("failover", "--reverse")...)
	d.expect(0, "--drill --reverse --accept was-drill", "cutover", "status", "--dir", d.history(), "-o", "json")
	d.expect(2, "only records", d.wave("failover", "--accept", "real-move", "--dry-run")...)
	drillTheOtherWay := d.wave("test", "--drill")
	drillTheOtherWay[slices.Index(drillTheOtherWay, "a:b")] = "b:a"
	d.expect(4, "If that move was a drill", drillTheOtherWay...)
	d.expect(5, "MM2D-319", "follow", d.history(), "--yes", "--once", "--journal", d.journal)
	d.expectOffsets("a", "on-a", "b.orders=40 orders=45")

	d.expect(4, "add --accept was-drill", d.wave("failover", "--drill", "--reverse")...)
	d.expect(0, "has ended", d.wave("failover", "--drill", "--reverse", "--accept", "was-drill")...)
	d.expectOffsets("b", "on-a", "a.orders=35 orders=50")
	d.expect(0, `"group": "on-a",[^}]*"state": "on-source"`, "cutover", "status", "--dir", d.history(), "-o", "json")
}

// declareDrill leaves on-a with the offsets of a test consumer on b, and with new ones of production on a.
func (d drill) declareDrill(flags ...string) {
	d.expect(0, "--drill --reverse", d.wave("drill", append(flags, "--drill")...)...)
	d.expectOffsets("b", "on-a", "a.orders=30 orders=50")
	d.consumeAsMember(d.clusters["b"], "on-a", "a.orders")
	d.commit("b", "on-a", "orders", 60)
	d.commit("a", "on-a", "orders", 45)
}

func TestDrillLeavesTheEstateProtected(t *testing.T) {
	d := newDrillEstate(t, true)
	for _, cluster := range d.clusters {
		d.check(cluster.CreateTopic("invoices", 1, nil))
	}
	d.declareDrill()
	d.expectOffsets("b", "on-b", "a.orders=40 orders=40")
	follow := []string{"follow", d.history(), "--yes", "--once", "--journal", d.journal, "--state-out", d.state}
	d.expect(5, "MM2D-320", follow...)
	d.expect(4, "is in a drill", "translate", d.history(), "--flow", "b:a", "--group", "on-a", "--apply", "--yes", "--journal", d.journal+"2")
	d.expect(0, `"kind": "end-drill"`, "cutover", "status", "--dir", d.history(), "-o", "json")
	fakekafka.Produce(d, fakekafka.Client(d, d.clusters["b"].ListenAddrs()), &kgo.Record{Topic: "invoices"})

	d.expect(0, `invoices\s+\(up\s+to\s+1\)`, d.wave("drill", "--reverse")...)
	d.expectOffsets("a", "on-a", "b.orders=40 orders=45")
	d.expectOffsets("b", "on-a", "a.orders=35 orders=50")
	d.expect(4, "has ended its drill already", d.wave("drill", "--reverse")...)
	d.commit("a", "on-a", "orders", 48)
	d.expect(0, "", follow...)
	d.expectOffsets("b", "on-a", "a.orders=38 orders=50")
}

func TestFailoverEndsADrill(t *testing.T) {
	d := newDrillEstate(t, false)
	d.declareDrill("--source-lost", "--state", d.state, "--group", "on-a")
	d.saveState()
	d.clusters["a"].Close()
	fakekafka.Produce(d, fakekafka.Client(d, d.clusters["b"].ListenAddrs()), &kgo.Record{Topic: "orders"})
	d.expect(0, "received during it: orders", append(d.failover, "-o", "json")...)
	d.expectOffsets("b", "on-a", "a.orders=35 orders=50")
	d.expectOffsets("b", "idle", "a.orders=30 orders=50")

	d.commit("b", "on-a", "a.orders", 70)
	d.expect(4, "no drill to end", d.wave("drill", "--drill", "--reverse", "--source-lost", "--state", d.state)...)
	d.expectOffsets("b", "on-a", "a.orders=70 orders=50")
}

func TestDrillIsRefusedIfItCouldHarmProduction(t *testing.T) {
	d := newDrillEstate(t, true)
	d.editConfig("sync.group.offsets.enabled=false", "b->a.sync.group.offsets.enabled=true")
	d.check(d.clusters["a"].CreateTopic("on-a-counts-changelog", 1, nil))
	d.expect(4, `"id":"sync-towards-home".*"id":"test-output"`, d.wave("drill", "--drill", "--accept", "sync-towards-home", "-o", "json")...)
	d.expectOffsets("b", "on-a", "")
}

func TestFailoverBackNamesAMissingPlan(t *testing.T) {
	d := newDrillEstate(t, false)
	d.expect(0, "", d.failover...)
	d.check(os.Remove(filepath.Join(d.history(), "failover.1.plan.json")))
	d.expect(2, `failover.1.plan.json.*restore the file`, d.wave("failover", "--reverse", "--source-lost", "--dry-run")...)
}

func TestEndOfADrillGivesWayToAFailover(t *testing.T) {
	d := newDrillEstate(t, false)
	d.declareDrill()
	c := cutovercmd.NewRun(&term.Streams{In: &bytes.Buffer{}, Out: &bytes.Buffer{}, Err: &bytes.Buffer{}}, func(e cutover.Event) {
		if e.Kind == cutover.EventChecked {
			d.expect(0, "", d.failover...)
			d.commit("b", "on-a", "a.orders", 70)
		}
	})
	c.SilenceErrors, c.SilenceUsage = true, true
	c.SetArgs(append(d.wave("drill", "--reverse")[2:], d.config, "--yes", "--quiet-period", "40ms"))
	err := c.ExecuteContext(t.Context())
	if code := exit.CodeOf(err); code != exit.Refused {
		t.Errorf("exit %d: %v", code, err)
	}
	d.expectOffsets("b", "on-a", "a.orders=70 orders=50")
}

func TestFailoverKnowsTheRewindThatADrillHasSeen(t *testing.T) {
	d := newDrillEstate(t, false)
	time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second))) // the times are compared in whole seconds
	d.commit("a", "on-a", "orders", 20)
	d.expect(0, "", d.wave("drill", "--drill")...)
	d.expectOffsets("b", "on-a", "a.orders=10 orders=50")
	d.expect(0, "", d.failover...)
	d.expectOffsets("b", "on-a", "a.orders=0 orders=50")
	d.expectOffsets("b", "idle", "a.orders=30 orders=50")
}

func TestDrillEndsWithoutADeletedGroup(t *testing.T) {
	d := newDrillEstate(t, false)
	d.declareDrill()
	d.commit("b", "idle", "a.orders", 80)
	_, err := d.admins["a"].DeleteGroup(t.Context(), "on-a")
	d.check(err)
	d.expect(0, `no longer exist.*on-a`, d.wave("drill", "--reverse")...)
	d.expectOffsets("b", "idle", "a.orders=30 orders=50")
	d.expect(0, `"tasks": \[\]`, "cutover", "status", "--dir", d.history(), "-o", "json")
}

func TestRepeatedDrillClaimsNoWriteThatItDidNotMake(t *testing.T) {
	d := newDrillEstate(t, false)
	d.declareDrill("--group", "on-a")
	again := d.wave("drill", "--drill", "--group", "on-a")
	d.expect(0, `an earlier run set the offsets on "b" at [^;]+;\s+this\s+one\s+changes\s+none`, again...)
	d.expectOffsets("b", "on-a", "a.orders=40 orders=60")

	_, err := d.admins["b"].DeleteGroup(t.Context(), "on-a") // as when it has expired
	d.check(err)
	d.expect(0, `2 offsets written to "b" and read back`, again...)
	d.expectOffsets("b", "on-a", "a.orders=35 orders=50")
}
