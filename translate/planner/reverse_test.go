package planner_test

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// failback returns a snapshot after a failover: on b, the group has consumed further in a replicated topic and in a topic local to b.
func failback(change ...func(*snapshot.Snapshot)) *snapshot.Snapshot {
	return snapshotWith(append([]func(*snapshot.Snapshot){
		group(1, "payments", offsets(at("a.orders", 0, 899000), at("local", 0, 40))), addTopic(1, "local", 100), addTopic(0, "b.local", 90)}, change...)...)
}

func flowBack(s *snapshot.Snapshot) {
	s.Flows = append(s.Flows, snapshot.Flow{Source: "b", Target: "a", Policy: snapshot.Policy{Separator: "."}, SyncsCluster: "b", SyncsTopic: "mm2-offset-syncs.a.internal",
		Syncs:             snapshot.KnownFact(snapshot.OffsetSyncSummary{Cluster: "b", Topic: "mm2-offset-syncs.a.internal"}),
		CheckpointSummary: snapshot.KnownFact(snapshot.CheckpointSummary{Newest: []snapshot.Checkpoint{{Group: "payments", Topic: "b.local", Upstream: 40, Downstream: 35}}})})
}

// lookupByTopic returns the answer for the topic that is searched.
func lookupByTopic(by map[string]search.Translation, ends search.Bounds) lookupFunc {
	return func(p planner.TranslationRequest) planner.TranslationResult {
		a := planner.TranslationResult{Target: &ends}
		if m, ok := by[p.To.Topic]; ok {
			a.RecordMatch = &m
		}
		return a
	}
}

func exactly(n int64) search.Translation {
	return search.Translation{Offset: n, Low: n, High: n, Verdict: search.Exact}
}

func TestReverse(t *testing.T) {
	ends := search.Bounds{Start: 0, LastStable: 1000000, End: 1000000}
	l := lookupByTopic(map[string]search.Translation{"orders": exactly(999000), "b.local": exactly(38)}, ends)
	sel := planner.Selection{Flow: "a->b", Reverse: true, Groups: []string{"payments"}, Options: plan.Options{}}

	w := draftOf(t, failback(flowBack), sel)
	if len(w.OffsetsToTranslate()) != 2 {
		t.Fatalf("%+v", w.OffsetsToTranslate())
	}
	copied, own := w.OffsetsToTranslate()[0], w.OffsetsToTranslate()[1]
	if copied.From.Cluster != "b" || copied.From.String() != "a.orders-0" || copied.To.Cluster != "a" || copied.To.String() != "orders-0" || !copied.Syncs.IsFailback || copied.Syncs.Flow != "a->b" || copied.Syncs.SyncedPartition.String() != "orders-0" || copied.Syncs.Cluster != "a" {
		t.Errorf("copy: %+v", copied)
	}
	if own.To.String() != "b.local-0" || own.Syncs.IsFailback || own.Syncs.Flow != "b->a" || own.Syncs.Cluster != "b" || own.Syncs.SyncedPartition.String() != "local-0" {
		t.Errorf("own topic: %+v", own)
	}
	p := build(t, failback(flowBack), sel, l)
	if g := groupOf(t, p, "payments"); g.Action != plan.ActionCommit || *g.Rows[0].TargetOffset != 999000 || *g.Rows[1].TargetOffset != 38 || p.From.Alias != "b" || p.To.Alias != "a" || p.Direction != "reverse" || g.Rows[0].NoMM2OffsetReason == "" || g.Persistence.Status != "unknown" {
		t.Errorf("%+v", g)
	}

	// Without a reverse flow, b's local topic has no counterpart.
	p = build(t, failback(), sel, l)
	if r := rowOf(t, p, "payments", 0); r.Topic != "a.orders" || r.Action != plan.ActionCommit {
		t.Errorf("%+v", r)
	}
	if g := groupOf(t, p, "payments"); g.Rows[1].RefusalCode != 709 || !strings.Contains(g.Rows[1].Reason, "no flow replicates it back") || g.Persistence.Status != "holds" {
		t.Errorf("%+v", g)
	}
}

// TestFailbackWithUnreplicatedRecords: records consumed on b are missing on a.
func TestFailbackWithUnreplicatedRecords(t *testing.T) {
	p := build(t, failback(flowBack), planner.Selection{Flow: "a->b", Reverse: true, Groups: []string{"payments"}}, lookupByTopic(map[string]search.Translation{"orders": exactly(999000), "b.local": {Offset: 90, Low: 90, High: 90, Verdict: search.NotReplicated, Unreplicated: 7, Reason: "7 records lack"}}, search.Bounds{End: 1000000, LastStable: 1000000}))
	g := groupOf(t, p, "payments")
	if r := g.Rows[1]; r.RefusalCode != 709 || !strings.Contains(r.Reason, "7 records of local-0 on b that are not on a") || g.Action != plan.ActionCommit {
		t.Errorf("%+v", r)
	}
	if f := p.Findings[len(p.Findings)-1]; p.Findings[0].Slug != "not-mirrored-back" && f.Slug != "not-mirrored-back" {
		t.Errorf("%+v", p.Findings)
	}
}

// TestFailbackWithIdentityPolicy: with the same topic name on both clusters the records decide, since other producers may have written to
// the target.
func TestFailbackWithIdentityPolicy(t *testing.T) {
	s := snapshotWith(addTopic(1, "orders", 900000, 500), group(1, "payments", offsets(at("orders", 0, 899000))), flow(func(f *snapshot.Flow) { f.Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy" }))
	w := draftOf(t, s, planner.Selection{Reverse: true, Groups: []string{"payments"}})
	if p := w.OffsetsToTranslate(); len(p) != 1 || p[0].To.Topic != "orders" || !p[0].Syncs.HasSameTopicName || !p[0].Syncs.IsFailback {
		t.Errorf("%+v", p)
	}
	w = draftOf(t, s, planner.Selection{Groups: []string{"payments"}})
	if p := w.OffsetsToTranslate(); len(p) != 2 || p[0].To.Topic != "orders" || !p[0].Syncs.HasSameTopicName || p[0].Syncs.IsFailback {
		t.Errorf("%+v", p)
	}
}

// sourceLost makes the source unreachable.
func sourceLost(s *snapshot.Snapshot) {
	s.Clusters[0] = snapshot.Cluster{Alias: "a", Topics: snapshot.UnknownFact[[]snapshot.Topic](gap), Groups: snapshot.UnknownFact[[]snapshot.Group](gap), ID: snapshot.UnknownFact[string](gap)}
	s.Flows[0].Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](gap)
}

func TestSourceLost(t *testing.T) {
	none := func(p planner.TranslationRequest) planner.TranslationResult {
		end := int64(900000)
		if p.To.Partition == 1 {
			end = 500
		}
		return planner.TranslationResult{Target: &search.Bounds{LastStable: end, End: end}, Reason: "the source is given up"}
	}
	if _, err := planner.NewDraft(snapshotWith(sourceLost), planner.Selection{}); err == nil || !strings.Contains(err.Error(), "--source-lost") {
		t.Errorf("%v", err)
	}
	// Checkpoints alone.
	p := build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true}, none)
	r := rowOf(t, p, "payments", 0)
	if *r.TargetOffset != 896901 || r.Basis != "checkpoint" || r.SourceOrigin != "checkpoint" || r.SourceOffsetAgeMs != 101_000 || r.SourceCommit.Offset != 998400 || r.SourceCommit.Metadata != "m" || !strings.Contains(r.Evidence, "equal to MirrorMaker 2's last checkpoint, 101 s old: nothing better is available") || !p.From.Lost || r.MaxDuplicates != 3099 {
		t.Errorf("%+v", r)
	}
	// A release that extrapolates may have skipped records.
	p = build(t, snapshotWith(sourceLost, func(s *snapshot.Snapshot) { s.MM2Version = "3.3.1" }), planner.Selection{SourceLost: true}, none)
	if g := groupOf(t, p, "payments"); g.RefusalCode != 705 {
		t.Errorf("%+v", g)
	}
	// Offset syncs on the target are still readable.
	p = build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true}, func(p planner.TranslationRequest) planner.TranslationResult {
		a := none(p)
		if p.From.Partition == 0 {
			a.SyncBounds = &planner.SyncBounds{Low: p.Offset - 100010, High: p.Offset - 99990}
		}
		return a
	})
	if r := rowOf(t, p, "payments", 0); *r.TargetOffset != 898390 || r.Basis != "range" {
		t.Errorf("%+v", r)
	}

	state := func(change func(*statefile.Entry)) *statefile.State {
		x := statefile.Entry{Group: "payments", Topic: "orders", TargetTopic: "a.orders", TargetTopicID: "orders-on-b", Offset: 999000, Target: 899000, Verdict: "exact", Time: 1_700_000_000_500}
		change(&x)
		return &statefile.State{Flow: "a->b", TargetID: "cluster-of-b", Positions: []statefile.Entry{x}}
	}
	for _, c := range []struct {
		name   string
		change func(*statefile.Entry)
		to     int64
		from   int64
		basis  string
	}{
		{"newer and exact", func(*statefile.Entry) {}, 899000, 999000, "state"},
		{"older than the checkpoint", func(x *statefile.Entry) { x.Time = 1 }, 896901, 998400, "checkpoint"},
		{"the copy was made anew", func(x *statefile.Entry) { x.TargetTopicID = "before" }, -1, 999000, ""},
		{"not proved", func(x *statefile.Entry) { x.Verdict = "ambiguous" }, 896901, 999000, "checkpoint"},
		{"beyond the end", func(x *statefile.Entry) { x.Target = 900001 }, 896901, 999000, "checkpoint"},
		{"rewound since the checkpoint", func(x *statefile.Entry) { x.Offset, x.Target, x.Verdict = 100, -1, "" }, -1, 100, ""},
	} {
		p := build(t, snapshotWith(sourceLost, onlyOnTarget(0)), planner.Selection{SourceLost: true, State: state(c.change)}, none)
		r := rowOf(t, p, "payments", 0)
		if r.SourceCommit.Offset != c.from || string(r.Basis) != c.basis || c.to >= 0 && (r.TargetOffset == nil || *r.TargetOffset != c.to) || c.to < 0 && r.RefusalCode != 709 {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
	for name, s := range map[string]*statefile.State{"flow": {Flow: "x->y"}, "target": {Flow: "a->b", TargetID: "other"}} {
		if g := groupOf(t, build(t, snapshotWith(sourceLost), planner.Selection{SourceLost: true, State: s}, none), "payments"); g.RefusalCode != 703 {
			t.Errorf("a state file of another %s: %+v", name, g)
		}
	}
	// An earlier snapshot.
	b := snapshotWith(group(0, "payments", offsets(at("orders", 0, 999900))))
	b.TakenAt += 500
	p = build(t, snapshotWith(sourceLost, onlyOnTarget(0)), planner.Selection{SourceLost: true, SavedSnapshot: b, Groups: []string{"payments", "nobody"}}, none)
	if r := rowOf(t, p, "payments", 0); r.SourceOrigin != "bundle" || r.SourceCommit.Offset != 999900 || *r.TargetOffset != 896901 || !strings.Contains(r.Evidence, "for an earlier source offset (998400)") || p.Findings[0].Code != 217 {
		t.Errorf("%+v %+v", r, p.Findings)
	}
}

func TestShareGroups(t *testing.T) {
	open := int64(7)
	source := group(0, "workers", func(g *snapshot.Group) {
		g.Type = snapshot.KnownFact(kafka.TypeShare)
		g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{{Topic: "orders", Partition: 1, Start: 100, Lag: 20, End: 500}})
	})
	with := func(x snapshot.SharePosition) func(*snapshot.Snapshot) {
		return group(0, "workers", func(g *snapshot.Group) {
			x.Topic, x.Partition = "orders", 1
			g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{x})
		})
	}
	l := func(p planner.TranslationRequest) planner.TranslationResult {
		at := p.Offset
		if p.From.Partition == 0 {
			at -= 100
		}
		return planner.TranslationResult{Target: &search.Bounds{LastStable: 900000, End: 900000}, RecordMatch: &search.Translation{Offset: at, Low: at, High: at, Verdict: search.Exact}}
	}
	for _, c := range []struct {
		name     string
		x        snapshot.SharePosition
		to, upTo int64
	}{
		{"a bound: the low end", snapshot.SharePosition{Start: 100, Lag: 20, End: 500}, 100, 380},
		{"all done", snapshot.SharePosition{Start: 100, Lag: 0, End: 500}, 500, 0},
		{"the lowest open record", snapshot.SharePosition{Start: 5, Lag: 20, End: 500, FirstUnacknowledged: &open}, 7, 0},
		{"no lag told", snapshot.SharePosition{Start: 100, Lag: -1, End: 500}, 100, 400},
		{"never read", snapshot.SharePosition{Start: -1, Lag: -1, End: -1}, 0, 500},
	} {
		p := build(t, snapshotWith(source, with(c.x)), planner.Selection{Groups: []string{"workers"}}, l)
		g := groupOf(t, p, "workers")
		if len(g.Rows) != 2 || g.Action != plan.ActionCommit || len(g.Remarks) == 0 || g.Persistence.Status != "holds" { // partition 0 too: an omitted partition would start at the log end offset
			t.Fatalf("%s: %+v", c.name, g)
		}
		if r := g.Rows[1]; *r.TargetOffset != c.to || r.MaxDuplicates != c.upTo {
			t.Errorf("%s: %+v", c.name, r)
		}
		if r := g.Rows[0]; r.SourceCommit.Offset != 100 || *r.TargetOffset != 0 {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
	for name, c := range map[string]struct {
		change func(*snapshot.Snapshot)
		code   int
	}{
		"4.1":               {func(s *snapshot.Snapshot) { s.Clusters[1].Version = snapshot.KnownFact("4.1") }, 707},
		"release not known": {func(s *snapshot.Snapshot) { s.Clusters[1].Version = snapshot.UnknownFact[string](gap) }, 707},
		"classic there":     {group(1, "workers", func(*snapshot.Group) {}), 707},
		"not read":          {group(0, "workers", func(g *snapshot.Group) { g.SharePositions = snapshot.UnknownFact[[]snapshot.SharePosition](gap) }), 709},
		"a partition without a copy": {topic(1, func(x *snapshot.Topic) {
			x.Partitions = x.Partitions[1:]
		}), 709},
	} {
		if g := groupOf(t, build(t, snapshotWith(source, c.change), planner.Selection{Groups: []string{"workers"}}, l), "workers"); int(g.RefusalCode) != c.code {
			t.Errorf("%s: %+v", name, g)
		}
	}
	p := build(t, snapshotWith(source, group(1, "workers", func(g *snapshot.Group) {
		g.Type = snapshot.KnownFact(kafka.TypeShare)
		g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{{Topic: "a.orders", Partition: 1, Start: 450}})
	})), planner.Selection{Groups: []string{"workers"}}, l)
	if g := groupOf(t, p, "workers"); g.RefusalCode != 704 {
		t.Errorf("%+v", g)
	}
}

// TestExistingShareGroup: setting a start offset discards the acknowledgements beyond it. So a matching start offset is not necessarily
// correct, and one below the acknowledged records is a rewind.
func TestExistingShareGroup(t *testing.T) {
	source := group(0, "workers", func(g *snapshot.Group) {
		g.Type = snapshot.KnownFact(kafka.TypeShare)
		g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{{Topic: "orders", Partition: 0, Start: 0, Lag: 0, End: 300}, {Topic: "orders", Partition: 1, Start: 0, Lag: 0, End: 300}})
	})
	l := func(p planner.TranslationRequest) planner.TranslationResult {
		return planner.TranslationResult{Target: &search.Bounds{LastStable: 500, End: 500}, RecordMatch: &search.Translation{Offset: p.Offset, Low: p.Offset, High: p.Offset, Verdict: search.Exact}}
	}
	at := func(n int64) *int64 { return &n }
	for _, c := range []struct {
		name   string
		there  snapshot.SharePosition
		allow  bool
		action plan.Action
	}{
		{"nothing done since", snapshot.SharePosition{Start: 300, Lag: 200, End: 500}, false, plan.ActionAlreadyCorrect},
		{"the same, told by its state", snapshot.SharePosition{Start: 300, Lag: -1, End: 500, FirstUnacknowledged: at(300)}, false, plan.ActionAlreadyCorrect},
		{"begun below, not as far", snapshot.SharePosition{Start: 0, Lag: 300, End: 500}, false, plan.ActionCommit},
		{"ten records done since", snapshot.SharePosition{Start: 300, Lag: 190, End: 500}, false, plan.ActionRefused},
		{"begun below, further", snapshot.SharePosition{Start: 0, Lag: 100, End: 500}, false, plan.ActionRefused},
		{"further by its state", snapshot.SharePosition{Start: 0, Lag: -1, End: 500, FirstUnacknowledged: at(301)}, false, plan.ActionRefused},
		{"ten records done since, allowed", snapshot.SharePosition{Start: 300, Lag: 190, End: 500}, true, plan.ActionCommit},
		{"not begun", snapshot.SharePosition{Start: -1, Lag: -1, End: 500}, false, plan.ActionCommit},
	} {
		p := build(t, snapshotWith(source, group(1, "workers", func(g *snapshot.Group) {
			g.Type = snapshot.KnownFact(kafka.TypeShare)
			x := c.there
			x.Topic = "a.orders"
			y := x
			y.Partition = 1
			g.SharePositions = snapshot.KnownFact([]snapshot.SharePosition{x, y})
		})), planner.Selection{Groups: []string{"workers"}, Options: plan.Options{AllowRewind: c.allow}}, l)
		g := groupOf(t, p, "workers")
		if g.Action != c.action || c.action == plan.ActionRefused && g.RefusalCode != 704 {
			t.Errorf("%s: %s %s %s", c.name, g.Action, g.RefusalCode, g.Reason)
		}
		if lag := g.Rows[1].CurrentShareLag; (lag != nil) != (c.there.Lag >= 0 && c.there.Start >= 0) || lag != nil && *lag != c.there.Lag {
			t.Errorf("%s: lag %v", c.name, lag)
		}
	}
	p := build(t, snapshotWith(source, group(1, "workers", func(g *snapshot.Group) {
		g.Type, g.SharePositions = snapshot.KnownFact(kafka.TypeShare), snapshot.UnknownFact[[]snapshot.SharePosition](gap)
	})), planner.Selection{Groups: []string{"workers"}}, l)
	if g := groupOf(t, p, "workers"); g.RefusalCode != 704 || !strings.Contains(g.Reason, "cannot determine") {
		t.Errorf("%+v", g)
	}
}

func TestStreamsAndExpiry(t *testing.T) {
	s := snapshotWith(group(0, "payments", func(g *snapshot.Group) {
		g.Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "orders", Partition: 1, Offset: 301, LeaderEpoch: -1, Metadata: "AgAAAYvPf2gA"}})
	}), group(1, "payments", func(g *snapshot.Group) { g.ProtocolType, g.StateSince = "consumer", 1_699_900_000_000 }), onlyOnTarget(1))
	l := only(planner.TranslationResult{Target: log500, RecordMatch: &search.Translation{Offset: 301, Low: 301, High: 301, Verdict: search.Exact}})
	g := groupOf(t, build(t, s, planner.Selection{}, l), "payments")
	if g.Rows[0].Action != plan.ActionCommit || g.Rows[0].SourceCommit.Metadata != "AgAAAYvPf2gA" || len(g.Remarks) != 1 || !strings.Contains(g.Remarks[0], "for 27 h now") || !g.IsStreams {
		t.Errorf("%+v", g)
	}
	g = groupOf(t, build(t, s, planner.Selection{Options: plan.Options{RetentionMs: 1}}, l), "payments")
	if len(g.Remarks) != 0 {
		t.Errorf("%+v", g.Remarks)
	}
	if r := rowOf(t, build(t, snapshotWith(), planner.Selection{Options: plan.Options{RetentionMs: 1}}, nil), "billing", 1); r.Action != plan.ActionCommit {
		t.Errorf("an offset that is to be kept is written again: %+v", r)
	}
}
