package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var stalled = check.Check{
	Code:                  codes.ReplicationStalled,
	Granularity:           finding.PerPartition,
	RequiredFacts:         logOffsets | finding.EffectiveSettings,
	RequiredPreviousFacts: logOffsets,
	Applies:               flow.MayBeReplicatedPartition,
	SkipReason:            stallUnknownReason,
	RequiredForVerdict:    true,
}.OnRow(findStall)

// findStall reports a growing source partition whose backlog was not replicated at all between two snapshots.
func findStall(row flow.GroupPartition) check.Problem {
	p, ok := observeStall(row)
	if !ok || p.nextUnknown != nil || p.mayBeAborted() || !p.hadBacklog() {
		return nil
	}
	if activity.PendingReassignment(row.Flow, activity.Progress(row).UnchangedMs) != nil { // findLeftWorker names that
		return nil
	}
	return p
}

// stalledPartition is a target partition that did not grow between two snapshots, while the source partition did.
type stalledPartition struct {
	row         flow.GroupPartition
	oldEnd      int64 // the source's log end offset in the previous snapshot
	next        int64 // the next source offset to replicate
	nextUnknown *snapshot.UnknownReason
	blockedAt   int64 // where an open transaction blocks a read_committed connector; -1 if none does
}

// observeStall reports whether the source partition grew between two snapshots while the target partition did not. The
// snapshots must be far enough apart for a healthy source connector to have replicated a record.
func observeStall(row flow.GroupPartition) (stalledPartition, bool) {
	f, progress, apartMs := row.Flow, activity.Progress(row), row.Flow.MsSincePreviousSnapshot()
	if !standing.DeadlinesOf(f).Records.FitsIn(apartMs) || progress.UnchangedMs < apartMs || progress.State == lag.Growing {
		return stalledPartition{}, false
	}
	previous, _ := row.InPreviousSnapshot()
	hasOwnFinding := activity.SourceConnectorDownReason(row.SourceConnector()) != "" ||
		activity.SourceConnectorDownReason(previous.SourceConnector()) != "" // MM2D-112
	if hasOwnFinding || !previous.TargetPartition().Known() || !row.TargetPartition().Known() {
		return stalledPartition{}, false
	}
	oldEnd, hadEnd := previous.SourcePartition().OrZero().End.Value()
	end, hasEnd := row.SourcePartition().OrZero().End.Value()
	if !hadEnd || !hasEnd || end <= oldEnd {
		return stalledPartition{}, false
	}
	blockedAt := int64(-1)
	if progress.OpenTransaction.ObservedMs >= apartMs {
		blockedAt = progress.End
	}
	return stalledPartition{
		row:         row,
		oldEnd:      oldEnd,
		next:        progress.Next,
		nextUnknown: preferFailedRead(row.Flow, progress.NextUnknown),
		blockedAt:   blockedAt,
	}, true
}

// hadBacklog reports whether records, not just offset gaps, were waiting in the previous snapshot.
func (p stalledPartition) hadBacklog() bool {
	return p.oldEnd-p.next > activity.Progress(p.row).Allowance.ForFault
}

// mayBeAborted reports whether the waiting records may all belong to aborted transactions, which read_committed skips.
func (p stalledPartition) mayBeAborted() bool {
	return p.row.SourceConnector().UsesReadCommitted() && p.blockedAt < 0
}

// stallUnknownReason returns a reason if the partition may be stalled but the snapshots cannot prove it. Otherwise it
// returns nil.
func stallUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	p, isStandstill := observeStall(s.Row)
	if isStandstill && p.nextUnknown == nil {
		if p.hadBacklog() && p.mayBeAborted() {
			return snapshot.Undetermined("the source is consumed with isolation.level=read_committed: the records " +
				"after the last replicated one may be aborted, and those are never replicated")
		}
		if p.hadBacklog() {
			return nil
		}
	}
	if activity.Progress(s.Row).Standstill.Offsets > 0 {
		return standstillReason(s.Flow)
	}
	if HasUnreportedStall(s.Row) {
		return unreportedStallReason(s.Flow)
	}
	if p.nextUnknown != nil {
		return p.nextUnknown
	}
	return oldStoredOffsetReason(s.Row)
}

func (p stalledPartition) Finding() *finding.Finding {
	row, f, duration := p.row, p.row.Flow, finding.FormatAge(p.row.Flow.MsSincePreviousSnapshot())
	sourceEnd, targetEnd := row.SourcePartition().OrZero().End.OrZero(), row.TargetPartition().OrZero().End.OrZero()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the log end offset of %s-%d on %s grew from %d to %d within %s, but that of %s-%d on %s "+
			"stayed at %d. Nothing after source offset %d was replicated",
			row.Topic, row.Part, f.Source, p.oldEnd, sourceEnd, duration,
			row.TargetTopicName, row.Part, f.Target, targetEnd, p.next-1),
		Consequence: "The partition's newest records are not on " + f.Target + ". Group offsets are not synced " +
			"beyond the replicated records.",
	}
	fd.AddEvidence("source end before", p.oldEnd)
	fd.AddEvidence("source end", sourceEnd)
	fd.AddEvidence("copy's end, both times", targetEnd)
	fd.AddEvidence("mirrored up to", p.next-1)
	fd.AddEvidence("between the looks", duration)
	fd.Confirm(sourceOffsetsCommand(row, "the log end offset grows"))
	fd.Confirm(targetOffsetsCommand(row, "the log end offset does not grow"))
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	if p.blockedAt >= 0 {
		fd.Kind = "by a transaction"
		fd.Cause += fmt.Sprintf(". MirrorMaker 2 reads with isolation.level=read_committed, and an open transaction "+
			"begins at offset %d", p.blockedAt)
		fd.AddEvidence("last stable offset", p.blockedAt)
	}
	return fd
}

func (p stalledPartition) Fixes(m check.MergedFinding) []repair.Fix {
	f := p.row.Flow
	if p.blockedAt >= 0 {
		return p.abortTransactionFix()
	}
	text := "Check " + repair.DeploymentPhrasesFor(f).LogLocation + " for errors about this topic. Correct the cause, " +
		"then restart the source connector."
	return repair.SearchLogFix(flow.SourceConnectorClass, text, f.TaskStartupMs()+activity.ReplicationDeadlines(f).FaultMs,
		repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions()))
}

func (p stalledPartition) abortTransactionFix() []repair.Fix {
	f := p.row.Flow
	command := func(verb string) string {
		return fmt.Sprintf("kafka-transactions.sh --bootstrap-server %s %s --topic %s --partition %d",
			repair.BootstrapArgs(repair.AsAdmin(f.Src)), verb, finding.ShellQuote(p.row.Topic), p.row.Part)
	}
	stillRuns := repair.Doubt{
		Alternative: "the transaction's producer still runs",
		Command:     command("describe-producers"),
		GoOnIf:      "its last write is older than its transaction timeout",
	}
	abort := repair.ManualStep{
		Text:        "abort the transaction, using the start offset shown",
		Command:     fmt.Sprintf("%s --start-offset %d", command("abort"), p.blockedAt),
		Destructive: true,
		Undo:        "none: the records of that transaction are aborted",
	}
	text := "Find the hanging transaction, and abort it if its producer is gone (kafka-transactions.sh from Kafka " +
		"3.0 or newer)."
	return repair.KafkaFix(text, activity.ReplicationDeadlines(f).FaultMs, repair.JudgedStep{Step: abort, Doubt: stillRuns})
}
