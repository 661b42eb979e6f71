package planner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestPersistenceUnderGroupOffsetSync(t *testing.T) {
	down := func(n int64) func(*snapshot.Snapshot) {
		return checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[2].Downstream = n })
	}
	up := func(n int64) func(*snapshot.Snapshot) {
		return checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[2].Upstream = n })
	}
	kind := func(k kafka.GroupType) func(*snapshot.Snapshot) {
		return group(1, "payments", func(g *snapshot.Group) { g.Type = snapshot.KnownFact(k) })
	}
	alone := checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest = c.Newest[2:] })
	stopped := flow(func(f *snapshot.Flow) {
		edit(&f.Tasks, func(ts *[]snapshot.TaskStatus) {
			*ts = []snapshot.TaskStatus{{Connector: "MirrorCheckpointConnector", Task: -1, State: "STOPPED"}}
		})
	})
	allow := plan.Options{AllowRewind: true, IncludeStreams: true}
	for _, c := range []struct {
		name   string
		change []func(*snapshot.Snapshot)
		status string
		says   string
		steps  string // texts expected in this order
	}{
		{name: "above the checkpoint", status: "raised", says: "never rewinds it"},
		{name: "below a wrong checkpoint beside other groups", change: []func(*snapshot.Snapshot){down(450)}, status: "overwritten",
			says: "that offset is wrong", steps: "go on only if the groups are moving now; stop MirrorMaker 2; apply the plan; start the consumers on b, and then MirrorMaker 2"},
		{name: "below a wrong checkpoint", change: []func(*snapshot.Snapshot){down(450), alone}, status: "overwritten",
			says:  "with its checkpoint (450) within 60 s",
			steps: "capture a snapshot; stop MirrorMaker 2; delete the checkpoints topic; apply the plan that was saved; start MirrorMaker 2"},
		{name: "below a wrong checkpoint that 3.4.0 finds again", change: []func(*snapshot.Snapshot){down(450), func(s *snapshot.Snapshot) { s.MM2Version = "3.4.0" }, lastSync(300, 350)}, status: "overwritten", says: "would compute it again", steps: "capture a snapshot; stop MirrorMaker 2; delete the checkpoints topic; apply the plan that was saved; go on only once MirrorMaker 2 is upgraded; start MirrorMaker 2"},
		{name: "below a checkpoint of a later position", change: []func(*snapshot.Snapshot){down(450), up(450)}, status: "overwritten", says: "with its checkpoint (450)", steps: "go on only if the groups are moving now; stop MirrorMaker 2; apply the plan; start the consumers on b, and then MirrorMaker 2"},
		{name: "at the checkpoint", change: []func(*snapshot.Snapshot){down(400)}, status: "raised"},
		{name: "sync off", change: []func(*snapshot.Snapshot){down(450), setting("sync.group.offsets.enabled", "false")}, status: "holds", says: "does not sync group offsets"},
		{name: "a release without the sync", change: []func(*snapshot.Snapshot){down(450), func(s *snapshot.Snapshot) { s.MM2Version = "2.6.0" }}, status: "holds", says: "before 2.7.0"},
		{name: "stopped, wrong checkpoint", change: []func(*snapshot.Snapshot){down(450), stopped}, status: "overwritten", says: "applies once it is started"},
		{name: "stopped", change: []func(*snapshot.Snapshot){stopped}, status: "holds", says: "is not running"},
		{name: "streams group there", change: []func(*snapshot.Snapshot){kind(kafka.TypeStreams)}, status: "overwritten", says: "That is a rewind"},
		{name: "consumer group there, 3.9", change: []func(*snapshot.Snapshot){kind(kafka.TypeConsumer)}, status: "raised"},
		{name: "consumer group there, 3.7", change: []func(*snapshot.Snapshot){kind(kafka.TypeConsumer), func(s *snapshot.Snapshot) { s.MM2Version = "3.7.2" }}, status: "overwritten", says: "That is a rewind"},
		{name: "no checkpoint", change: []func(*snapshot.Snapshot){checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest = c.Newest[:1] })}, status: "holds", says: "no checkpoint"},
		{name: "checkpoints not read", change: []func(*snapshot.Snapshot){flow(func(f *snapshot.Flow) { f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](gap) })}, status: "unknown", says: "no answer"},
		{name: "a negative offset, 3.5.1", change: []func(*snapshot.Snapshot){func(s *snapshot.Snapshot) { s.MM2Version = "3.5.1" }, group(1, "payments", offsets(at("a.orders", 0, -1), at("a.orders", 1, 301)))}, status: "raised", says: "until MirrorMaker 2 is restarted", steps: "apply the plan; restart MirrorMaker 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := build(t, snapshotWith(c.change...), planner.Selection{Options: allow, Groups: []string{"payments"}}, nil)
			g := groupOf(t, p, "payments")
			if g.Action != plan.ActionCommit || g.Persistence.Status != c.status || !strings.Contains(g.Persistence.Reason, c.says) {
				t.Errorf("%s %s: %s", g.Action, g.Persistence.Status, g.Persistence.Reason)
			}
			rest := g.Persistence.Steps
			for want := range strings.SplitSeq(c.steps, "; ") {
				i := slices.IndexFunc(rest, func(s finding.FixStep) bool { return strings.HasPrefix(s.Text, want) })
				if want != "" && i < 0 {
					t.Errorf("no step %q in its place: %+v", want, g.Persistence.Steps)
					break
				}
				rest = rest[max(i, 0):]
			}
			if want := strings.Contains(c.steps, "delete the checkpoints topic"); c.steps != "" && p.MustBeSavedFirst() != want {
				t.Errorf("keep the plan first: %v", !want)
			}
			bad := slices.IndexFunc(p.Findings, func(f finding.Finding) bool { return f.Code == 710 })
			if (bad >= 0) != (c.status == "overwritten" || c.status == "unknown") {
				t.Errorf("findings %+v", p.Findings)
			} else if bad >= 0 && (p.Findings[bad].Severity == finding.Error) != (c.status == "overwritten") {
				t.Errorf("severity %v", p.Findings[bad].Severity)
			}
		})
	}
}

// TestPersistenceAfterTopicRecreation: if a topic was recreated, the old offset syncs must be deleted too.
func TestPersistenceAfterTopicRecreation(t *testing.T) {
	for _, anew := range []bool{false, true} {
		s := snapshotWith(checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[2].Downstream = 450 }))
		if anew {
			s.Previous = snapshotWith()
			for i := range s.Previous.Clusters[1].Topics.OrZero() {
				s.Previous.Clusters[1].Topics.OrZero()[i].ID = "of the old topic"
			}
		}
		w, err := planner.NewDraft(s, planner.Selection{})
		if err != nil {
			t.Fatal(err)
		}
		var as []planner.TranslationResult
		for _, p := range w.OffsetsToTranslate() {
			as = append(as, plans.Truth(p))
		}
		g := groupOf(t, planner.Build(w, as, finding.ToolInfo{}), "payments")
		if got := slices.ContainsFunc(g.Persistence.Steps, func(x finding.FixStep) bool { return strings.Contains(x.Text, "delete the offset-syncs topic") }); got != anew {
			t.Errorf("made anew %v: %+v", anew, g.Persistence)
		}
	}
}

// TestPersistenceOfOverride: an override below a checkpoint does not make the checkpoint wrong. A streams group, which MirrorMaker 2 does
// not see, has no checkpoint.
func TestPersistenceOfOverride(t *testing.T) {
	wish := planner.Selection{Options: plan.Options{AllowRewind: true, AllowSkip: true, HasTargetOffsets: true}, Overrides: []plan.OffsetOverride{{Group: "payments", Topic: "a.orders", Partition: 1, Offset: 100}}}
	for _, c := range []struct {
		down int64
		says string
		step string
	}{
		{301, "(301) within 60 s", "stop MirrorMaker 2"},
		{450, "(450) within 60 s; that offset is wrong, and survives restarts and upgrades because it is stored in the checkpoints " +
			"topic; MirrorMaker 2 also translates the committed offset to a value above the planned one", "stop MirrorMaker 2"},
	} {
		want := "while the group has no members, MirrorMaker 2 will replace the planned offset in a.orders-1 (100) " +
			"with its checkpoint " + c.says
		s := snapshotWith(checkpoints(func(c2 *snapshot.CheckpointSummary) { c2.Newest[2].Downstream = c.down }))
		g := groupOf(t, build(t, s, wish, nil), "payments")
		if g.Persistence.Status != "overwritten" || g.Persistence.Reason != want || !strings.HasPrefix(g.Persistence.Steps[1].Text, c.step) {
			t.Errorf("%d: %+v", c.down, g.Persistence)
		}
	}
	s := snapshotWith(group(0, "app", func(g *snapshot.Group) {
		g.Type, g.Offsets = snapshot.KnownFact(kafka.TypeStreams), snapshot.KnownFact([]snapshot.CommittedOffset{at("orders", 1, 301)})
	}))
	if g := groupOf(t, build(t, s, planner.Selection{Groups: []string{"app"}, Options: plan.Options{IncludeStreams: true}}, nil), "app"); g.Persistence.Status != "holds" {
		t.Errorf("%+v", g.Persistence)
	}
}

// TestPersistenceWithOnlyMarkersBetween: a checkpoint above the planned offset, with only markers in between, starts a consumer at the same
// record.
func TestPersistenceWithOnlyMarkersBetween(t *testing.T) {
	for _, skipped := range []int64{0, 1} {
		s := snapshotWith(checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest[2].Downstream = 402 }))
		g := groupOf(t, build(t, s, planner.Selection{Groups: []string{"payments"}, Options: plan.Options{AllowRewind: true}}, func(p planner.TranslationRequest) planner.TranslationResult {
			a := plans.Truth(p)
			for _, o := range p.CompareOffsets {
				a.Impacts = append(slices.DeleteFunc(a.Impacts, func(c plan.OffsetImpact) bool { return c.Offset == o }), plan.OffsetImpact{Offset: o, IsExact: true, Skipped: skipped})
			}
			return a
		}), "payments")
		if want := map[int64]string{0: "raised", 1: "overwritten"}[skipped]; g.Persistence.Status != want {
			t.Errorf("skips %d: %+v", skipped, g.Persistence)
		}
	}
}

// lastSync gives orders-1 a single offset sync.
func lastSync(up, down int64) func(*snapshot.Snapshot) {
	return syncs(func(y *snapshot.OffsetSyncSummary) {
		x := &y.Partitions[1]
		x.Count = 1
		x.Newest.Upstream, x.Newest.Downstream, x.Newest.Offset = up, down, x.Oldest.Offset
		x.Oldest = x.Newest
		x.TwoPointerSlots = []snapshot.SyncStoreSlotSpan{{Slot: 0, Sync: x.Newest}}
	})
}
