package links

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SyncMiss describes records that were replicated before the previous snapshot, and still have no offset sync.
type SyncMiss struct {
	Newest       snapshot.Sync
	Unsynced     int64 // records replicated after Newest
	LagMax       int64
	IsDueAtFlush bool // offset.lag.max is not exceeded, but since 3.7.0, each offset flush writes an offset sync
}

// MissedSync is absent if no offset sync is due.
func MissedSync(row flow.GroupPartition) snapshot.Fact[SyncMiss] {
	f := row.Flow
	newest, unsynced, reason := recordsWithoutSync(row)
	if reason != nil {
		return snapshot.UnknownFact[SyncMiss](reason)
	}
	if unsynced <= 0 {
		return snapshot.AbsentFact[SyncMiss]()
	}
	lagMax, _ := f.OffsetLagMax()
	switch emitsAtLagMax, known := f.EmitsSyncEveryLagMax(); {
	case !known && unsynced > lagMax:
		return snapshot.UnknownFact[SyncMiss](snapshot.Undetermined(fmt.Sprintf("%s records were replicated since the newest offset sync; that "+
			"is normal up to version 3.4.0, but the MirrorMaker 2 version is unknown; pass --mm2-version", finding.FormatCount(unsynced))))
	case emitsAtLagMax && (unsynced > lagMax || emitsSyncAtFlush(f)):
		return snapshot.KnownFact(SyncMiss{newest, unsynced, lagMax, unsynced <= lagMax})
	}
	return snapshot.AbsentFact[SyncMiss]()
}

// emitsSyncAtFlush reports whether the source task is known to write an offset sync for its last record at each offset
// flush, as 3.7.0 and later do. It returns false with exactly-once replication, whose transaction markers take up
// target offsets but get no sync.
func emitsSyncAtFlush(f *flow.Flow) bool {
	rules := f.SyncEmissionRules()
	return len(rules) == 1 && rules[0] == mm2.Emission37 && !f.MayUseExactlyOnce()
}

// recordsWithoutSync counts the records that were replicated after the newest offset sync. It needs two snapshots, at
// least twice offset.flush.interval.ms apart, between which the target partition grew but no sync was written.
func recordsWithoutSync(row flow.GroupPartition) (newest snapshot.Sync, n int64, _ *snapshot.UnknownReason) {
	f := row.Flow
	before, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() {
		return newest, 0, nil
	}
	if activity.SourceConnectorDownReason(row.SourceConnector()) != "" || awaitsFirstFlush(f) {
		return newest, 0, nil
	}
	syncs, syncsBefore := row.SyncSummary().OrZero(), before.SyncSummary().OrZero()
	if syncs == nil || syncsBefore == nil || syncs.Newest != syncsBefore.Newest {
		return newest, 0, nil
	}
	end := row.TargetPartition().OrZero().End.OrZero()
	endBefore, ok := before.TargetPartition().OrZero().End.Value()
	if !ok || end <= endBefore {
		return newest, 0, nil
	}
	newest, n = syncs.Newest, endBefore-1-syncs.Newest.Downstream
	if n <= 0 || row.TargetTopicName != row.Topic {
		return newest, n, nil
	}
	// Other producers may write to a same-named topic, so count only what the source connector replicated.
	switch stored := before.Flow.LastReplicatedOffset(row.Topic, row.Part); {
	case stored.Known():
		return newest, min(n, stored.OrZero().Offset-newest.Upstream), nil
	case stored.Unknown():
		return newest, 0, cmp.Or(stored.Reason(), snapshot.NotAsked("the target topic has the same name as the source "+
			"topic, so other producers may write to it, and the source connector's stored offsets were not requested"))
	}
	return newest, 0, nil
}
