package planner_test

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// crossed adds a topic with three partitions whose newest offset syncs fit the logs only with the clusters swapped.
func crossed(name, onTarget string) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		addTopic(0, name, 2000, 2000, 2000)(s)
		addTopic(1, onTarget, 1000, 1000, 1000)(s)
		syncs(func(y *snapshot.OffsetSyncSummary) {
			for part := range int32(3) {
				sync := snapshot.Sync{Upstream: 900, Downstream: 1500}
				y.Partitions = append(y.Partitions, snapshot.PartitionSyncs{Topic: name, Partition: part, Count: 1, Oldest: sync, Newest: sync})
			}
		})(s)
	}
}

func TestRecreatedTopicsAreNotTakenForSwappedClusters(t *testing.T) {
	fitsBothWays := topic(1, func(t *snapshot.Topic) { t.Partitions[0].End = snapshot.KnownFact[int64](1_000_000) })
	type changes = []func(*snapshot.Snapshot)
	// With the identity policy and without checkpoints or heartbeats, nothing but the offset syncs shows the direction.
	onlySyncs := func(s *snapshot.Snapshot) {
		topic(1, func(t *snapshot.Topic) { t.Name = "orders" })(s)
		f := &s.Flows[0]
		f.CheckpointSummary, f.LastHeartbeat = snapshot.AbsentFact[snapshot.CheckpointSummary](), snapshot.AbsentFact[int64]()
		f.Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	}
	checkpointsOnSource := flow(func(f *snapshot.Flow) {
		f.MisplacedCheckpointsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "a", Topic: "a.checkpoints.internal"})
	})
	for name, x := range map[string]struct {
		changes   changes
		isSwapped bool
	}{
		"one recreated topic":             {changes{crossed("returns", "a.returns")}, false},
		"two, and checkpoints on target":  {changes{crossed("returns", "a.returns"), crossed("stock", "a.stock")}, false},
		"one, and no other sign":          {changes{onlySyncs, crossed("returns", "returns")}, false},
		"two, and no other sign":          {changes{onlySyncs, crossed("returns", "returns"), crossed("stock", "stock")}, true},
		"one, with checkpoints on source": {changes{onlySyncs, checkpointsOnSource, crossed("returns", "returns")}, true},
	} {
		p := build(t, snapshotWith(append(changes{fitsBothWays}, x.changes...)...), planner.Selection{}, nil)
		isSwapped := slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Code == codes.WrongDirection })
		g := groupOf(t, p, "payments")
		if isSwapped != x.isSwapped || (g.Action == plan.ActionRefused) != x.isSwapped {
			t.Errorf("%s: taken for swapped: %v; the group of another topic: %s %s", name, isSwapped, g.Action, g.Reason)
		}
	}
}
