package replication

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReasonNoProgress is the UnknownReason code for a partition that made no progress but is not proven to be stalled.
const ReasonNoProgress = "paused"

// stallRecheckDelayMs is the wait before rechecking a suspected stall. A healthy connector replicates a record faster.
const stallRecheckDelayMs = 5_000

// RechecksForSuspectedStall requests a third snapshot, to be compared with the first, if the target topics did not grow
// between the first two. Two are not enough: the source records may have arrived just before the second.
func RechecksForSuspectedStall(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		if f.InPreviousSnapshot() != nil && suspectedStallReason(f) != nil && !f.StallCheck.LagInFirstSnapshot {
			return []flow.RecheckRequest{{Groups: []string{"*"}, AfterMs: stallRecheckDelayMs, CompareWithFirstSnapshot: true}}
		}
	}
	return nil
}

// suspectedStallMs returns how long a target partition must stop growing before a stall is suspected. A healthy connector
// replicates a record within a few seconds, plus fetch.max.wait.ms (500 by default).
func suspectedStallMs(f *flow.Flow) int64 {
	const fewSecondsMs = 15_000
	setting := f.SourceConsumerSetting(mm2.KeyFetchMaxWait).OrZero()
	if fetchWaitMs, err := strconv.ParseInt(strings.TrimSpace(setting.Value), 10, 64); err == nil && fetchWaitMs > 0 {
		return fewSecondsMs + fetchWaitMs
	}
	return fewSecondsMs
}

// backlogDuringPause counts the unreplicated source offsets of a partition whose target did not grow between two
// snapshots. wasThereBefore is true if the first snapshot already had that backlog, which suggests a stall but does not
// prove it.
func backlogDuringPause(row flow.GroupPartition) (offsets int64, wasThereBefore bool) {
	f := row.Flow
	previous, ok := previousIfTargetUnchanged(row, suspectedStallMs(f))
	if !ok {
		return 0, false
	}
	oldEnd, hadEnd := previous.ReplicableEndOffset()
	end, hasEnd := row.ReplicableEndOffset()
	oldStored, wasStored := storedConnectorOffset(previous)
	stored, isStored := storedConnectorOffset(row)
	isDropping := wasStored && isStored && stored != oldStored
	if !hadEnd || !hasEnd || isDropping {
		return 0, false
	}

	// Transaction markers and aborted records advance the log end offset, but are not replicated.
	logStart := row.SourcePartition().OrZero().Start.OrZero()
	if next, reason := row.MaxNextOffsetToReplicate(); reason == nil && !f.UsesReadCommitted() {
		tolerated := row.LagExplainableByOffsetGaps()
		if end == oldEnd {
			tolerated = max(tolerated, flow.MaxTrailingTxnMarkers)
		}
		if oldBacklog := oldEnd - max(next, logStart); oldBacklog > tolerated {
			return oldBacklog, true
		}
	}
	tolerated := int64(flow.MaxTrailingTxnMarkers)
	if f.UsesReadCommitted() {
		tolerated = flow.DefaultOffsetGapAllowance
	}
	if growth := end - max(oldEnd, logStart); growth > tolerated {
		return growth, false
	}
	return 0, false
}

// suspectedStallReason returns one "not checked" reason for all partitions of the flow that made no progress but are not
// proven to be stalled. It returns nil if there are none, or if MirrorMaker 2 already appears to be down.
func suspectedStallReason(f *flow.Flow) *snapshot.UnknownReason {
	if liveness, _ := f.Liveness(); liveness >= flow.LivenessSuspect {
		return nil
	}
	if f.StallCheck != nil {
		return f.StallCheck.Reason
	}
	f.StallCheck = &flow.StallCheckResult{}
	var p pausedPartitions
	for _, row := range replicatedPartitions(f) {
		if offsets, wasThereBefore := backlogDuringPause(row); offsets > 0 {
			p.partitions = append(p.partitions, row)
			p.offsets += offsets
			p.hadBacklog = p.hadBacklog || wasThereBefore
		}
	}
	if len(p.partitions) > 0 {
		f.StallCheck.LagInFirstSnapshot = p.hadBacklog
		f.StallCheck.Reason = &snapshot.UnknownReason{Code: ReasonNoProgress, Why: p.describe(f)}
	}
	return f.StallCheck.Reason
}

// pausedPartitions lists the partitions that have unreplicated records and made no progress between two snapshots.
type pausedPartitions struct {
	partitions []flow.GroupPartition
	offsets    int64 // unreplicated, in all of them
	hadBacklog bool  // in the first snapshot
}

func (p pausedPartitions) describe(f *flow.Flow) string {
	history := "arrived on the source in that time"
	if p.hadBacklog {
		history = "on the source remained unreplicated according to the offset syncs, some since the first snapshot"
	}
	advice := "check MirrorMaker 2's log for errors about these topics"
	if f.MsSincePreviousSnapshot() < stallTimeoutMs(f) {
		advice = fmt.Sprintf("run again with --observe %s to find out which",
			time.Duration(stallTimeoutMs(f)+suspectedStallMs(f))*time.Millisecond)
	}
	first := p.partitions[0]
	return fmt.Sprintf("for %s nothing was replicated from %s (such as %s-%d), although %s %s: MirrorMaker 2 is "+
		"restarting or has stopped replicating; %s",
		finding.FormatAge(f.MsSincePreviousSnapshot()), finding.CountWithNoun(len(p.partitions), "partition"),
		first.Topic, first.Part, finding.CountWithNoun(int(p.offsets), "offset"), history, advice)
}

// oldStoredOffsetReason returns a reason if a stall is possible but there is only one snapshot: the source connector
// stored its offset long ago, and the source has records beyond that offset. This proves no stall, because those
// records may have just arrived.
func oldStoredOffsetReason(row flow.GroupPartition) *snapshot.UnknownReason {
	f := row.Flow
	if f.InPreviousSnapshot() != nil || f.SourceConnectorDownReason() != "" {
		return nil
	}
	stored := f.LastReplicatedOffset(row.Topic, row.Part).OrZero()
	ageMs := f.Model.SnapshotEndMs - stored.Time
	if stored.Time <= 0 || ageMs < stallTimeoutMs(f) {
		return nil
	}
	if end, ok := row.ReplicableEndOffset(); !ok || end-1-stored.Offset <= row.LagExplainableByOffsetGaps() {
		return nil
	}
	return &snapshot.UnknownReason{
		Code: "one-look",
		Why: "the source connector stored its offset " + finding.FormatAge(ageMs) + " ago and the source has later " +
			"offsets; run again with --observe " + (time.Duration(stallTimeoutMs(f)) * time.Millisecond).String() +
			" to see whether those records have just arrived or replication has stalled",
	}
}
