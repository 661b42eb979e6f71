package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	notMirrored, listedTopics, partitionCount, emptyTarget, aliasLoop, stalled, startedMidLog, startedPastGroup, lagging, internalNoLeader, noLeader,
	sameCluster, excludedByDefault, reconfigurationFails, unassigned, rejected, tooFewReplicas, overdue, longBacklog, dropped, abortedRecords, streamsState,
}

// partitionAgeUnknown returns why it is unknown whether MirrorMaker 2 has had time to discover a topic's partitions, starting at the given
// partition ID. It returns nil if one of them has a record old enough for a topic refresh to have run since.
func partitionAgeUnknown(model *flow.Model, f *flow.Flow, src *snapshot.Topic, from int) *snapshot.UnknownReason {
	var reason *snapshot.UnknownReason
	for _, p := range src.Partitions {
		if int(p.ID) < from {
			continue
		}
		at, st := p.FirstRecordTime.Get()
		if st == snapshot.Known && at > 0 && model.SnapshotEndMs-at >= f.TopicDiscoveryDeadlineMs() {
			return nil
		}
		if end, est := p.End.Get(); st == snapshot.Unknown && (est != snapshot.Known || end > p.Start.ValueOr(0)) && reason == nil {
			reason = &snapshot.UnknownReason{Code: "unknown-age", Why: fmt.Sprintf("the timestamp of the oldest record in %s-%d is unknown: %s", src.Name, p.ID, p.FirstRecordTime.Reason())}
		}
	}
	return reason
}

// stallTimeoutMs returns the milliseconds a healthy source connector may need to replicate a record and commit its offset, allowing for a
// worker restart.
func stallTimeoutMs(f *flow.Flow) int64 { return max(f.OffsetFlushDeadlineMs(), 60_000) }

// RechecksForSuspectedStall requests a third snapshot, to be compared with the first, if the target topics did not grow between the first
// two. Two are not enough: the source records may have arrived just before the second.
func RechecksForSuspectedStall(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if f.InPreviousSnapshot() != nil && suspectedStallReason(f) != nil && !f.StallCheck.LagInFirstSnapshot {
			return []flow.RecheckRequest{{Groups: []string{"*"}, AfterMs: stallRecheckDelayMs, CompareWithFirstSnapshot: true}}
		}
	}
	return nil
}

// stallRecheckDelayMs is the wait, in ms, before rechecking a suspected stall. A healthy connector replicates a record faster.
const stallRecheckDelayMs = 5_000
