package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// keptNames is a recording of MirrorMaker 2 3.9.1 on Connect, whose policy example.KeepName keeps the name of clicks.
func keptNames(t *testing.T) *snapshot.Snapshot {
	return flows.ReadSnapshot(t, "fixtures/recorded/snapshots/connect/custom-policy.json.gz")
}

func TestCustomPolicyThatKeepsNamesGetsAVerdict(t *testing.T) {
	wantVerdict(t, "names are kept", keptNames(t), finding.VerdictHealthy)
}

func TestCustomPolicyThatRenamesIsNamed(t *testing.T) {
	for _, hasOldTopic := range []bool{false, true} {
		s := keptNames(t)
		target := &s.Clusters[slices.IndexFunc(s.Clusters, func(c snapshot.Cluster) bool { return c.Alias == "new" })]
		flows.EditFact(&target.Topics, func(topics *[]snapshot.Topic) {
			clicks := &(*topics)[slices.IndexFunc(*topics, func(t snapshot.Topic) bool { return t.Name == "clicks" })]
			old := *clicks
			if clicks.Name = "clicks-dr"; hasOldTopic {
				*topics = append(*topics, old)
			}
		})
		flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
			for i, old := range slices.Clone(c.Newest) {
				c.Newest[i].Topic = "clicks-dr"
				if old.Time -= flows.Minute; hasOldTopic {
					c.Newest = append(c.Newest, old)
				}
			}
		})
		if c := flow.NewModel(s).Flows[0].ResolveGroupPartition("stats", "clicks", 0).Checkpoint(); !c.Unknown() {
			t.Errorf("the checkpoint under a guessed name is %v", c)
		}
		r := wantVerdict(t, "renamed", s, finding.VerdictUnknown)
		if text := r.Summary.Text; alarmsOf(r) != "" || !strings.Contains(text, "example.KeepName") || !strings.Contains(text, "--topic-map") {
			t.Errorf("an earlier policy has left clicks: %v: [%s] %s", hasOldTopic, alarmsOf(r), text)
		}
	}
}
