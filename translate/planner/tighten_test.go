package planner_test

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// TestTighten: without a record match, checkpoints of a release that never skips give a lower bound, and proved translations of later
// source offsets give an upper bound. The same bounds apply to the group's current offset. MirrorMaker 2 has 896901 for source offset
// 998400.
func TestTighten(t *testing.T) {
	const checkpointed = 1_700_000_000_000 - 101_000
	version := func(v string) func(*snapshot.Snapshot) { return func(s *snapshot.Snapshot) { s.MM2Version = v } }
	other := func(up, down int64) func(*snapshot.Snapshot) {
		return checkpoints(func(c *snapshot.CheckpointSummary) {
			c.Newest = append([]snapshot.Checkpoint{{Group: "aaa", Topic: "a.orders", Upstream: up, Downstream: down, Time: checkpointed}}, c.Newest...)
		})
	}
	extrapolatedAt := func(time int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			s.Flows[0].Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{ExtrapolatedLast: time})
		}
	}
	later := func(verdict string) *statefile.State {
		return &statefile.State{Flow: "a->b", TargetID: "cluster-of-b", Positions: []statefile.Entry{{Group: "other", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: "orders-on-b", Offset: 998450, Target: 898300, Verdict: exactness.Verdict(verdict), Time: checkpointed - 1}}}
	}
	plain := planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: 896000, High: 898500}}
	for _, c := range []struct {
		name          string
		change        func(*snapshot.Snapshot)
		version       string
		state         *statefile.State
		answer        planner.TranslationResult
		to, high      int64 // to is -1 if refused (704)
		basis         string
		again, skip   int64 // duplicates and skipped records at the group's current offset
		says, advises string
	}{
		{name: "syncs of the topic prove less than the checkpoint", version: "3.9.1", answer: plain, to: 896901, high: 898500, basis: "checkpoint", again: 1599, skip: 0, says: "998400 -> 896901 of group payments"},
		{name: "the syncs prove more", version: "3.9.1", answer: planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: 897000, High: 898500}}, to: 897000, high: 898500, basis: "range", again: 1599, skip: 0},
		{name: "of another group at an earlier position", change: other(998000, 897500), version: "3.9.1", answer: plain, to: 897500, high: 898500, basis: "range", again: 1599, skip: 0, says: "998000 -> 897500 of group aaa"},
		{name: "of another group at a later position", change: other(998401, 898400), version: "3.9.1", answer: plain, to: 896901, high: 898500, basis: "checkpoint", again: 1599, skip: 0},
		{name: "beyond what the syncs allow", change: other(998000, 898501), version: "3.9.1", answer: plain, to: 896000, high: 898500, basis: "range", again: 1599, skip: 901},
		{name: "which release is not known", version: "", answer: plain, to: -1, high: 898500, advises: "--mm2-version 3.9.1"},
		{name: "a release that counts on", version: "3.3.1", answer: plain, to: -1, high: 898500, advises: "Add --allow-rewind if a failover drill"},
		{name: "written before an upgrade", change: extrapolatedAt(checkpointed + 101_000), version: "3.9.1", answer: plain, to: -1, high: 898500, advises: "Add --allow-rewind if a failover drill"},
		{name: "written after an upgrade", change: extrapolatedAt(checkpointed - 1), version: "3.9.1", answer: plain, to: 896901, high: 898500, basis: "checkpoint", again: 1599},
		{name: "copied again", version: "3.9.1", answer: planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: 896000, High: 898500, IsReplicatedAgain: true}}, to: -1, high: 898500, advises: "--allow-rewind"},
		{name: "records were compared in vain", version: "3.9.1", answer: planner.TranslationResult{SyncBounds: plain.SyncBounds, RecordMatch: &search.Translation{Low: 0, High: 900000}}, to: -1, high: 898500, advises: "--allow-rewind"},
		{name: "a later position is proved", version: "3.9.1", state: later("exact"), answer: plain, to: 896901, high: 898300, basis: "checkpoint", again: 1399, skip: 0},
		{name: "a later position may stand there twice", version: "3.9.1", state: later("exact, a later repeat is not excluded"), answer: plain, to: 896901, high: 898500, basis: "checkpoint", again: 1599, skip: 0},
		{name: "no syncs at all, a later position is proved", version: "3.9.1", state: later("exact"), to: 896901, high: 898300, basis: "checkpoint", again: 1399, skip: 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			change := []func(*snapshot.Snapshot){sourceLost, version(c.version)}
			if c.change != nil {
				change = append(change, c.change)
			}
			sel := planner.Selection{SourceLost: true, State: c.state, Groups: []string{"payments"}}
			if strings.Contains(c.name, "beyond") {
				sel.Options.AllowRewind = true
			}
			p := build(t, snapshotWith(change...), sel, func(p planner.TranslationRequest) planner.TranslationResult {
				a := lookupWithoutSource(p)
				if p.From.Partition == 0 {
					a.SyncBounds, a.RecordMatch = nil, c.answer.RecordMatch
					if c.answer.SyncBounds != nil {
						r := *c.answer.SyncBounds
						a.SyncBounds = &r
					}
				}
				for _, o := range p.CompareOffsets {
					a.Impacts = append(a.Impacts, plan.OffsetImpact{Offset: o, Duplicates: a.Target.End - o, Skipped: o})
				}
				return a
			})
			r := rowOf(t, p, "payments", 0)
			if c.to < 0 {
				if g := groupOf(t, p, "payments"); g.RefusalCode != 704 || !strings.Contains(g.Fix, c.advises) {
					t.Fatalf("%+v", g)
				}
				return
			}
			if r.TargetOffset == nil || *r.TargetOffset != c.to || string(r.Basis) != c.basis || r.Bound[0] != c.to || r.Bound[1] != c.high || r.MaxDuplicates != c.high-c.to || !strings.Contains(r.Evidence, c.says) {
				t.Fatalf("%+v", r)
			}
			if n := r.CurrentImpact; n == nil || n.Duplicates != c.again || n.Skipped != c.skip {
				t.Errorf("now: %+v", n)
			}
		})
	}
}

// A refused rewind reports that the current offset is beyond the log end offset.
func TestRewindFromBeyondTheEnd(t *testing.T) {
	for _, state := range []kafka.GroupState{kafka.StateEmpty, kafka.StateDead} { // fetched offsets count in either state
		there := group(1, "payments", func(g *snapshot.Group) {
			g.State, g.Offsets = snapshot.KnownFact(state), snapshot.KnownFact([]snapshot.CommittedOffset{at("a.orders", 1, 900)})
		})
		g := groupOf(t, build(t, snapshotWith(there), planner.Selection{Groups: []string{"payments"}}, nil), "payments")
		if g.RefusalCode != 704 || !strings.Contains(g.Reason, "from offset 900 to 400") ||
			!strings.HasSuffix(g.Reason, ". The current offset 900 cannot be right, because the partition's log end offset is 500") {
			t.Errorf("%s: %+v", state, g)
		}
	}
}

// Checkpoints in a saved snapshot give a bound when the target's are lost, and can translate an offset on their own.
func TestTightenByASnapshot(t *testing.T) {
	none := checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest = nil })
	release := func(v string) func(*snapshot.Snapshot) { return func(s *snapshot.Snapshot) { s.MM2Version = v } }
	for _, c := range []struct {
		name    string
		version string
		low     int64 // lower bound from offset syncs; -1 for none
		anew    bool
		to      int64 // -1: none
		basis   string
	}{
		{"above the syncs", "3.9.1", 896000, false, 896901, "checkpoint"},
		{"below them", "3.9.1", 897000, false, 897000, "range"},
		{"alone", "3.9.1", -1, false, 896901, "checkpoint"},
		{"alone, of a copy before", "3.9.1", -1, true, -1, ""},
		{"alone, a release that counts on", "3.3.1", -1, false, -1, ""},
	} {
		bundle := snapshotWith(release(c.version))
		if c.anew {
			topic(1, func(x *snapshot.Topic) { x.ID = "before" })(bundle)
		}
		p := build(t, snapshotWith(sourceLost, none, release(c.version)), planner.Selection{SourceLost: true, SavedSnapshot: bundle, Groups: []string{"payments"}, Options: plan.Options{AllowRewind: true}}, func(p planner.TranslationRequest) planner.TranslationResult {
			a := lookupWithoutSource(p)
			if p.From.Partition == 0 && c.low >= 0 {
				a.SyncBounds = &planner.SyncBounds{Low: c.low, High: 898500, SnapshotTime: bundle.TakenAt}
			}
			return a
		})
		r := rowOf(t, p, "payments", 0)
		if c.to < 0 && r.TargetOffset != nil || c.to >= 0 && (r.TargetOffset == nil || *r.TargetOffset != c.to || string(r.Basis) != c.basis) {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
}

// The same bounds apply offline, and offsets below the log start offset add no duplicates.
func TestTightenOffline(t *testing.T) {
	s := snapshotWith(func(s *snapshot.Snapshot) {
		topic(1, func(x *snapshot.Topic) { x.Partitions[0].Start = snapshot.KnownFact(int64(896950)) })(s)
	})
	w := draftOf(t, s, planner.Selection{Groups: []string{"payments"}})
	as := planner.TranslateOffline(s, w.OffsetsToTranslate())
	p := planner.Build(w, as, finding.ToolInfo{Name: "mm2doctor"})
	r := rowOf(t, p, "payments", 0)
	if r.CurrentImpact == nil || r.CurrentImpact.Duplicates != r.TargetLogEnd-r.TargetLogStart || r.CurrentImpact.Skipped != 0 || *r.TargetOffset != r.TargetLogStart {
		t.Errorf("%+v, %+v", r, r.CurrentImpact)
	}
}
