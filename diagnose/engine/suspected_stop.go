package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

var stopTexts = map[finding.Holdup]string{
	finding.HoldupProcess:     "MirrorMaker 2 may be stopped",
	finding.HoldupReplication: "replication may have stopped",
	finding.HoldupOffsetSyncs: "offset syncs may have stopped",
	finding.HoldupCheckpoints: "checkpoints may have stopped",
	finding.HoldupCommits:     "group offset sync may be off, or have stopped",
}

// suspectedStop returns the earliest of MirrorMaker 2's jobs for which groups wait in vain, and the command that decides.
// Many groups that stop at once have one cause, which matters more than the duplicates that follow from it.
func suspectedStop(model *flow.Model, flows [][]assessedPartition) (*finding.SuspectedStop, *finding.OpenQuestion) {
	var first *assessedPartition
	for i, rows := range flows {
		if f := model.Flows[i]; residence.IsBeingLeft(f) || residence.DepartureOf(f).HasEndedOffsetSync { // such a flow is meant to be stopped
			continue
		}
		for n := range rows {
			if row := &rows[n]; row.stopOrder() >= 0 && (first == nil || row.stopOrder() < first.stopOrder()) {
				first = row
			}
		}
	}
	if first == nil {
		return nil, nil
	}
	row, holdup := first.partition, first.result.Holdup
	stop := &finding.SuspectedStop{
		Flow: row.Flow.Name(), Holdup: holdup, Text: stopTexts[holdup], Subject: row.FindingSubject(), Why: evidenceOfStop(row, holdup),
	}
	return stop, questionOn(row, guessesForStop(row, holdup))
}

// stopOrder is negative if the partition shows no stop.
func (j *assessedPartition) stopOrder() int { return slices.Index(finding.Stops, j.result.Holdup) }

func evidenceOfStop(row flow.GroupPartition, holdup finding.Holdup) string {
	f := row.Flow
	ago := func(ms int64) string { return finding.FormatAge(f.Model.SnapshotEndMs - f.Model.WriteTime(ms)) }
	switch holdup {
	case finding.HoldupProcess:
		why := activity.StatusOf(f).Evidence
		return cmp.Or(activity.StatusOf(f).SignOfStop(), why)
	case finding.HoldupReplication:
		return fmt.Sprintf("%s-%d has a replication lag of %s, and shows no progress", row.Topic, row.Part, activity.FormatBacklog(activity.Progress(row)))
	case finding.HoldupOffsetSyncs:
		return fmt.Sprintf("the newest offset sync of %s-%d is %s old, although records were replicated since",
			row.Topic, row.Part, ago(row.SyncSummary().OrZero().Newest.Time))
	case finding.HoldupCheckpoints:
		return fmt.Sprintf("the newest checkpoint is %s old, although %s has consumed further", ago(f.LastCheckpointTime()), row.Group)
	}
	return fmt.Sprintf("a checkpoint of %s has waited %s for its commit on %s",
		row.Group, ago(offsetbounds.CheckpointUncommittedSince(row.Checkpoint().OrZero())), f.Target)
}

func guessesForStop(row flow.GroupPartition, holdup finding.Holdup) []guess {
	f := row.Flow
	switch holdup {
	case finding.HoldupProcess:
		return []guess{{true, "MirrorMaker 2 is stopped"}, {true, "its source connector has failed or is paused"}}
	case finding.HoldupReplication:
		return []guess{{true, "the source connector has failed or is paused"}, {true, "MirrorMaker 2 is stopped, or cannot reach a cluster"}}
	case finding.HoldupOffsetSyncs:
		return []guess{{true, "traffic has just resumed"}, {true, "the source connector cannot write offset syncs"}}
	case finding.HoldupCheckpoints:
		return []guess{
			{!f.Tasks.Known(), "the checkpoint connector has failed or is paused"},
			{f.RunningConfig.Unknown(), "the two connectors differ in offset-syncs.topic.location"},
			{true, "consumers have just resumed"},
			{f.Tasks.Known(), "the checkpoint task is stuck"},
		}
	}
	return guessesForUncommittedCheckpoint(row)
}
