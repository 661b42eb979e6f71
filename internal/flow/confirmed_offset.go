package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// translate and follow commit exact offsets, which lie above what MirrorMaker 2 would commit. This file confirms such an
// offset without reading records.

// confirmTargetOffset raises the bounds to the group's offset on the target, as far as a stored proof or the accounting
// of offset syncs shows that it skips nothing.
func (row GroupPartition) confirmTargetOffset(b *OffsetBounds) {
	offset := row.TargetOffset().ValueOr(-1)
	if offset <= max(b.Low, b.logStart) {
		return
	}
	wasLowKnown := b.lowKnown
	switch stored, isStored := row.storedSafeOffset(b.sourceOffset); {
	case isStored && stored >= offset:
		b.raiseLow(stored, boundEvidence{what: "a stored proof"})
		b.High, b.provenHigh = max(b.High, stored), max(b.provenHigh, stored)
	case offset <= b.High && row.isAccountedFor(b.sourceOffset, offset):
		b.raiseLow(offset, boundEvidence{what: "offset syncs between which both logs advance equally"})
	}
	b.isOnlyConfirmed = b.lowKnown && !wasLowKnown
}

// storedSafeOffset returns the highest target offset that a stored proof allows for the committed source offset.
func (row GroupPartition) storedSafeOffset(sourceOffset int64) (offset int64, ok bool) {
	if len(row.Flow.snapshotFlow.StoredProofs) == 0 {
		return 0, false
	}
	proofs := CachePerFlow(row.Flow, "stored proofs", func(f *Flow) map[rowID][]snapshot.StoredProof {
		out := map[rowID][]snapshot.StoredProof{}
		for _, p := range f.snapshotFlow.StoredProofs {
			id := rowID{p.Group, p.Topic, p.Partition}
			out[id] = append(out[id], p)
		}
		return out
	})
	for _, p := range proofs[rowID{row.Group, row.Topic, row.Part}] {
		if p.SourceOffset <= sourceOffset {
			offset, ok = max(offset, p.SafeOffset), true
		}
	}
	return offset, ok
}

// isAccountedFor reports whether the checker of translate accepts the target offset from the offset syncs alone, and
// without an assumption.
func (row GroupPartition) isAccountedFor(sourceOffset, targetOffset int64) bool {
	// Pasted offsets may have been read in any order. Offset syncs that go backwards may be those of another target.
	if syncs := row.SyncSummary().OrZero(); syncs == nil || syncs.Rewinds > 0 || row.Flow.Model.IsFromPaste() {
		return false
	}
	a := CachePerPartition(row, "account of syncs", func(row GroupPartition) *account.Account {
		source, isSourceKnown := logRange(row.SourcePartition())
		target, isTargetKnown := logRange(row.TargetPartition())
		syncs := currentSyncs(row.SyncSummary().OrZero(), ranges.LogEnds{Source: source.End, Target: target.End})
		if !isSourceKnown || !isTargetKnown || len(syncs) == 0 {
			return nil
		}
		return account.FromSyncs(row.describeLogs(source, target, syncs))
	})
	if a == nil {
		return false
	}
	safe, isSafe := a.Check(sourceOffset, targetOffset, proof.Stored{})
	level := safe.Grade().Level
	return isSafe && (level == proof.Proved || level == proof.Bounded)
}
