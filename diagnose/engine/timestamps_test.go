package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshot is of real clusters with a quota. The topics are over 8,000 records behind. In "shuffled", the waiting
// records are dated before the newest replicated one. In "future", one replicated record is dated 50 minutes ahead.
func TestEventTimeHidesNoBacklog(t *testing.T) {
	for _, topic := range []string{"shuffled", "future"} {
		s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/event-time-backlog.tar.gz")
		s.Scope.Topics = []string{topic}
		r, rechecks := Run(s, Options{})
		if r.Summary.Verdict != finding.VerdictUnknown || !strings.Contains(r.Summary.Text, "At its recent throughput") {
			t.Errorf("%s: %s: %s", topic, r.Summary.Verdict, r.Summary.Text)
		}
		if len(rechecks) != 1 || rechecks[0].AfterMs != lag.PickupMs {
			t.Errorf("%s: rechecks %+v", topic, rechecks)
		}
	}
}

func TestOffsetSyncFromTheFutureMovesNoClock(t *testing.T) {
	for _, hasHeartbeats := range []bool{true, false} {
		sim := busyFlow(mm2.V(3, 9, 1))
		first := keepBusy(sim, 1)
		s := keepBusy(sim, 1)
		for _, x := range []*snapshot.Snapshot{first, s} {
			x.Flows[0].LastHeartbeat = snapshot.AbsentFact[int64]()
			flows.EditFact(&x.Flows[0].Syncs, func(syncs *snapshot.OffsetSyncSummary) {
				syncs.LastRecordTime = first.TakenAt + 9*flows.Hour
			})
		}
		if hasHeartbeats {
			s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.TakenAt - 1000)
		} else {
			s.Previous = first // a new checkpoint shows the time
		}
		if ms := flow.NewModel(s).ClockCorrectionMs; ms != 0 {
			t.Errorf("heartbeats %v: the clock was moved by %d ms", hasHeartbeats, ms)
		}
		wantVerdict(t, fmt.Sprint("heartbeats ", hasHeartbeats), s, finding.VerdictHealthy)
	}
}

func TestOnlyTwoRecordsFromTheFutureMoveTheClock(t *testing.T) {
	s := keepBusy(busyFlow(mm2.V(3, 9, 1)), 1)
	f, future := &s.Flows[0], s.TakenAt+9*flows.Hour
	f.LastHeartbeat = snapshot.AbsentFact[int64]()
	flows.EditFact(&f.Syncs, func(syncs *snapshot.OffsetSyncSummary) { syncs.LastRecordTime = future })
	if m := flow.NewModel(s); m.ClockCorrectionMs != 0 || m.Flows[0].LastSyncTime() != 0 {
		t.Errorf("one record: the clock was moved by %d ms, last sync at %d", m.ClockCorrectionMs, m.Flows[0].LastSyncTime())
	}
	wantVerdict(t, "one record", s, finding.VerdictHealthy)

	flows.EditFact(&f.CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.LastRecordTime = future })
	if ms := flow.NewModel(s).ClockCorrectionMs; ms != 9*flows.Hour {
		t.Errorf("two records: the clock was moved by %d ms", ms)
	}
}

func TestCheckpointFromTheFutureIsNoSignOfWork(t *testing.T) {
	for leadMs, want := range map[int64]bool{0: true, 9 * flows.Hour: false} {
		s := workingFlow(t)
		c := &s.Flows[0].CheckpointSummary.OrZero().Newest[0]
		c.Time = s.TakenAt + leadMs
		row := flow.NewModel(s).Flows[0].ResolveGroupPartition(c.Group, "orders", c.Partition)
		if got := standing.ChainOf(row).Commit.IsCurrent; got != want {
			t.Errorf("%d ms ahead: progressing %v", leadMs, got)
		}
	}
}
