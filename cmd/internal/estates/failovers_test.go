package estates

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"golang.org/x/sync/errgroup"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

var failovers = flag.Uint64("failovers", 0, "how many estates TestMeasureFailovers plays")

// TestMeasureFailovers prints the table of the moves, and the first seeds of each flaw. For one estate, it prints all screens.
func TestMeasureFailovers(t *testing.T) {
	if *failovers == 0 {
		t.Skip("-failovers 2000 runs it")
	}
	moves := endAll(t, drawEndings(*firstSeed, *failovers))
	fmt.Print(tableOf(moves))
	byFlaw := map[flaw][]move{}
	for _, m := range moves {
		for _, f := range m.flaws() {
			byFlaw[f] = append(byFlaw[f], m)
		}
	}
	for _, f := range slices.Sorted(maps.Keys(byFlaw)) {
		fmt.Printf("%4d  %s; seeds", len(byFlaw[f]), f)
		for _, m := range byFlaw[f][:min(len(byFlaw[f]), 30)] {
			fmt.Print(" ", m.scenario.Seed)
		}
		fmt.Println()
	}
	for _, m := range moves {
		if len(moves) == 1 || len(m.flaws()) > 0 && *shown > 0 {
			fmt.Printf("\n=== %s", m)
			*shown -= min(*shown, 1)
		}
	}
}

// bestMoves are the best that the product has reached, by the number of estates from seed 1 on. Raise them when it does better.
var bestMoves = map[uint64]moveCounts{
	40:  {promised: 24, done: 34, byCommands: [4]int{1: 30}},
	300: {promised: 155, done: 278, byCommands: [4]int{1: 213}},
}

func TestEstatesFailOver(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes minutes under the race detector")
	}
	n := pace.Size[uint64](40, 300)
	var got moveCounts
	for _, m := range endAll(t, drawEndings(1, n)) {
		if got.add(m); len(m.flaws()) > 0 {
			t.Error(m)
		}
	}
	t.Logf("%d promised, %d done, %d with one command", got.promised, got.done, got.byCommands[1])
	if best := bestMoves[n]; got.promised < best.promised || got.done < best.done || got.byCommands[1] < best.byCommands[1] {
		t.Errorf("the moves have fallen from\n%+v to\n%+v", best, got)
	}
}

// TestRareEndings has the seeds beyond those of TestEstatesFailOver that show a rule of the failover.
func TestRareEndings(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes minutes under the race detector")
	}
	t.Parallel()
	cases := []struct {
		name               string
		seed               uint64
		commands, exitCode int
		says               string
	}{
		{"a lower checkpoint outdates MirrorMaker 2's commit", 468, 1, 0, "DONE"},
		{"the checkpoints of an old release are given up", 333, 1, 0, "--fallback earliest"},
		{"a group is above its checkpoint in a topic that is no longer replicated", 408, 2, 0, "warehouse refused (MM2D-704)"},
		{"only the source connector has a topic", 300201, 1, 0, "DONE"},
		{"MirrorMaker 2 commits a checkpoint during a planned apply", 224, 1, 0, "DONE"},
		{"it commits a wrong checkpoint of which the plan has warned", 100264, 3, 5, "booking refused (MM2D-710)"},
	}
	var endings []ending
	for _, c := range cases {
		endings = append(endings, drawEnding(c.seed))
	}
	for i, m := range endAll(t, endings) {
		c := cases[i]
		if len(m.flaws()) > 0 || len(m.commands) != c.commands || m.exitCode != c.exitCode || !strings.Contains(m.transcript, c.says) {
			t.Errorf("%s: want exit code %d after %d commands, and %q; got %s", c.name, c.exitCode, c.commands, c.says, m)
		}
	}
}

// With the source, diagnose sees that these offsets on the target are safe. Without it, nothing shows that, and the failover
// neither keeps nor lowers them unasked.
func TestKnownSecondCommands(t *testing.T) {
	pace.SkipUnlessLongRun(t)
	for offset, seed := range map[string]uint64{"of a test consumer": 100739, "at a checkpoint of 2.8.2, after an upgrade": 300256} {
		m := endAll(t, []ending{drawEnding(seed)})[0]
		if !slices.Equal(m.flaws(), []flaw{notDelivered}) || len(m.commands) != 2 || m.exitCode != 0 {
			t.Errorf("an offset %s: %s", offset, m)
		}
	}
}

func drawEndings(first, n uint64) (endings []ending) {
	for seed := first; seed < first+n; seed++ {
		endings = append(endings, drawEnding(seed))
	}
	return endings
}

func endAll(t *testing.T, endings []ending) []move {
	t.Helper()
	moves, dir := make([]move, len(endings)), t.TempDir()
	var players errgroup.Group
	players.SetLimit(12 * runtime.GOMAXPROCS(0)) // some only wait for a silent port
	for i, e := range endings {
		players.Go(func() error {
			own, err := os.MkdirTemp(dir, "")
			if err == nil {
				moves[i], err = end(e, own)
			}
			if err != nil {
				return fmt.Errorf("seed %d: %w", e.scenario.Seed, err)
			}
			return os.RemoveAll(own)
		})
	}
	if err := players.Wait(); err != nil {
		t.Fatal(err)
	}
	return moves
}

func (m move) String() string {
	text := fmt.Sprintf("%q\n%s\n%s\n", m.flaws(), m.ending, m.transcript)
	for _, group := range slices.Sorted(maps.Keys(m.after)) {
		l := m.after[group]
		text += fmt.Sprintf("%s: %d skipped (%d without a trace; %d before), %d more with latest, %d duplicates\n",
			group, l.Skipped, l.SkippedWithoutTrace, m.before[group].Skipped, l.SkippedWithLatest, l.Duplicates)
	}
	return text
}

// moveCounts counts moves.
type moveCounts struct {
	estates, promised, flawed int
	done                      int // ended with exit code 0
	// byCommands counts those by the number of commands; the last entry has three or more.
	byCommands [4]int
	// skipping counts the estates that ended with exit code 0 beside a skip, with a trace or without.
	skipping   int
	duplicates []int64 // of each group
}

func (t *moveCounts) add(m move) {
	count := func(n *int, applies bool) {
		if applies {
			*n++
		}
	}
	isDone := len(m.commands) > 0 && m.exitCode == 0
	t.estates++
	count(&t.promised, m.wasPromised)
	count(&t.flawed, len(m.flaws()) > 0)
	count(&t.done, isDone)
	count(&t.byCommands[min(len(m.commands), 3)], isDone)
	if !isDone {
		return
	}
	skips := false
	for group, landing := range m.after {
		t.duplicates, skips = append(t.duplicates, landing.Duplicates), skips || m.skippedBy(group) > 0
	}
	count(&t.skipping, skips)
}

func tableOf(moves []move) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "\testates\tpromised\texit 0\tin 1\tin 2\tin 3+\tbeside a skip\tflawed\tduplicates of a group: median\t90%\t")
	for row, trait := range (ending{scenario: moves[0].scenario}).traits() {
		var t moveCounts
		for _, m := range moves {
			if m.traits()[row].applies {
				t.add(m)
			}
		}
		if slices.Sort(t.duplicates); len(t.duplicates) > 0 {
			n := len(t.duplicates)
			fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t\n", trait.name, t.estates, t.promised, t.done,
				t.byCommands[1], t.byCommands[2], t.byCommands[3], t.skipping, t.flawed, t.duplicates[n/2], t.duplicates[n*9/10])
		}
	}
	table.Flush()
	return text.String()
}
