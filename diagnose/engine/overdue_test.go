package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func keepBusy(s *flows.Sim, minutes int) *snapshot.Snapshot { return runAtRate(s, minutes, 2000) }

// runAtRate produces, replicates and consumes perMinute records each minute, then takes a snapshot.
func runAtRate(s *flows.Sim, minutes, perMinute int) *snapshot.Snapshot {
	for range minutes {
		s.Produce(s.Parts[0], perMinute, 0)
		s.Replicate(s.Parts[0], perMinute, false)
		s.Groups["billing"].At[0] += perMinute
		s.Tick(flows.Minute)
	}
	return s.Collect(func() {})
}

func busyFlow(v mm2.Version) *flows.Sim {
	s := flows.NewSim(v, 1, 0, []string{"billing"})
	s.Run()
	keepBusy(s, 20)
	return s
}

func wantVerdict(t *testing.T, when string, s *snapshot.Snapshot, want finding.Verdict) *finding.Report {
	t.Helper()
	r, _ := Run(s, Options{})
	if r.Summary.Verdict != want {
		t.Fatalf("%s: %s, want %s: %s", when, r.Summary.Verdict, want, r.Summary.Text)
	}
	return r
}

// Checkpoints and heartbeats continue while the group offset sync job has stopped.
func TestFreshCheckpointsDoNotHideStoppedOffsetSync(t *testing.T) {
	for _, v := range []mm2.Version{mm2.V(2, 8, 2), mm2.V(3, 9, 1)} {
		t.Run(v.String(), func(t *testing.T) {
			s := busyFlow(v)
			s.NoSync = true
			if v.AtLeast(3, 4, 1) {
				wantVerdict(t, "one pass is due", keepBusy(s, 1), finding.VerdictHealthy)
			}
			first := keepBusy(s, 10)
			if r, _ := Run(first, Options{}); !r.IsInconclusive() || r.Summary.Verdict == finding.VerdictHealthy {
				t.Errorf("ten passes are due: %s, incomplete %v", r.Summary.Verdict, r.IsInconclusive())
			}
			second := keepBusy(s, 3)
			second.Previous = first
			if r := wantVerdict(t, "two looks", second, finding.VerdictBroken); r.Findings[0].Code != 304 {
				t.Errorf("first finding %v, want 304", r.Findings[0].Code)
			}
		})
	}
}

func TestDuplicatesAreNotPendingWithOffsetSyncDisabled(t *testing.T) {
	for otherWriter, want := range map[bool]finding.FailoverOutcome{false: finding.OutcomeDuplicates, true: finding.OutcomePending} {
		s := busyFlow(mm2.V(3, 9, 1))
		s.Props += "a->b.sync.group.offsets.enabled = false\n"
		s.NoSync = true
		first := keepBusy(s, 3)
		s.NoSync = !otherWriter
		keepBusy(s, 1)
		s.NoSync = true
		second := keepBusy(s, 2)
		second.Previous = first
		if r, _ := Run(second, Options{}); r.Summary.Outcome != want {
			t.Errorf("another writer %v: %s, want %s: %s", otherWriter, r.Summary.Outcome, want, r.Summary.Text)
		}
	}
}

func TestJustStoppedFlowIsUnknown(t *testing.T) {
	s := busyFlow(mm2.V(3, 9, 1))
	s.Halted = s.Now
	s.Produce(s.Parts[0], 500, 0)
	s.Tick(2000)
	wantVerdict(t, "500 records wait, one heartbeat is missing", s.Collect(func() {}), finding.VerdictUnknown)
}

func TestUnavailableCoordinatorIsErrorOnlyIfPersistent(t *testing.T) {
	s := flows.NewSmall(t, mm2.V(3, 9, 1))
	loading := &snapshot.UnknownReason{Code: snapshot.ReasonNoCoordinator, Cluster: "b", Why: "COORDINATOR_LOAD_IN_PROGRESS"}
	for _, tc := range []struct {
		apart int64
		want  finding.Verdict
	}{{2000, finding.VerdictUnknown}, {flows.Minute, finding.VerdictBroken}} {
		for _, look := range []flows.Small{s.AddPrevious(tc.apart), s} {
			look.Group(1, func(g *snapshot.Group) { g.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](loading) })
		}
		r := wantVerdict(t, "looks "+finding.FormatAge(tc.apart)+" apart", s.Snapshot, tc.want)
		if proved := r.MaxSeverity() == finding.Error; r.Findings[0].Code != 607 || proved != (tc.want == finding.VerdictBroken) {
			t.Errorf("%s: first finding %v, worst %v", tc.want, r.Findings[0].Code, r.MaxSeverity())
		}
	}
}

func TestHeartbeatsDoNotProveReplication(t *testing.T) {
	s := busyFlow(mm2.V(3, 9, 1))
	for range 10 {
		s.Tick(flows.Minute)
	}
	s.Produce(s.Parts[0], 500, 0)
	wantVerdict(t, "500 records wait, the newest offset sync is old", s.Collect(func() {}), finding.VerdictUnknown)
}

func TestOffsetBeyondSourceLogEndIsUnknown(t *testing.T) {
	s := flows.Small{Snapshot: keepBusy(busyFlow(mm2.V(3, 9, 1)), 0)}
	wantVerdict(t, "at the end", s.Snapshot, finding.VerdictHealthy)
	s.Commit(0, func(c *snapshot.CommittedOffset) { c.Offset += 10 })
	wantVerdict(t, "ten beyond the end", s.Snapshot, finding.VerdictUnknown)
}
