package follow

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

var (
	firstWaitingSeed = flag.Uint64("waiting.first", 0, "the first seed of TestWaiting")
	waitingRuns      = flag.Uint64("waiting.runs", pace.Size[uint64](4, 100), "the number of seeds of TestWaiting")
)

// Between the rounds of follow, logs age, processes restart, and the group is drilled, rewound or deleted.
func TestWaiting(t *testing.T) {
	for n := range *waitingRuns {
		seed := *firstWaitingSeed + n
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				newWaitingPair(t, rand.New(rand.NewPCG(seed, 0))).play()
			})
		})
	}
}

// A known failure, which causes no gap: after two restarts of MirrorMaker 2, replicas are taken for target-only records.
func TestRestartsCanCauseAFalseHold(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newWaitingPair(t, rand.New(rand.NewPCG(50797, 0)))
		w.isDisturbed = true
		w.play()
		w.assertLogged("Offset 43 skips nothing")
	})
}

func (w *waitingPair) play() {
	for range 15 {
		w.judgeRound()
		for range 1 + w.random.IntN(3) {
			w.drawEvent()
		}
	}
	w.judgeRound()
}

func (w *waitingPair) judgeRound() {
	home, before := w.a.offsetsByTopic(), w.b.offsetsByTopic()
	state := w.runRound([]time.Duration{2 * time.Second, time.Minute, 2 * time.Hour}[w.random.IntN(3)])
	if state == "" { // for a moment, a group that has just committed on both clusters is taken to live on both
		state = w.runRound(time.Minute)
	}
	after := w.b.offsetsByTopic()
	w.note("round: home %v, standby %v, %s", home, after, state)
	if now := w.a.offsetsByTopic(); !maps.Equal(now, home) {
		w.fail("follow has written at home: %v", now)
	}
	for _, s := range w.streams {
		commit, isCommitted := home[s.home.topic]
		resumeAt := after[s.standby.topic]
		skipped := s.skipped(commit, resumeAt)
		switch {
		case len(skipped) == 0:
		case resumeAt != before[s.standby.topic]:
			w.fail("a write skips records: %s %v", s.standby.topic, skipped)
		case isCommitted && (state == "" || state.IsHealthy()):
			w.fail("a standby that is ahead is not reported: %s %v", s.standby.topic, skipped)
		}
	}
	w.judgeStoredDoubts()
	// A two-way pair may refuse an offset in the standby's own topic, since it is translated without offset syncs.
	if !w.isDisturbed && !w.isTwoWay && !slices.Contains([]State{StateExact, StateCompacted, StateInexact}, state) {
		w.fail("an undisturbed group is not followed: %s", state)
	}
}

// runRound returns the worst state that any flow reports.
func (w *waitingPair) runRound(after time.Duration) State {
	var worst GroupStatus
	w.now = w.now.Add(after)
	for _, f := range w.followers {
		report := f.SyncOnce(w.t.Context())
		must(w.t, report.Err)
		(&EventLog{Writer: &w.log, Verbose: true, NamesFlow: true}).WriteReport(report)
		for _, g := range report.Groups {
			worst.worsen(g.GroupStatus)
		}
	}
	return worst.State
}

func (w *waitingPair) judgeStoredDoubts() {
	if w.hasTargetOnly {
		return
	}
	for _, state := range w.saved {
		for _, l := range state.Ledgers {
			if len(l.TargetOnly)+len(l.Unexplained)+len(l.UnexplainedRanges) > 0 {
				w.fail("a false doubt is stored: %+v", l)
			}
		}
	}
}

func (w *waitingPair) note(format string, values ...any) {
	fmt.Fprintf(&w.log, "* "+format+"\n", values...)
}

func (w *waitingPair) fail(format string, values ...any) {
	w.t.Fatalf("%s\n%s", fmt.Sprintf(format, values...), &w.log)
}

func (s *testCluster) offsetsByTopic() map[string]int64 {
	offsets := map[string]int64{}
	fetched, _ := s.admin.FetchOffsets(s.t.Context(), "billing") // fails for a group that does not exist
	for _, o := range fetched.Sorted() {
		offsets[o.Topic] = o.At
	}
	return offsets
}
