package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// estate builds a snapshot of the clusters a, b and c. Each has the topic orders, and a running group that reads every
// name of it. Each flow replicates all topics and syncs all groups.
type estate struct {
	*snapshot.Snapshot
	pattern *snapshot.Snapshot // one healthy partition of a->b
}

func newEstate(t *testing.T, names string) estate {
	small := func() *snapshot.Snapshot { return flows.NewSmall(t, mm2.V(3, 9, 1)).Snapshot }
	e := estate{small(), small()}
	e.Clusters, e.Flows = nil, nil
	for _, alias := range []string{"a", "b", "c"} {
		c := e.pattern.Clusters[0]
		c.Alias, c.ID, c.Bootstrap = alias, snapshot.KnownFact(alias), []string{alias + ":9092"}
		c.Topics, c.Groups = snapshot.KnownFact([]snapshot.Topic{}), snapshot.KnownFact([]snapshot.Group{})
		e.Clusters = append(e.Clusters, c)
	}
	for name := range strings.FieldsSeq(names) {
		f, id := small().Flows[0], mm2.ParseFlowID(name)
		f.Source, f.Target, f.SyncsCluster = id.Source, id.Target, id.Source
		f.SyncsTopic, f.CheckpointsTopic = "mm2-offset-syncs."+id.Target+".internal", id.Source+".checkpoints.internal"
		flows.EditFact(&f.FileConfig, func(c *snapshot.ConnectorConfigs) {
			for key, value := range map[string]string{"topics": ".*", "groups": ".*", mm2.KeySourceAlias: f.Source, mm2.KeyTargetAlias: f.Target} {
				flows.SetConfig(&c.Source, key, value)
				flows.SetConfig(&c.Checkpoint, key, value)
			}
		})
		f.RunningConfig = f.FileConfig
		flows.EditFact(&f.Syncs, func(s *snapshot.OffsetSyncSummary) { s.Cluster, s.Topic, s.Partitions = f.Source, f.SyncsTopic, nil })
		flows.EditFact(&f.CheckpointSummary, func(s *snapshot.CheckpointSummary) { s.Topic, s.Newest = f.CheckpointsTopic, nil })
		flows.EditFact(&f.AssignedGroups, func(a *snapshot.AssignedGroups) { a.Groups = []string{"of-a", "of-b", "of-c"} })
		e.Flows = append(e.Flows, f)
	}
	for _, c := range e.Clusters {
		e.addTopic(c.Alias, "orders", nil)
	}
	return e
}

func (e estate) cluster(alias string) *snapshot.Cluster { return &e.Clusters[alias[0]-'a'] }

// addTopic adds a topic and its replicas. synced are the groups whose offsets arrive with it.
func (e estate) addTopic(alias, name string, synced []string) {
	topic := e.pattern.Clusters[0].Topics.OrZero()[0]
	topic.Name = name
	flows.EditFact(&e.cluster(alias).Topics, func(ts *[]snapshot.Topic) {
		*ts = insertBy(*ts, topic, func(t snapshot.Topic) string { return t.Name })
	})
	groups := append(slices.Clone(synced), "of-"+alias)
	for _, id := range groups {
		e.commit(alias, id, name)
	}
	for i := range e.Flows {
		f := &e.Flows[i]
		if f.Source != alias || strings.Contains(name, f.Target+".") {
			continue
		}
		syncs, checkpoint := e.pattern.Flows[0].Syncs.OrZero().Partitions[0], e.pattern.Flows[0].CheckpointSummary.OrZero().Newest[0]
		syncs.Topic, checkpoint.Topic = name, alias+"."+name
		flows.EditFact(&f.Syncs, func(s *snapshot.OffsetSyncSummary) {
			s.Partitions = insertBy(s.Partitions, syncs, func(p snapshot.PartitionSyncs) string { return p.Topic })
		})
		for _, checkpoint.Group = range groups {
			flows.EditFact(&f.CheckpointSummary, func(s *snapshot.CheckpointSummary) {
				s.Newest = insertBy(s.Newest, checkpoint, func(c snapshot.Checkpoint) string { return c.Group + c.Topic })
			})
		}
		e.addTopic(f.Target, checkpoint.Topic, groups)
	}
}

func (e estate) commit(alias, id, topic string) {
	flows.EditFact(&e.cluster(alias).Groups, func(gs *[]snapshot.Group) {
		hasID := func(g snapshot.Group) bool { return g.ID == id }
		if !slices.ContainsFunc(*gs, hasID) {
			g := e.pattern.Clusters[1].Groups.OrZero()[0]
			g.ID, g.ProtocolType, g.Offsets = id, "", snapshot.KnownFact([]snapshot.CommittedOffset{})
			if id == "of-"+alias {
				g.State, g.ProtocolType = snapshot.KnownFact(kafka.StateStable), "consumer"
			}
			*gs = insertBy(*gs, g, func(g snapshot.Group) string { return g.ID })
		}
		flows.EditFact(&(*gs)[slices.IndexFunc(*gs, hasID)].Offsets, func(offsets *[]snapshot.CommittedOffset) {
			commit := snapshot.CommittedOffset{Topic: topic, Offset: 80, LeaderEpoch: -1}
			*offsets = insertBy(*offsets, commit, func(o snapshot.CommittedOffset) string { return o.Topic })
		})
	})
}

func insertBy[T any](list []T, item T, key func(T) string) []T {
	at, _ := slices.BinarySearchFunc(list, item, func(a, b T) int { return strings.Compare(key(a), key(b)) })
	return slices.Insert(list, at, item)
}

func TestThreeClusters(t *testing.T) {
	for _, c := range []struct {
		name, flows string
		groups      int
		hasTwoPaths bool
	}{
		{"chain", "a->b b->c", 2, false},
		{"aggregate", "a->c b->c", 2, false},
		{"triangle", "a->b a->c b->c", 2, true},
		{"mesh", "a->b a->c b->a b->c c->a c->b", 3, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newEstate(t, c.flows)
			r, _ := Run(e.Snapshot, Options{})
			if s := r.Summary; s.Groups != c.groups || s.ExpectedGroups != c.groups {
				t.Errorf("%d groups, %d expected on a standby; want %d: %s", s.Groups, s.ExpectedGroups, c.groups, s.Text)
			}
			if found := flows.FindingOf(r, "MM2D-409"); (found != nil) != c.hasTwoPaths || found != nil && found.Severity != finding.Warning {
				t.Errorf("records by two paths: %+v", found)
			}
			for _, f := range e.Flows {
				e.checkCoverage(t, r, f)
			}
		})
	}
}

// checkCoverage expects every partition of the source's own group to be judged. The exception is a topic that came from
// the target through the third cluster, for which the group must be named.
func (e estate) checkCoverage(t *testing.T, r *finding.Report, f snapshot.Flow) {
	id, want, got := "of-"+f.Source, 0, 0
	for _, topic := range e.cluster(f.Source).Topics.OrZero() {
		namesGroup := func(s finding.SkippedGroups) bool { return s.Flow == f.Name() && slices.Contains(s.Examples, id) }
		if !strings.Contains(topic.Name, "."+f.Target+".") {
			want++
		} else if !slices.ContainsFunc(r.SkippedGroups, namesGroup) {
			t.Errorf("%s: %s of %s is neither judged nor named", f.Name(), topic.Name, id)
		}
	}
	for _, g := range r.Groups {
		if g.Flow == f.Name() && g.Group == id {
			got += g.Partitions
		}
	}
	if got != want {
		t.Errorf("%s: %d partitions of %s are judged, want %d", f.Name(), got, id, want)
	}
}

// Group offset sync gives of-a an offset under both names on c, but nobody reads both.
func TestTwoPathsWithoutAReader(t *testing.T) {
	e := newEstate(t, "a->b a->c b->c")
	e.cluster("c").Groups.OrZero()[2].Subscriptions = []string{"a.orders", "b.orders"}
	r, _ := Run(e.Snapshot, Options{})
	found := flows.FindingOf(r, "MM2D-409")
	if found == nil || found.Severity != finding.Info || found.Cause != "a.orders and b.a.orders on c hold the same records" {
		t.Errorf("%+v", found)
	}
}

func TestSharedHeartbeatsAreNoSecondSetup(t *testing.T) {
	for file, want := range map[string]bool{"MM2D-409/near.json": false, "MM2D-117/near.json": true} { // two connectors, and one
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/"+file)
		flows.EditFact(&s.Flows[0].Syncs, func(syncs *snapshot.OffsetSyncSummary) {
			syncs.Partitions = slices.Insert(syncs.Partitions, 0, snapshot.PartitionSyncs{Topic: "heartbeats", DownstreamRewinds: 13})
		})
		if r, _ := Run(s, Options{}); (flows.FindingOf(r, "MM2D-117") != nil) != want {
			t.Errorf("%s: MM2D-117 is reported: %v", file, !want)
		}
	}
}

func TestUnseenOppositeFlow(t *testing.T) {
	for _, c := range []struct {
		topic string
		ageMs int64
		want  string
	}{
		{"mm2-offset-syncs.a.internal", 1000, "warning"},
		{"mm2-offset-syncs.a.internal", flows.Hour, "info"},
		{"mm2-offset-syncs.a.internal", 3 * flows.Hour, ""}, // from before the flow's own topic
		{"mm2-offset-syncs.c.internal", 1000, ""},           // of the next flow in a chain
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-407/bundle.json")
		s.Flows = s.Flows[:1]
		f := &s.Flows[0]
		flows.UseStrimziResource(f, "kafka.strimzi.io/v1")
		flows.EditFact(&f.Syncs, func(syncs *snapshot.OffsetSyncSummary) {
			syncs.FirstRecordTime, syncs.LastRecordTime = s.TakenAt-2*flows.Hour, s.TakenAt-1000
		})
		f.OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{{Cluster: "b", Topic: c.topic, Records: 9, LastRecordTime: s.TakenAt - c.ageMs}})
		r, _ := Run(s, Options{})
		got := ""
		if found := flows.FindingOf(r, "MM2D-407"); found != nil {
			got = found.Severity.String()
		}
		if got != c.want {
			t.Errorf("%s, %d ms old: %q, want %q", c.topic, c.ageMs, got, c.want)
		}
	}
}
