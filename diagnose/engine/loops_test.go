package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Both snapshots are of Strimzi 1.2.0 with Kafka 4.3.1, deployed by Helm. In the first, a rollback of the release has
// taken the exclusion of stock from a->b, while its group runs on b. orders and payments have changed direction without
// a loop that lasts. The second was taken with an export from before the failback of orders.
const (
	loopSnapshot        = "fixtures/recorded/snapshots/helm/loop.json.gz"
	staleExportSnapshot = "fixtures/recorded/snapshots/helm/stale-export.json.gz"
)

// keepOnlyFlow leaves of the other flow only what the collector finds without its configuration.
func keepOnlyFlow(s *snapshot.Snapshot, i int) {
	s.Flows[i].OppositeSyncs = s.Flows[1-i].Syncs
	s.Flows, s.Previous = s.Flows[i:i+1], nil
}

func TestFixCutsTheFlowTowardsTheApplications(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*snapshot.Snapshot)
		text   string
		steps  int
	}{
		{"as recorded", func(*snapshot.Snapshot) {}, "exclude stock from a->b", 1},
		{"only the consumers have moved", func(s *snapshot.Snapshot) {
			s.Flows[0].Moves.ProducedOnSource = []string{"stock"}
		}, "exclude stock from b->a", 1},
		{"the group runs away from its home", func(s *snapshot.Snapshot) {
			s.Flows[0].Moves, s.Flows[1].Moves = s.Flows[1].Moves, s.Flows[0].Moves
		}, "First stop a->b: records circle, and fill both clusters. Nothing shows", 1},
		{"b->a is unread", func(s *snapshot.Snapshot) { keepOnlyFlow(s, 0) }, "exclude stock from a->b", 1},
		{"a->b is unread", func(s *snapshot.Snapshot) { keepOnlyFlow(s, 1) }, "First stop b->a: records circle", 1},
		{"a->b is not selected", func(s *snapshot.Snapshot) {
			s.Flows, s.UnselectedFlows = s.Flows[1:], s.Flows[:1]
		}, "exclude stock from a->b", 1},
	} {
		s := flows.ReadSnapshot(t, loopSnapshot)
		c.change(s)
		r, _ := Run(s, Options{})
		found := flows.FindingOf(r, "MM2D-407")
		if found == nil || found.Severity != finding.Error || !strings.Contains(found.Cause, "both replicate stock under") {
			t.Fatalf("%s: %+v", c.name, found)
		}
		if fix := found.Fixes[0]; !strings.Contains(fix.Text, c.text) || len(fix.Steps) != c.steps {
			t.Errorf("%s: %d steps: %s", c.name, len(fix.Steps), fix.Text)
		}
	}
}

func TestOffsetSyncsSayWhichTopicIsReplicatedBack(t *testing.T) {
	s := flows.ReadSnapshot(t, loopSnapshot)
	keepOnlyFlow(s, 0)
	f := flow.NewModel(s).Flows[0]
	for topic, want := range map[string]tristate.Value{"orders": tristate.Yes, "payments": tristate.No, "other": tristate.No} {
		if got := activity.IsReplicatedBack(f, topic); got != want {
			t.Errorf("%s: %v, want %v", topic, got, want)
		}
	}
}

func TestStaleExportIsNotApplied(t *testing.T) {
	withoutTopicFilter := func(c *snapshot.ConnectorConfigs) {
		c.Source = slices.DeleteFunc(c.Source, func(e snapshot.ConfigEntry) bool { return e.Key == "topics.exclude" })
	}
	for want, change := range map[string]func(*snapshot.Flow){
		"it is stale, and orders could loop with b->a": func(*snapshot.Flow) {},
		"groups that have moved to b (web)": func(f *snapshot.Flow) {
			flows.EditFact(&f.FileConfig, withoutTopicFilter)
			f.Moves = &snapshot.RecordedMoves{OnTarget: []string{"web"}}
		},
	} {
		s := flows.ReadSnapshot(t, staleExportSnapshot)
		change(&s.Flows[0])
		r, _ := Run(s, Options{})
		if fixes := flows.FindingOf(r, "MM2D-608").Fixes; len(fixes) != 1 || len(fixes[0].Steps) > 0 || !strings.Contains(fixes[0].Text, want) {
			t.Errorf("want %q: %+v", want, fixes)
		}
	}
}

func TestMissingOppositeFlowWithPrefixesIsAnInfo(t *testing.T) {
	for ageMs, isReported := range map[int64]bool{1000: true, 10 * flows.Minute: false} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-406/near.json")
		flows.UseStrimziResource(&s.Flows[0], "kafka.strimzi.io/v1")
		hasNewerSyncsTopicOnB(s)
		s.Flows[0].OtherSyncsTopics.OrZero()[0].LastRecordTime = s.TakenAt - ageMs
		flows.EditFact(&s.Clusters[clusterA].Topics, func(topics *[]snapshot.Topic) {
			*topics = append(*topics, snapshot.Topic{Name: "b.orders"})
		})
		r, _ := Run(s, Options{})
		found := flows.FindingOf(r, "MM2D-407")
		if (found != nil) != isReported || isReported && found.Severity != finding.Info {
			t.Errorf("offset syncs %d ms old: %+v", ageMs, found)
		}
	}
}

func TestLoopIsNotHiddenByADeniedRead(t *testing.T) {
	s := flows.ReadSnapshot(t, loopSnapshot)
	keepOnlyFlow(s, 0)
	denied := &snapshot.UnknownReason{Code: "denied", API: "Fetch", Why: "TOPIC_AUTHORIZATION_FAILED"}
	s.Flows[0].OppositeSyncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](denied)
	r, _ := Run(s, Options{})
	if found := flows.FindingOf(r, "MM2D-407"); found == nil || found.Severity != finding.Warning {
		t.Errorf("without Read: %+v", found)
	}
	s.Flows[0].MisplacedSyncsTopic = snapshot.UnknownFact[snapshot.TopicLocation](denied)
	r, _ = Run(s, Options{})
	if got := strings.Join(r.Summary.NotRead, ", "); !strings.Contains(got, "would show a loop") {
		t.Errorf("without Describe, these are named as not read: %s", got)
	}
}
