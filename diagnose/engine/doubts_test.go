package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var withForeignRecords = []pass{replicated(0, 1000), {to: 500, isForeign: true}, replicated(1000, 2000)}

func TestReportListsItsDoubts(t *testing.T) {
	for name, c := range map[string]struct {
		passes           []pass
		commit, onTarget int64
		want             finding.RecordDoubtKind
	}{
		"logs that balance":        {[]pass{replicated(0, 2000)}, 1950, 1920, finding.NoRecordDoubt},
		"before a surplus":         {withForeignRecords, 950, 910, finding.NoRecordDoubt},
		"past a surplus":           {withForeignRecords, 1950, 2410, finding.PassedSurplus},
		"past a restart":           {[]pass{replicated(0, 1000), replicated(500, 2000)}, 1950, 2415, finding.PassedRestart},
		"inside a gap with a loss": {[]pass{replicated(0, 1000), replicated(1050, 2000)}, 950, 910, finding.DecisiveDoubt},
	} {
		var got finding.RecordDoubtKind
		if doubts := diagnoseSmall(t, replicatedIn(t, c.passes, c.commit, c.onTarget, true)).Doubts; len(doubts) > 0 {
			got = doubts[0].Kind
		}
		if got != c.want {
			t.Errorf("%s: doubt %d, want %d", name, got, c.want)
		}
	}
}

func TestGroupThatHasRunOnTheTargetIsAskedAboutItsRecords(t *testing.T) {
	s := replicatedIn(t, withForeignRecords, 1950, 2410, false)
	s.Flows[0].DoubtReading = &snapshot.DoubtReading{}
	s.Flows[0].RecordComparisons = []snapshot.RecordComparison{{
		Group: "billing", Topic: "orders", SourceOffset: 1950, TargetOffset: new(int64(1000)), EvidenceLevel: "proved",
		TargetOnly: &snapshot.TargetOnlyRecords{Highest: 1000, Beyond: 2450, MinSkipped: 1, MaxSkipped: 500},
	}}
	wantVerdict(t, "it has never run there", s.Snapshot, finding.VerdictBroken)

	s.Clusters[1].Groups.OrZero()[0].ProtocolType = "consumer"
	asking := wantVerdict(t, "it has run there", s.Snapshot, finding.VerdictDegraded)
	fixes := flows.FindingOf(asking, "MM2D-404").Fixes
	const line = "`ignore: [{rules: [maybe-read-on-target], flow: a->b, group: billing, topic: orders, before: "
	if !asking.IsInconclusive() || !strings.Contains(fixes[0].Text, line) || len(fixes[1].OnlyIf) == 0 {
		t.Errorf("fixes: %+v", fixes)
	}

	accept := func(f *finding.Finding) string {
		if f.Slug == slugs.MaybeReadOnTarget {
			return "read-there"
		}
		return ""
	}
	if r, _ := Run(s.Snapshot, Options{AcceptReason: accept}); r.Summary.Verdict != finding.VerdictHealthy || r.IsInconclusive() {
		t.Errorf("answered: %s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}

func TestUnreadDoubtIsNamedWithItsReason(t *testing.T) {
	for stop, why := range map[snapshot.GapReadStop]string{
		snapshot.GapReadDenied: "that needs Read on the topics", snapshot.GapReadFailed: "a fetch has failed", "": "--records reads more, and for longer",
	} {
		s := replicatedIn(t, withForeignRecords, 1950, 2410, false)
		s.Flows[0].DoubtReading = &snapshot.DoubtReading{Stop: stop}
		got := wantVerdict(t, string(stop), s.Snapshot, finding.VerdictHealthy).Summary.Reservations
		if want := "records in doubt were not compared for billing (" + why + ")"; !slices.Contains(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestDeniedReadIsAskedForInPlaceOfRecords(t *testing.T) {
	for stop, wantsRead := range map[snapshot.GapReadStop]bool{snapshot.GapReadDenied: true, snapshot.GapReadOverLimit: false} {
		s := replicatedIn(t, withForeignRecords, 950, 910, false)
		s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset = 950 }) // as translate would set it
		s.Flows[0].DoubtReading = &snapshot.DoubtReading{Stop: stop}
		r := wantVerdict(t, string(stop), s.Snapshot, finding.VerdictUnknown)
		namesRecords := strings.Contains(r.Groups[0].Text, "--records") || slices.Contains(r.Summary.NotRead, "the records themselves (--records)")
		if r.Summary.NeedsRead != wantsRead || r.Summary.NeedsRecords == wantsRead || namesRecords == wantsRead {
			t.Errorf("%s: %+v; %s", stop, r.Summary, r.Groups[0].Text)
		}
	}
}
