package engine

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func recordsIn(s *snapshot.Snapshot) finding.RecordArrival {
	model := flow.NewModel(s)
	standing.SelectGroups(model)
	return outcome.RecordsOf(model.Flows[0], nil)
}

func findingsOf(r *finding.Report, code finding.Code) []finding.Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f finding.Finding) bool { return f.Code != code })
}

// plainWorld returns the first healthy scenario of a recent release that has all facts and no transactions.
func plainWorld(t *testing.T, onConnect bool) *flows.World {
	for seed := uint64(1); seed < 2000; seed++ {
		w := flows.NewWorld(seed)
		isPlain := len(w.Faults) == 0 && !w.Transactional() && !w.OmitOptionalFacts && w.Version.AtLeast(3, 7, 1) && w.LagMax == 100
		if !isPlain || w.OnConnect() != onConnect {
			continue
		}
		w.SnapshotHooks = append(w.SnapshotHooks, func(s *snapshot.Snapshot) {
			source := &s.Clusters[0]
			source.Acls = snapshot.AbsentFact[[]snapshot.Acl]()
			source.Topics = snapshot.KnownFact(append([]snapshot.Topic{{Name: flow.ConsumerOffsetsTopic}}, source.Topics.OrZero()...))
		})
		return w
	}
	t.Fatal("no such scenario")
	return nil
}

func withoutGroups(w *flows.World) *flows.World {
	w.SnapshotHooks = append(w.SnapshotHooks, func(s *snapshot.Snapshot) {
		for i := range s.Clusters {
			s.Clusters[i].Groups = snapshot.KnownFact([]snapshot.Group{})
		}
	})
	return w
}

func TestGapsAreNeverLargerThanTheTruth(t *testing.T) {
	for seed := uint64(1); seed <= pace.Size[uint64](300, 3000); seed++ {
		w := flows.NewWorld(seed)
		if missing := recordsIn(w.Collect(func() {})).Missing; missing != nil && (len(w.Faults) == 0 || missing.Min > w.NeverReplicated()) {
			t.Errorf("world %d (%s): %s are missing, but only %d never arrived", seed, w.FaultNames(), missing, w.NeverReplicated())
		}
	}
}

func TestRetentionOvertakesReplicationInWorlds(t *testing.T) {
	const lost = 50_000 // more than the markers of any scenario explain
	for _, seed := range healthySeeds() {
		for _, resumes := range []bool{true, false} {
			w := flows.NewWorld(seed)
			w.LoseToRetention(w.Parts[0], lost, resumes)
			s := w.Collect(func() {})
			r, _ := Run(s, Options{})
			gaps, missing := findingsOf(r, codes.RecordsDropped), recordsIn(s).Missing
			if len(gaps) != 1 || gaps[0].Severity != finding.Error || missing == nil || missing.Min > lost || *missing.Max < lost-100 {
				t.Errorf("world %d, resumes %v: %s are missing, findings %+v", seed, resumes, missing, gaps)
			}
		}
	}
}

func TestGapIsBrokenWithOrWithoutGroups(t *testing.T) {
	for name, w := range map[string]*flows.World{"groups have passed it": plainWorld(t, false), "no group": withoutGroups(plainWorld(t, true))} {
		w.LoseToRetention(w.Parts[0], 400, true)
		s := w.Collect(func() {})
		r, _ := Run(s, Options{})
		if r.Summary.Verdict != finding.VerdictBroken || r.Findings[0].Title != "Replication to b has lost 400 records" {
			t.Errorf("%s: %s, %+v", name, r.Summary.Verdict, r.Findings)
		}
		if slices.ContainsFunc(r.Partitions, func(p finding.PartitionResult) bool { return p.Status.Code == codes.RecordsDropped }) {
			t.Errorf("%s: the gap is held against a group", name)
		}
		s.Scope.Topics = []string{"orders"}
		if r, _ = Run(s, Options{}); len(findingsOf(r, codes.RecordsDropped)) != 1 {
			t.Errorf("%s, with --topic: %+v", name, r.Findings)
		}
	}
}

func TestGapAheadOfAGroupIsReportedOnce(t *testing.T) {
	w := plainWorld(t, false)
	w.AddFinalFault(&flows.RecordFaults[0])
	r, _ := Run(w.Collect(func() {}), Options{})
	if found := findingsOf(r, codes.RecordsDropped); len(found) != 1 || found[0].Kind == check.KindGap {
		t.Errorf("got %+v, want only the finding on the groups", found)
	}
}

func TestAcceptedGapDoesNotHideTheNext(t *testing.T) {
	for _, resumes := range []bool{true, false} {
		w := plainWorld(t, false)
		w.LoseToRetention(w.Parts[0], 400, true)
		r, _ := Run(w.Collect(func() {}), Options{})
		entry := regexp.MustCompile("`(ignore: .*)`").FindStringSubmatch(r.Findings[0].Fixes[0].Text)[1]
		settings, err := settingsfile.Parse(".mm2doctor.yaml", []byte(strings.Replace(entry, "before: ", "before:\n ", 1))) // as a screen wraps it
		if err != nil {
			t.Fatal(err)
		}
		accepting := Options{AcceptReason: suppress.SuppressionReasonFunc(suppress.Options{Settings: settings})}
		if r, _ = Run(w.Collect(func() {}), accepting); r.Summary.Verdict != finding.VerdictHealthy {
			t.Errorf("with %s: %s, %+v", entry, r.Summary.Verdict, r.Findings)
		}
		w.LoseToRetention(w.Parts[0], 150, resumes)
		r, _ = Run(w.Collect(func() {}), accepting)
		found := findingsOf(r, codes.RecordsDropped)
		if len(found) != 1 || !strings.Contains(found[0].Cause, "lacks 150 records") {
			t.Fatalf("resumes %v: got %+v, want the gap of 150 records", resumes, found)
		}
		if offersEntry := strings.Contains(found[0].Fixes[0].Text, "before:"); offersEntry != resumes {
			t.Errorf("resumes %v: the fix is %q", resumes, found[0].Fixes[0].Text)
		}
	}
}

func TestGapThatSettingsMayExplainIsNotCounted(t *testing.T) {
	withTransactions := func(s *snapshot.Snapshot) { s.Clusters[0].Acls = snapshot.Fact[[]snapshot.Acl]{} }
	compacted := func(s *snapshot.Snapshot) {
		s.Clusters[0].Topics.OrZero()[1].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "compact,delete"}})
	}
	for reason, c := range map[finding.NotCountedReason]struct {
		props  string
		change func(*snapshot.Snapshot)
	}{
		finding.MayBeFiltered:  {"a->b.transforms = drop\n", func(*snapshot.Snapshot) {}},
		finding.MayBeAborted:   {"a.consumer.isolation.level = read_committed\n", withTransactions},
		finding.MayBeCompacted: {"", compacted},
	} {
		w := withoutGroups(plainWorld(t, false))
		w.Props, w.SnapshotHooks = w.Props+c.props, append(w.SnapshotHooks, c.change)
		w.Produce(w.Parts[0], 300, 1) // a marker
		w.Advance(2 * 60_000)
		w.Produce(w.Parts[0], 300, 400)
		w.Advance(5 * 60_000)
		a := recordsIn(w.Collect(func() {}))
		want := finding.NotCounted{Reason: reason, Partitions: 1, Offsets: 401}
		if a.State != finding.ArrivalSeen || a.Missing != nil || !slices.Contains(a.NotCounted, want) {
			t.Errorf("%s: got %+v", reason, a)
		}
	}
}

// Connect's REST API does not say when a task started, so only a second snapshot proves the stall.
func TestStallWithoutGroupsIsBroken(t *testing.T) {
	for _, onConnect := range []bool{false, true} {
		w := withoutGroups(plainWorld(t, onConnect))
		w.AddFinalFault(&flows.RecordFaults[1])
		s := w.Collect(func() {})
		r, rechecks := Run(s, Options{})
		if onConnect {
			waitsLongEnough := func(request flow.RecheckRequest) bool { return request.AfterMs == 15_000 }
			if r.Summary.Verdict != finding.VerdictDegraded || !slices.ContainsFunc(rechecks, waitsLongEnough) {
				t.Errorf("one snapshot: %s, and rechecks %+v", r.Summary.Verdict, rechecks)
			}
			w.Advance(15_000)
			second := w.Collect(func() {})
			second.Previous = s
			r, _ = Run(second, Options{})
		}
		if r.Summary.Verdict != finding.VerdictBroken || r.Findings[0].Code != codes.ReplicationStalled {
			t.Errorf("on Connect %v: %s, %+v", onConnect, r.Summary.Verdict, r.Findings)
		}
		if a := recordsIn(w.Collect(func() {})); a.State != finding.ArrivalStalled || a.StalledPartitions != 1 || a.LagRecords.OrZero() < 200 {
			t.Errorf("on Connect %v: %+v", onConnect, a)
		}
	}
}

func TestStallWithoutTimestampsIsBrokenOnceItWasObserved(t *testing.T) {
	w := withoutGroups(plainWorld(t, true))
	w.AddFinalFault(&flows.RecordFaults[1])
	w.SnapshotHooks = append(w.SnapshotHooks, func(s *snapshot.Snapshot) { s.Flows[0].FirstUnreplicated = nil })
	first := w.Collect(func() {})
	for _, c := range []struct {
		waitMs int64
		want   int
	}{{20_000, 0}, {3 * 60_000, 1}} {
		w.Advance(c.waitMs)
		s := w.Collect(func() {})
		s.Previous = first
		r, _ := Run(s, Options{})
		if found := findingsOf(r, codes.ReplicationStalled); len(found) != c.want || r.Summary.Verdict == finding.VerdictHealthy {
			t.Errorf("after %d ms more: %s, %+v", c.waitMs, r.Summary.Verdict, found)
		}
	}
}

func TestTopicWithoutGroupsThatNeverArrivedIsBroken(t *testing.T) {
	w := withoutGroups(plainWorld(t, true))
	w.Advance(20 * 60_000)
	s := w.Collect(func() {})
	s.Clusters[1].Topics = snapshot.KnownFact([]snapshot.Topic{})
	r, _ := Run(s, Options{})
	if found := findingsOf(r, codes.TopicNotReplicated); len(found) != 1 || found[0].Severity != finding.Error {
		t.Errorf("got %+v", r.Findings)
	}
	if a := recordsIn(s); a.State != finding.ArrivalStalled {
		t.Errorf("got %+v", a)
	}
}
