package flow

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// ReplicatesOnlyRecords reports whether the flow has a source connector and has never had a checkpoint connector. A
// checkpoint connector that had run on any worker would have created the checkpoints topic on the target.
func (f *Flow) ReplicatesOnlyRecords() bool {
	return f.hasOnlySourceConnector() && f.CheckpointSummary.Absent()
}

func (f *Flow) hasOnlySourceConnector() bool {
	running := f.Settings().Running
	return running != nil && len(running.Source) > 0 && len(running.Checkpoint) == 0
}

// IsBeingEnabled reports whether MirrorMaker 2 is restarting with a file that enables the flow, while its config topic still has the flow
// as disabled. Dedicated mode stores the connectors of a disabled flow too, but they create no topics until the leader submits the file.
func (f *Flow) IsBeingEnabled() bool {
	if file := f.Settings().Configured; file == nil || !file.Enabled || !f.isStoredAsDisabled() {
		return false
	}
	_, isRunning := f.ConnectorStartTime(SourceConnectorClass)
	return f.Tasks.Known() && !isRunning || f.ConnectorJustStarted(SourceConnectorClass)
}

// EnablingUnknownReason returns the failed read that leaves IsBeingEnabled open, or nil if a known fact decides it.
func (f *Flow) EnablingUnknownReason() *snapshot.UnknownReason {
	file, running := f.Settings().Configured, f.Settings().Running
	hasCreatedTopic := f.Syncs.Known() || f.CheckpointSummary.Known()
	isDisabledInFile, isStoredAsEnabled := file != nil && !file.Enabled, running != nil && !f.isStoredAsDisabled()
	if f.Mode != mm2.ModeDedicated || hasCreatedTopic || isDisabledInFile || isStoredAsEnabled {
		return nil
	}
	if _, isRunning := f.ConnectorStartTime(SourceConnectorClass); isRunning && !f.ConnectorJustStarted(SourceConnectorClass) {
		return nil
	}
	return snapshot.FirstRequestFailure(f.FileConfig.Reason(), f.RunningConfig.Reason(), f.Tasks.Reason())
}

func (f *Flow) isStoredAsDisabled() bool {
	stored := FindConfigEntry(ConnectorConfig(f.Settings().Running, SourceConnectorClass), "enabled")
	return stored != nil && stored.Value == "false"
}

// replicationStart returns the source and target offsets at which the source connector began to replicate the
// partition. ok is false unless the target partition already had records at that time.
//
// A task emits an offset sync for the first record that it replicates, so the oldest offset sync marks the start.
// Without any offset sync, the connector's stored offset is still the start offset that it was given. If the
// offset-syncs topic was recreated, the result is later than the real start.
func (row GroupPartition) replicationStart() (start syncstore.Sync, ok bool) {
	f := row.Flow
	all, state := f.Syncs.Get()
	if state != snapshot.Known || all.Records != all.End || f.Model.IsFromPaste() {
		return start, false // retention or compaction may have removed the first offset sync
	}
	if syncs := row.SyncSummary().ValueOr(nil); syncs != nil {
		return asStoreSync(syncs.Oldest), syncs.Rewinds == 0 && syncs.Oldest.Downstream > 0
	}
	stored, state := f.LastReplicatedOffset(row.Topic, row.Part).Get()
	end, _ := row.TargetLogEndOffset()
	return syncstore.Sync{Upstream: stored.Offset + 1, Downstream: end}, state == snapshot.Known && end > 0
}

// PassedOver describes source records that a group has yet to consume, and that lie before the offset at which
// replication began. If there is only a reason and no count, the target may lack some.
type PassedOver struct {
	Missing *finding.CountRange
	Why     string
	// IsOfRecreatedSource is set if replication began there because that offset was stored for an earlier topic. The
	// offset syncs then describe that topic.
	IsOfRecreatedSource bool
}

// RecordsPassedOver returns the zero value if replication is not seen to have begun above the group's source offset.
func (row GroupPartition) RecordsPassedOver(b *OffsetBounds) PassedOver {
	if missing, why := row.MissingAfterRecreation(); why != "" {
		return PassedOver{Missing: missing, Why: why, IsOfRecreatedSource: true}
	}
	missing, why := row.checkRecordsBeforeStart(b)
	return PassedOver{Missing: missing, Why: why}
}

// checkRecordsBeforeStart checks the source records that the group has yet to consume, but that lie before the offset
// at which replication began (see replicationStart). The target may already have them, as in a failback, or it may lack
// them.
//
// why describes the problem. It is empty if there are no such records, or if the target has enough offsets for all of
// them after the group's exactly translated offset. missing is set only if the target has too few offsets, and
// compaction, transactions and transforms cannot explain that.
func (row GroupPartition) checkRecordsBeforeStart(b *OffsetBounds) (missing *finding.CountRange, why string) {
	f := row.Flow
	from := max(b.sourceOffset, row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0))
	start, ok := row.replicationStart()
	compared := row.RecordComparison()
	if !ok || from >= start.Upstream || compared == nil && b.lowKnown && !b.isOnlyConfirmed {
		return nil, ""
	}
	why = fmt.Sprintf("it has yet to consume offsets %d to %d of %s-%d, which %s passed without an offset sync (as with start offsets)",
		from, start.Upstream-1, row.Topic, row.Part, f.Name())
	if compared == nil || !compared.Exact || compared.SourceOffset != b.sourceOffset {
		why += fmt.Sprintf("; %s may have these records already, or lack them", f.Target)
		if len(f.RecordComparisons) == 0 {
			why += "; use --records to find out"
		}
		return nil, why
	}
	gap := OffsetGap{syncstore.Sync{Upstream: from, Downstream: b.Low}, start}
	if gap.Size() <= 0 {
		return nil, ""
	}
	why += fmt.Sprintf("; %s has no record for %d of them", f.Target, gap.Size())
	least := gap.Size() - f.maxTransactionOffsets(gap)
	if least <= 0 || row.IsSourceCompacted() != tristate.No || f.HasTransforms() {
		return nil, why + ", which transactions, compaction or a transform may explain"
	}
	return finding.CountBetween(least, gap.Size()), why
}

// MissingBeforeStart reports whether compared records show that the target lacks unconsumed records below the source connector's start
// offset, and returns that offset.
func (row GroupPartition) MissingBeforeStart() (start int64, yes bool) {
	missing, _ := row.checkRecordsBeforeStart(row.OffsetBounds(row.SourceOffset().ValueOr(0)))
	first, _ := row.replicationStart()
	return first.Upstream, missing != nil
}

// HasConsumedAll reports whether the group is at the source's log end offset. No offset within the target's log can
// then skip a record, because mm2doctor reads the source's log end offset after the target's. It returns false for
// pasted CLI output, which may have been taken in any order.
func (row GroupPartition) HasConsumedAll(sourceOffset int64) bool {
	end, state := row.SourcePartition().ValueOr(snapshot.Partition{}).End.Get()
	return state == snapshot.Known && sourceOffset == end && !row.Flow.Model.IsFromPaste()
}
