package planner_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// inScope returns a snapshot with groups of every kind.
func inScope() *snapshot.Snapshot {
	one := offsets(at("orders", 1, 100))
	return snapshotWith(group(0, "console-consumer-7", one), group(0, "connect-sink", one), group(0, "idle", offsets()),
		group(0, "worker", func(g *snapshot.Group) { one(g); g.ProtocolType = "connect" }),
		group(0, "app", func(g *snapshot.Group) { one(g); g.Type = snapshot.KnownFact(kafka.TypeStreams) }),
		group(0, "gone", func(g *snapshot.Group) { g.State = snapshot.AbsentFact[kafka.GroupState]() }),
		group(0, "internal", offsets(at("mm2-offset-syncs.b.internal", 0, 1))),
		group(0, "cycle", offsets(at("b.stock", 0, 1))),
		group(0, "local", offsets(at("unmirrored", 0, 1), at("orders", 1, 5))),
		group(0, "negative", offsets(at("orders", 1, -1))),
		group(1, "only-there", one))
}

func ids(p *plan.Plan) string {
	var out []string
	for _, g := range p.Groups {
		out = append(out, g.Group)
	}
	return strings.Join(out, " ")
}

func formatExclusions(p *plan.Plan) string {
	var out []string
	for _, l := range p.Scope.Exclusions {
		out = append(out, fmt.Sprintf("%s: %s", strings.Join(l.Examples, " "), l.Reason))
	}
	return strings.Join(out, "\n")
}

func TestScope(t *testing.T) {
	for _, c := range []struct {
		name string
		sel  planner.Selection
		want string
		rule string
	}{
		{"default", planner.Selection{}, "app billing local payments", "groups that pass the filters of a->b"},
		{"all", planner.Selection{Options: plan.Options{AllGroups: true}}, "app billing connect-sink local payments", "--all-groups"},
		{"all and streams", planner.Selection{Options: plan.Options{AllGroups: true, IncludeStreams: true}}, "app billing connect-sink local payments", "--all-groups"},
		{"named", planner.Selection{Groups: []string{"p*", "/conn.*/"}}, "connect-sink payments", "selected by --group (p*, /conn.*/)"},
		{"a console consumer by its very name", planner.Selection{Groups: []string{"console-consumer-7"}}, "console-consumer-7", "selected by --group"},
		{"console consumers by a pattern", planner.Selection{Groups: []string{"*"}}, "app billing connect-sink local payments", "selected by --group"},
		{"a worker by name", planner.Selection{Groups: []string{"worker"}}, "", "selected by --group"},
		{"a topic", planner.Selection{Topics: []string{"unmirrored"}}, "local", "topics selected by --topic"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := build(t, inScope(), c.sel, nil)
			if ids(p) != c.want || !strings.Contains(p.Scope.Rule, c.rule) || p.Scope.TotalGroups != 12-1 {
				t.Errorf("%q of %d, rule %q\n%s", ids(p), p.Scope.TotalGroups, p.Scope.Rule, formatExclusions(p))
			}
		})
	}
	p := build(t, inScope(), planner.Selection{}, nil)
	for _, want := range []string{"console-consumer-7: console consumers", "connect-sink: excluded by the default value of groups.exclude", "worker: Connect workers", "idle: groups without committed offsets", "internal: commits on internal topics of Kafka", "cycle: commits on topics replicated from b", "negative orders-1: partitions with a negative"} {
		if !strings.Contains(formatExclusions(p), want) {
			t.Errorf("%q is not said:\n%s", want, formatExclusions(p))
		}
	}
	if r := rowOf(t, p, "local", 0); r.Topic != "unmirrored" || r.RefusalCode != 709 { // included by the filters, but without a target topic
		t.Errorf("%+v", r)
	}
}

func TestScopeNothingMatches(t *testing.T) {
	p := build(t, inScope(), planner.Selection{Groups: []string{"payments", "paymets", "only-there"}}, nil)
	var codes []string
	for _, f := range p.Findings {
		codes = append(codes, f.CodeText+" "+f.Subject.Group)
	}
	if !slices.Equal(codes, []string{"MM2D-217 paymets", "MM2D-217 only-there"}) || !strings.Contains(p.Findings[1].Cause, "a group of that name exists on b") {
		t.Errorf("%v", codes)
	}
}

func TestScopeErrors(t *testing.T) {
	for _, c := range []struct {
		sel  planner.Selection
		want string
	}{
		{planner.Selection{Flow: "b->a"}, "no flow b->a"}, {planner.Selection{Groups: []string{"/(/"}}, "--group"}, {planner.Selection{Topics: []string{"/(/"}}, "--topic"},
		{planner.Selection{Now: "noon"}, "noon"}, {planner.Selection{Options: plan.Options{Fallback: "sideways"}}, "--fallback"}, {planner.Selection{Options: plan.Options{Fallback: "timestamp:-1"}}, "--fallback"},
		{planner.Selection{SourceLost: true, Reverse: true}, "no offsets to work from"},
	} {
		if _, err := planner.NewDraft(snapshotWith(), c.sel); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c.sel, err)
		}
	}
	if _, err := planner.NewDraft(snapshotWith(), planner.Selection{Flow: "a:b"}); err != nil {
		t.Error(err)
	}
}

func TestChainedTopicIsPlannedWhicheverFlowsAreSelected(t *testing.T) {
	s := func() *snapshot.Snapshot {
		s := snapshotWith(group(0, "reader", offsets(at("c.stock", 0, 9))), addTopic(0, "c.stock", 20), addTopic(1, "a.c.stock", 20))
		s.Clusters = append(s.Clusters, snapshot.Cluster{Alias: "c"})
		s.Flows = append(s.Flows, snapshot.Flow{Source: "c", Target: "a", Policy: snapshot.Policy{Separator: "."}})
		return s
	}
	if p := build(t, s(), planner.Selection{Flow: "a->b"}, nil); ids(p) != "billing payments reader" || rowOf(t, p, "reader", 0).TargetTopic != "a.c.stock" {
		t.Errorf("%q\n%s", ids(p), formatExclusions(p))
	}
	if p := build(t, s(), planner.Selection{Flow: "a->b", Topics: []string{"c.stock"}}, nil); ids(p) != "reader" || rowOf(t, p, "reader", 0).TargetTopic != "a.c.stock" {
		t.Errorf("%q", ids(p))
	}
	if _, err := planner.NewDraft(s(), planner.Selection{}); err == nil || !strings.Contains(err.Error(), "--flow") {
		t.Errorf("two flows and none named: %v", err)
	}
}

func TestGroupAndTopicMaps(t *testing.T) {
	s := snapshotWith(addTopic(1, "bestellungen", 900000, 500))
	p := build(t, s, planner.Selection{Groups: []string{"payments"}, GroupMap: map[string]string{"payments": "zahlungen"}, TopicMap: map[string]string{"orders": "bestellungen"}}, nil)
	g := groupOf(t, p, "payments")
	if g.TargetGroup != "zahlungen" || g.TargetState != "Dead" || g.Rows[0].TargetTopic != "bestellungen" || g.Rows[0].CurrentCommit != nil || g.Action != plan.ActionCommit || g.Persistence.Status != "holds" {
		t.Errorf("%+v", g)
	}
}

// TestMapToOtherTopicIgnoresSyncs: offset syncs describe MirrorMaker 2's own target topic, and would skip records in any other.
func TestMapToOtherTopicIgnoresSyncs(t *testing.T) {
	s := snapshotWith(addTopic(1, "bestellungen", 900000, 500))
	w := draftOf(t, s, planner.Selection{Groups: []string{"payments"}, TopicMap: map[string]string{"orders": "bestellungen"}})
	if ref := w.OffsetsToTranslate()[0].Syncs; ref.Cluster != "" || ref.Flow != "" {
		t.Errorf("%+v", ref)
	}
	r := rowOf(t, planner.Build(w, planner.TranslateOffline(s, w.OffsetsToTranslate()), finding.ToolInfo{}), "payments", 0)
	if r.TargetOffset != nil || r.MM2Offset != nil || r.RefusalCode != 709 || !strings.Contains(r.Reason, "describe its own target topic") {
		t.Errorf("%+v", r)
	}
}

func TestMapToTransformedTopicKeepsSyncs(t *testing.T) {
	s := snapshotWith(addTopic(1, "bestellungen", 900000, 500), func(s *snapshot.Snapshot) {
		edit(&s.Clusters[1].Topics, func(ts *[]snapshot.Topic) {
			own := (*ts)[slices.IndexFunc(*ts, func(x snapshot.Topic) bool { return x.Name == "a.orders" })]
			for i := range own.Partitions {
				own.Partitions[i].End = snapshot.KnownFact[int64](0)
			}
		})
	})
	sel := planner.Selection{Groups: []string{"payments"}, TopicMap: map[string]string{"orders": "bestellungen"}}
	if ref := draftOf(t, s, sel).OffsetsToTranslate()[0].Syncs; ref.Cluster != "a" || ref.Flow != "a->b" {
		t.Errorf("%+v", ref)
	}
	sel.SourceLost, sel.SavedSnapshot = true, s
	if ref := draftOf(t, snapshotWith(sourceLost, addTopic(1, "bestellungen", 900000, 500)), sel).OffsetsToTranslate()[0].Syncs; ref.Flow != "a->b" {
		t.Errorf("without the source: %+v", ref)
	}
}

func TestPositions(t *testing.T) {
	w := draftOf(t, snapshotWith(), planner.Selection{Options: plan.Options{Fallback: "timestamp:5"}})
	ps := w.OffsetsToTranslate()
	if len(ps) != 3 {
		t.Fatalf("%d positions", len(ps))
	}
	p := ps[1]
	if p.Group != "payments" || p.From.Cluster != "a" || p.From.String() != "orders-0" || p.To.Cluster != "b" || p.To.String() != "a.orders-0" || p.Offset != 998400 || p.FallbackTimestamp != 5 ||
		!slices.Equal(p.CompareOffsets, []int64{896901}) || p.Syncs.Cluster != "a" || p.Syncs.Topic != "mm2-offset-syncs.b.internal" || p.Syncs.SyncedPartition.String() != "orders-0" || p.Syncs.IsFailback || p.Syncs.HasSameTopicName {
		t.Errorf("%+v", p)
	}
}

// A plan does not use the report's rows, but both must agree on MirrorMaker 2's translated offset.
func TestPlanAndReportAgreeOnMM2(t *testing.T) {
	s := snapshotWith()
	r, _ := engine.Run(s, engine.Options{})
	w, err := planner.NewDraft(s, planner.Selection{})
	if err != nil {
		t.Fatal(err)
	}
	p, compared := planner.Build(w, nil, finding.ToolInfo{}), 0
	for _, row := range r.Partitions {
		if want, st := row.MM2Expected.Get(); row.Group == "payments" && st == snapshot.Known {
			compared++
			if got := rowOf(t, p, row.Group, row.Partition); got.MM2Offset == nil || *got.MM2Offset != want {
				t.Errorf("%+v, want %d", got, want)
			}
		}
	}
	if compared != 2 {
		t.Errorf("%d rows compared", compared)
	}
}
