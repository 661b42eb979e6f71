package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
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

func overdueSyncUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	return standing.ChainOf(s.Row).OffsetSync.Missed.Reason()
}

func findOverdueSync(row flow.GroupPartition) check.Problem {
	if miss, isMissed := standing.ChainOf(row).OffsetSync.Missed.Value(); isMissed {
		return overdueSync{row, miss}
	}
	return nil
}

type overdueSync struct {
	row flow.GroupPartition
	standing.SyncMiss
}

func (p overdueSync) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	interval := finding.FormatAge(f.MsSincePreviousSnapshot())
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s records of %s-%d were replicated since the last offset sync (source %d -> target %d), "+
			"but no new offset sync followed within %s. An offset sync is due every %d records (offset.lag.max %d)",
			finding.FormatCount(p.Unsynced), row.Topic, row.Part, p.Newest.Upstream, p.Newest.Downstream, interval, p.LagMax+1, p.LagMax),
		Consequence: fmt.Sprintf("After a failover, groups reprocess all records after source offset %d. Every source "+
			"offset above %d is translated to target offset %d.",
			p.Newest.Upstream, p.Newest.Upstream, p.Newest.Downstream+1),
	}
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(p.Newest))
	fd.AddEvidence("written", finding.FormatAge(f.Model.SnapshotEndMs-p.Newest.Time)+" ago")
	fd.AddEvidence("records of the copy behind it", p.Unsynced)
	fd.AddEvidence(mm2.KeyOffsetLagMax, p.LagMax)
	fd.AddEvidence("between the looks", interval)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "",
		"the log end offset of the target topic, which grows"))
	if !p.IsDueAtFlush {
		return fd
	}
	fd.Cause += ", and also each time the source connector stores its offsets"
	if n := len(f.Syncs.OrZero().Partitions); n > mm2.MaxSyncsInFlight {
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
