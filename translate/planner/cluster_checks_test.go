package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func TestClusterRefusals(t *testing.T) {
	clusterID := func(cluster int, id string) change {
		return func(s *snapshot.Snapshot) { s.Clusters[cluster].ID = snapshot.KnownFact(id) }
	}
	otherFlow := flow(func(f *snapshot.Flow) { f.Source = "c" })
	ofTwoSources := fromState(func(s *statefile.State) { s.SourceID = "other" })
	ofTwoSources.SavedSnapshot = snapshotWith(oneOffset)

	checkScenarios(t, []scenario{
		{name: "same cluster", changes: changes{clusterID(onB, "cluster-of-a")}, says: "are the same cluster"},
		{
			name:    "target id not read",
			changes: changes{func(s *snapshot.Snapshot) { unread(&s.Clusters[onB].ID) }},
			says:    "the cluster id of b is unknown",
		},
		{
			name: "old snapshot",
			sel:  planner.Selection{Now: "2023-11-15T12:00:00Z"},
			says: "this plan is based on data read",
		},
		{
			name:    "state file of another flow",
			changes: changes{sourceLost},
			sel:     fromState(func(s *statefile.State) { s.Flow = "c->b" }),
			lookup:  notFound,
			says:    "is for flow c->b",
		},
		{
			name:    "state file of another target",
			changes: changes{sourceLost},
			sel:     fromState(func(s *statefile.State) { s.TargetID = "other" }),
			lookup:  notFound,
			says:    "the state file is for target cluster other",
		},
		{
			name:    "snapshot of another flow",
			changes: changes{sourceLost},
			sel:     planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(oneOffset, otherFlow)},
			lookup:  notFound,
			says:    "does not contain flow a->b",
		},
		{
			name:    "snapshot of another target",
			changes: changes{sourceLost},
			sel:     planner.Selection{SourceLost: true, SavedSnapshot: snapshotWith(oneOffset, clusterID(onB, "other"))},
			lookup:  notFound,
			says:    "the snapshot is for target cluster other",
		},
		{
			name:    "snapshot and state file of different sources",
			changes: changes{sourceLost},
			sel:     ofTwoSources,
			lookup:  notFound,
			says:    "omit the one that does not belong",
		},
		{
			name: "unused state file of another flow",
			sel:  planner.Selection{EarlierState: &statefile.State{Flow: "c->b"}},
			says: "the state file is not used",
		},
		{
			name: "unused state file of other clusters",
			sel:  planner.Selection{EarlierState: &statefile.State{Flow: "a->b", SourceID: "x", TargetID: "y"}},
			says: "the state file proves nothing",
		},
	})
}

func TestDirectionRefusals(t *testing.T) {
	noTrace := func(s *snapshot.Snapshot) {
		absentSyncs(s)
		absentCheckpoints(s)
		absent(&s.Flows[0].LastHeartbeat)
	}
	disabled := flow(func(f *snapshot.Flow) {
		edit(&f.FileConfig, func(c *snapshot.ConnectorConfigs) { c.Enabled = false })
	})
	misplaced := flow(func(f *snapshot.Flow) {
		f.MisplacedCheckpointsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "a", Topic: "a.checkpoints.internal"})
	})
	syncsOfFlowBack := func(s *snapshot.Snapshot) { s.Flows[1].Syncs = s.Flows[0].Syncs }
	swapped := syncs(func(y *snapshot.OffsetSyncSummary) {
		y.Partitions[0].Newest = snapshot.Sync{Upstream: 896900, Downstream: 996900}
	})

	checkScenarios(t, []scenario{
		{
			name:    "offset syncs fit the other direction",
			changes: changes{swapped},
			says:    "swap the addresses or the aliases",
		},
		{
			name:    "checkpoints on the source",
			changes: changes{noTrace, misplaced},
			says:    "should be on the target cluster",
		},
		{
			name:    "failback along a disabled flow",
			changes: changes{noTrace, disabled},
			sel:     reversed,
			says:    "use --flow b:a --reverse",
		},
		{
			name:    "traces of the opposite flow only",
			changes: changes{flowBack, syncsOfFlowBack, noTrace},
			sel:     planner.Selection{Flow: "a->b"},
			says:    "found no trace of a->b",
		},
		{
			name:    "no trace",
			changes: changes{noTrace, identityPolicy},
			says:    "there are no offset syncs, and there are no checkpoints",
		},
		{
			name:    "traces not read",
			changes: changes{noTrace, identityPolicy, unreadSyncs, unreadCheckpoints},
			says:    "offset syncs could not be read",
		},
		{
			name:    "only the state file shows the direction",
			changes: changes{noTrace, sourceLost},
			sel:     fromState(func(*statefile.State) {}),
			lookup:  notFound,
			says:    "while both clusters were reachable",
		},
	})
}
