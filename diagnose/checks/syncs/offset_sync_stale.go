package syncs

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var stale = check.Check{Code: codes.OffsetSyncStale, Granularity: finding.PerPartition, RequiredFacts: finding.PartitionSyncs | finding.TargetLogOffsets | finding.EffectiveSettings, RequiredPreviousFacts: finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies: flow.MayBeReplicatedPartition, SkipReason: staleUnknown, RequiredForVerdict: true, Run: findStale, Fixes: fixStaleSyncs}

// maxSyncsInFlight is the number of offset syncs that a source task can have in flight. Further syncs wait for the next offset commit.
const maxSyncsInFlight = 10

// lateSync describes records that were replicated before the previous snapshot and still have no offset sync.
type lateSync struct {
	newest snapshot.Sync
	behind int64 // target offsets between the newest sync and the previous snapshot's log end offset
	lagMax int64
	flush  bool // a sync is due although offset.lag.max is not exceeded: 3.7.0+ writes one at each offset flush
}

// overdueSync detects records that should have an offset sync by now. It needs two snapshots, at least twice offset.flush.interval.ms
// apart, between which the target partition grew but no offset sync was written.
func overdueSync(s flow.CheckSubject) (o lateSync, reason *snapshot.UnknownReason) {
	f, row := s.Flow, s.Row
	before, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.OffsetFlushDeadlineMs() || f.SourceConnectorDownReason() != "" {
		return o, nil
	}
	p1, p0 := row.SyncSummary().ValueOr(nil), before.SyncSummary().ValueOr(nil)
	end1, st1 := row.TargetPartition().ValueOr(snapshot.Partition{}).End.Get()
	end0, st0 := before.TargetPartition().ValueOr(snapshot.Partition{}).End.Get()
	allKnown := p1 != nil && p0 != nil && st1 == snapshot.Known && st0 == snapshot.Known
	if !allKnown || p1.Newest != p0.Newest {
		return o, nil
	}
	if copyGoesOn := end1 > end0; !copyGoesOn || p1.Newest.Downstream >= end0 {
		return o, nil
	}
	if start, known := f.LastSourceTaskStartTime(); known && f.Model.SnapshotEndMs-start < f.OffsetFlushDeadlineMs() {
		return o, nil
	}
	o.newest, o.behind = p1.Newest, end0-1-p1.Newest.Downstream
	if row.TargetTopicName == row.Topic { // other producers may write to a same-named topic, so count only what the source connector replicated
		pos := before.Flow.LastReplicatedOffset(row.Topic, row.Part)
		x, st := pos.Get()
		switch {
		case st == snapshot.Known:
			o.behind = min(o.behind, x.Offset-p1.Newest.Upstream)
		case o.behind > 0 && st == snapshot.Unknown:
			return o, cmp.Or(pos.Reason(), &snapshot.UnknownReason{Code: "not-asked", Why: "the target topic has the same name as the source topic, so other producers may write to it, and the source connector's stored offsets were not requested"})
		default:
			o.behind = 0
		}
	}
	o.lagMax, _ = f.OffsetLagMax()
	yes, known := f.EmitsSyncEveryLagMax()
	switch {
	case !known && o.behind > o.lagMax:
		return o, &snapshot.UnknownReason{Code: "undetermined", Why: fmt.Sprintf("%d records were replicated since the newest offset sync; that is normal up to 3.4.0, and the MirrorMaker 2 version is unknown; pass --mm2-version", o.behind)}
	case !yes:
		o.behind = 0
	case o.behind > o.lagMax:
	default:
		es := f.SyncEmissionRules()
		o.flush = o.behind > 0 && len(es) == 1 && es[0] == mm2.Emission37 && !f.MayUseExactlyOnce() // transaction markers take up offsets but get no sync
		if !o.flush {
			o.behind = 0
		}
	}
	return o, nil
}

func staleUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := overdueSync(s)
	return reason
}

func findStale(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	o, reason := overdueSync(s)
	if reason != nil || o.behind <= 0 {
		return nil
	}
	rule := fmt.Sprintf("one every %d records (%s %d)", o.lagMax+1, flow.KeyOffsetLagMax, o.lagMax)
	if o.flush {
		rule += " and one for the last record at each source offset commit"
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "newest sync", Value: flow.FormatOffsetSync(o.newest)}, {Name: "written", Value: finding.FormatAge(f.Model.SnapshotEndMs-o.newest.Time) + " ago"}, {Name: "records of the copy behind it", Value: o.behind}, {Name: flow.KeyOffsetLagMax, Value: o.lagMax}, {Name: "between the looks", Value: finding.FormatAge(f.MsSincePreviousSnapshot())}},
		Cause:           fmt.Sprintf("%d records of %s-%d had been replicated after the newest offset sync (%d -> %d) as of %s ago, and replication continues, but no newer offset sync was written; this version writes %s", o.behind, s.Topic, s.Row.Part, o.newest.Upstream, o.newest.Downstream, finding.FormatAge(f.MsSincePreviousSnapshot()), rule),
		Consequence:     fmt.Sprintf("Every committed offset above %d is translated to %d: after a failover, everything consumed since then is consumed again.", o.newest.Upstream, o.newest.Downstream+1),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f), repair.GetOffsetsCommand(f.Dst, s.Row.TargetTopicName, "", "the log end offset of the target topic, which grows")},
	}
	if o.flush {
		sy, _ := f.Syncs().Get()
		if len(sy.Partitions) > maxSyncsInFlight {
			fd.Severity = finding.Info // with this many partitions, a sync can be delayed for several offset flushes
			fd.Cause += fmt.Sprintf("; with %d partitions an offset sync may be delayed for several commits, because ten are sent at a time", len(sy.Partitions))
		}
	}
	return fd
}

func fixStaleSyncs(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	return repair.MM2Fix(fmt.Sprintf("Search %s for `Failure sending offset sync.` (a missing Write ACL on the offset-syncs topic, or too few in-sync replicas) and for failed source offset commits (`Failed to flush`, `Timed out waiting to flush`): delayed offset syncs wait for that commit. Fix the problem, then restart the source connector: the next record of each partition triggers an offset sync.", repair.DeploymentPhrasesFor(f).LogLocation),
		f.TaskStartupMs()+f.OffsetFlushDeadlineMs(), repair.RestartStep{flow.SourceConnectorClass})
}
