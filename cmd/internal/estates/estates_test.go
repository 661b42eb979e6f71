package estates

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

var (
	estates   = flag.Uint64("estates", 0, "how many estates TestMeasure plays")
	firstSeed = flag.Uint64("first", 1, "the seed of the first of them")
	shown     = flag.Uint("show", 3, "how many kinds of failure TestMeasure shrinks and prints")
	mixNumber = flag.Int("mix", 1, "the mix of estates that TestMeasure plays: 1, or 2 for those with a past")
	withLaws  = flag.Bool("laws", false, "whether TestMeasure also compares plain diagnose with diagnose --records")
	onlyCause = flag.String("cause", "", "the name of a cause that TestMeasure plants alone, in estates of the first mix")
	keptIn    = flag.String("keep", "", "a directory in which TestMeasure writes the failures of each estate, as SEED.txt")
)

const mostEstates = 100_000

// mixes draw the scenario of a seed.
var mixes = map[int]func(seed uint64) *flows.Scenario{1: flows.Draw, 2: flows.DrawWithPast}

// measure says which estates are played, and how.
type measure struct {
	draw           func(seed uint64) *flows.Scenario
	first, estates uint64
	looking
	followsFixes bool
}

func wholeMeasure(mix int, first, estates uint64) measure {
	return measure{draw: mixes[mix], first: first, estates: estates, looking: looking{isWanted: everyLook}, followsFixes: true}
}

func TestMain(m *testing.M) {
	pace.Configure()
	os.Exit(m.Run())
}

// TestMeasure prints the score, the kinds of failure, and a shrunk example of the first kinds. It only measures: a low score is no
// failure.
func TestMeasure(t *testing.T) {
	if *estates == 0 {
		t.Skip("-estates 1000 runs it")
	}
	if *estates > mostEstates {
		t.Fatalf("-estates is at most %d, since all results stay in memory", mostEstates)
	}
	if mixes[*mixNumber] == nil {
		t.Fatal("-mix is 1 or 2")
	}
	m := wholeMeasure(*mixNumber, *firstSeed, *estates)
	m.checksLaws = *withLaws
	if *onlyCause != "" {
		cause := flows.CauseNamed(*onlyCause)
		if cause == nil {
			t.Fatalf("no cause has the name %q", *onlyCause)
		}
		const seedsToFit = 20 // DrawWith goes on to the next seed, and must not reach that of another estate
		m.draw = func(seed uint64) *flows.Scenario { return flows.DrawWith(cause, seed*seedsToFit) }
	}
	results := m.playAll(t)
	kinds := failuresByKind(results)
	fmt.Printf("%s%s%s\n%s", scoreOf(results), describeAlerts(results), describeFit(results), listKinds(kinds))
	if *withLaws {
		fmt.Printf("\n%s", breachesOf(results))
	}
	if *keptIn != "" {
		if err := keepFailures(results, *keptIn); err != nil {
			t.Error(err)
		}
	}
	for _, kind := range kinds[:min(*shown, uint(len(kinds)))] {
		fmt.Printf("\n=== %s", kind[0].shrunk(t))
	}
}

func (m measure) playAll(t *testing.T) []result {
	t.Helper()
	first, n := m.first, m.estates
	results := make([]result, n)
	var players errgroup.Group
	players.SetLimit(2 * runtime.GOMAXPROCS(0))
	for i := range n {
		if i > 0 && i%100 == 0 {
			t.Logf("%d of %d estates have begun", i, n)
		}
		players.Go(func() error {
			own, err := os.MkdirTemp("", "") // the screens print it, and that of t.TempDir is far longer than a user's
			if err == nil {
				defer os.RemoveAll(own)
				results[i], err = m.play(m.draw(first+i), own, m.followsFixes)
			}
			if err != nil {
				return fmt.Errorf("seed %d: %w", first+i, err)
			}
			return nil
		})
	}
	if err := players.Wait(); err != nil {
		t.Fatal(err)
	}
	return results
}

// looking says at which views and moments an estate is diagnosed.
type looking struct {
	isWanted   func(view, moment) bool
	checksLaws bool
}

func everyLook(view, moment) bool { return true }

func play(s *flows.Scenario, dir string, isWanted func(view, moment) bool, followsFixes bool) (result, error) {
	return looking{isWanted: isWanted}.play(s, dir, followsFixes)
}

// play plays a scenario once with its cure for the wanted looks, and once more to follow its fixes.
func (how looking) play(s *flows.Scenario, dir string, followsFixes bool) (r result, err error) {
	outcome := s.Outcome()
	r.scenario = s
	r.looks, err = observe(s, outcome, dir, how)
	if begin, needsFix := healingStart(s, outcome); err == nil && followsFixes && needsFix {
		r.healing, err = heal(s, begin, dir)
	}
	if r.healing != nil && r.healing.leavesUnseenHarm {
		r.healing = nil
	}
	return r, err
}
