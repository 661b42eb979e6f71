package search

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// simulateWithBatches adds producer ids, clean leader elections and unnoticed truncations to a simulation.
func simulateWithBatches(seed uint64) *simulation {
	g := newDraw(^seed)
	w := drawWriters(g)
	w.MissesTruncation = g.IntN(2) == 0
	w.Replicator = pick(g, []proof.Writer{proof.Anonymous, proof.Idempotent})
	w.Others = pick(g, []proof.Writer{proof.Anonymous, proof.Transactional, proof.Idempotent})
	s := simulate(seed, min(*largest, 6000), w)
	log := s.source.bounds
	// Nothing shows a lost tail once retention has deleted the start of the next epoch (docs/internals/proof.md, Limits).
	if w.MissesTruncation && s.Truncated && s.epochStarts[0] < log.Start {
		w.MissesTruncation = false
		s = simulate(seed, min(*largest, 6000), w)
		log = s.source.bounds
	}
	s.epochStarts = append(s.epochStarts, log.Start, g.between64(log.Start, log.End))
	s.epochStarts = slices.DeleteFunc(s.epochStarts, func(offset int64) bool { return offset < log.Start })
	slices.Sort(s.epochStarts)
	return s
}

// translateAll translates offsets together, as one run of a command does.
func (s *simulation) translateAll(t *testing.T, offsets []int64, known *ledger.Partition, widestRead int64) (found []*Proposal) {
	t.Helper()
	s.g = newDraw(0) // every run gets the same options
	l := s.locator(offsets, new(int64(math.MaxInt64)))
	l.options.Ledger, l.options.WidestRead, l.options.EpochStarts = known, widestRead, s.epochStarts
	for _, offset := range offsets {
		p, err := l.Propose(offset)
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, p)
	}
	if err := l.Certify(found...); err != nil {
		t.Fatal(err)
	}
	return found
}

// One run compares each partition as a stream of small windows. A second one, for other groups, has its condensed
// ledger. A third comes after the source's retention has deleted half of the log.
func TestLedgerInSimulation(t *testing.T) {
	t.Parallel()
	counts := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+*simulations/2; seed++ {
		s, known := simulateWithBatches(seed), &ledger.Partition{}
		offsets := s.offsets()
		for run, commits := range [][]int64{offsets[18:], {offsets[6], offsets[12], offsets[17]}, offsets[17:]} {
			if log := s.source.bounds; run == 2 {
				s.source.cut((log.Start + log.End) / 2)
				s.source.latest = nil
			}
			for i, p := range s.translateAll(t, commits, known, 1024) {
				fault, skips := s.truth.fault(commits[i], p.Translation, s.target.bounds)
				grade := p.Safe.Grade()
				if skips && fault != "" || strings.Contains(fault, "falsely exact") {
					t.Errorf("seed %d, run %d: %s; %+v", seed, run, fault, s.history)
				}
				names, _ := grade.Assumptions.MarshalText()
				for name, is := range map[string]bool{
					"offsets": true, "level " + string(grade.Level): true, "with a wrong bound or count": fault != "",
					"skipping": skips, "skipping under " + string(names): skips, "unread": p.Unread.Target > 0,
					"lowered without need": p.Obstacle != nil && !s.truth.maySkip(commits[i], p.Obstacle.Proposed),
				} {
					if is {
						counts[name]++
					}
				}
			}
			known.Condense(0)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%7d %s", counts[name], name)
	}
	for name, limit := range map[string]float64{"skipping": 0.02, "lowered without need": 0.015, "with a wrong bound or count": 0.001} {
		if share := float64(counts[name]) / float64(counts["offsets"]); share > limit && *simulations >= enoughForShares {
			t.Errorf("%.2f %% of the offsets are %s", 100*share, name)
		}
	}
}
