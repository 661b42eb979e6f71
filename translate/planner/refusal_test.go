package planner_test

import (
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestRefusals(t *testing.T) {
	state := func(st kafka.GroupState) func(*snapshot.Snapshot) {
		return group(1, "payments", func(g *snapshot.Group) { g.State = snapshot.KnownFact(st) })
	}
	kind := func(cluster int, k kafka.GroupType) func(*snapshot.Snapshot) {
		return group(cluster, "payments", func(g *snapshot.Group) { g.Type = snapshot.KnownFact(k) })
	}
	// Only offset syncs and checkpoints are left to show the direction.
	mute := func(s *snapshot.Snapshot) {
		topic(1, func(t *snapshot.Topic) { t.Name = "other" })(s)
		s.Flows[0].LastHeartbeat = snapshot.AbsentFact[int64]()
	}
	version := func(v string) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) { s.Clusters[1].Version = snapshot.KnownFact(v) }
	}
	streams := plan.Options{IncludeStreams: true}
	for _, c := range []struct {
		name    string
		sel     planner.Selection
		change  []func(*snapshot.Snapshot)
		refusal finding.Code // for payments; 0 if not refused
		because string
	}{
		{name: "nothing wrong"},
		{name: "Stable", change: []func(*snapshot.Snapshot){state(kafka.StateStable)}, refusal: 701, because: "Stable on b"},
		{name: "Assigning", change: []func(*snapshot.Snapshot){state(kafka.StateAssigning)}, refusal: 701},
		{name: "NotReady", change: []func(*snapshot.Snapshot){state(kafka.StateNotReady)}, refusal: 701},
		{name: "a state of tomorrow", change: []func(*snapshot.Snapshot){state("Brooding")}, refusal: 701},
		{name: "Dead is absent", change: []func(*snapshot.Snapshot){state(kafka.StateDead)}},
		{name: "absent", change: []func(*snapshot.Snapshot){drop(1, "payments")}},
		{name: "absent as far as may be seen", change: []func(*snapshot.Snapshot){drop(1, "payments"), func(s *snapshot.Snapshot) { s.Clusters[1].GroupsComplete = snapshot.UnknownFact[bool](gap) }}, refusal: 701, because: "cannot determine"},
		{name: "state not known", change: []func(*snapshot.Snapshot){group(1, "payments", func(g *snapshot.Group) { g.State = snapshot.UnknownFact[kafka.GroupState](gap) })}, refusal: 701, because: "no answer"},
		{name: "same cluster", change: []func(*snapshot.Snapshot){func(s *snapshot.Snapshot) { s.Clusters[1].ID = s.Clusters[0].ID }}, refusal: 703, because: "same cluster"},
		{name: "share there", change: []func(*snapshot.Snapshot){kind(1, kafka.TypeShare)}, refusal: 707},
		{name: "consumer there, classic here", change: []func(*snapshot.Snapshot){kind(1, kafka.TypeConsumer)}},
		{name: "streams there", change: []func(*snapshot.Snapshot){kind(1, kafka.TypeStreams)}, refusal: 707, because: "streams"},
		{name: "streams there, asked for", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(1, kafka.TypeStreams)}},
		{name: "streams there, consumer here", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(0, kafka.TypeConsumer), kind(1, kafka.TypeStreams)}, refusal: 707},
		{name: "streams on both, asked for", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(0, kafka.TypeStreams), kind(1, kafka.TypeStreams)}},
		{name: "streams, absent there, 4.2", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(0, kafka.TypeStreams), drop(1, "payments")}},
		{name: "streams, absent there, 4.1", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(0, kafka.TypeStreams), drop(1, "payments"), version("4.1")}, refusal: 707, because: "4.1"},
		{name: "streams, absent there, release not known", sel: planner.Selection{Options: streams}, change: []func(*snapshot.Snapshot){kind(0, kafka.TypeStreams), drop(1, "payments"), func(s *snapshot.Snapshot) { s.Clusters[1].Version = snapshot.UnknownFact[string](gap) }}, refusal: 707, because: "cannot determine"},
		{name: "type not read", change: []func(*snapshot.Snapshot){group(1, "payments", func(g *snapshot.Group) { g.Type = snapshot.UnknownFact[kafka.GroupType](gap) })}, refusal: 707, because: "cannot determine"},
		{name: "offsets there not read", change: []func(*snapshot.Snapshot){group(1, "payments", func(g *snapshot.Group) { g.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](gap) })}, refusal: 704, because: "cannot determine"},
		{name: "offsets here not read", change: []func(*snapshot.Snapshot){group(0, "payments", func(g *snapshot.Group) { g.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](gap) })}, refusal: 709, because: "cannot determine"},
		{name: "no syncs, no checkpoints, the names of copies prove the direction", change: []func(*snapshot.Snapshot){flow(func(f *snapshot.Flow) {
			f.Syncs, f.CheckpointSummary, f.LastHeartbeat = snapshot.AbsentFact[snapshot.OffsetSyncSummary](), snapshot.AbsentFact[snapshot.CheckpointSummary](), snapshot.AbsentFact[int64]()
		})}},
		{name: "no syncs, no checkpoints, heartbeats of the flow prove the direction", change: []func(*snapshot.Snapshot){mute, flow(func(f *snapshot.Flow) {
			f.Syncs, f.CheckpointSummary, f.LastHeartbeat = snapshot.AbsentFact[snapshot.OffsetSyncSummary](), snapshot.AbsentFact[snapshot.CheckpointSummary](), snapshot.KnownFact(int64(1))
		})}, refusal: 709},
		{name: "no syncs, no checkpoints, no copies", change: []func(*snapshot.Snapshot){mute, flow(func(f *snapshot.Flow) {
			f.Syncs, f.CheckpointSummary = snapshot.AbsentFact[snapshot.OffsetSyncSummary](), snapshot.AbsentFact[snapshot.CheckpointSummary]()
		})}, refusal: 713, because: "there is no proof"},
		{name: "neither readable", change: []func(*snapshot.Snapshot){mute, flow(func(f *snapshot.Flow) {
			f.Syncs, f.CheckpointSummary = snapshot.UnknownFact[snapshot.OffsetSyncSummary](gap), snapshot.UnknownFact[snapshot.CheckpointSummary](gap)
		})}, refusal: 713, because: "could not be read"},
		{name: "checkpoints alone prove the direction", change: []func(*snapshot.Snapshot){flow(func(f *snapshot.Flow) { f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](gap) })}},
		{name: "checkpoints on the source", change: []func(*snapshot.Snapshot){flow(func(f *snapshot.Flow) {
			f.Syncs, f.CheckpointSummary = snapshot.AbsentFact[snapshot.OffsetSyncSummary](), snapshot.AbsentFact[snapshot.CheckpointSummary]()
			f.MisplacedCheckpointsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "a", Topic: "a.checkpoints.internal"})
		})}, refusal: 713, because: "is on the source cluster a"},
		{name: "one topic made anew is no exchange", change: []func(*snapshot.Snapshot){syncs(func(y *snapshot.OffsetSyncSummary) {
			y.Partitions[0].Newest.Downstream = 950000
			y.Partitions[1].Newest.Downstream = 700
		})}},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := groupOf(t, build(t, snapshotWith(c.change...), c.sel, nil), "payments")
			if c.refusal == 0 && g.Action != plan.ActionCommit || c.refusal != 0 && (g.Action != plan.ActionRefused || g.RefusalCode != c.refusal) || !strings.Contains(g.Reason, c.because) {
				t.Errorf("%s %v: %s", g.Action, g.RefusalCode, g.Reason)
			}
			// A refused row still reports the offset that would have been set, if known.
			known := c.refusal != 0 && c.refusal != 709 && c.refusal != 703 && c.refusal != 713 && len(g.Rows) > 0 && !strings.Contains(c.name, "not read")
			if known && (g.Rows[0].RefusedOffset == nil || *g.Rows[0].RefusedOffset != 898400) {
				t.Errorf("would be %v", g.Rows[0].RefusedOffset)
			}
		})
	}
}

// TestUnmappedPartitionDoesNotBlockGroup: unless all-or-nothing is requested.
func TestUnmappedPartitionDoesNotBlockGroup(t *testing.T) {
	s := func() *snapshot.Snapshot {
		return snapshotWith(group(0, "payments", offsets(at("orders", 0, 998400), at("orders", 7, 3))), onlyOnTarget(0))
	}
	p := build(t, s(), planner.Selection{}, nil)
	g := groupOf(t, p, "payments")
	if g.Action != plan.ActionCommit || rowOf(t, p, "payments", 7).RefusalCode != 709 || rowOf(t, p, "payments", 0).Action != plan.ActionCommit || p.Summary.Refused != 1 || p.Summary.RefusedGroups != 0 {
		t.Errorf("%+v", g)
	}
	p = build(t, s(), planner.Selection{Options: plan.Options{AllOrNothing: true}}, nil)
	if p.Summary.ToCommit+p.Summary.AlreadyCorrect != 0 || p.Summary.RefusedGroups != 2 || !strings.Contains(groupOf(t, p, "billing").Reason, "payments") {
		t.Errorf("%+v", p.Summary)
	}
}

func TestActiveGroupDoesNotBlockOthers(t *testing.T) {
	var change []func(*snapshot.Snapshot)
	for i := range 50 {
		change = append(change, group(0, "g"+string(rune('A'+i)), offsets(at("orders", 1, int64(i)+100))))
	}
	change = append(change, group(1, "gC", func(g *snapshot.Group) { g.State = snapshot.KnownFact(kafka.StateStable) }))
	p := build(t, snapshotWith(change...), planner.Selection{Groups: []string{"g*"}}, nil)
	if p.Summary.ToCommit != 49 || p.Summary.RefusedGroups != 1 || p.Scope.Groups != 50 || p.Scope.TotalGroups != 52 || len(p.Findings) != 1 || p.Findings[0].Subject.Group != "gC" {
		t.Errorf("%+v %+v", p.Summary, p.Findings)
	}
}

func TestCommitOfFollowBetweenTwoReadsIsNoObstacle(t *testing.T) {
	for name, c := range map[string]struct {
		isBesideFollow bool
		leaderEpoch    int32
		want           finding.Code
	}{
		"follow":            {true, -1, 0},
		"a consumer":        {true, 0, 708},
		"follow has paused": {false, -1, 708},
	} {
		commit := at("a.orders", 1, 350)
		commit.LeaderEpoch = c.leaderEpoch
		s := snapshotWith(group(1, "payments", offsets(commit)))
		s.Previous = snapshotWith(group(1, "payments", offsets(at("a.orders", 1, 300))))
		sel := planner.Selection{Options: plan.Options{AllowRewind: true}, Move: &planner.Move{IsBesideFollow: c.isBesideFollow}}
		if got := groupOf(t, build(t, s, sel, nil), "payments").RefusalCode; got != c.want {
			t.Errorf("%s: got code %d, want %d", name, got, c.want)
		}
	}
}

// TestEmptyGroupThatMovedOnTarget: the result depends on who moved the offset.
func TestEmptyGroupThatMovedOnTarget(t *testing.T) {
	moved := func(from, to int64, checkpoint func(*snapshot.CheckpointSummary)) finding.Code {
		s := snapshotWith(group(1, "payments", offsets(at("a.orders", 1, to))), checkpoints(checkpoint))
		s.Previous = snapshotWith(group(1, "payments", offsets(at("a.orders", 1, from))))
		return groupOf(t, build(t, s, planner.Selection{Options: plan.Options{AllowRewind: true}}, nil), "payments").RefusalCode
	}
	same := func(*snapshot.CheckpointSummary) {}
	if c := moved(300, 350, same); c != 708 {
		t.Errorf("by somebody: %v", c)
	}
	if c := moved(290, 301, same); c != 0 {
		t.Errorf("by MirrorMaker 2: %v", c)
	}
	if c := moved(350, 350, same); c != 0 {
		t.Errorf("it stood still: %v", c)
	}
	was := snapshotWith(group(1, "payments", func(g *snapshot.Group) {
		g.State = snapshot.KnownFact(kafka.StateStable)
		offsets(at("a.orders", 1, 300))(g)
	}))
	now := snapshotWith(group(1, "payments", offsets(at("a.orders", 1, 350))))
	now.Previous = was
	if g := groupOf(t, build(t, now, planner.Selection{}, nil), "payments"); g.RefusalCode != 0 {
		t.Errorf("its consumers have just stopped: %+v", g)
	}
	s := snapshotWith(group(1, "payments", offsets(at("a.orders", 1, 301))))
	s.Clusters[1].GroupsBeforeCheckpoints = snapshotWith(group(1, "payments", offsets(at("a.orders", 1, 290)))).Clusters[1].Groups
	s.Flows[0].CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](gap)
	if g := groupOf(t, build(t, s, planner.Selection{}, nil), "payments"); g.RefusalCode != 708 {
		t.Errorf("who moved it cannot be told: %+v", g)
	}
}

func TestApplyRefusals(t *testing.T) {
	p := build(t, snapshotWith(), planner.Selection{}, nil)
	made, err := time.Parse(time.RFC3339, p.CreatedAt)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		after time.Duration
		limit time.Duration
		stale bool
	}{{0, 0, false}, {60 * time.Minute, 0, false}, {61 * time.Minute, 0, true}, {20 * time.Minute, 15 * time.Minute, true}, {-2 * time.Hour, 0, true}, {-time.Minute, 0, false}} {
		if r := p.CheckAge(made.Add(c.after), c.limit); (r != nil) != c.stale {
			t.Errorf("%v: %v", c.after, r)
		}
	}
	if (&plan.Plan{CreatedAt: "yesterday"}).CheckAge(made, 0) == nil {
		t.Error("a plan without a time is fresh")
	}
	if p.CheckClusterID("cluster-of-b") != nil || p.CheckClusterID("") == nil || p.CheckClusterID("x") == nil || (&plan.Plan{}).CheckClusterID("") == nil {
		t.Error("wrong cluster")
	}
}

// TestKnockOut: an unknown fact causes a refusal or is reported. It never allows an additional write or changes an offset.
func TestKnockOut(t *testing.T) {
	whole := build(t, snapshotWith(), planner.Selection{}, nil)
	for _, c := range []struct {
		name    string
		change  func(*snapshot.Snapshot)
		refuses bool // payments is refused
	}{
		{"source group type", group(0, "payments", func(g *snapshot.Group) { g.Type = snapshot.UnknownFact[kafka.GroupType](gap) }), true},
		{"source offsets", group(0, "payments", func(g *snapshot.Group) { g.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](gap) }), true},
		{"source topics", func(s *snapshot.Snapshot) { s.Clusters[0].Topics = snapshot.UnknownFact[[]snapshot.Topic](gap) }, false},
		{"source list complete", func(s *snapshot.Snapshot) { s.Clusters[0].GroupsComplete = snapshot.UnknownFact[bool](gap) }, false},
		{"target group state", group(1, "payments", func(g *snapshot.Group) { g.State = snapshot.UnknownFact[kafka.GroupState](gap) }), true},
		{"target group type", group(1, "payments", func(g *snapshot.Group) { g.Type = snapshot.UnknownFact[kafka.GroupType](gap) }), true},
		{"target offsets", group(1, "payments", func(g *snapshot.Group) { g.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](gap) }), true},
		{"target offsets, nobody asked", group(1, "payments", func(g *snapshot.Group) { g.Offsets = snapshot.Fact[[]snapshot.CommittedOffset]{} }), true},
		{"target topics", func(s *snapshot.Snapshot) { s.Clusters[1].Topics = snapshot.UnknownFact[[]snapshot.Topic](gap) }, true},
		{"target topics complete", func(s *snapshot.Snapshot) {
			edit(&s.Clusters[1].Topics, func(ts *[]snapshot.Topic) { *ts = nil })
			s.Clusters[1].TopicsComplete = snapshot.UnknownFact[bool](gap)
		}, true},
		{"target id", func(s *snapshot.Snapshot) { s.Clusters[1].ID = snapshot.UnknownFact[string](gap) }, false},
		{"target release", func(s *snapshot.Snapshot) { s.Clusters[1].Version = snapshot.UnknownFact[string](gap) }, false},
		{"syncs", flow(func(f *snapshot.Flow) { f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](gap) }), false},
		{"checkpoints", flow(func(f *snapshot.Flow) { f.CheckpointSummary = snapshot.UnknownFact[snapshot.CheckpointSummary](gap) }), false},
		{"configuration", flow(func(f *snapshot.Flow) { f.FileConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](gap) }), false},
		{"tasks", flow(func(f *snapshot.Flow) { f.Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](gap) }), false},
		{"heartbeat", flow(func(f *snapshot.Flow) { f.LastHeartbeat = snapshot.UnknownFact[int64](gap) }), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := build(t, snapshotWith(c.change), planner.Selection{}, nil)
			g := groupOf(t, p, "payments")
			if refused := g.Action == plan.ActionRefused; refused != c.refuses {
				// A group whose partitions are all refused counts as refused.
				t.Errorf("%s: %s", g.Action, g.Reason)
			}
			if c.refuses && !strings.Contains(g.Reason, "cannot determine") {
				t.Errorf("because %s", g.Reason)
			}
			for _, x := range p.Groups {
				for _, r := range x.Rows {
					if r.TargetOffset != nil && *r.TargetOffset != *rowOf(t, whole, x.Group, r.Partition).TargetOffset {
						t.Errorf("%s-%d: %d", x.Group, r.Partition, *r.TargetOffset)
					}
				}
			}
			if c.name == "checkpoints" || c.name == "configuration" {
				if h := g.Persistence; h.Status != "unknown" || len(h.Steps) == 0 || !strings.Contains(h.Reason, "no answer") {
					t.Errorf("%+v", h)
				}
			}
			if c.name == "target id" && (len(p.Findings) != 1 || p.Findings[0].Code != 703 || p.Findings[0].Severity != finding.Warning) {
				t.Errorf("%+v", p.Findings)
			}
			if c.name == "source list complete" && !strings.Contains(p.Scope.Rule, "hidden by ACLs") {
				t.Error(p.Scope.Rule)
			}
		})
	}
	for _, cluster := range []int{0, 1} {
		s := snapshotWith(func(s *snapshot.Snapshot) { s.Clusters[cluster].Groups = snapshot.UnknownFact[[]snapshot.Group](gap) })
		if _, err := planner.NewDraft(s, planner.Selection{}); err == nil || !strings.Contains(err.Error(), "could not be listed") {
			t.Errorf("groups of cluster %d not listed: %v", cluster, err)
		}
	}
	// The log start and end offsets could not be read.
	p := build(t, snapshotWith(topic(1, func(x *snapshot.Topic) {
		for i := range x.Partitions {
			x.Partitions[i].Start, x.Partitions[i].End = snapshot.UnknownFact[int64](gap), snapshot.UnknownFact[int64](gap)
		}
	})), planner.Selection{}, func(planner.TranslationRequest) planner.TranslationResult {
		return planner.TranslationResult{Reason: "the leader does not answer"}
	})
	if p.Summary.ToCommit+p.Summary.AlreadyCorrect != 0 || !strings.Contains(groupOf(t, p, "payments").Reason, "the leader does not answer") {
		t.Errorf("%+v %s", p.Summary, groupOf(t, p, "payments").Reason)
	}
}
