package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/laws"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TestSelectionClaimsNoMore diagnoses each snapshot as a whole, and then with --flow, --group and --topic.
func TestSelectionClaimsNoMore(t *testing.T) {
	for _, f := range slices.Concat(flows.SampleFixtures(t, 4), flows.SampleRecorded(t, 20)) {
		t.Run(f.Name, func(t *testing.T) {
			t.Parallel()
			whole, _ := Run(f.Snap, Options{})
			for flags, narrowed := range selectionsOf(f.Snap, whole) {
				part, _ := Run(narrowed, Options{})
				for _, claim := range laws.ClaimsOfSelection(whole, part) {
					t.Errorf("with %s: %s", flags, claim)
				}
			}
		})
	}
}

// selectionsOf returns narrowed copies of a snapshot, by the flags that make them.
func selectionsOf(s *snapshot.Snapshot, whole *finding.Report) map[string]*snapshot.Snapshot {
	selections := map[string]*snapshot.Snapshot{}
	for _, f := range s.Flows {
		if len(s.Flows) > 1 {
			selections["--flow "+f.Name()] = s.WithSelectedFlows([]string{f.Name()})
			selections["--flow "+f.Name()+" on live clusters"] = asCollectedFor(s, f.Name())
		}
	}
	const mostRows = 6
	for i := 0; i < len(whole.Partitions); i += 1 + len(whole.Partitions)/mostRows {
		row := whole.Partitions[i]
		ofGroup, ofTopic := *s, *s
		ofGroup.Scope.Groups, ofTopic.Scope.Topics = []string{flow.QuotePattern(row.Group)}, []string{flow.QuotePattern(row.Topic)}
		selections["--group "+row.Group], selections["--topic "+row.Topic] = &ofGroup, &ofTopic
	}
	return selections
}

// asCollectedFor removes the clusters and the offset syncs that the collector does not read when one flow is selected.
func asCollectedFor(s *snapshot.Snapshot, name string) *snapshot.Snapshot {
	if s == nil {
		return nil
	}
	id, narrowed := mm2.ParseFlowID(name), s.WithSelectedFlows([]string{name})
	isUnread := func(c snapshot.Cluster) bool { return c.Alias != id.Source && c.Alias != id.Target }
	narrowed.Clusters, narrowed.Previous = slices.DeleteFunc(slices.Clone(s.Clusters), isUnread), asCollectedFor(s.Previous, name)
	var unread snapshot.Flow
	for i := range narrowed.UnselectedFlows {
		f := &narrowed.UnselectedFlows[i]
		f.LastHeartbeat, f.RecordComparisons = unread.LastHeartbeat, nil
		if f.Name() != id.Reversed().String() || !f.HasConsumerOfRemoteTopic(flow.ClusterByAlias(s, id.Source).Groups().OrZero()) {
			f.Syncs = unread.Syncs
		}
	}
	return narrowed
}
