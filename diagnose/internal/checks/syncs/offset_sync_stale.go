package syncs

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var stale = check.Check{
	Code:                  codes.OffsetSyncStale,
	Granularity:           finding.PerPartition,
	RequiredFacts:         finding.PartitionSyncs | finding.TargetLogOffsets | finding.EffectiveSettings,
	RequiredPreviousFacts: finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:               flow.MayBeReplicatedPartition,
	SkipReason:            overdueSyncUnknownReason,
	RequiredForVerdict:    true,
}.OnRow(findOverdueSync)

// overdueSync describes records that were replicated before the previous snapshot and still have no offset sync.
type overdueSync struct {
	row        flow.GroupPartition
	newest     snapshot.Sync
	behind     int64 // records replicated after the newest sync
	lagMax     int64
	dueAtFlush bool // offset.lag.max is not exceeded, but 3.7.0+ writes a sync at each offset flush
}

func overdueSyncUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := checkSyncOverdue(s.Row)
	return reason
}

func findOverdueSync(row flow.GroupPartition) check.Problem {
	p, _ := checkSyncOverdue(row)
	return p
}

// checkSyncOverdue returns a problem if a newer offset sync should have been written for the partition, or a reason if
// that is unknown. Both are nil if no sync is due.
func checkSyncOverdue(row flow.GroupPartition) (check.Problem, *snapshot.UnknownReason) {
	f := row.Flow
	newest, behind, reason := recordsWithoutSync(row)
	if behind <= 0 {
		return nil, reason
	}
	lagMax, _ := f.OffsetLagMax()
	emitsAtLagMax, known := f.EmitsSyncEveryLagMax()
	switch {
	case !known && behind > lagMax:
		return nil, snapshot.Undetermined(fmt.Sprintf("%s records were replicated since the newest offset sync; that "+
			"is normal up to version 3.4.0, but the MirrorMaker 2 version is unknown; pass --mm2-version", finding.FormatCount(behind)))
	case emitsAtLagMax && (behind > lagMax || emitsSyncAtFlush(f)):
		return overdueSync{row, newest, behind, lagMax, behind <= lagMax}, nil
	}
	return nil, nil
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
	if activity.SourceConnectorDownReason(row.SourceConnector()) != "" || links.AwaitsFirstFlush(f) {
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

func (p overdueSync) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	interval := finding.FormatAge(f.MsSincePreviousSnapshot())
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s records of %s-%d were replicated since the last offset sync (source %d -> target %d), "+
			"but no new offset sync followed within %s. An offset sync is due every %d records (offset.lag.max %d)",
			finding.FormatCount(p.behind), row.Topic, row.Part, p.newest.Upstream, p.newest.Downstream, interval, p.lagMax+1, p.lagMax),
		Consequence: fmt.Sprintf("After a failover, groups reprocess all records after source offset %d. Every source "+
			"offset above %d is translated to target offset %d.",
			p.newest.Upstream, p.newest.Upstream, p.newest.Downstream+1),
	}
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(p.newest))
	fd.AddEvidence("written", finding.FormatAge(f.Model.SnapshotEndMs-p.newest.Time)+" ago")
	fd.AddEvidence("records of the copy behind it", p.behind)
	fd.AddEvidence(mm2.KeyOffsetLagMax, p.lagMax)
	fd.AddEvidence("between the looks", interval)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "",
		"the log end offset of the target topic, which grows"))
	if !p.dueAtFlush {
		return fd
	}
	fd.Cause += ", and also each time the source connector stores its offsets"
	if n := len(f.Syncs.OrZero().Partitions); n > links.MaxSyncsInFlight {
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". With %s partitions, an offset sync may be several offset flushes late, because "+
			"only ten are sent at a time", finding.FormatCount(n))
	}
	return fd
}

func (p overdueSync) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	text := "Search " + repair.DeploymentPhrasesFor(f).LogLocation + " for `Failure sending offset sync.`, `Failed " +
		"to flush` and `Timed out waiting to flush`. Correct the cause, then restart the source connector."
	waitMs := f.TaskStartupMs() + f.OffsetFlushDeadlineMs()
	return repair.SearchLogFix(flow.SourceConnectorClass, text, waitMs, repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions()))
}
