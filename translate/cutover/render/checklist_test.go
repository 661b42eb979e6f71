package render

import (
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// printDryRun returns what a dry run prints for an event, on one line.
func printDryRun(e cutover.Event, m history.Move) string {
	var out strings.Builder
	m.From.Alias, m.To.Alias = "a", "b"
	e.Wave = &history.Wave{Moves: []*history.Move{&m}}
	(&Checklist{Out: &out, IsDryRun: true, Progress: func(string) {}}).Print(e)
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestDryRunGivesNoOrders(t *testing.T) {
	order := regexp.MustCompile(`YOU|\b(Stop|Start|End|Otherwise stop)\b`)
	for kind, want := range map[cutover.WaitKind]string{
		cutover.WaitProducers:       `plan producers The real run would wait for the producers on "a" to stop.`,
		cutover.WaitTransactions:    `plan producers The real run would wait for the open transactions on "a" to end`,
		cutover.WaitConsumers:       `plan consumers The real run would wait for the consumers on "a" to stop.`,
		cutover.WaitCommits:         `plan consumers The real run would wait for the commits on "a" to stop.`,
		cutover.WaitTargetConsumers: `plan consumers The real run would wait for the consumers on "b" to stop.`,
		cutover.WaitTargetRecords:   `plan replication The real run would wait until no more records arrive on "b"`,
	} {
		for _, m := range []history.Move{{}, {IsReverse: true}, {IsConsumersOnly: true}} {
			waits := []cutover.Wait{{Kind: kind, Names: []string{"billing"}}}
			got := printDryRun(cutover.Event{Kind: cutover.EventWaiting, Waits: waits}, m)
			if order.MatchString(got) || !strings.Contains(got, want) || !strings.HasSuffix(got, ": billing") {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	}
}

func TestDryRunLeavesFixesToTheRealRun(t *testing.T) {
	ready := &cutover.Readiness{Verdict: cutover.NotReady, Obstacles: []cutover.Obstacle{{}}}
	got := printDryRun(cutover.Event{Kind: cutover.EventBlocked, Readiness: ready}, history.Move{})
	if want := "The real run would ask for the fixes below. Obstacle 1"; !strings.Contains(got, want) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestDrillWithALossIsNotCalledAFailover(t *testing.T) {
	m := history.Move{Drill: &history.Drill{}, Unavoidable: []history.Obstacle{{Title: "Consumers would not get every record"}}}
	m.From.Lost = true
	got := printDryRun(cutover.Event{Kind: cutover.EventChecked}, m)
	if !strings.Contains(got, "the drill can go on; a real failover would have this loss") {
		t.Error(got)
	}
}
