package follow

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

var (
	firstTrafficSeed = flag.Uint64("traffic.first", 0, "the first seed of the simulations with busy groups")
	trafficRuns      = flag.Uint64("traffic.runs", pace.Size[uint64](2, 60), "the number of seeds of the simulations with busy groups")
)

// Busy groups consume large records, while processes restart, offset syncs get lost and the read budget runs short.
func TestTraffic(t *testing.T) {
	forEachTrafficSeed(t, func(w *trafficFlow) { w.play(14) })
}

func forEachTrafficSeed(t *testing.T, run func(*trafficFlow)) {
	for n := range *trafficRuns {
		seed := *firstTrafficSeed + n
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newTrafficFlow(t, seed)
				defer func() { t.Log("\n", &w.log) }()
				run(w)
			})
		})
	}
}

func (w *trafficFlow) play(rounds int) {
	const roundsUntilBusy = 3
	for round := range rounds {
		if round >= roundsUntilBusy {
			w.drawEvent()
			w.drawEvent()
		}
		w.advance()
		w.judgeRound()
	}
}

func (w *trafficFlow) judgeRound() {
	before, saved := map[string][]int64{}, map[string]statefile.Entry{}
	for _, group := range trafficGroups {
		if before[group] = w.b.offsets(group); w.state != nil {
			saved[group] = w.stored(group)
		}
	}
	w.follower.config.FetchOptions.Budget = w.conditions.budget
	w.note("round: the logs end at %d and %d, replicated to %d, %v", w.home.end(), w.standby.end(), w.replicated, w.conditions)
	for _, g := range w.follower.after(6 * time.Second).Groups {
		e, after := w.stored(g.ID), w.b.offsets(g.ID)
		w.note("  %s at %v is %s; saved %d -> %d, %s %s, %d duplicates, %d unreplicated",
			g.ID, after, g.State, e.Offset, e.Target, e.Verdict, e.Level, e.MaxDuplicates, e.Unreplicated)
		if isWritten := !slices.Equal(after, before[g.ID]); isWritten || g.State.IsHealthy() {
			w.judgeSkips("the target offset", w.commits[g.ID], after[0], e.Level)
		}
		if e.Target < 0 {
			continue
		}
		w.judgeSkips("the saved offset", e.Offset, e.Target, e.Level)
		// An entry speaks only of the records that were replicated when it was made.
		if isNew := e.Offset != saved[g.ID].Offset || e.Target != saved[g.ID].Target; isNew {
			w.judgeDuplicates(fmt.Sprint("a saved offset, ", e.Verdict, " and ", e.Level), e.Offset, e.Target, e.MaxDuplicates+e.Unreplicated)
		}
	}
}

// judgeSkips lets an offset pass another producer's records only if it is declared as assumed.
func (w *trafficFlow) judgeSkips(what string, commit, resumeAt int64, level proof.Level) {
	stream := w.trueStream
	if level == proof.Assumed {
		stream.targetOnly = nil
	}
	if skipped := stream.skipped(commit, resumeAt); len(skipped) > 0 {
		w.t.Errorf("%s: %d -> %d (%s) skips %d records from %d", what, commit, resumeAt, level, len(skipped), skipped[0])
	}
}

func (w *trafficFlow) judgeDuplicates(what string, commit, resumeAt, claimed int64) {
	consumed := idsOf(w.home.records[:commit])
	duplicates := slices.DeleteFunc(w.standby.remainingFrom(resumeAt), func(r trueRecord) bool { return !consumed[r.id] })
	if int64(len(duplicates)) > claimed {
		w.t.Errorf("%s: %d -> %d causes %d duplicates, but claims at most %d", what, commit, resumeAt, len(duplicates), claimed)
	}
}
