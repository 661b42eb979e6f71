package planner_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func lookupWithoutSource(p planner.TranslationRequest) planner.TranslationResult {
	end := int64(900000)
	if p.To.Partition == 1 {
		end = 500
	}
	return planner.TranslationResult{Target: &search.Bounds{LastStable: end, End: end}, Reason: "the source is given up"}
}

// TestSourceLostWithUnknownRelease: the release that wrote the checkpoints is unknown once the source is lost. An offset that may skip
// records is refused until --mm2-version, --fallback earliest or --allow-skip decides.
func TestSourceLostWithUnknownRelease(t *testing.T) {
	release := func(v string) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) { s.MM2Version = v }
	}
	beyond := func(ago int64) func(*snapshot.Snapshot) { // payments has 896901 in orders-0; billing has an offset beyond the end of orders-1
		return checkpoints(func(c *snapshot.CheckpointSummary) {
			c.Newest[0].Downstream, c.Newest[0].Time = 501, c.Newest[1].Time-ago
		})
	}
	for _, c := range []struct {
		name    string
		release string
		change  func(*snapshot.Snapshot)
		options plan.Options
		to      int64 // -1: refused with 705
		skipped int64
		says    string
	}{
		{name: "nothing told", to: -1, skipped: 896901, says: "--mm2-version"},
		{name: "read all again", options: plan.Options{Fallback: "earliest"}, to: 0},
		{name: "take it", options: plan.Options{AllowSkip: true}, to: 896901, skipped: 896901},
		{name: "3.9.1", release: "3.9.1", to: 896901},
		{name: "3.4.0", release: "3.4.0", to: -1, skipped: 896901, says: "--fallback earliest"},
		{name: "3.4.0, read all again", release: "3.4.0", options: plan.Options{Fallback: "earliest"}, to: 0},
		{name: "3.9.1, and a number beside it that no such release writes", release: "3.9.1", change: beyond(0), to: -1, skipped: 896901, says: "--allow-skip"},
		{name: "3.9.1, and such a number of long ago", release: "3.9.1", change: beyond(3_600_000), to: 896901},
	} {
		if c.change == nil {
			c.change = func(*snapshot.Snapshot) {}
		}
		p := build(t, snapshotWith(c.change, sourceLost, release(c.release)), planner.Selection{SourceLost: true, Groups: []string{"payments"}, Options: c.options}, lookupWithoutSource)
		r := rowOf(t, p, "payments", 0)
		if c.to < 0 != (r.RefusalCode == 705) || c.to >= 0 && (r.TargetOffset == nil || *r.TargetOffset != c.to) {
			t.Errorf("%s: %+v", c.name, r)
		}
		if r.Skipped != c.skipped || (r.Unknown["skipped"] != "") != (c.skipped > 0) {
			t.Errorf("%s: skips %d, %v", c.name, r.Skipped, r.Unknown)
		}
		if g := groupOf(t, p, "payments"); !strings.Contains(g.Fix, c.says) {
			t.Errorf("%s: %s", c.name, g.Fix)
		}
		warned := len(p.Findings) > 0 && p.Findings[0].Slug == "may-skip" && p.Findings[0].Severity == finding.Warning
		if warned != c.options.AllowSkip {
			t.Errorf("%s: %+v", c.name, p.Findings)
		}
	}
	// --fallback earliest rewinds only MirrorMaker 2's own offset, not a consumer that has advanced beyond it.
	further := group(1, "payments", offsets(at("a.orders", 0, 896902)))
	p := build(t, snapshotWith(further, sourceLost, release("")), planner.Selection{SourceLost: true, Options: plan.Options{Fallback: "earliest"}}, lookupWithoutSource)
	if g := groupOf(t, p, "payments"); g.RefusalCode != 704 {
		t.Errorf("%+v", g)
	}
	// A snapshot with offset syncs identifies the release when nothing else does.
	p = build(t, snapshotWith(sourceLost, release("")), planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(release("3.9.1"))}, lookupWithoutSource)
	if len(p.Findings) != 0 {
		t.Errorf("%+v", p.Findings)
	}
}

// TestSourceLostUsesOffsetsOfOtherGroups: the translation of an earlier source offset, from any group, is a lower bound for a later one.
func TestSourceLostUsesOffsetsOfOtherGroups(t *testing.T) {
	const checkpointed = 1_700_000_000_000 - 101_000
	kept := func(change ...func(*statefile.Entry)) *statefile.State {
		x := statefile.Entry{Group: "other", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: "orders-on-b", Offset: 998000, Target: 898000, Verdict: "exact", Time: checkpointed - 1}
		for _, c := range change {
			c(&x)
		}
		return &statefile.State{Flow: "a->b", TargetID: "cluster-of-b", Positions: []statefile.Entry{x}}
	}
	for _, c := range []struct {
		name   string
		change func(*statefile.Entry)
		to     int64
		basis  string
		exact  bool
	}{
		{"below", func(*statefile.Entry) {}, 898000, "state", false},
		{"the very position", func(x *statefile.Entry) { x.Offset, x.Target = 998400, 898400 }, 898400, "state", true},
		{"above", func(x *statefile.Entry) { x.Offset = 998401 }, 896901, "checkpoint", false},
		{"younger than the position: the topic may have begun anew", func(x *statefile.Entry) { x.Time = checkpointed + 200_000 }, 896901, "checkpoint", false},
		{"of a copy before", func(x *statefile.Entry) { x.TargetTopicID = "before" }, 896901, "checkpoint", false},
		{"not proved", func(x *statefile.Entry) { x.Verdict = "ambiguous" }, 896901, "checkpoint", false},
		{"lower than the checkpoint", func(x *statefile.Entry) { x.Offset, x.Target = 100100, 100 }, 896901, "checkpoint", false},
	} {
		p := build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, State: kept(c.change), Groups: []string{"payments"}}, lookupWithoutSource)
		r := rowOf(t, p, "payments", 0)
		if r.TargetOffset == nil || *r.TargetOffset != c.to || string(r.Basis) != c.basis || strings.HasPrefix(string(r.Verdict), "exact") != c.exact {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
	// Offset syncs are used if they give a better bound.
	p := build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, State: kept(), Groups: []string{"payments"}}, func(p planner.TranslationRequest) planner.TranslationResult {
		a := lookupWithoutSource(p)
		if p.From.Partition == 0 {
			a.SyncBounds = &planner.SyncBounds{Low: 898300, High: 898500}
		}
		return a
	})
	if r := rowOf(t, p, "payments", 0); *r.TargetOffset != 898300 || r.Basis != "range" {
		t.Errorf("%+v", r)
	}
	// A newer snapshot with the same committed offset keeps the proved target offset.
	b := snapshotWith()
	b.TakenAt += 10
	p = build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, SavedSnapshot: b, State: kept(func(x *statefile.Entry) { x.Group, x.Offset, x.Target = "payments", 998400, 898400 })}, lookupWithoutSource)
	if r := rowOf(t, p, "payments", 0); *r.TargetOffset != 898400 || r.Basis != "state" || r.SourceOrigin != "bundle" {
		t.Errorf("%+v", r)
	}
}

func TestSourceLostUsesSyncsFromSnapshot(t *testing.T) {
	old := snapshotWith()
	old.TakenAt -= 1000
	now := snapshotWith(sourceLost)
	w := draftOf(t, now, planner.Selection{SourceLost: true, SavedSnapshot: old})
	var as []planner.TranslationResult
	for _, p := range w.OffsetsToTranslate() {
		as = append(as, lookupWithoutSource(p))
	}
	planner.NewSnapshotSyncs(old, now).FillMissingBounds(w.OffsetsToTranslate(), as)
	for i, p := range w.OffsetsToTranslate() {
		truth := p.Offset
		if p.From.Partition == 0 {
			truth -= 100000
		}
		if r := as[i].SyncBounds; r == nil || r.Low > truth || r.High < truth || r.SnapshotTime != old.TakenAt {
			t.Errorf("%+v: %+v %s", p, r, as[i].Reason)
		}
	}
	anew := snapshotWith(sourceLost, func(s *snapshot.Snapshot) {
		edit(&s.Clusters[1].Topics, func(ts *[]snapshot.Topic) {
			for i := range *ts {
				(*ts)[i].ID = "anew"
			}
		})
	})
	for i := range as {
		as[i].SyncBounds = nil
	}
	planner.NewSnapshotSyncs(old, anew).FillMissingBounds(w.OffsetsToTranslate(), as)
	for _, a := range as {
		if a.SyncBounds != nil || !strings.Contains(a.Reason, "was recreated") {
			t.Errorf("%+v", a)
		}
	}
}

func TestSourceLostRejectsUnrelatedSnapshot(t *testing.T) {
	for name, change := range map[string]func(*snapshot.Snapshot){
		"target cluster": func(s *snapshot.Snapshot) { s.Clusters[1].ID = snapshot.KnownFact("other") },
		"flow":           func(s *snapshot.Snapshot) { s.Flows[0].Source = "x" },
	} {
		p := build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(change)}, lookupWithoutSource)
		if g := groupOf(t, p, "payments"); g.RefusalCode != 703 {
			t.Errorf("%s: %+v", name, g)
		}
	}
	s := &statefile.State{Flow: "a->b", TargetID: "cluster-of-b", SourceID: "third"}
	if g := groupOf(t, build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(), State: s}, lookupWithoutSource), "payments"); g.RefusalCode != 703 {
		t.Errorf("%+v", g)
	}
}

func TestSourceLostIgnoresCheckpointOfDeletedTarget(t *testing.T) {
	for _, c := range []struct {
		name string
		sel  planner.Selection
		to   bool
	}{
		{"a state file of later knows another id", planner.Selection{State: &statefile.State{Flow: "a->b", Positions: []statefile.Entry{{Group: "x", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: "before", Target: -1, Time: 1_700_000_000_000}}}}, false},
		{"one of before the checkpoint says nothing", planner.Selection{State: &statefile.State{Flow: "a->b", Positions: []statefile.Entry{{Group: "x", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: "before", Target: -1, Time: 1}}}}, true},
		{"a captured snapshot of later", planner.Selection{SavedSnapshot: snapshotWith(func(s *snapshot.Snapshot) {
			edit(&s.Clusters[1].Topics, func(ts *[]snapshot.Topic) {
				for i := range *ts {
					(*ts)[i].ID = "before"
				}
			})
		})}, false},
	} {
		c.sel.SourceLost, c.sel.Groups = true, []string{"payments"}
		r := rowOf(t, build(t, snapshotWith(sourceLost), c.sel, lookupWithoutSource), "payments", 0)
		if (r.TargetOffset != nil) != c.to || !c.to && r.RefusalCode != 709 {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
}

// TestSourceLostIgnoresSyncsOfDeletedTarget: offset syncs outlive their target topic, so a snapshot of the recreated topic may still
// contain them.
func TestSourceLostIgnoresSyncsOfDeletedTarget(t *testing.T) {
	for id, isTaken := range map[string]bool{"": true, "before": false} {
		old, now := snapshotWith(), snapshotWith(sourceLost)
		state := &statefile.State{Flow: "a->b", Positions: []statefile.Entry{{Group: "x", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: id, Target: -1, Time: old.TakenAt}}}
		w := draftOf(t, now, planner.Selection{SourceLost: true, SavedSnapshot: old, State: state, Groups: []string{"payments"}})
		var as []planner.TranslationResult
		for _, p := range w.OffsetsToTranslate() {
			as = append(as, lookupWithoutSource(p))
		}
		planner.NewSnapshotSyncs(old, now).FillMissingBounds(w.OffsetsToTranslate(), as)
		as[0].SyncBounds.SyncBelow = nil // as within a merged range
		r := rowOf(t, planner.Build(w, as, finding.ToolInfo{}), "payments", 0)
		if (r.Basis == "range") != isTaken || !isTaken && (r.TargetOffset != nil || !strings.Contains(r.Reason, "was recreated")) {
			t.Errorf("id %q: %+v", id, r)
		}
	}
}

// No partition is written twice, and an unused mapping is reported.
func TestMapsThatCollide(t *testing.T) {
	two := group(0, "payments", offsets(at("orders", 0, 998400), at("second", 0, 5)))
	second := func(s *snapshot.Snapshot) {
		edit(&s.Clusters[0].Topics, func(ts *[]snapshot.Topic) {
			*ts = append(*ts, snapshot.Topic{Name: "second", Partitions: []snapshot.Partition{{Start: snapshot.KnownFact[int64](0), End: snapshot.KnownFact[int64](10)}}})
		})
	}
	p := build(t, snapshotWith(two, second), planner.Selection{Groups: []string{"payments"}, TopicMap: map[string]string{"second": "a.orders"}}, nil)
	if g := groupOf(t, p, "payments"); g.RefusalCode != 709 || !strings.Contains(g.Reason, "orders-0 and in second-0 both map to a.orders-0 on b") {
		t.Errorf("%+v", g)
	}
	other := ""
	for _, g := range build(t, snapshotWith(), planner.Selection{}, nil).Groups {
		if g.Group != "payments" {
			other = g.Group
		}
	}
	p = build(t, snapshotWith(), planner.Selection{GroupMap: map[string]string{"payments": other}}, nil)
	for _, id := range []string{"payments", other} {
		if g := groupOf(t, p, id); g.RefusalCode != 709 || !strings.Contains(g.Reason, "would both be written to group "+other) {
			t.Errorf("%+v", g)
		}
	}
	p = build(t, snapshotWith(second), planner.Selection{Groups: []string{"payments"}, TopicMap: map[string]string{"second": "x"}}, nil)
	if len(p.Findings) != 1 || p.Findings[0].Code != 217 || !strings.Contains(p.Findings[0].Cause, "--topic-map second=x: no group in this plan") {
		t.Errorf("%+v", p.Findings)
	}
}

// TestRewindingOverrideReportsDuplicates: counted from the override to the group's current target offset, not to the translated offset.
func TestRewindingOverrideReportsDuplicates(t *testing.T) {
	there := func(s *snapshot.Snapshot) { group(1, "payments", offsets(at("a.orders", 0, 899000)))(s) }
	p := build(t, snapshotWith(there), planner.Selection{Overrides: []plan.OffsetOverride{{Group: "payments", Topic: "a.orders", Offset: 890000, Line: 1}}}, func(p planner.TranslationRequest) planner.TranslationResult {
		return planner.TranslationResult{Target: &search.Bounds{LastStable: 900000, End: 900000}, RecordMatch: &search.Translation{Offset: 898400, Low: 898400, High: 898400, Verdict: search.Exact},
			Impacts: []plan.OffsetImpact{{Offset: 899000, Skipped: 600, IsExact: true}, {Offset: 890000, Duplicates: 8400, IsExact: true}}}
	})
	const want = "from offset 899000 to 890000. The group would then consume 9,000 records"
	if r := rowOf(t, p, "payments", 0); r.RefusalCode != 704 || !strings.Contains(r.Reason, want) {
		t.Errorf("%+v", r)
	}
}

func TestOffsetPastTransactionMarkerIsKept(t *testing.T) {
	for impact, want := range map[plan.OffsetImpact]finding.Code{
		{Offset: 898401, IsExact: true, Safe: new(plans.Proved(898401))}: 0,
		{Offset: 898401, IsExact: true}:                                  704, // the checker has not accepted it
		{Offset: 898401, Skipped: 1, IsExact: true}:                      704,
		{Offset: 898401}: 704,
	} {
		there := group(1, "payments", offsets(at("a.orders", 0, 898401)))
		p := build(t, snapshotWith(there), planner.Selection{Groups: []string{"payments"}}, func(planner.TranslationRequest) planner.TranslationResult {
			return planner.TranslationResult{Target: &search.Bounds{LastStable: 900000, End: 900000}, Impacts: []plan.OffsetImpact{impact},
				RecordMatch: &search.Translation{Offset: 898400, Low: 898400, High: 898400, Verdict: search.Exact}}
		})
		if r := rowOf(t, p, "payments", 0); r.RefusalCode != want || want == 0 && *r.TargetOffset != 898401 {
			t.Errorf("%+v: refusal %v, want %v: %s", impact, r.RefusalCode, want, r.Reason)
		}
	}
}

func TestStateFileKeepsOffsetOfRefusedGroup(t *testing.T) {
	p := build(t, snapshotWith(func(s *snapshot.Snapshot) { group(1, "payments", offsets(at("a.orders", 0, 899000)))(s) }), planner.Selection{Groups: []string{"payments"}}, func(p planner.TranslationRequest) planner.TranslationResult {
		at := p.Offset
		if p.From.Partition == 0 {
			at -= 100000
		}
		return planner.TranslationResult{Target: &search.Bounds{LastStable: 900000, End: 900000}, RecordMatch: &search.Translation{Offset: at, Low: at, High: at, Verdict: search.Exact}}
	})
	if g := groupOf(t, p, "payments"); g.RefusalCode != 704 {
		t.Fatalf("%+v", g)
	}
	s := plan.StateFromPlan(p)
	if len(s.Positions) == 0 || s.Positions[0].Target != 898400 || s.Positions[0].Verdict != "exact" {
		t.Errorf("%+v", s.Positions)
	}
}

// TestUnreadableSourceIsRefusedNotLeft: --fallback leave must not silently skip a partition that is unmapped because a read failed.
func TestUnreadableSourceIsRefusedNotLeft(t *testing.T) {
	unreadable := func(unread string) lookupFunc {
		return func(p planner.TranslationRequest) planner.TranslationResult {
			target := &search.Bounds{LastStable: 900000, End: 900000}
			return planner.TranslationResult{Target: target, Reason: "nothing was compared", SourceError: errors.New(unread)}
		}
	}
	gone := func(s *snapshot.Snapshot) {
		s.Flows[0].Syncs = snapshot.AbsentFact[snapshot.OffsetSyncSummary]()
		s.Flows[0].CheckpointSummary = snapshot.KnownFact(snapshot.CheckpointSummary{})
	}
	leave := planner.Selection{Groups: []string{"payments"}, Options: plan.Options{Fallback: "leave", AllowRewind: true}}
	p := build(t, snapshotWith(gone), leave, unreadable("cluster a: ListOffsets failed: no progress within the timeout"))
	if r := rowOf(t, p, "payments", 0); r.Action != plan.ActionRefused || !strings.Contains(r.Reason, "no progress within the timeout") {
		t.Errorf("%+v", r)
	}
}
