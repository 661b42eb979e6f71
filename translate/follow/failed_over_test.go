package follow

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// beginMoved follows billing until its consumers have moved to the target without a record, and have stopped there.
func beginMoved(t *testing.T) (*testFlow, *testFollower) {
	w, f := begin(t, rewinding)
	w.b.commitWith(0, "", "billing", 200)
	f.expect(2, "billing", StateInUseOnTarget, 200, 190)
	f.expect(20, "billing", StateFailedOver, 200, 190)
	return w, f
}

func (r *testFollower) declareHomeOnSource() { declaredOn("a")(&Config{InitialSnapshot: &r.base}) }

func TestOldGroupDoesNotMoveProduction(t *testing.T) {
	for name, change := range map[string]func(*testFlow){
		"reset to the end":   func(w *testFlow) { w.a.commit("billing", 300, 300) },
		"reset to the start": func(w *testFlow) { w.a.commit("billing", 10, 10) },
		"forgotten consumer": func(w *testFlow) { w.a.commitWith(0, "", "billing", 300) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w, f := beginMoved(t)
				beforeTheChange := w.state
				change(w)
				f.expect(20, "billing", StateFailedOver, 200, 190)
				w.follow(rewinding).expect(20, "billing", StateFailedOver, 200, 190)
				w.state = beforeTheChange
				w.follow(rewinding).expect(20, "billing", StateFailedOver, 200, 190)
			})
		})
	}
}

func TestResetOfTheOldGroupIsNotCopiedWithoutAStateFile(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 2)
		w.a.commitWith(0, "", "billing", 150, 200)
		w.b.commitWith(0, "", "billing", 200, 190)
		f := w.follow(careful)
		f.expect(20, "billing", StateWouldSkipRecords, 200, 190)
		w.a.commit("billing", 300)
		f.expect(20, "billing", StateFailedOver, 200, 190)
	})
}

func TestResetBeforeTheFirstRoundIsNotCopied(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 300)
		w.b.commitWith(0, "", "billing", 200)
		w.follow(careful).expect(0, "billing", StateFailedOver, 200)
	})
}

func TestResetIsNotCopiedToMembersThatHaveNotCommitted(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.b.run(map[string]int64{"a.orders": -1})()
		f.expect(20, "billing", StateExact, 140, 190)
		w.a.commit("billing", 300)
		f.expect(20, "billing", StateFailedOver, 140, 190)
	})
}

func TestRewoundDrillIsFollowedOnceConsumersRunOnTheSource(t *testing.T) {
	for name, consume := range map[string]func(*testFlow){
		"with a leader epoch": func(w *testFlow) { w.a.commitWith(0, "", "billing", 160) },
		"as members without one": func(w *testFlow) {
			w.a.commit("billing", 160)
			w.a.run(map[string]int64{"orders": -1})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w, f := beginMoved(t)
				w.b.commit("billing", 140)
				w.a.commit("billing", 155)
				f.expect(20, "billing", StateFailedOver, 140, 190)
				consume(w)
				f.expect(20, "billing", StateExact, 150, 190)
			})
		})
	}
}

func TestDeclaredHomeNeedsAnotherSignOfAReturn(t *testing.T) {
	t.Run("consumers on the source", func(t *testing.T) {
		t.Parallel()
		fakekafka.Bubble(t, func(t *testing.T) {
			w, f := beginMoved(t)
			f.declareHomeOnSource()
			f.expect(20, "billing", StateFailedOver, 200, 190)
			w.a.commit("billing", 280)
			f.expect(20, "billing", StateFailedOver, 200, 190)
			w.a.commitWith(0, "", "billing", 290)
			f.expect(20, "billing", StateExact, 280, 190)
		})
	})
	t.Run("a rewound target", func(t *testing.T) {
		t.Parallel()
		fakekafka.Bubble(t, func(t *testing.T) {
			w, _ := beginMoved(t)
			w.b.commit("billing", 140)
			w.a.commit("billing", 280)
			f := w.follow(careful)
			f.declareHomeOnSource()
			f.expect(20, "billing", StateExact, 270, 190)
		})
	})
}

func TestEarlierDrillDoesNotExplainAReset(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := beginMoved(t)
		f.config.AddMoves = func(s *snapshot.Snapshot) {
			s.Flows[0].Drills = snapshot.RecordedDrills{{Wave: "drill", Standby: "b", Groups: []string{"billing"}, HasEnded: true}}
		}
		w.b.commit("billing", 210) // as consumers without a leader epoch leave it
		f.expect(20, "billing", StateFailedOver, 210, 190)
		w.a.commit("billing", 300)
		f.expect(20, "billing", StateFailedOver, 210, 190)
	})
}

func TestGroupThatExpiresAfterADrillIsWrittenAgain(t *testing.T) {
	ended := snapshot.RecordedDrills{{Wave: "drill", Standby: "b", Groups: []string{"billing"}, HasEnded: true}}
	for name, tc := range map[string]struct {
		drills   snapshot.RecordedDrills
		onTarget int64
		want     State
		offsets  []int64
	}{
		"after a drill":                      {ended, 140, StateExact, []int64{140, 190}},
		"without a drill":                    {nil, 140, StateFailedOver, nil},
		"with progress since, without epoch": {ended, 200, StateFailedOver, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w, _ := begin(t, careful)
				w.b.run(map[string]int64{"a.orders": -1})()
				w.b.commit("billing", tc.onTarget)
				restarted := w.follow(careful)
				restarted.config.AddMoves = func(s *snapshot.Snapshot) { s.Flows[0].Drills = tc.drills }
				restarted.after(time.Second)
				w.b.deleteGroup()
				restarted.expect(20, "billing", tc.want, tc.offsets...)
			})
		})
	}
}

// The target has 20 records that never reached the source, and the group had read 15 of them before it was failed over.
// The log may have been truncated since, so neither its commit there nor a recorded move shows what it has read.
func TestCommitOnTheTargetAloneDoesNotPassRecords(t *testing.T) {
	for name, tc := range map[string]struct {
		moves *snapshot.RecordedMoves
		want  State
	}{
		"recorded":     {&snapshot.RecordedMoves{Returned: []string{"billing"}}, StateWouldSkipRecords},
		"not recorded": {nil, StateWouldSkipRecords},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newTestFlow(t, 1)
				other := *w.b
				other.dial()
				other.produce(records(w.b.topic, 0, 1000, 1020)...)
				w.write(0, 100)
				w.mirror(0, 300, 400)
				w.b.commitWith(0, "", "billing", 305)
				w.a.commitWith(0, "", "billing", 350)
				f := w.follow(careful)
				f.config.AddMoves = func(s *snapshot.Snapshot) { s.Flows[0].Moves = tc.moves }
				f.expect(0, "billing", tc.want, 305)
				f.expect(90, "billing", tc.want, 305)
			})
		})
	}
}
