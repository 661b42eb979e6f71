package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var longBacklog = check.Check{
	Code:          codes.ReplicationLagging,
	Granularity:   finding.PerPartition,
	OptionalFacts: finding.TopicConfigs | finding.BrokerSettings,
	Applies:       flow.MayBeReplicatedPartition,
	SkipReason:    backlogUnknownReason,
}.OnRow(findLongBacklog)

// findLongBacklog reports, from one snapshot, a partition that is being replicated but is far behind. Producers may
// backdate timestamps, so the connector's recent throughput must confirm the lag.
func findLongBacklog(row flow.GroupPartition) check.Problem {
	f := row.Flow
	backlog, ok := waitingBacklog(row)
	if !ok || f.MsSincePreviousSnapshot() >= stallTimeoutMs(f) { // two snapshots that far apart measure the lag directly
		return nil
	}
	neededMs, known := row.MsToReplicate(backlog.Records)
	isProgressing := f.Model.SnapshotStartMs-backlog.LastProgress < stallTimeoutMs(f)
	isLong := min(neededMs, f.Model.SnapshotEndMs-backlog.OldestTime) >= stallTimeoutMs(f)
	if !known || !isProgressing || !isLong {
		return nil
	}
	return slowBacklog{row: row, backlog: backlog, neededMs: neededMs}
}

// waitingBacklog returns the partition's unreplicated records. The boolean is false if none are known, if the input is
// pasted output, or if the source connector is known to be down.
func waitingBacklog(row flow.GroupPartition) (flow.Backlog, bool) {
	backlog, ok := row.Backlog()
	return backlog, ok && !row.Flow.Model.IsFromPaste() && shouldBeReplicating(row.Flow)
}

// backlogUnknownReason returns a reason if old records that appear to be unreplicated may have been left out on
// purpose. A connector that drops records, or skips aborted ones, leaves no sign on the target that it has read them.
func backlogUnknownReason(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	backlog, ok := waitingBacklog(s.Row)
	if !ok || model.SnapshotEndMs-backlog.OldestTime < stallTimeoutMs(f) {
		return nil
	}
	maySkipAborted := f.UsesReadCommitted() && f.Src.HasTransactions() != tristate.No
	if !maySkipAborted && !f.MayDropRecords() {
		return nil
	}
	return snapshot.Undetermined("old records are not on the target, but they may be aborted, or dropped by the " +
		"connector; run mm2doctor compare to find out")
}

func describeBacklog(row flow.GroupPartition, b flow.Backlog) string {
	return fmt.Sprintf("%s-%d has a replication lag of %s, the oldest with a timestamp from %s ago",
		row.Topic, row.Part, b.RecordsText(), finding.FormatAge(row.Flow.Model.SnapshotEndMs-b.OldestTime))
}

type slowBacklog struct {
	row      flow.GroupPartition
	backlog  flow.Backlog
	neededMs int64 // to replicate it at the recent throughput
}

func (p slowBacklog) Finding() *finding.Finding {
	f := p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s. At its recent throughput, MirrorMaker 2 needs %s to replicate them",
			describeBacklog(p.row, p.backlog), finding.FormatAge(p.neededMs)),
		Consequence: "If you fail over now, the unreplicated records are missing on " + f.Target + ".",
	}
	fd.AddEvidence("replication lag", p.backlog.Records)
	fd.AddEvidence("oldest record", finding.FormatAge(f.Model.SnapshotEndMs-p.backlog.OldestTime))
	fd.Confirm(sourceOffsetsCommand(p.row, "the log end offset"))
	fd.Confirm(targetOffsetsCommand(p.row, "the log end offset, which is behind"))
	noteQuotas(f, fd)
	noteRecentStart(f, fd)
	return fd
}

func (slowBacklog) Fixes(m check.MergedFinding) []repair.Fix {
	return append(raiseQuotasFix(m.Flow), raiseThroughputFix(m.Flow)...)
}
