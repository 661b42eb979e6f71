package follow

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

var (
	failedOver = snapshot.RecordedMoves{OnTarget: []string{"billing"}, FailedOver: []string{"billing"}}
	failedBack = snapshot.RecordedMoves{Returned: []string{"billing"}}
)

func (r *testFollower) record(moves snapshot.RecordedMoves) {
	r.config.AddMoves = func(s *snapshot.Snapshot) { s.Flows[0].Moves = &moves }
}

// recordStay says that billing has read partition 0 of the target below end, and has gone on at offset 150 on the source.
func (r *testFollower) recordStay(end int64, topicID string) {
	at := planner.GroupInPartition{Group: "billing", TopicPartition: kafka.TopicPartition{Topic: "a.orders"}}
	stay := planner.ConsumedRange{Range: proof.Range{End: end}, Log: statefile.LogVersion{TopicID: topicID}, NextTopic: "orders", NextOffset: 150}
	r.config.Selection.ConsumedOnTarget = func() planner.ConsumedRanges { return planner.ConsumedRanges{at: {stay}} }
}

// A failback has set billing before records that it has read on the target.
func TestRecordsReadOnTheTargetAreNotSkipped(t *testing.T) {
	const far = 2 * maxMarkerGap
	for name, tc := range map[string]struct {
		onTarget, readTo int64
		isRecreated      bool
		want             State
	}{
		"near":                {200, 200, false, StateExact},
		"too far to count":    {far, far, false, StateExact},
		"above what it read":  {201, 200, false, StateWouldSkipRecords},
		"in an earlier topic": {200, 200, true, StateWouldSkipRecords},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newTestFlow(t, 1)
				w.write(0, far)
				w.mirror(0, 300, 300+far)
				w.a.commitWith(0, "", "billing", 150)
				w.b.commitWith(0, "", "billing", tc.onTarget)
				f := w.follow(careful)
				f.record(failedBack)
				f.recordStay(tc.readTo, map[bool]string{false: f.target.topicID("a.orders"), true: "earlier"}[tc.isRecreated])
				f.expect(0, "billing", tc.want, tc.onTarget)
				w.a.commitWith(0, "", "billing", 160)
				f.expect(20, "billing", tc.want, tc.onTarget)
				if got := w.stored("billing").Target; got != 150 {
					t.Errorf("the state file has offset %d, want 150", got)
				}
				w.a.commitWith(0, "", "billing", tc.onTarget+20)
				f.expect(20, "billing", StateExact, tc.onTarget+10)
			})
		})
	}
}

// The target has 20 records from offset 290 that never reached the source. billing had read 15 of them when it failed over.
func TestLastCommitBeforeAFailoverIsNoSkip(t *testing.T) {
	alongReturnFlow := snapshot.RecordedMoves{Returned: []string{"billing"}, IsReturnFlow: true}
	for name, tc := range map[string]struct {
		commit   func(*testCluster)
		onTarget int64
		want     State
	}{
		"with a leader epoch":    {func(b *testCluster) { b.commitWith(0, "", "billing", 305) }, 305, StateInexact},
		"of members without one": {func(b *testCluster) { b.run(map[string]int64{"a.orders": -1})(); b.commit("billing", 305) }, 305, StateInexact},
		"of a tool":              {func(b *testCluster) { b.commit("billing", 305) }, 305, StateWouldSkipRecords},
		"beyond the log end":     {func(b *testCluster) { b.commitWith(0, "", "billing", 500) }, 500, StateWouldSkipRecords},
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
				tc.commit(w.b)
				w.a.commitWith(0, "", "billing", 350)
				f := w.follow(careful)
				f.record(alongReturnFlow)
				f.expect(0, "billing", tc.want, tc.onTarget)
				w.a.commitWith(0, "", "billing", 360)
				f.expect(20, "billing", tc.want, tc.onTarget)
				if tc.want == StateInexact {
					f.assertLogged("a.orders-0 stays at offset 305, which its consumers may have reached before they moved; only offsets up to 290 are")
					f.assertLogged("if its offsets were reset on either cluster since, a failover may skip records")
				}
				w.a.commitWith(0, "", "billing", 100) // a rewind: the group wants the records again
				f.expect(20, "billing", StateWouldSkipRecords, tc.onTarget)
			})
		})
	}
}

func TestMembersThatDiedWithTheSourceAreNoDrill(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		f.after(time.Hour)
		f.record(failedOver)
		defer w.a.run(map[string]int64{"orders": -1})()
		defer w.b.run(map[string]int64{"a.orders": 200})()
		if f.SyncOnce(endedContext(t)).Err == nil {
			t.Fatal("the round did not fail")
		}
		for _, wait := range []time.Duration{time.Hour, 45 * time.Second} {
			if r := f.after(wait); len(r.Groups) != 0 || r.GroupsOfTarget != 1 {
				t.Fatalf("after %v: %+v", wait, r.Groups)
			}
		}
		f.expect(30, "billing", StateRefused, 200, 190)
		f.assertLogged("this may be a drill")
	})
}

func endedContext(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

func TestFailbackEndsTheStayAtOnce(t *testing.T) {
	unconfirmed := failedBack
	unconfirmed.Unconfirmed = []snapshot.UnconfirmedMove{{Wave: "again", From: "b", To: "a", Groups: []string{"billing"}}}
	for name, tc := range map[string]struct {
		moves snapshot.RecordedMoves
		want  State
	}{
		"planned":            {failedBack, StateExact},
		"without the source": {unconfirmed, StateRefused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w, f := begin(t, careful)
				f.record(failedOver)
				w.b.commitWith(0, "", "billing", 200)
				f.after(20 * time.Second)

				w.a.commit("billing", 160) // before records that were left behind
				f.record(tc.moves)
				f.recordStay(200, f.target.topicID("a.orders"))
				f.expect(20, "billing", tc.want, 200, 190)
				if isKept := f.groups["billing"].hasFailedOver; isKept != (tc.want != StateExact) {
					t.Errorf("hasFailedOver is %t", isKept)
				}
			})
		})
	}
}

func TestLearnsOfRecordsLeftBehind(t *testing.T) {
	for name, isStateOnly := range map[string]bool{"follow": false, "watch": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				w := newTestFlow(t, 1)
				w.write(0, 350)
				w.mirror(0, 350, 650)
				w.a.commit("billing", 150)
				f := w.follow(careful)
				f.config.IsStateOnly = isStateOnly
				const explanation = "An earlier failover left them behind"
				if got := f.expect(0, "billing", StateRecordsMissing, 140).Groups[0].Reason; strings.Contains(got, explanation) {
					t.Errorf("without a history: %s", got)
				}

				left := loss.LeftRange{Source: proof.Range{Start: 300, End: 350}, TargetEnd: 290, Records: loss.Count{Min: 50, Max: 50}, IsLocated: true}
				ranges := []snapshot.LeftRange{{Topic: "orders", LeftRange: left, IsSaved: true, StaysBehind: true}}
				f.record(snapshot.RecordedMoves{LeftBehind: []snapshot.LeftBehind{{Wave: "failover", From: "a", To: "b", Ranges: ranges}}})
				f.expect(60, "billing", StateRecordsMissing, 140)
				f.assertLogged("a.orders-0 lacks 50 unconsumed records, which a failover would lose. " + explanation)
			})
		})
	}
}
