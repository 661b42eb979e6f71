package offsetbounds

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// replicationStart returns the source and target offsets at which the source connector began to replicate the
// partition. ok is false unless the target partition already had records at that time.
//
// A task emits an offset sync for the first record that it replicates, so the oldest offset sync marks the start.
// Without any offset sync, the connector's stored offset is still the start offset that it was given. If the
// offset-syncs topic was recreated, the result is later than the real start.
func replicationStart(row flow.GroupPartition) (start syncstore.Sync, ok bool) {
	f := row.Flow
	all, state := f.Syncs.Get()
	if state != snapshot.Known || all.Records != all.End || f.Model.IsFromPaste() {
		return start, false // retention or compaction may have removed the first offset sync
	}
	if syncs := row.SyncSummary().ValueOr(nil); syncs != nil {
		return flow.AsStoreSync(syncs.Oldest), syncs.Rewinds == 0 && syncs.Oldest.Downstream > 0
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
func RecordsPassedOver(row flow.GroupPartition, b *Bounds) PassedOver {
	if missing, why := row.MissingAfterRecreation(); why != "" {
		return PassedOver{Missing: missing, Why: why, IsOfRecreatedSource: true}
	}
	missing, why := checkRecordsBeforeStart(row, b)
	return PassedOver{Missing: missing, Why: why}
}

// checkRecordsBeforeStart checks the source records that the group has yet to consume, but that lie before the offset
// at which replication began (see replicationStart). The target may already have them, as in a failback, or it may lack
// them.
//
// why describes the problem. It is empty if there are no such records, or if the target has enough offsets for all of
// them after the group's exactly translated offset. missing is set only if the target has too few offsets, and
// compaction, transactions and transforms cannot explain that.
//
// If a checkpoint vouches for the group's offset, replication had begun earlier. Compared records then count only if they show
// a loss, since reading more must not make a doubt of markers.
func checkRecordsBeforeStart(row flow.GroupPartition, b *Bounds) (missing *finding.CountRange, why string) {
	if RecordComparison(row) == nil && b.hasVouchedLow() {
		return nil, ""
	}
	missing, why = compareWithStart(row, b)
	if why != "" && missing == nil && withoutComparison(row, b.SourceOffset).hasVouchedLow() {
		return nil, ""
	}
	return missing, why
}

func (b *Bounds) hasVouchedLow() bool { return b.lowKnown && !b.isOnlyConfirmed }

func compareWithStart(row flow.GroupPartition, b *Bounds) (missing *finding.CountRange, why string) {
	f := row.Flow
	from := max(b.SourceOffset, row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0))
	start, ok := replicationStart(row)
	compared := RecordComparison(row)
	if !ok || from >= start.Upstream {
		return nil, ""
	}
	why = fmt.Sprintf("it has yet to consume offsets %d to %d of %s-%d, and %s has no offset sync for them",
		from, start.Upstream-1, row.Topic, row.Part, f.Name())
	if compared == nil || !compared.Exact || compared.SourceOffset != b.SourceOffset {
		return nil, why + fmt.Sprintf("; %s may have these records already, or lack them", f.Target) + AdviceToSettle(row)
	}
	gap := loss.BetweenSyncs(syncstore.Sync{Upstream: from, Downstream: b.Low}, start)
	if gap.Size() <= 0 {
		return nil, ""
	}
	why += fmt.Sprintf("; %s has no record for %s of them", f.Target, finding.FormatCount(gap.Size()))
	least := max(gap.MissingFrom(from, row.HoleExcuse()).Min, min(gap.Size(), compared.Absent.Dropped.Min))
	// The group's next record is on the target, so this is a gap like any other, and one that fits the markers changes no verdict.
	fitsMarkers := !gap.ExceedsMarkers() && row.IsSourceCompacted() == tristate.No && losesOffsetsHarmlessly(row)
	if least == 0 && fitsMarkers && row.HoleExcuse().ExpectsEveryRecord() {
		return nil, ""
	}
	if least == 0 || !row.HoleExcuse().ExpectsEveryRecord() {
		return nil, why + ", which transactions, compaction or a transform may explain; mm2doctor compare shows whether any is missing"
	}
	return finding.CountBetween(least, gap.Size()), why
}

// MissingBeforeStart reports whether compared records show that the target lacks unconsumed records below the source connector's start
// offset, and returns that offset.
func MissingBeforeStart(row flow.GroupPartition) (start int64, yes bool) {
	missing, _ := checkRecordsBeforeStart(row, Of(row, row.SourceOffset().ValueOr(0)))
	first, _ := replicationStart(row)
	return first.Upstream, missing != nil
}
