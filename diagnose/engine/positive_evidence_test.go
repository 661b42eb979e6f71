package engine

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These tests hold HEALTHY and pending to positive evidence.

// shiftClock changes the times of a snapshot that come from the clock of mm2doctor's host.
func shiftClock(s *snapshot.Snapshot, ms int64) {
	for ; s != nil; s = s.Previous {
		s.StartedAt, s.TakenAt = s.StartedAt+ms, s.TakenAt+ms
	}
}

// wantNothingPendingWhenAged lets six hours pass in which MirrorMaker 2 writes heartbeats and nothing else.
func wantNothingPendingWhenAged(t *testing.T, name string, s *snapshot.Snapshot) (wasPending bool) {
	t.Helper()
	before, _ := Run(s, Options{})
	aged := *s
	aged.Previous, aged.Flows = nil, slices.Clone(s.Flows)
	shiftClock(&aged, 6*60*flows.Minute)
	for i := range aged.Flows {
		aged.Flows[i].LastHeartbeat = snapshot.KnownFact(aged.TakenAt - 1000)
	}
	isPending := func(row finding.PartitionResult) bool { return row.Outcome == finding.OutcomePending }
	r, _ := Run(&aged, Options{})
	if i := slices.IndexFunc(r.Partitions, isPending); i >= 0 {
		t.Errorf("%s: still pending: %+v", name, r.Partitions[i].Resume)
	}
	return slices.ContainsFunc(before.Partitions, isPending)
}

func TestNothingIsPendingAfterSixHours(t *testing.T) {
	pending := 0
	check := func(name string, s *snapshot.Snapshot) {
		if !s.PastedInputs.IsOffline() && wantNothingPendingWhenAged(t, name, s) {
			pending++
		}
	}
	for _, f := range flows.SampleFixtures(t, 3) {
		check(f.Name, f.Snap)
	}
	for seed := range pace.Size[uint64](20, 100) {
		w := flows.NewWorld(seed)
		check(w.FaultNames(), w.Collect(func() {}))
	}
	if pending < pace.Size(2, 10) {
		t.Errorf("only %d snapshots had pending work", pending)
	}
}

func TestRequiredFactIsNeverAssumed(t *testing.T) {
	required := regexp.MustCompile(`^\.Clusters\[\d\]\.(Topics|Groups|Groups\[0\]\.Offsets|Topics\[\d+\]\.Partitions\[0\]\.End)$`)
	s := workingFlow(t)
	wantVerdict(t, "all known", s, finding.VerdictHealthy)
	count := 0
	for _, fact := range factsIn(s) {
		if !required.MatchString(fact.path) {
			continue
		}
		count++
		undo := fact.makeUnknown()
		if r, _ := Run(s, Options{}); r.Summary.Verdict == finding.VerdictHealthy {
			t.Errorf("healthy without %s", fact.path)
		}
		undo()
	}
	if count != 8 {
		t.Errorf("%d required facts, want 4 on each cluster", count)
	}
}

// stallOnePartition returns two snapshots of a flow whose second partition has stood still for five minutes.
func stallOnePartition() *snapshot.Snapshot {
	s := flows.NewSim(mm2.V(3, 9, 1), 2, 0, []string{"billing"})
	s.Run()
	s.Produce(s.Parts[1], 300, 0)
	s.Replicate(s.Parts[1], 300, false)
	s.Groups["billing"].At[1] = 300
	keepBusy(s, 20)
	s.Produce(s.Parts[1], 500, 0)
	first := keepBusy(s, 4)
	second := keepBusy(s, 1)
	second.Previous = first
	return second
}

func TestStalledPartitionIsNotExcusedByOthers(t *testing.T) {
	r, _ := Run(stallOnePartition(), Options{MeasureLag: true})
	if r.Summary.Verdict == finding.VerdictHealthy || !r.HasStalledPartition() {
		t.Errorf("%s, stalled %v: %s", r.Summary.Verdict, r.HasStalledPartition(), r.Summary.Text)
	}
	for _, row := range r.Partitions {
		if isStalled := row.Resume.Stalled; isStalled != (row.Partition == 1) {
			t.Errorf("partition %d: stalled %v", row.Partition, isStalled)
		}
	}
}

func TestWrongHostClockChangesNoVerdict(t *testing.T) {
	busy := func() *snapshot.Snapshot {
		s := busyFlow(mm2.V(3, 9, 1))
		first := keepBusy(s, 1)
		second := keepBusy(s, 1)
		second.Previous = first
		return second
	}
	for name, take := range map[string]func() *snapshot.Snapshot{"busy": busy, "stalled": stallOnePartition} {
		right, _ := Run(take(), Options{})
		for _, minutes := range []int64{-10, 10} {
			s := take()
			shiftClock(s, minutes*flows.Minute)
			wantVerdict(t, name+" with the clock off by "+finding.FormatAge(10*flows.Minute), s, right.Summary.Verdict)
		}
	}
}

func TestTopicStoppedByFilterIsAFault(t *testing.T) {
	s := workingFlow(t)
	setLogEnd(s, 0, 900)
	flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
		flows.SetConfig(&c.Source, "topics.exclude", "orders")
		flows.SetConfig(&c.Checkpoint, "topics.exclude", "orders")
	})
	s.Flows[0].FileConfig = s.Flows[0].RunningConfig
	r := wantVerdict(t, "orders is excluded", s, finding.VerdictBroken)
	if fd := r.Findings[0]; fd.Code != codes.GroupTopicFilteredOut || !strings.Contains(fd.Cause, "topics.exclude") {
		t.Errorf("%v: %s", fd.Code, fd.Cause)
	}
	if got := r.Partitions[0].Resume.Missing; got == nil || got.Min != 690 {
		t.Errorf("missing %v, want at least 690", got)
	}
}

func TestStuckStageQuotesAnUncataloguedError(t *testing.T) {
	s := stallOnePartition()
	addLogErrors(s, snapshot.LogError{
		Level:      "WARN",
		Exception:  "com.example.QuarantineException",
		Text:       "the partition is quarantined",
		Count:      300,
		FirstSeen:  s.TakenAt - 4*flows.Minute,
		LastSeen:   s.TakenAt - 1000,
		LogEndTime: s.TakenAt,
	})
	r, _ := Run(s, Options{})
	fd := r.Findings[0]
	if !strings.Contains(fd.Log, "quarantined") || strings.Contains(fd.Fixes[0].Text, "Run diagnose again with that log") {
		t.Errorf("%v quotes %q, and advises %q", fd.Code, fd.Log, fd.Fixes[0].Text)
	}
}

func TestDeniedGroupMattersOnlyIfItIsChecked(t *testing.T) {
	for groups, want := range map[string]finding.Verdict{"billing": finding.VerdictHealthy, ".*": finding.VerdictUnknown} {
		s := workingFlow(t)
		flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeyGroups, groups)
		})
		s.Flows[0].FileConfig = s.Flows[0].RunningConfig
		denied := &snapshot.UnknownReason{Code: "denied", Cluster: "a", API: "OffsetFetch tenant", Why: "denied"}
		tenant := snapshot.Group{ID: "tenant", Offsets: snapshot.UnknownFact[[]snapshot.CommittedOffset](denied)}
		s.Clusters[0].Groups = snapshot.KnownFact(append(s.Clusters[0].Groups.OrZero(), tenant))
		wantVerdict(t, "groups = "+groups, s, want)
	}
}

func TestOpenTransactionOnTheTarget(t *testing.T) {
	// The newest offset sync, 200 -> 200, is 40 minutes old.
	for stable, want := range map[int64]finding.Verdict{150: finding.VerdictDegraded, 205: finding.VerdictHealthy} {
		s := workingFlow(t)
		s.Clusters[1].Topics.OrZero()[0].Partitions[0].LastStable = snapshot.KnownFact(stable)
		r := wantVerdict(t, fmt.Sprint("last stable offset ", stable), s, want)
		if want == finding.VerdictDegraded && !strings.Contains(r.Findings[0].Cause, "open in a.orders-0 on b for at least 40") {
			t.Error(r.Findings[0].Cause)
		}
	}
}

func TestExcludedConsumerIsNamedInTheVerdict(t *testing.T) {
	s := workingFlow(t)
	flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
		flows.SetConfig(&c.Checkpoint, mm2.KeyGroups, "billing")
	})
	s.Flows[0].FileConfig = s.Flows[0].RunningConfig
	groups := s.Clusters[0].Groups.OrZero()
	other := groups[0]
	other.ID = "reports"
	s.Clusters[0].Groups = snapshot.KnownFact(append(groups, other))
	r := wantVerdict(t, "reports is excluded", s, finding.VerdictHealthy)
	const exclusionNote = "MirrorMaker 2's filters exclude group reports, which mm2doctor did not check"
	if !strings.HasSuffix(r.Summary.Text, exclusionNote) {
		t.Error(r.Summary.Text)
	}
}

func TestOldRecordsAreNotOverdueWhileTheWorkerStarts(t *testing.T) {
	s := flows.JustStarted(t, 20_000)
	setLogEnd(s, 0, 2000)
	s.Clusters[0].Topics.OrZero()[0].Partitions[0].FirstRecordTime = snapshot.KnownFact(s.TakenAt - 60*flows.Minute)
	isOfSource := func(task snapshot.TaskStatus) bool { return task.Connector == "MirrorSourceConnector" }
	s.Flows[0].Tasks = snapshot.KnownFact(slices.DeleteFunc(s.Flows[0].Tasks.OrZero(), isOfSource))
	if r, _ := Run(s, Options{}); severityOfCode(r, codes.ReplicationStalled) > finding.Info {
		t.Errorf("%+v", r.Findings)
	}
}

// withStoredOffset returns workingFlow with the source connector's offset, stored half an hour ago at the log end.
func withStoredOffset(t *testing.T) *snapshot.Snapshot {
	s := workingFlow(t)
	stored := snapshot.ConnectorOffset{Topic: "orders", Offset: 209, Time: s.TakenAt - 30*flows.Minute}
	s.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{stored})
	return s
}

func TestOtherProducerOnTheTargetDoesNotHideAStall(t *testing.T) {
	s := withStoredOffset(t)
	wantVerdict(t, "caught up", s, finding.VerdictHealthy)
	setLogEnd(s, 0, 10_000)
	setLogEnd(s, 1, 10_000)
	wantVerdict(t, "both logs have grown, and MirrorMaker 2 is silent", s, finding.VerdictUnknown)
}

func TestHangingTransactionOnTheSource(t *testing.T) {
	for minutes, want := range map[int64]finding.Verdict{1: finding.VerdictHealthy, 25: finding.VerdictDegraded} {
		s := withStoredOffset(t)
		flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Source, "source.consumer.isolation.level", "read_committed")
		})
		s.Flows[0].FileConfig = s.Flows[0].RunningConfig
		setLogEnd(s, 0, 5000)
		s.Clusters[0].Topics.OrZero()[0].Partitions[0].LastStable = snapshot.KnownFact[int64](210)
		s.Flows[0].FirstUnreplicated = []snapshot.RecordTime{{Topic: "orders", Offset: 210, Time: s.TakenAt - minutes*flows.Minute}}
		r := wantVerdict(t, fmt.Sprint("open for ", minutes, " minutes"), s, want)
		if want == finding.VerdictDegraded && !strings.Contains(r.Findings[0].Consequence, "Up to 4,790 records") {
			t.Error(r.Findings[0].Consequence)
		}
		if r, _ = Run(s, Options{MeasureLag: true}); r.Lag[0].IsStalled != (want == finding.VerdictDegraded) {
			t.Errorf("open for %d minutes: %+v", minutes, r.Lag[0])
		}
	}
}

func TestWaitingRecordsDoNotRenewTheirDeadline(t *testing.T) {
	for name, c := range map[string]struct{ end, ageMinutes int64 }{"a few": {215, 29}, "dated in the future": {5000, -600}} {
		s := withStoredOffset(t)
		setLogEnd(s, 0, c.end)
		s.Flows[0].FirstUnreplicated = []snapshot.RecordTime{{Topic: "orders", Offset: 210, Time: s.TakenAt - c.ageMinutes*flows.Minute}}
		if r, _ := Run(s, Options{}); r.Summary.Verdict == finding.VerdictHealthy || r.Partitions[0].Outcome == finding.OutcomePending {
			t.Errorf("%s: %s, %s", name, r.Summary.Verdict, r.Partitions[0].Outcome)
		}
	}
}

func TestStandbyThatIsAheadMaySkip(t *testing.T) {
	s := workingFlow(t)
	for _, c := range s.Clusters {
		g := &c.Groups.OrZero()[0]
		g.State, g.Members = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.Member{{ClientID: "app"}})
	}
	s.Clusters[1].Groups.OrZero()[0].Offsets.OrZero()[0].Offset = 210
	r := wantVerdict(t, "at 50 on a, and at 210 on b", s, finding.VerdictDegraded)
	if skipped := r.Partitions[0].Resume.Skipped; skipped.IsZeroCount() || !r.IsInconclusive() {
		t.Errorf("skipped: %v", skipped)
	}
}

func TestOffsetAtTheLogStartIsNotSafeByItself(t *testing.T) {
	s := workingFlow(t)
	s.Clusters[1].Topics.OrZero()[0].Partitions[0].Start = snapshot.KnownFact[int64](150)
	s.Clusters[1].Groups.OrZero()[0].Offsets.OrZero()[0].Offset = 150
	if r, _ := Run(s, Options{}); r.Summary.Verdict == finding.VerdictHealthy {
		t.Errorf("the records from 50 to 149 are deleted on b: %s", r.Summary.Text)
	}
}
