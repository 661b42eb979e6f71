package offsetbounds

import (
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// OfReturned returns the range that contains the group's correct offset in the origin, whose log end offset must be known.
func OfReturned(r flow.ReturnedPartition) *Bounds {
	row := r.Row
	origin := row.TargetPartition().OrZero()
	end := origin.End.OrZero()
	b := &Bounds{High: end, SourceOffset: row.SourceOffset().OrZero(), logStart: origin.Start.OrZero()}
	if opposite := row.Flow.ReverseFlow(); opposite != nil {
		b.narrowByOppositeSyncs(opposite.ResolveGroupPartition("", row.TargetTopicName, row.Part))
	}
	if stored, _ := storedSafeOffset(row, b.SourceOffset); stored > 0 {
		b.raiseLow(stored, boundEvidence{what: "a stored proof"})
	}
	b.High = max(b.High, b.Low)
	b.ProvenHigh = b.High
	compared := RecordComparison(row)
	if compared != nil && compared.TargetOnly != nil {
		b.lowKnown = false // the origin has records that never reached the group, which the offset syncs do not show
	}
	b.applyRecordComparison(compared, end)
	return b
}

// GradeReturned asks the checker about an offset that skips nothing by the Bounds.
func GradeReturned(r flow.ReturnedPartition, offset int64) (_ proof.Grade, isAccepted bool) {
	row, commit := r.Row, r.Row.SourceOffset().OrZero()
	if c := RecordComparison(row); c != nil && c.TargetOffset != nil && c.SourceOffset == commit && offset <= *c.TargetOffset {
		return gradeOfComparison(c), true
	}
	proposal := account.Proposal{Commit: commit, Offset: offset, IsLocated: true}
	if stored, _ := storedSafeOffset(row, commit); offset <= stored {
		proposal.Before = proof.Stored{Commit: commit, Offset: offset, Grade: proof.Grade{Level: proof.Bounded}}
	}
	safe := returnAccountCache.PerPartition(row, returnAccount).Settle(proposal).Safe.AsLowerBound()
	return safe.Grade(), safe.Value() == offset
}

var returnAccountCache flow.Cache[*account.Account]

// returnAccount describes the two logs as those of a failback.
func returnAccount(row flow.GroupPartition) *account.Account {
	replica, _ := logRange(row.SourcePartition())
	origin, _ := logRange(row.TargetPartition())
	var logs account.Partitions
	if opposite := row.Flow.ReverseFlow(); opposite != nil {
		forward := opposite.ResolveGroupPartition("", row.TargetTopicName, row.Part)
		syncs := CurrentSyncs(forward.SyncSummary().OrZero(), ranges.LogEnds{Source: origin.End, Target: replica.End})
		logs = describeLogs(forward, origin, replica, syncs)
	}
	for i, sync := range logs.Syncs {
		logs.Syncs[i] = proof.OffsetPair{Source: sync.Target, Target: sync.Source}
	}
	logs.Source, logs.Target, logs.IsFailback = account.Log{Range: replica}, account.Log{Range: origin}, true
	return account.FromSyncs(logs)
}

// narrowByOppositeSyncs reads the offset syncs of the origin from downstream to upstream.
func (b *Bounds) narrowByOppositeSyncs(origin flow.GroupPartition) {
	f, commit, summary := origin.Flow, b.SourceOffset, origin.SyncSummary().OrZero()
	replicaEnd, isEndKnown := origin.TargetLogEndOffset()
	if summary == nil || f.MayHaveSyncsOfOldTopic(origin.Topic) || summary.Newest.Upstream >= b.High || !isEndKnown || commit > replicaEnd {
		return
	}
	syncs := origin.PassCovering(summary.Newest.Upstream).Syncs
	next := sort.Search(len(syncs), func(i int) bool { return syncs[i].Downstream > commit })
	above := syncstore.Sync{Upstream: b.High, Downstream: replicaEnd}
	if next < len(syncs) {
		above = syncs[next]
	}
	b.dense = sourceOffsetsAreDense(origin)
	high := above.Upstream
	if next > 0 {
		below := syncs[next-1]
		low := below.Upstream
		hasExtraRecords := above.Downstream-below.Downstream > above.Upstream-below.Upstream
		if !hasExtraRecords && !f.MayUseExactlyOnce() && duplicateStatsOf(origin).noneBetween(below, above) {
			// Each offset in between holds the replica of another record.
			low, high = low+commit-below.Downstream, high-(above.Downstream-commit)
		}
		b.raiseLow(low, boundEvidence{"offset sync of " + f.Name(), &below})
	}
	if rewind := summary.LastRewind; rewind != nil { // the group may have got further in the earlier pass
		high = max(high, rewind.Before.Upstream+rewind.After.Downstream-rewind.Before.Downstream)
	}
	b.High = min(b.High, high)
}

// SavedReturned returns the offset that a failover with a fresh state file would set, or nil.
func SavedReturned(r flow.ReturnedPartition) *snapshot.SavedOffset {
	return freshSavedOffset(r.Row)
}
