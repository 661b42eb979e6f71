package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var overdue = check.Check{Code: codes.ReplicationStalled, Granularity: finding.PerPartition, OptionalFacts: finding.AclRules | finding.TopicConfigs, Applies: flow.MayBeReplicatedPartition, SkipReason: backlogUnknown, Run: findOverdue, Fixes: fixOverdue}

var longBacklog = check.Check{Code: codes.ReplicationLagging, Granularity: finding.PerPartition, OptionalFacts: finding.TopicConfigs, Applies: flow.MayBeReplicatedPartition, SkipReason: backlogUnknown, Run: findLongBacklog, Fixes: moreTasks}

// waitingBacklog returns a backlog that a running source connector should replicate.
func waitingBacklog(s flow.CheckSubject) (flow.Backlog, bool) {
	f := s.Flow
	b, ok := s.Row.Backlog()
	return b, ok && !f.Model.IsFromPaste() && f.SourceConnectorDownReason() == "" && f.MM2DownReason() == nil
}

// backlogUnknown returns why a backlog may not be one: a connector that drops records, or skips aborted ones, passes them without a trace.
func backlogUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	b, ok := waitingBacklog(s)
	skipsAborted := f.UsesReadCommitted() && f.Src.HasTransactions() != flow.No
	if !ok || model.SnapshotEndMs-b.OldestTime < stallTimeoutMs(f) || !f.MayDropRecords() && !skipsAborted {
		return nil
	}
	return &snapshot.UnknownReason{Code: "undetermined", Why: "old records are not on the target, but they may be aborted, or dropped by the connector; mm2doctor compare decides"}
}

func describeLag(model *flow.Model, row flow.GroupPartition, b flow.Backlog) string {
	return fmt.Sprintf("%s-%d has a replication lag of %s and, by their timestamps, %s", row.Topic, row.Part,
		b.RecordsText(), finding.FormatAge(model.SnapshotEndMs-b.OldestTime))
}

// findOverdue reports, from one snapshot, a partition whose backlog has outlived the time for discovering and replicating it.
func findOverdue(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	b, ok := waitingBacklog(s)
	if !ok || findStalled(model, s) != nil {
		return nil
	}
	severity := finding.Error
	started, known := f.LastSourceTaskStartTime()
	if !known { // the first offset sync shows that the flow is not new, but not that its tasks have run ever since
		started, severity = f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).FirstRecordTime, finding.Warning
	}
	idle := model.SnapshotStartMs - max(b.OldestTime, b.LastProgress, started)
	if started == 0 || idle < max(f.TopicDiscoveryDeadlineMs(), f.OffsetFlushDeadlineMs()) || targetGrew(s.Row) || mayAwaitItsTurn(f, idle) {
		return nil
	}
	fd := &finding.Finding{Slug: slugs.ReplicationOverdue, Severity: severity,
		Observed:        finding.NamedValues{{Name: "replication lag", Value: b.Records}, {Name: "no progress for", Value: finding.FormatAge(idle)}},
		Cause:           fmt.Sprintf("%s; nothing was replicated for %s", describeLag(model, s.Row, b), finding.FormatAge(idle)),
		Consequence:     "These records are not on " + f.Target + ", and waiting will not bring them there.",
		ConfirmCommands: []finding.SuggestedCommand{repair.GetOffsetsCommand(f.Dst, s.Row.TargetTopicName, "", "the log end offset does not grow"), repair.ShowAssignedPartitionsCommand(f)}}
	e, latest := startsAtLatest(f)
	switch {
	case latest && b.LastProgress == 0:
		fd.Kind, fd.Severity = kindStartsAtLatest, finding.Warning
		fd.Cause += fmt.Sprintf(": with auto.offset.reset=latest (%s) only new records are replicated", flow.ConfigOrigin(e))
	case known && b.LastProgress == 0 && b.OldestTime > started && s.Row.IsInSourceTask().Unknown():
		fd.Kind = kindProbablyUnassigned
		fd.Cause += ". The source tasks are older than its first record, so it is probably in none of them (MM2D-124)"
	default:
		fd.Cause += ". Cause not found; ruled out: " + strings.Join(ruledOutForStall(s.Row), ", ")
	}
	return fd
}

const (
	kindStartsAtLatest     = "starts at latest"
	kindProbablyUnassigned = "probably unassigned"
)

// longestTurnMs is how long a partition may wait while the source connector is seen to replicate others.
const longestTurnMs = 10 * 60_000

// mayAwaitItsTurn reports whether a partition may be idle only because others come first. A consumer fetches its partitions in turn, and
// a round over thousands of backlogs takes minutes.
func mayAwaitItsTurn(f *flow.Flow, idleMs int64) bool {
	isRecent := func(ms int64) bool { return f.Model.SnapshotStartMs-ms < stallTimeoutMs(f) }
	if idleMs < longestTurnMs {
		return isRecent(f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).LastRecordTime)
	}
	return flow.CachePerFlow(f, "is working off an old backlog", func(f *flow.Flow) bool {
		for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
			if b, ok := s.Row.Backlog(); s.Flow == f && ok && isRecent(b.LastProgress) && !isRecent(b.OldestTime) {
				return true
			}
		}
		return false
	})
}

func targetGrew(row flow.GroupPartition) bool {
	before, ok := row.InPreviousSnapshot()
	if !ok {
		return false
	}
	was, _ := before.TargetLogEndOffset()
	is, _ := row.TargetLogEndOffset()
	return is > was
}

// ruledOutForStall lists, along the path of a record, the causes of a stall that the facts rule out.
func ruledOutForStall(row flow.GroupPartition) []string {
	f, target := row.Flow, row.TargetPartition().ValueOr(snapshot.Partition{})
	needed, known := f.Dst.MinInSyncReplicas(row.TargetTopic().ValueOr(nil), target)
	var out []string
	for _, cause := range []struct {
		name     string
		ruledOut bool
	}{
		{"the topic filter", f.SourceTopicFilterDecision(row.Topic).Passes},
		{"a missing target partition", true},
		{"a partition in no task", row.IsInSourceTask().ValueOr(false)},
		{"a failed task", f.Tasks().Known()},
		{"ACLs", f.Src.Acls().Absent() && f.Dst.Acls().Absent()},
		{"a missing leader", target.Leader >= 0 && row.SourcePartition().ValueOr(snapshot.Partition{}).Leader >= 0},
		{"min.insync.replicas", known && target.ISR >= needed},
	} {
		if cause.ruledOut {
			out = append(out, cause.name)
		}
	}
	return out
}

func fixOverdue(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	switch x.Finding.Kind {
	case kindProbablyUnassigned:
		return fixAssignment(x)
	case kindStartsAtLatest:
		return repair.MM2Fix("If "+f.Target+" needs the existing records, start at the beginning. This affects only partitions of which nothing was replicated yet.",
			repair.RestartToFirstCommitMs(f), repair.SetSourceConnectorConfigStep(f, "source.consumer."+flow.KeyOffsetReset, "earliest"))
	}
	return repair.MM2Fix("The remaining causes (an unreachable broker, a quota, a corrupt batch, a worker that hangs) show only in "+repair.DeploymentPhrasesFor(f).LogLocation+
		". Add it to the diagnosis, then restart the source connector.", f.TaskStartupMs()+stallTimeoutMs(f),
		repair.ManualStep{Text: "diagnose with the log", Command: "mm2doctor diagnose " + repair.MM2DoctorFlowArgs(f) + " mm2.log"}, repair.RestartStep{flow.SourceConnectorClass})
}

// findLongBacklog reports, from one snapshot, a partition that is being replicated but is far behind. Producers may backdate timestamps,
// so the connector's recent throughput must confirm the lag.
func findLongBacklog(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	b, ok := waitingBacklog(s)
	if !ok || f.MsSincePreviousSnapshot() >= stallTimeoutMs(f) { // two snapshots that far apart measure the lag directly
		return nil
	}
	needs, known := s.Row.MsToReplicate(b.Records)
	isProgressing := model.SnapshotStartMs-b.LastProgress < stallTimeoutMs(f)
	if !known || !isProgressing || min(needs, model.SnapshotEndMs-b.OldestTime) < stallTimeoutMs(f) {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "replication lag", Value: b.Records}, {Name: "oldest record", Value: finding.FormatAge(model.SnapshotEndMs - b.OldestTime)}},
		Cause:           fmt.Sprintf("%s; at its recent throughput MirrorMaker 2 needs %s for them", describeLag(model, s.Row, b), finding.FormatAge(needs)),
		Consequence:     "If you fail over now, these records are missing on " + f.Target + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.GetOffsetsCommand(f.Src, s.Topic, "", "the log end offset"), repair.GetOffsetsCommand(f.Dst, s.Row.TargetTopicName, "", "the log end offset, which is behind")}}
	noteRecentStart(f, fd)
	return fd
}
