package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestGroupThatMayHaveJustResumedIsPending(t *testing.T) {
	s := workingFlow(t)
	setSourceOffset(s, "a", "orders", 205) // past an offset sync of 40 minutes ago
	r := wantVerdict(t, "one snapshot", s, finding.VerdictUnknown)
	fd := flows.FindingOf(r, "MM2D-207")
	if fd == nil || fd.Severity != finding.Info || r.Partitions[0].Status.State != finding.PartitionPending || !r.AwaitsOnlyCheckpoints() {
		t.Errorf("%+v, status %s", fd, r.Partitions[0].Status)
	}

	s.Previous = workingFlow(t)
	shiftClock(s.Previous, -5000)
	wantVerdict(t, "five seconds ago it was at its checkpoint", s, finding.VerdictHealthy)
}

// trickle replicates and consumes so few records that the duplicates stay within their limit.
func trickle(s *flows.Sim, minutes int) *snapshot.Snapshot { return runAtRate(s, minutes, 110) }

func TestFreshOffsetSyncsDoNotHideFrozenCheckpoints(t *testing.T) {
	for _, v := range []mm2.Version{mm2.V(3, 4, 1), mm2.V(3, 6, 2), mm2.V(3, 9, 1)} {
		s := busyFlow(v)
		wantVerdict(t, v.String()+" working", trickle(s, 5), finding.VerdictHealthy)
		s.NoEmit = true
		first := trickle(s, 4)
		if r := wantVerdict(t, v.String()+" frozen", first, finding.VerdictUnknown); !strings.Contains(r.Summary.Text, "is 4 min old") {
			t.Errorf("%s: %s", v, r.Summary.Text)
		}
		s.NoEmit = false
		wantVerdict(t, v.String()+" mended", trickle(s, 2), finding.VerdictHealthy)
	}
}

// After compaction, the task's store cannot be simulated, and a busy group is always below the newest offset sync.
func TestFrozenCheckpointShowsWithCompactedOffsetSyncs(t *testing.T) {
	s := busyFlow(mm2.V(3, 9, 1))
	s.Produce(s.Parts[0], 150, 0)
	s.Replicate(s.Parts[0], 150, false)
	isLate := func(snap *snapshot.Snapshot) bool {
		flows.EditFact(&snap.Flows[0].Syncs, func(syncs *snapshot.OffsetSyncSummary) { syncs.End += 1_000_000 })
		r, _ := Run(snap, Options{})
		return strings.Contains(r.Partitions[0].Note, "although it has consumed further")
	}
	if isLate(keepBusy(s, 5)) {
		t.Error("late while checkpoints are written")
	}
	s.NoEmit = true
	if !isLate(keepBusy(s, 8)) {
		t.Error("not late after eight minutes without a checkpoint")
	}
}

func TestStoppedOffsetSyncsAreNotHealthyWithinTheLimit(t *testing.T) {
	s := busyFlow(mm2.V(3, 9, 1))
	stopped := trickle(s, 2).Flows[0].Syncs
	s.NoEmit = true
	snap := trickle(s, 4)
	snap.Flows[0].Syncs = stopped
	if r := wantVerdict(t, "440 records without a sync", snap, finding.VerdictUnknown); !strings.Contains(r.Summary.Text, "newest offset sync") {
		t.Error(r.Summary.Text)
	}
}

// The task's producer has lost its connection, and the task still commits the offsets from its memory.
func TestAdvancingOffsetDoesNotHideFrozenCheckpoints(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/running/checkpoint-producer-silent.tar.gz")
	wantVerdict(t, "as captured", s, finding.VerdictUnknown)
	s.Previous = nil
	_, rechecks := Run(s, Options{WaitsForCheckpoints: true})
	if len(rechecks) == 0 || rechecks[len(rechecks)-1].AfterMs != 15_000 {
		t.Errorf("want a second snapshot after two intervals of 5 s and the margin, got %+v", rechecks)
	}

	s.Flows[0].Tasks, s.Flows[0].AssignedGroups = snapshot.Fact[[]snapshot.TaskStatus]{}, snapshot.Fact[snapshot.AssignedGroups]{}
	for i := range s.Clusters {
		s.Clusters[i].Quotas = snapshot.KnownFact([]snapshot.ClientQuota{{IsDefaultUser: true, ProducerByteRate: 1}})
	}
	if r := wantVerdict(t, "without the tasks", s, finding.VerdictUnknown); r.Summary.Suspect != "a quota on c010b: producer_byte_rate is 1" {
		t.Errorf("suspect: %q", r.Summary.Suspect)
	}
}

// Kafka 4.1.1 with default intervals. Compaction has removed every offset sync that the groups have passed.
func TestCompactionDoesNotHideFrozenCheckpoints(t *testing.T) {
	r, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/running/compacted-and-throttled.tar.gz"), Options{})
	isLate := map[string]bool{}
	for _, row := range r.Partitions {
		isLate[row.Group] = isLate[row.Group] || strings.Contains(row.Note, "although it has consumed further")
	}
	if !isLate["head"] || !isLate["lagging"] || isLate["idle"] {
		t.Errorf("late checkpoints: %v", isLate)
	}
}

// Kafka 4.1.1, healthy, with compacted offset syncs. The checkpoint of lagging advances, and idle would get 147 duplicates.
func TestCompactionAloneProvesNoFault(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/running/compacted-and-healthy.tar.gz")
	wantVerdict(t, "without a limit", s, finding.VerdictHealthy)
	s.Scope.MaxDuplicates = 1000
	r, _ := Run(s, Options{})
	if alarmsOf(r) != "MM2D-402" { // of the groups whose chains show that many
		t.Errorf("found %s", alarmsOf(r))
	}
	if g := outcomeOfGroup(t, r, "idle"); g.Code != 0 || !g.MayFitLimit || !strings.Contains(g.Text, "--records") {
		t.Errorf("%s %s", g.Group, g.Text)
	}
}
