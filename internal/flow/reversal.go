package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Many teams fail back by exchanging the clusters in their configuration. If topics keep their names, the new flow cannot tell
// replicas from originals (KAFKA-9726), and replicates the source from its start. With "A B u" on the old home, and "A B X" on the
// cluster that it failed over to, the old home then holds "A B u A B X". A group that resumes at X skips u, which was never replicated.

// Reversal describes a partition that the opposite flow has replicated, under the same name, before this flow did.
type Reversal struct {
	// First is this flow's first offset sync after the change of direction.
	First snapshot.Sync
	// ReplicatedBack counts the opposite flow's replicas that this flow has appended to their originals. It is nil if this flow
	// has started above them.
	ReplicatedBack *finding.CountRange
	// MayBeLeftBehind has the target offsets from before the change of direction that the opposite flow is not seen to have
	// replicated.
	MayBeLeftBehind TargetOffsets
}

// TargetOffsets are the offsets of a target partition from Start up to, but not including, End.
type TargetOffsets struct{ Start, End int64 }

// overlapMs is how long both directions may have run at once. A process starts the stored tasks of a disabled flow, and
// withdraws them within seconds.
const overlapMs = 30_000

// OppositeSyncSummary returns the offset syncs of the flow in the opposite direction, whether or not that is in the input.
func (f *Flow) OppositeSyncSummary() snapshot.Fact[snapshot.OffsetSyncSummary] {
	if reverse := f.ReverseFlow(); reverse != nil && reverse.Syncs.Known() {
		return reverse.Syncs
	}
	return f.OppositeSyncs
}

// MayLeadToSourceTopic reports whether the opposite direction's offset syncs can be those of records written to the flow's own
// source topic. They name only the topic that was read. The opposite flow may add a prefix, and a second flow in the same direction
// writes to the same offset-syncs topic if it has the other offset-syncs.topic.location.
func (f *Flow) MayLeadToSourceTopic(back *snapshot.PartitionSyncs) bool {
	mayHoldReplica := func(topic string) bool {
		end, isKnown := f.Src.Partition(topic, back.Partition).OrZero().End.Value()
		return !isKnown || back.Newest.Downstream < end
	}
	prefixed := f.Target + f.Policy.Separator + back.Topic
	mayLeadToPrefixed := f.Src.Topic(prefixed) != nil && mayHoldReplica(prefixed)
	return !mayLeadToPrefixed && mayHoldReplica(back.Topic)
}

var hasHadOppositeCache Cache[bool]

// MayHaveReversals is false if no partition of the flow has a Reversal. The offset syncs alone would not do, since they may be
// the flow's own from before a change of offset-syncs.topic.location.
func (f *Flow) MayHaveReversals() bool {
	return f != nil && hasHadOppositeCache.PerFlow(f, func(f *Flow) bool {
		hasCheckpointsTopic := f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil
		return len(f.OppositeSyncSummary().OrZero().Partitions) > 0 && (hasCheckpointsTopic || f.ReverseFlow() != nil)
	})
}

var reversalCache Cache[*Reversal]

// Reversal returns the last change of direction in the row's partition, or nil.
func (row GroupPartition) Reversal() *Reversal {
	if !row.Flow.MayHaveReversals() || row.Part < 0 || row.TargetTopicName != row.Topic {
		return nil
	}
	return reversalCache.PerPartition(row, findReversal)
}

func findReversal(row GroupPartition) *Reversal {
	f, own := row.Flow, row.SyncSummary().OrZero()
	back := FindPartition(f.OppositeSyncSummary().OrZero().Partitions, row.Topic, row.Part,
		func(p *snapshot.PartitionSyncs) (string, int32) { return p.Topic, p.Partition })
	if own == nil || back == nil || !f.MayLeadToSourceTopic(back) {
		return nil
	}
	first, previous, hasTurned := syncsAroundTurn(own, back)
	last, isSameTargetLog := lastSyncBelow(back, first)
	if ranBothWays := previous != nil && previous.Downstream > last.Upstream; !hasTurned || !isSameTargetLog || ranBothWays {
		return nil
	}

	r := &Reversal{First: first}
	startsAboveReplicas := first.Upstream > last.Downstream
	// A transform that drops replicas lets both directions run for good, and a pause in one of them then looks like a turn.
	if mayDropReplicas := row.SourceConnector().HasTransforms() && (startsAboveReplicas || !hasEveryOffsetSince(row, first)); mayDropReplicas {
		return r
	}
	afterLastSync := TargetOffsets{Start: last.Upstream + 1, End: first.Downstream}
	hasLooped := back.Newest.Upstream >= first.Downstream
	if startsAboveReplicas {
		// The source's retention may have moved the start. Only equal distances show that it was put at the end of a complete copy.
		startsAtEndOfCopy := first.Upstream-last.Downstream == first.Downstream-last.Upstream
		if isRecorded := f.Moves != nil; !startsAtEndOfCopy && !hasLooped && !isRecorded {
			r.MayBeLeftBehind = afterLastSync
		}
		return r
	}
	r.ReplicatedBack = countReplicatedBack(row, first, back.Oldest, last)
	if isFirstTurn := previous == nil || previous.Time < back.Oldest.Time; !isFirstTurn {
		r.ReplicatedBack = finding.CountAtLeast(1) // the opposite flow's oldest offset sync is of an earlier period
	}
	if hasLooped {
		r.ReplicatedBack.Max = nil
	} else {
		r.MayBeLeftBehind = afterLastSync
	}
	return r
}

// hasEveryOffsetSince reports whether the target has gained at least as many offsets as the source since an offset sync.
func hasEveryOffsetSince(row GroupPartition, sync snapshot.Sync) bool {
	newest := row.SyncSummary().OrZero().Newest
	return newest.Downstream-sync.Downstream >= newest.Upstream-sync.Upstream
}

// syncsAroundTurn returns a flow's first offset sync after those of the opposite direction, and the one before it, which may be nil.
func syncsAroundTurn(own, back *snapshot.PartitionSyncs) (first snapshot.Sync, previous *snapshot.Sync, hasTurned bool) {
	for _, stored := range AllStoredSyncs(own) {
		sync := snapshot.Sync(stored)
		if sync.Time > back.Oldest.Time && sync.Time >= back.Newest.Time-overlapMs {
			return sync, previous, true
		}
		previous = &sync
	}
	return first, nil, false
}

// lastSyncBelow returns the opposite direction's newest offset sync of a record that precedes that of limit in the target log.
func lastSyncBelow(syncs *snapshot.PartitionSyncs, limit snapshot.Sync) (last snapshot.Sync, isFound bool) {
	for _, stored := range AllStoredSyncs(syncs) {
		if stored.Upstream < limit.Downstream {
			last, isFound = snapshot.Sync(stored), true
		}
	}
	// Offset syncs at or above the limit are of records that this flow has written, or else of a log that has since been recreated.
	return last, isFound && (last == syncs.Newest || syncs.Newest.Time >= limit.Time-overlapMs)
}

// countReplicatedBack takes the flow's first offset sync, and the first and last of the opposite direction.
func countReplicatedBack(row GroupPartition, first, firstBack, lastBack snapshot.Sync) *finding.CountRange {
	newest := row.SyncSummary().OrZero().Newest
	reached := min(lastBack.Downstream, newest.Upstream)
	least := min(reached-max(first.Upstream, firstBack.Downstream), lastBack.Upstream-firstBack.Upstream) + 1
	if !hasEveryOffsetSince(row, first) || row.HoleExcuse() == loss.Compaction {
		least = min(least, 1)
	}
	afterLastSync := first.Downstream - lastBack.Upstream - 1
	return finding.CountBetween(max(0, least), lastBack.Downstream-first.Upstream+1+afterLastSync)
}

// CheckpointOfOppositeFlow returns the checkpoint from which the opposite flow seems to have made the group's commit on the source,
// or nil.
//
// A checkpoint task may outlive a change of direction. It then takes the offset that this flow has synced to the target for the
// group's progress, and translates it with its last offset sync. Its commit on the source passes records that nobody has consumed.
func (row GroupPartition) CheckpointOfOppositeFlow() *snapshot.Checkpoint {
	reversal := row.Reversal()
	if reversal == nil {
		return nil
	}
	c, commit := row.oppositeCheckpoint(), row.SourceCommit().OrZero()
	if c == nil || c.Time < reversal.First.Time || c.Upstream <= reversal.First.Downstream || row.group.source == nil {
		return nil
	}
	evidence := CommitEvidence(row.group.source, commit, nil)
	evidence.Sync.Checkpoints = []int64{c.Downstream}
	if !row.SourceCommit().Known() || !committer.AuthorOf(evidence).Is(committer.MirrorMaker) {
		return nil
	}
	return c
}

var oppositeCheckpointsCache Cache[checkpointIndex]

func (row GroupPartition) oppositeCheckpoint() *snapshot.Checkpoint {
	if reverse := row.Flow.ReverseFlow(); reverse != nil {
		return reverse.CheckpointFor(row.Group, row.Topic, row.Part)
	}
	index := oppositeCheckpointsCache.PerFlow(row.Flow, func(f *Flow) checkpointIndex { return newCheckpointIndex(f.OppositeCheckpoints.OrZero()) })
	return index[checkpointKey{row.Group, row.Topic, row.Part}]
}

type (
	checkpointIndex map[checkpointKey]*snapshot.Checkpoint
	checkpointKey   struct {
		group, topic string
		partition    int32
	}
)

func newCheckpointIndex(checkpoints []snapshot.Checkpoint) checkpointIndex {
	index := checkpointIndex{}
	for i, c := range checkpoints {
		index[checkpointKey{c.Group, c.Topic, c.Partition}] = &checkpoints[i]
	}
	return index
}
