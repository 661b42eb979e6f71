package replication

import (
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var standstillCache flow.Cache[*snapshot.UnknownReason]

// standstillReason returns one "not checked" reason for all partitions of the flow that stood still. There must be one.
func standstillReason(f *flow.Flow) *snapshot.UnknownReason {
	return standstillCache.PerFlow(f, func(f *flow.Flow) *snapshot.UnknownReason {
		hasNone := func(row flow.GroupPartition) bool { return activity.Progress(row).Standstill.Offsets == 0 }
		rows := slices.DeleteFunc(replicatedPartitions(f), hasNone)
		return &snapshot.UnknownReason{Code: snapshot.ReasonNoProgress, Why: describeStandstill(f, rows)}
	})
}

func describeStandstill(f *flow.Flow, rows []flow.GroupPartition) string {
	first, history := rows[0], "arrived on the source in that time"
	offsets, shortestMs := int64(0), activity.Progress(first).Standstill.DurationMs
	for _, row := range rows {
		s := activity.Progress(row).Standstill
		offsets, shortestMs = offsets+s.Offsets, min(shortestMs, s.DurationMs)
		if s.HadBacklog {
			history = "on the source remained unreplicated according to the offset syncs, some since the first snapshot"
		}
	}
	advice := "check MirrorMaker 2's log for errors about these topics"
	if d := standing.DeadlinesOf(f); !d.Records.FitsIn(shortestMs) {
		advice = fmt.Sprintf("run again with --observe %s to find out which",
			time.Duration(d.Records.Then(d.Poll).Ms())*time.Millisecond)
	}
	return fmt.Sprintf("for %s nothing was replicated from %s (such as %s-%d), although %s %s: MirrorMaker 2 is "+
		"restarting or has stopped replicating; %s",
		finding.FormatAge(shortestMs), finding.CountWithNoun(len(rows), "partition"),
		first.Topic, first.Part, finding.CountWithNoun(int(offsets), "offset"), history, advice)
}

// HasUnreportedStall reports whether a partition is stalled, although no group's outcome and no finding on a stall says so.
func HasUnreportedStall(row flow.GroupPartition) bool {
	f, progress := row.Flow, activity.Progress(row)
	if progress.State != lag.Stalled || len(f.GroupsOnPartition(row.Topic, row.Part)) > 0 || !canJudgeBacklog(f) {
		return false
	}
	isProved := findOverdueBacklog(row) != nil && backlogUnknownReason(f.Model, flow.CheckSubject{Flow: f, Row: row}) == nil
	return !isProved && !progress.OpenTransaction.HasStoppedReplication
}

var unreportedStallCache flow.Cache[*snapshot.UnknownReason]

// unreportedStallReason returns one "not checked" reason for all such partitions of the flow. There must be one.
func unreportedStallReason(f *flow.Flow) *snapshot.UnknownReason {
	return unreportedStallCache.PerFlow(f, func(f *flow.Flow) *snapshot.UnknownReason {
		rows := slices.DeleteFunc(replicatedPartitions(f), func(row flow.GroupPartition) bool { return !HasUnreportedStall(row) })
		records := lists.Sum(rows, func(row flow.GroupPartition) int64 { return activity.Progress(row).Records })
		why := fmt.Sprintf("nothing shows work on about %s in %s that no group consumes (such as %s-%d); if that stays so, "+
			"check MirrorMaker 2's log for errors about these topics", finding.CountWithNoun(int(records), "record"),
			finding.CountWithNoun(len(rows), "partition"), rows[0].Topic, rows[0].Part)
		return &snapshot.UnknownReason{Code: snapshot.ReasonNoProgress, Why: why}
	})
}

// oldStoredOffsetReason returns a reason if a stall is possible but there is only one snapshot: the source connector
// stored its offset long ago, and the source has later records. This proves no fault, because they may have just arrived.
func oldStoredOffsetReason(row flow.GroupPartition) *snapshot.UnknownReason {
	f, ageMs := row.Flow, activity.Progress(row).StaleStoredOffsetMs
	if ageMs == 0 || f.InPreviousSnapshot() != nil || activity.SourceConnectorDownReason(row.SourceConnector()) != "" {
		return nil
	}
	deadlineMs := activity.ReplicationDeadlines(f).FaultMs
	return &snapshot.UnknownReason{
		Code: snapshot.ReasonNeedsSecondSnapshot,
		Why: "the source connector stored its offset " + finding.FormatAge(ageMs) + " ago and the source has later " +
			"offsets; run again with --observe " + (time.Duration(deadlineMs) * time.Millisecond).String() +
			" to see whether those records have just arrived or replication has stalled",
	}
}
