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
)

var overdue = check.Check{
	Code:          codes.ReplicationStalled,
	Granularity:   finding.PerPartition,
	OptionalFacts: finding.AclRules | finding.TopicConfigs,
	Applies:       flow.MayBeReplicatedPartition,
	SkipReason:    backlogUnknownReason,
}.OnRow(findOverdueBacklog)

// findOverdueBacklog reports a partition whose unreplicated records have waited for longer than MirrorMaker 2 needs to
// discover the partition and replicate them. It needs only one snapshot.
func findOverdueBacklog(row flow.GroupPartition) check.Problem {
	f := row.Flow
	backlog, ok := waitingBacklog(row)
	if !ok || findStall(row) != nil {
		return nil
	}
	taskStart, isTaskStartKnown := f.LastSourceTaskStartTime()
	if !isTaskStartKnown {
		// Use the time of the first offset sync in place of the task's start. It shows that the flow is not new, but
		// not that its tasks have run ever since.
		taskStart = f.Syncs().OrZero().FirstRecordTime
	}
	idleMs := f.Model.SnapshotStartMs - max(backlog.OldestTime, backlog.LastProgress, taskStart)
	if taskStart == 0 || idleMs < max(f.TopicDiscoveryDeadlineMs(), f.OffsetFlushDeadlineMs()) {
		return nil
	}
	if hasTargetGrown(row) || mayAwaitItsTurn(f, idleMs) {
		return nil
	}

	p := overdueBacklog{row: row, backlog: backlog, idleMs: idleMs, isTaskStartKnown: isTaskStartKnown}
	if wasNeverReplicated := backlog.LastProgress == 0; wasNeverReplicated {
		if _, isLatest := startsAtLatest(f); isLatest {
			p.cause = causeStartsAtLatest
		} else if isTaskStartKnown && backlog.OldestTime > taskStart && row.IsInSourceTask().Unknown() {
			p.cause = causeProbablyUnassigned
		}
	}
	return p
}

// longestTurnMs is how long a partition may wait while the source connector is seen to replicate others.
const longestTurnMs = 10 * 60_000

// mayAwaitItsTurn reports whether a partition may be idle only because the source connector is busy with other
// partitions. A consumer fetches its partitions in turn, and if thousands of them have a backlog, it takes minutes to
// reach each one.
func mayAwaitItsTurn(f *flow.Flow, idleMs int64) bool {
	isRecent := func(ms int64) bool { return f.Model.SnapshotStartMs-ms < stallTimeoutMs(f) }
	if idleMs < longestTurnMs {
		return isRecent(f.Syncs().OrZero().LastRecordTime)
	}
	return flow.CachePerFlow(f, "is working off an old backlog", func(f *flow.Flow) bool {
		for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
			backlog, ok := s.Row.Backlog()
			if s.Flow == f && ok && isRecent(backlog.LastProgress) && !isRecent(backlog.OldestTime) {
				return true
			}
		}
		return false
	})
}

func hasTargetGrown(row flow.GroupPartition) bool {
	previous, ok := row.InPreviousSnapshot()
	if !ok {
		return false
	}
	before, _ := previous.TargetLogEndOffset()
	now, _ := row.TargetLogEndOffset()
	return now > before
}

// overdueCause is why a backlog is not replicated. It is also the finding's Kind.
type overdueCause string

const (
	causeNotFound           overdueCause = ""
	causeStartsAtLatest     overdueCause = "starts at latest"
	causeProbablyUnassigned overdueCause = "probably unassigned"
)

type overdueBacklog struct {
	row              flow.GroupPartition
	backlog          flow.Backlog
	idleMs           int64
	isTaskStartKnown bool
	cause            overdueCause
}

func (p overdueBacklog) Finding() *finding.Finding {
	row, f, idle := p.row, p.row.Flow, finding.FormatAge(p.idleMs)
	fd := &finding.Finding{
		Slug:        slugs.ReplicationOverdue,
		Severity:    finding.Error,
		Kind:        string(p.cause),
		Cause:       describeBacklog(row, p.backlog) + "; nothing was replicated for " + idle,
		Consequence: "These records are not on " + f.Target + ", and waiting will not bring them there.",
	}
	if !p.isTaskStartKnown || p.cause == causeStartsAtLatest {
		fd.Severity = finding.Warning
	}
	fd.AddEvidence("replication lag", p.backlog.Records)
	fd.AddEvidence("no progress for", idle)
	fd.Confirm(targetOffsetsCommand(row, "the log end offset does not grow"), repair.ShowAssignedPartitionsCommand(f))

	switch p.cause {
	case causeStartsAtLatest:
		setting, _ := startsAtLatest(f)
		fd.Cause += fmt.Sprintf(": with auto.offset.reset=latest (%s) only new records are replicated", flow.ConfigOrigin(setting))
	case causeProbablyUnassigned:
		fd.Cause += ". The source tasks are older than its first record, so it is probably in none of them (MM2D-124)"
	case causeNotFound:
		fd.Cause += ". Cause not found; ruled out: " + strings.Join(ruledOutCauses(row), ", ")
	}
	return fd
}

// ruledOutCauses lists, along the path of a record, the causes of a stall that the facts rule out.
func ruledOutCauses(row flow.GroupPartition) (names []string) {
	f, source, target := row.Flow, row.SourcePartition().OrZero(), row.TargetPartition().OrZero()
	minISR, hasMinISR := f.Dst.MinInSyncReplicas(row.TargetTopic().OrZero(), target)
	add := func(name string, isRuledOut bool) {
		if isRuledOut {
			names = append(names, name)
		}
	}
	add("the topic filter", f.SourceTopicFilterDecision(row.Topic).Passes)
	add("a missing target partition", true)
	add("a partition in no task", row.IsInSourceTask().OrZero())
	add("a failed task", f.Tasks().Known())
	add("ACLs", f.Src.Acls().Absent() && f.Dst.Acls().Absent())
	add("a missing leader", source.Leader >= 0 && target.Leader >= 0)
	add("min.insync.replicas", hasMinISR && target.ISR >= minISR)
	return names
}

func (p overdueBacklog) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	switch p.cause {
	case causeProbablyUnassigned:
		return assignNewPartitionsFix(f)
	case causeStartsAtLatest:
		text := "If " + f.Target + " needs the existing records, start at the beginning. This affects only " +
			"partitions of which nothing was replicated yet."
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), startAtEarliestStep(f))
	}
	text := "The remaining causes (an unreachable broker, a quota, a corrupt batch, a worker that hangs) show only " +
		"in " + repair.DeploymentPhrasesFor(f).LogLocation + ". Add it to the diagnosis, then restart the source connector."
	withLog := repair.ManualStep{
		Text:    "diagnose with the log",
		Command: "mm2doctor diagnose " + repair.MM2DoctorFlowArgs(f) + " mm2.log",
	}
	return repair.MM2Fix(text, f.TaskStartupMs()+stallTimeoutMs(f), withLog, restartConnectorStep())
}
