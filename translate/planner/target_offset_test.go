package planner_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// only returns a for payments on orders-1 (source offset 400, target offset 301, log [0, 500) on both clusters) and the true result for all
// other lookups.
func only(a planner.TranslationResult) lookupFunc {
	return func(p planner.TranslationRequest) planner.TranslationResult {
		if p.Group == "payments" && p.From.Partition == 1 {
			return a
		}
		return plans.Truth(p)
	}
}

var log500 = &search.Bounds{Start: 0, LastStable: 500, End: 500}

func noMM2(s *snapshot.Snapshot) {
	syncs(func(y *snapshot.OffsetSyncSummary) { y.Partitions[1].Topic = "zother" })(s)
}

func noCheckpoint(s *snapshot.Snapshot) {
	checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest = c.Newest[:2] })(s)
}

func TestTargetOffsetChoice(t *testing.T) {
	records := func(v search.Verdict, at, high int64) *search.Translation {
		return &search.Translation{Offset: at, Low: at, High: high, Verdict: v, MaxDuplicates: high - at, Reason: "because"}
	}
	for _, c := range []struct {
		name       string
		options    plan.Options
		change     []func(*snapshot.Snapshot)
		answer     planner.TranslationResult
		to         int64 // -1: none
		basis      string
		verdict    string
		upTo, gone int64
		refusal    finding.Code
		action     plan.Action
	}{
		{name: "records, exact", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Exact, 400, 400)}, to: 400, basis: "records", verdict: "exact"},
		{name: "records, a repeat is possible", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.ExactMayRepeat, 400, 400)}, to: 400, basis: "records", verdict: "exact, a later repeat is not excluded"},
		{name: "records, ambiguous: the low end", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Ambiguous, 390, 400)}, to: 390, basis: "records", verdict: "ambiguous", upTo: 10},
		{name: "records win over the range", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Exact, 400, 400), SyncBounds: &planner.SyncBounds{Low: 350, High: 450}}, to: 400, basis: "records", verdict: "exact"},
		{name: "records beyond the budget: the range", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Unverified, 310, 500), SyncBounds: &planner.SyncBounds{Low: 350, High: 450, SyncBelow: &syncstore.Sync{Upstream: 300, Downstream: 349, Offset: 7}}}, to: 350, basis: "range", verdict: "bound", upTo: 100},
		{name: "an unverified search does not raise the range", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Unverified, 380, 500), SyncBounds: &planner.SyncBounds{Low: 350, High: 450}}, to: 350, basis: "range", verdict: "bound", upTo: 100},
		{name: "records contradict the syncs, and so MirrorMaker 2's own number", answer: planner.TranslationResult{Target: log500, RecordMatch: &search.Translation{Offset: 120, Low: 120, High: 500, MaxDuplicates: 380, AreSyncsRefuted: true}}, to: -1, refusal: 709},
		{name: "range, one place", answer: planner.TranslationResult{Target: log500, SyncBounds: &planner.SyncBounds{Low: 400, High: 400}}, to: 400, basis: "range", verdict: "exact"},
		{name: "gone", answer: planner.TranslationResult{Target: &search.Bounds{Start: 420, LastStable: 500, End: 500}, RecordMatch: &search.Translation{Offset: 420, Low: 420, High: 420, Verdict: search.DeletedOnTarget, DeletedOnTarget: 20}}, to: 420, basis: "start", verdict: "gone", gone: 20},
		{name: "below the log start", answer: planner.TranslationResult{Target: &search.Bounds{Start: 420, LastStable: 500, End: 500}, SyncBounds: &planner.SyncBounds{Low: 350, High: 450}}, to: 420, basis: "range", verdict: "bound", upTo: 80, gone: 70},
		{name: "beyond the end", answer: planner.TranslationResult{Target: &search.Bounds{Start: 0, LastStable: 380, End: 380}, SyncBounds: &planner.SyncBounds{Low: 400, High: 450}}, to: 380, basis: "range", verdict: "bound"},
		{name: "nothing but MirrorMaker 2", answer: planner.TranslationResult{Target: log500, Reason: "budget"}, to: 301, basis: "mm2", verdict: "bound", upTo: 199, action: plan.ActionAlreadyCorrect},
		{name: "nothing but a checkpoint", change: []func(*snapshot.Snapshot){noMM2}, answer: planner.TranslationResult{Target: log500, Reason: "budget"}, to: 301, basis: "checkpoint", verdict: "bound", upTo: 199, action: plan.ActionAlreadyCorrect},
		{name: "a checkpoint of a later position does not count", change: []func(*snapshot.Snapshot){noMM2, checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[2].Upstream = 401 })}, answer: planner.TranslationResult{Target: log500, Reason: "budget"}, to: -1, refusal: 709},
		{name: "a release that counts on may skip", change: []func(*snapshot.Snapshot){func(s *snapshot.Snapshot) { s.MM2Version = "2.8.2" }}, answer: planner.TranslationResult{Target: log500, Reason: "budget"}, to: -1, refusal: 705},
		{name: "nothing", change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500, Reason: "nothing agrees"}, to: -1, refusal: 709},
		{name: "nothing, left", options: plan.Options{Fallback: "leave"}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500}, to: -1, action: plan.ActionLeaveUnchanged},
		{name: "nothing, earliest", options: plan.Options{Fallback: "earliest", AllowRewind: true}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500}, to: 0, basis: "fallback", verdict: "unverified", upTo: 500},
		{name: "nothing, latest skips", options: plan.Options{Fallback: "latest"}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500}, to: -1, refusal: 705},
		{name: "nothing, latest allowed", options: plan.Options{Fallback: "latest", AllowSkip: true}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500}, to: 500, basis: "fallback", verdict: "unverified"},
		{name: "nothing, a time", options: plan.Options{Fallback: "timestamp:1699999999000", AllowSkip: true}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500, OffsetAtTimestamp: ptr(320)}, to: 320, basis: "fallback", verdict: "unverified", upTo: 180},
		{name: "nothing, a time that was not answered", options: plan.Options{Fallback: "timestamp:1699999999000", AllowSkip: true}, change: []func(*snapshot.Snapshot){noMM2, noCheckpoint}, answer: planner.TranslationResult{Target: log500}, to: -1, refusal: 709},
		{name: "log ends not known", change: []func(*snapshot.Snapshot){topic(1, func(x *snapshot.Topic) { x.Partitions[1].End = snapshot.UnknownFact[int64](gap) })}, answer: planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: 400, High: 400}}, to: -1, refusal: 709},
		{name: "back", answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Exact, 300, 300)}, to: -1, refusal: 704},
		{name: "back, allowed", options: plan.Options{AllowRewind: true}, answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Exact, 300, 300)}, to: 300, basis: "records", verdict: "exact"},
		{name: "below an offset beyond the end is no way back", change: []func(*snapshot.Snapshot){group(1, "payments", offsets(at("a.orders", 0, 896901), at("a.orders", 1, 700)))}, answer: planner.TranslationResult{Target: log500, RecordMatch: records(search.Exact, 500, 500)}, to: 500, basis: "records", verdict: "exact"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := build(t, snapshotWith(c.change...), planner.Selection{Options: c.options}, only(c.answer))
			r := rowOf(t, p, "payments", 1)
			if c.to < 0 {
				want := c.action
				if want == "" {
					want = plan.ActionRefused
				}
				if r.TargetOffset != nil || r.Action != want || r.RefusalCode != c.refusal {
					t.Errorf("%+v", r)
				}
				return
			}
			want := c.action
			if want == "" {
				want = plan.ActionCommit
			}
			if r.TargetOffset == nil || *r.TargetOffset != c.to || string(r.Basis) != c.basis || string(r.Verdict) != c.verdict || r.MaxDuplicates != c.upTo || r.DeletedOnTarget != c.gone || r.Action != want {
				t.Errorf("%+v", r)
			}
			if (c.gone > 0 || strings.Contains(c.name, "beyond the end")) && r.Action == plan.ActionCommit && *r.TargetOffset != 500 && r.ClampNote == "" {
				t.Errorf("nothing said of what the log's ends did: %+v", r)
			}
		})
	}
}

func ptr(n int64) *int64 { return &n }

func TestOffsetBeyondLastReplicatedRecord(t *testing.T) {
	p := build(t, snapshotWith(group(0, "payments", offsets(at("orders", 0, 1000100))), onlyOnTarget(0)), planner.Selection{}, nil)
	if r := rowOf(t, p, "payments", 0); *r.TargetOffset != 900000 || r.Unreplicated != 100 || r.Basis != "end" || r.Action != plan.ActionCommit {
		t.Errorf("%+v", r)
	}
}

// TestCorrectOffsetWithBadEpochIsRewritten: the committed leader epoch could send consumers to another offset (MM2D-311).
func TestCorrectOffsetWithBadEpochIsRewritten(t *testing.T) {
	with := func(epoch int32, ends ...snapshot.LeaderEpochEndOffset) *plan.Row {
		s := snapshotWith(group(1, "billing", func(g *snapshot.Group) {
			o := at("a.orders", 1, 500)
			o.LeaderEpoch = epoch
			g.Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{o})
		}), topic(1, func(x *snapshot.Topic) { x.Partitions[1].EpochEnds = snapshot.KnownFact(ends) }))
		return rowOf(t, build(t, s, planner.Selection{}, nil), "billing", 1)
	}
	for _, c := range []struct {
		row  *plan.Row
		want plan.Action
	}{{with(-1), plan.ActionAlreadyCorrect}, {with(4, snapshot.LeaderEpochEndOffset{RequestedEpoch: 4, LeaderEpoch: 4, End: 500}), plan.ActionAlreadyCorrect}, {with(2, snapshot.LeaderEpochEndOffset{RequestedEpoch: 2, LeaderEpoch: 2, End: 300}), plan.ActionCommit}, {with(9, snapshot.LeaderEpochEndOffset{RequestedEpoch: 9, LeaderEpoch: -1, End: -1}), plan.ActionCommit}, {with(4), plan.ActionCommit}} {
		if c.row.Action != c.want || c.want == plan.ActionCommit && c.row.Reason == "" {
			t.Errorf("%+v, want %s", c.row, c.want)
		}
	}
}

// TestTargetOffsetIsWithinLogAndNeverTooHigh: for any lookup result, it exceeds a proved offset only at the log start offset.
func TestTargetOffsetIsWithinLogAndNeverTooHigh(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		start := rapid.Int64Range(0, 600).Draw(rt, "start")
		end := start + rapid.Int64Range(0, 600).Draw(rt, "length")
		a := planner.TranslationResult{Target: &search.Bounds{Start: start, LastStable: end, End: end}}
		exact := int64(-1)
		if rapid.Bool().Draw(rt, "records") {
			at := rapid.Int64Range(0, 1200).Draw(rt, "T")
			v := search.Verdict(rapid.IntRange(0, int(search.DeletedOnTarget)).Draw(rt, "verdict"))
			high := at
			if v <= search.Ambiguous {
				high += rapid.Int64Range(0, 100).Draw(rt, "width")
			} else {
				exact = at
			}
			a.RecordMatch = &search.Translation{Offset: at, Low: at, High: high, Verdict: v, MaxDuplicates: high - at}
		}
		if rapid.Bool().Draw(rt, "range") {
			low := rapid.Int64Range(0, 1200).Draw(rt, "low")
			a.SyncBounds = &planner.SyncBounds{Low: low, High: low + rapid.Int64Range(0, 50).Draw(rt, "span")}
		}
		o := plan.Options{AllowRewind: rapid.Bool().Draw(rt, "rewind"), AllowSkip: rapid.Bool().Draw(rt, "skip"), Fallback: rapid.SampledFrom([]plan.Fallback{"", "leave", "earliest", "latest"}).Draw(rt, "fallback")}
		p := build(t, snapshotWith(), planner.Selection{Options: o}, only(a))
		r := rowOf(t, p, "payments", 1)
		if r.TargetOffset != nil && exact >= 0 && *r.TargetOffset > exact && *r.TargetOffset != start {
			rt.Errorf("set to %d, above the proved %d: %+v", *r.TargetOffset, exact, r)
		}
		if a.RecordMatch == nil && a.SyncBounds != nil && r.TargetOffset != nil && *r.TargetOffset > a.SyncBounds.Low && *r.TargetOffset != start {
			rt.Errorf("set to %d, above the low end of the range %d", *r.TargetOffset, a.SyncBounds.Low)
		}
		if t.Failed() {
			rt.Fatalf("unsound: %+v", r)
		}
	})
}
