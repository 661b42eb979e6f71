package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// pass is a range of source offsets that one run of the source task has appended to the target. A pass with isForeign stands
// for as many records of another producer.
type pass struct {
	from, to  int64
	isForeign bool
}

func replicated(from, to int64) pass { return pass{from: from, to: to} }

// replicatedIn returns a flow whose target holds the passes, with an offset sync for every 101st record of each. The group has
// committed commit on the source; its checkpoint and its offset on the target are onTarget.
func replicatedIn(t *testing.T, passes []pass, commit, onTarget int64, keepsAllSyncs bool) flows.Small {
	s := flows.NewSmall(t, mm2.V(4, 1, 1))
	s.Checkpoint(func(c *snapshot.Checkpoint) { c.Upstream, c.Downstream = commit, onTarget })
	summarizer := collect.NewOffsetSyncSummarizer("a", &s.Flows[0])
	if keepsAllSyncs {
		summarizer.KeepFullHistory()
	}
	var sourceEnd, targetEnd, count int64
	for _, p := range passes {
		for up := p.from; up < p.to && !p.isForeign; up += 101 {
			key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Upstream: up, Downstream: targetEnd + up - p.from})
			if err != nil {
				t.Fatal(err)
			}
			summarizer.Add(&kafka.Record{Offset: count, Timestamp: s.TakenAt - flows.Hour/2 + count, Key: key, Value: value})
			count++
		}
		sourceEnd, targetEnd = max(sourceEnd, p.to), targetEnd+p.to-p.from
	}
	s.Flows[0].Syncs = snapshot.KnownFact(summarizer.Result(0, count))
	for _, c := range s.Clusters { // no compaction and no transactions, so that a gap in the offset syncs means lost records
		c.Topics.ValueOr(nil)[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "delete"}})
	}
	flows.EditFact(&s.Clusters[0].Topics, func(ts *[]snapshot.Topic) { *ts = append(*ts, snapshot.Topic{Name: "__consumer_offsets"}) })
	s.Clusters[0].Acls = snapshot.AbsentFact[[]snapshot.Acl]()
	s.Log(0, func(p *snapshot.Partition) { p.End = snapshot.KnownFact(sourceEnd) })
	s.Log(1, func(p *snapshot.Partition) { p.End = snapshot.KnownFact(targetEnd) })
	s.Commit(0, func(c *snapshot.CommittedOffset) { c.Offset = commit })
	s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset = onTarget })
	return s
}

func diagnoseSmall(t *testing.T, s flows.Small) *finding.Report {
	t.Helper()
	r, _ := Run(s.Snapshot, Options{Command: "diagnose"})
	if len(r.Groups) != 1 {
		t.Fatalf("%d groups", len(r.Groups))
	}
	return r
}

func assertSkips(t *testing.T, r *finding.Report, skipped, cause string) *finding.Finding {
	t.Helper()
	if g := r.Groups[0]; g.Outcome != finding.OutcomeSkipsRecords || g.Skipped.String() != skipped {
		t.Errorf("outcome %s with %s skipped (%s), want skips with %s", g.Outcome, g.Skipped, g.Text, skipped)
	}
	fd := flows.FindingOf(r, "MM2D-404")
	if fd == nil || fd.Severity != finding.Error || !strings.Contains(fd.Cause, cause) {
		t.Fatalf("MM2D-404 is %+v, want an error with %q; found%s", fd, cause, flows.IndexSeverities(r))
	}
	return fd
}

func disablesGroupOffsetSync(fd *finding.Finding) bool {
	return slices.ContainsFunc(fd.Fixes, func(f finding.Fix) bool {
		return strings.HasPrefix(f.Text, "Replace group offset sync") && endsInFollow(f)
	})
}

func TestOffsetInASecondPassSkipsRecords(t *testing.T) {
	first := replicated(0, 200_000)
	for _, x := range []struct {
		name             string
		passes           []pass
		commit, onTarget int64
		// The counts from diagnose's summary of the offset syncs, and from all of them.
		skipped, fromAllSyncs, cause string
	}{
		{"not caught up", []pass{first, replicated(0, 2000)}, 150_100, 201_920,
			"1 to 49,900", "1 to 49,900", "went back from source offset 199980 to 0, and has not caught up"},
		{"past the commit, but not caught up", []pass{first, replicated(0, 160_000)}, 150_100, 350_087,
			"1 to 40,000", "1 to 40,000", "and has not caught up"},
		{"restarted during the second pass", []pass{first, replicated(0, 2000), replicated(1000, 3000)}, 150_100, 203_920,
			"1 to 49,980", "1 to 49,980", "went back from source offset 199980 to 0, and has not caught up"},
		{"abandoned", []pass{replicated(0, 50_000), replicated(0, 2548), replicated(50_000, 52_000)}, 30_000, 52_526,
			"1 to 22,525", "1 to 20,000", "went back from source offset 49995 to 0, and later jumped forward between"},
	} {
		for keepsAllSyncs, skipped := range map[bool]string{false: x.skipped, true: x.fromAllSyncs} {
			t.Run(x.name, func(t *testing.T) {
				r := diagnoseSmall(t, replicatedIn(t, x.passes, x.commit, x.onTarget, keepsAllSyncs))
				fd := assertSkips(t, r, skipped, x.cause)
				if !disablesGroupOffsetSync(fd) {
					t.Errorf("MirrorMaker 2 would undo the fixes: %+v", fd.Fixes)
				}
				if rewound := flows.FindingOf(r, "MM2D-106"); rewound != nil && strings.Contains(rewound.Cause, "none of the checked groups") {
					t.Errorf("MM2D-106 reassures: %s", rewound.Cause)
				}
			})
		}
	}
}

func TestCheckpointInASecondPassIsReportedBeforeItIsCommitted(t *testing.T) {
	s := replicatedIn(t, []pass{replicated(0, 200_000), replicated(0, 2000)}, 150_100, 201_920, false)
	s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset = 150_000 })
	assertSkips(t, diagnoseSmall(t, s), "1 to 49,900", "offset 201920 on b, which MirrorMaker 2 is about to commit, is past")

	s.SyncOff() // as the fix says
	r := diagnoseSmall(t, s)
	if off := flows.FindingOf(r, "MM2D-301"); off == nil || len(off.Fixes) != 1 || !strings.HasPrefix(off.Fixes[0].Text, "Keep group offset sync disabled") {
		t.Errorf("MM2D-301 must not undo the fix: %+v", off)
	}
	if !r.Groups[0].Skipped.IsZeroCount() || flows.FindingOf(r, "MM2D-404") != nil {
		t.Errorf("without group offset sync: %s;%s", r.Groups[0].Text, flows.IndexSeverities(r))
	}
}

func TestSecondPassThatSkipsNothing(t *testing.T) {
	for name, x := range map[string]struct {
		passes           []pass
		commit, onTarget int64
	}{
		"caught up":              {[]pass{replicated(0, 10_000), replicated(9000, 10_000)}, 9500, 10_405},
		"overtaken":              {[]pass{replicated(0, 10_000), replicated(9000, 12_000)}, 9500, 10_405},
		"everything is consumed": {[]pass{replicated(0, 10_000), replicated(0, 2000)}, 10_000, 11_920},
		"past the jump":          {[]pass{replicated(0, 50_000), replicated(0, 2548), replicated(50_000, 52_000)}, 51_950, 54_468},
	} {
		r := diagnoseSmall(t, replicatedIn(t, x.passes, x.commit, x.onTarget, false))
		if g := r.Groups[0]; !g.Skipped.IsZeroCount() || g.AssumesRepeats || flows.FindingOf(r, "MM2D-404") != nil {
			t.Errorf("%s: %s;%s", name, g.Text, flows.IndexSeverities(r))
		}
	}
}

// The records between the last offset sync and the restart may have been replicated or not.
func TestDoubtAboutASecondPassIsNotZeroSkipped(t *testing.T) {
	r := diagnoseSmall(t, replicatedIn(t, []pass{replicated(0, 200_000), replicated(0, 2000)}, 199_990, 201_920, false))
	g := r.Groups[0]
	if g.Outcome != finding.OutcomeUnknown || g.Skipped.String() != "up to 19" || !strings.Contains(g.Text, "may be past unconsumed") {
		t.Errorf("%s with %s skipped: %s", g.Outcome, g.Skipped, g.Text)
	}
}

// Long after the jump, the summary has no offset sync near it, and cannot tell which records were left out.
func TestOldJumpIsNotCalledAnUnfinishedPass(t *testing.T) {
	passes := []pass{replicated(0, 50_000), replicated(0, 2548), replicated(50_000, 2_000_000)}
	g := diagnoseSmall(t, replicatedIn(t, passes, 30_000, 50_001, false)).Groups[0]
	if g.Outcome != finding.OutcomeUnknown || !strings.Contains(g.Text, "may have jumped forward") {
		t.Errorf("%s with %s skipped: %s", g.Outcome, g.Skipped, g.Text)
	}
}

func TestJumpInASecondPassIsNoDataLossUnlessItPassesTheFirst(t *testing.T) {
	passes := []pass{replicated(0, 50_000), replicated(0, 2548), replicated(50_000, 52_000)}
	inFirstPass := func() *finding.Report {
		s := replicatedIn(t, passes, 30_000, 29_998, true)
		s.SyncOff()
		return diagnoseSmall(t, s)
	}
	r := inFirstPass()
	if g := r.Groups[0]; !g.Skipped.IsZeroCount() || g.Outcome == finding.OutcomeRecordsMissing ||
		flows.FindingOf(r, "MM2D-123") != nil {
		t.Errorf("in the first pass: %s;%s", g.Text, flows.IndexSeverities(r))
	}
	passes[2] = replicated(60_000, 62_000)
	r = inFirstPass()
	if g := r.Groups[0]; g.Outcome != finding.OutcomeRecordsMissing || flows.FindingOf(r, "MM2D-123") == nil {
		t.Errorf("past the first pass: %s;%s", g.Text, flows.IndexSeverities(r))
	}
}

func TestCommitBeyondTheSourceLogEndIsNotZeroSkipped(t *testing.T) {
	s := replicatedIn(t, []pass{replicated(0, 1500), replicated(1000, 1200)}, 1500, 1602, false)
	s.Log(0, func(p *snapshot.Partition) { p.End = snapshot.KnownFact[int64](1200) })
	if g := diagnoseSmall(t, s).Groups[0]; g.Outcome != finding.OutcomeUnknown || g.Skipped.IsZeroCount() {
		t.Errorf("%s with %s skipped: %s", g.Outcome, g.Skipped, g.Text)
	}
}

func TestSurplusOnTheTarget(t *testing.T) {
	passes := []pass{replicated(0, 1000), {to: 500, isForeign: true}, replicated(1000, 2000)}
	withSurplus := func(c *snapshot.RecordComparison) *finding.Report {
		s := replicatedIn(t, passes, 1950, 2410, false)
		if c != nil {
			c.Group, c.Topic, c.SourceOffset = "billing", "orders", 1950
			s.Flows[0].RecordComparisons = []snapshot.RecordComparison{*c}
		}
		return diagnoseSmall(t, s)
	}

	r := withSurplus(nil)
	mentionsRecords := func(n finding.NotChecked) bool { return strings.HasSuffix(n.Why, "use --records to find out") }
	if r.Summary.Verdict != finding.VerdictHealthy || !strings.Contains(r.Summary.Text, "0 skipped unless the target has other producers") ||
		!slices.ContainsFunc(r.NotChecked, mentionsRecords) {
		t.Errorf("without records: %s: %s; not checked: %+v", r.Summary.Verdict, r.Summary.Text, r.NotChecked)
	}

	r = withSurplus(&snapshot.RecordComparison{TargetOffset: new(int64(2450)), Exact: true, EvidenceLevel: "proved"})
	if r.Summary.Verdict != finding.VerdictHealthy || !strings.Contains(r.Summary.Text, "0 skipped, 40 duplicates") {
		t.Errorf("records show a repeat: %s: %s", r.Summary.Verdict, r.Summary.Text)
	}

	r = withSurplus(&snapshot.RecordComparison{TargetOffset: new(int64(1000)), EvidenceLevel: "proved",
		TargetOnly: &snapshot.TargetOnlyRecords{Highest: 1000, Beyond: 2450, MinSkipped: 1, MaxSkipped: 500}})
	assertSkips(t, r, "1 to 500", "offset 2410 on b is past target-only records: a.orders-0 has records from offset 1000 on")
	if steps := flows.FindingOf(r, "MM2D-404").Fixes[0].Steps; !strings.Contains(steps[len(steps)-2].Command, "--allow-rewind --max-duplicates 10000 --apply") {
		t.Errorf("translate would refuse to hold the group so far back: %s", steps[len(steps)-2].Command)
	}
}
