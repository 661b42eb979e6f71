package replication

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	notReplicated, listedTopics, partitionCount, emptyTarget, aliasLoop, stalled, startedMidLog, startedPastGroup,
	lagging, internalNoLeader, noLeader, sameCluster, excludedByDefault, reconfigurationFails, unassigned, rejected,
	tooFewReplicas, workerLeft, overdue, growing, longBacklog, dropped, gapInPartition, gapUnsettled,
	abortedRecords, streamsState, streamsBacklog, recordsDiffer,
	openTransaction, sourceRecreated, sourceRecreatedWithoutGroups, targetRecreated, twoPaths, connectorsOverlap, earlierFeed, earlierAlias,
}

// partitionAgeUnknownReason returns why it is unknown whether MirrorMaker 2 has had time to discover a topic's partitions,
// starting at the given partition ID. It returns nil if one of them has a record old enough for a topic refresh to have
// run since.
func partitionAgeUnknownReason(f *flow.Flow, source *snapshot.Topic, from int) (reason *snapshot.UnknownReason) {
	for _, p := range source.Partitions {
		if int(p.ID) < from {
			continue
		}
		if at := p.FirstRecordTime.OrZero(); at > 0 && standing.DeadlinesOf(f).TopicSearch.FitsIn(f.Model.SnapshotEndMs-at) {
			return nil
		}
		mayHaveRecords := !p.End.Known() || p.End.OrZero() > p.Start.OrZero()
		if reason == nil && p.FirstRecordTime.Unknown() && mayHaveRecords {
			reason = &snapshot.UnknownReason{
				Code: snapshot.ReasonUnknownAge,
				Why: fmt.Sprintf("the age of the first record in %s-%d is unknown (%s)",
					source.Name, p.ID, p.FirstRecordTime.Reason()),
			}
		}
	}
	return reason
}

func topicRefreshSeconds(f *flow.Flow) int64 {
	return f.SecondsSetting(flow.SourceConnectorClass, mm2.KeyRefreshTopics, 600)
}

// replicatedPartitions returns the flow's partitions that may pass its topic filter, one row for each.
func replicatedPartitions(f *flow.Flow) (rows []flow.GroupPartition) {
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow == f && flow.MayBeReplicatedPartition(f.Model, s) {
			rows = append(rows, s.Row)
		}
	}
	return rows
}

// isSameSourceTopic reports whether the source topic has the same ID in both snapshots. If it was recreated in between,
// its offsets in the two snapshots cannot be compared.
func isSameSourceTopic(row, previous flow.GroupPartition) bool {
	now, before := row.SourceTopic().OrZero(), previous.SourceTopic().OrZero()
	return now != nil && before != nil && now.ID == before.ID
}

// storedConnectorOffset returns the last offset of the partition that the source connector has committed to Connect.
func storedConnectorOffset(row flow.GroupPartition) (int64, bool) {
	stored, ok := row.Flow.LastReplicatedOffset(row.Topic, row.Part).Value()
	return stored.Offset, ok
}

// preferFailedRead returns the most useful reason why replication progress is unknown. If reason only says that the
// offset syncs are inconclusive, and the source connector's stored offsets could not be read, it returns why they could
// not: they would have shown the progress.
func preferFailedRead(f *flow.Flow, reason *snapshot.UnknownReason) *snapshot.UnknownReason {
	if reason.HasCode(snapshot.ReasonUndetermined) && f.ConnectorOffsets.Unknown() {
		return cmp.Or(f.ConnectorOffsets.Reason(), reason)
	}
	return reason
}

func restartConnectorStep() repair.Step { return repair.RestartStep{flow.SourceConnectorClass} }

func startAtEarliestStep(f *flow.Flow) repair.Step {
	return repair.SetSourceConnectorConfigStep(f, "source.consumer."+mm2.KeyOffsetReset, "earliest")
}

func sourceOffsetsCommand(row flow.GroupPartition, lookFor string) finding.SuggestedCommand {
	return repair.GetOffsetsCommand(row.Flow.Src, row.Topic, "", lookFor)
}

func targetOffsetsCommand(row flow.GroupPartition, lookFor string) finding.SuggestedCommand {
	return repair.GetOffsetsCommand(row.Flow.Dst, row.TargetTopicName, "", lookFor)
}
