package checkpoints

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var Checks = []check.Check{
	checkpointBehind, connector, topicMissing, topicEmpty, groupFilter, topicFilter, notDiscovered, beforeOldest,
	skippedPartition, groupWithoutCheckpoint, neverCommitted, typeNotTranslated, unprotectedTypes, topicUnknown, orphaned,
	foreignRemoteTopic, noStandbyOffset, deletedTopic, noLongerReplicated, noLongerSynced, notAdvancing, rerouted,
	listedButExcluded, lackedTopic, excludedSinks, handedOver,
}

// WorkerOnWrongClusterChecks test whether the Connect worker writes to the target cluster.
var WorkerOnWrongClusterChecks = []check.Check{
	workerCluster,
}

// translationFacts is the data that shows which checkpoint a group partition should have.
const translationFacts = finding.PartitionCheckpoint | finding.PartitionSyncs | finding.SourceOffset |
	finding.AssignedGroups

// countEligibleGroups returns the number of groups that have a partition which passes the group and topic filters.
func countEligibleGroups(f *flow.Flow) int {
	seen := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.PassesCheckpointFilters().OrZero() && row.Part >= 0 {
			seen[row.Group] = true
		}
	}
	return len(seen)
}

func syncText(s snapshot.Sync) string {
	return fmt.Sprintf("%d -> %d (offset %d)", s.Upstream, s.Downstream, s.Offset)
}

func connectorSubject(f *flow.Flow) finding.Subject {
	return finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)}
}

func restartConnectorStep() repair.Step { return repair.RestartStep{flow.CheckpointConnectorClass} }

func configureConnectorStep(settings finding.NamedValues) repair.Step {
	return repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}, Values: settings}
}

// recreateCheckpointsTopicSteps deletes the checkpoints topic while the connector is stopped. The connector creates it
// again when it starts.
func recreateCheckpointsTopicSteps(f *flow.Flow) []repair.Step {
	return repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep())
}

// remarkOnDisabledSync is for the fix of a filter. MM2D-301 concerns only what passes the filters, so --group would not show it.
func remarkOnDisabledSync(f *flow.Flow) string {
	if f.IsGroupOffsetSyncOn() != tristate.No || standing.Of(f).Judged != standing.ByOffsets || !f.SelectedByFlag.Groups {
		return ""
	}
	return " For an offset on " + f.Target + ", the group also needs " + mm2.KeySyncGroupOffsetsEnabled + " = true (MM2D-301)."
}
