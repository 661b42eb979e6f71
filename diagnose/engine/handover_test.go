package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// newHandover returns a deployment in which the group of-a reads orders on a. The flow a->c has replicated the first record, and
// excludes the topic since. a->b and b->c have taken over, under the same name.
func newHandover(t *testing.T) estate {
	e := newEstate(t, "a->b a->c b->c")
	for i := range e.Clusters {
		e.Clusters[i].Topics, e.Clusters[i].Groups = snapshot.KnownFact([]snapshot.Topic{}), snapshot.KnownFact([]snapshot.Group{})
	}
	for i := range e.Flows {
		f := &e.Flows[i]
		f.Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
		e.set(f.Name(), "replication.policy.class", f.Policy.Class)
		e.set(f.Name(), "topics", "orders")
		flows.EditFact(&f.Syncs, func(s *snapshot.OffsetSyncSummary) { s.Partitions = nil })
		flows.EditFact(&f.CheckpointSummary, func(s *snapshot.CheckpointSummary) { s.Newest = nil })
	}
	e.addSharedTopic("orders")
	e.set("a->c", "topics.exclude", "orders")
	e.endAt("a->c", 0)
	return e
}

// addSharedTopic adds a topic that of-a reads, and that every flow has replicated under its own name.
func (e estate) addSharedTopic(name string) {
	topic := e.pattern.Clusters[0].Topics.OrZero()[0]
	topic.Name = name
	for _, c := range e.Clusters {
		flows.EditFact(&e.cluster(c.Alias).Topics, func(ts *[]snapshot.Topic) {
			*ts = insertBy(*ts, topic, func(t snapshot.Topic) string { return t.Name })
		})
		e.commit(c.Alias, "of-a", name)
	}
	syncs, checkpoint := e.pattern.Flows[0].Syncs.OrZero().Partitions[0], e.pattern.Flows[0].CheckpointSummary.OrZero().Newest[0]
	syncs.Topic, checkpoint.Topic, checkpoint.Group = name, name, "of-a"
	for i := range e.Flows {
		flows.EditFact(&e.Flows[i].Syncs, func(s *snapshot.OffsetSyncSummary) {
			s.Partitions = insertBy(s.Partitions, syncs, func(p snapshot.PartitionSyncs) string { return p.Topic })
		})
		flows.EditFact(&e.Flows[i].CheckpointSummary, func(s *snapshot.CheckpointSummary) {
			s.Newest = insertBy(s.Newest, checkpoint, func(c snapshot.Checkpoint) string { return c.Topic })
		})
	}
}

// endAt makes a record the last that a flow has replicated of its first topic.
func (e estate) endAt(name string, offset int64) {
	flows.EditFact(&e.flow(name).Syncs, func(s *snapshot.OffsetSyncSummary) {
		last := s.Partitions[0].Oldest
		last.Upstream, last.Downstream = offset, offset
		s.Partitions[0] = snapshot.PartitionSyncs{Topic: s.Partitions[0].Topic, Count: 1, Oldest: last, Newest: last}
	})
	flows.EditFact(&e.flow(name).CheckpointSummary, func(s *snapshot.CheckpointSummary) {
		s.Newest[0].Upstream, s.Newest[0].Downstream = offset+1, offset+1
	})
}

func (e estate) flow(name string) *snapshot.Flow {
	return &e.Flows[slices.IndexFunc(e.Flows, func(f snapshot.Flow) bool { return f.Name() == name })]
}

func (e estate) set(name, key, value string) {
	f := e.flow(name)
	flows.EditFact(&f.FileConfig, func(c *snapshot.ConnectorConfigs) {
		for _, entries := range []*[]snapshot.ConfigEntry{&c.Source, &c.Checkpoint} {
			flows.SetConfig(entries, key, value)
			flow.FindConfigEntry(*entries, key).Default = false
		}
	})
	f.RunningConfig = f.FileConfig
}

func (e estate) setSourceTasks(name string, state snapshot.ConnectorState) {
	flows.EditFact(&e.flow(name).Tasks, func(tasks *[]snapshot.TaskStatus) {
		for i, task := range *tasks {
			if task.Connector == "MirrorSourceConnector" {
				(*tasks)[i].State = state
			}
		}
	})
}

// neverReplicate excludes a topic from a flow, and removes its traces.
func (e estate) neverReplicate(name, topic string) {
	e.set(name, "topics.exclude", topic)
	flows.EditFact(&e.flow(name).Syncs, func(s *snapshot.OffsetSyncSummary) {
		s.Partitions = slices.DeleteFunc(s.Partitions, func(p snapshot.PartitionSyncs) bool { return p.Topic == topic })
	})
	flows.EditFact(&e.flow(name).CheckpointSummary, func(s *snapshot.CheckpointSummary) {
		s.Newest = slices.DeleteFunc(s.Newest, func(c snapshot.Checkpoint) bool { return c.Topic == topic })
	})
}

func (e estate) selectOnlyDirectFlow() {
	e.Scope.Flows = []string{"a->c"}
	e.Flows, e.UnselectedFlows = []snapshot.Flow{*e.flow("a->c")}, []snapshot.Flow{*e.flow("a->b"), *e.flow("b->c")}
}

// handoverResult is what a report says about the standby c. Its lists are sorted, and joined with commas.
type handoverResult struct {
	verdict  finding.Verdict
	outcomes string // each with its flow
	errors   string // each with its flow
	widened  string // the flows whose topic filter a fix changes
}

func handoverResultOf(r *finding.Report) handoverResult {
	var outcomes, errors, widened []string
	for _, g := range r.Groups {
		if g.Standby == "c" {
			outcomes = append(outcomes, fmt.Sprint(g.Flow, " ", g.Outcome))
		}
	}
	changesFilter := func(step finding.FixStep) bool { return strings.Contains(fmt.Sprint(step.Properties), "topics") }
	for _, f := range r.Findings {
		if f.Severity == finding.Error {
			errors = append(errors, fmt.Sprint(f.Flow, " ", f.Code))
		}
		if f.Code == codes.GroupTopicFilteredOut && slices.ContainsFunc(f.Fixes[0].Steps, changesFilter) {
			widened = append(widened, f.Flow)
		}
	}
	join := func(list []string) string { return strings.Join(slices.Sorted(slices.Values(list)), ", ") }
	return handoverResult{r.Summary.Verdict, join(outcomes), join(errors), join(widened)}
}

func TestTopicThatOtherFlowsHaveTakenOver(t *testing.T) {
	const healthy, broken, unknown = finding.VerdictHealthy, finding.VerdictBroken, finding.VerdictUnknown
	for _, c := range []struct {
		name   string
		change func(estate)
		want   handoverResult
	}{
		{
			"the route works",
			func(estate) {},
			handoverResult{healthy, "b->c goes-on", "", ""},
		},
		{
			"another topic of the group still goes directly",
			func(e estate) {
				e.addSharedTopic("payments")
				e.set("a->b", "topics", "orders, payments")
				e.set("a->c", "topics", "orders, payments")
				e.neverReplicate("b->c", "payments")
			},
			handoverResult{healthy, "a->c goes-on, b->c goes-on", "", ""},
		},
		{
			"the first hop has failed",
			func(e estate) { e.setSourceTasks("a->b", snapshot.Failed) },
			handoverResult{broken, "b->c goes-on", "a->b MM2D-112", ""},
		},
		{
			"the last hop is paused",
			func(e estate) { e.setSourceTasks("b->c", snapshot.Paused) },
			handoverResult{broken, "b->c goes-on", "b->c MM2D-112", ""},
		},
		{
			"the last hop has never had the topic",
			func(e estate) { e.neverReplicate("b->c", "orders") },
			handoverResult{broken, "a->c records-missing", "a->c MM2D-204", "a->c"},
		},
		{
			"the last hop has dropped the topic",
			func(e estate) {
				e.set("b->c", "topics.exclude", "orders")
				e.endAt("b->c", 40)
			},
			handoverResult{broken, "a->c records-missing", "a->c MM2D-204", "b->c"},
		},
		{
			"the first hop has dropped the topic",
			func(e estate) {
				e.set("a->b", "topics.exclude", "orders")
				e.endAt("a->b", 40)
			},
			handoverResult{broken, "a->c records-missing, b->c goes-on", "a->b MM2D-204, a->c MM2D-204", "a->b"},
		},
		{
			"the last hop excludes the group",
			func(e estate) { e.set("b->c", "groups.exclude", "of-a") },
			handoverResult{broken, "a->c unknown", "a->c MM2D-204", ""},
		},
		{
			"the first hop syncs no offsets",
			func(e estate) { e.set("a->b", mm2.KeySyncGroupOffsetsEnabled, "false") },
			handoverResult{broken, "a->c unknown, b->c goes-on", "a->b MM2D-301, a->c MM2D-204", ""},
		},
		{
			"the route is not read",
			estate.selectOnlyDirectFlow,
			handoverResult{unknown, "a->c unknown", "", ""},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newHandover(t)
			c.change(e)
			r, _ := Run(e.Snapshot, Options{})
			if got := handoverResultOf(r); got != c.want {
				t.Errorf("got %+v, want %+v: %s", got, c.want, r.Summary.Text)
			}
		})
	}
}

func TestMoveAlongAFlowThatHasHandedOverIsAnError(t *testing.T) {
	e := newHandover(t)
	e.selectOnlyDirectFlow()
	r, _ := Run(e.Snapshot, Options{IsForMove: true})
	if got, want := handoverResultOf(r), (handoverResult{finding.VerdictBroken, "a->c unknown", "a->c MM2D-204", ""}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
