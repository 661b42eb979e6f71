package replication

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var stalled = check.Check{Code: codes.ReplicationStalled, Granularity: finding.PerPartition, RequiredFacts: finding.SourceLogOffsets | finding.TargetLogOffsets | finding.EffectiveSettings, RequiredPreviousFacts: finding.SourceLogOffsets | finding.TargetLogOffsets,
	Applies: flow.MayBeReplicatedPartition, SkipReason: stallUnknown, RequiredForVerdict: true, Run: findStalled, Fixes: fixStall}

// targetUnchanged reports whether the target partition has not grown since the previous snapshot. It is false if that snapshot is more
// recent than the given number of milliseconds, or if the source connector is down or has just started.
func targetUnchanged(s flow.CheckSubject, apart int64) (before flow.GroupPartition, ok bool) {
	f := s.Flow
	if f.MsSincePreviousSnapshot() < apart {
		return before, false
	}
	before, ok = s.Row.InPreviousSnapshot()
	if !ok || f.SourceConnectorDownReason() != "" || before.Flow.SourceConnectorDownReason() != "" {
		return before, false // a source connector that is down has its own finding (MM2D-112)
	}
	if start, known := f.LastSourceTaskStartTime(); known && f.Model.SnapshotEndMs-start < stallTimeoutMs(f) {
		return before, false
	}
	if t, u := s.Row.SourceTopic().ValueOr(nil), before.SourceTopic().ValueOr(nil); t == nil || u == nil || t.ID != u.ID {
		return before, false
	}
	copy0, ok0 := before.TargetLogEndOffset()
	copy1, ok1 := s.Row.TargetLogEndOffset()
	return before, ok0 && ok1 && copy1 == copy0
}

// onlySourceGrew reports whether the source partition grew while the target did not, for longer than a healthy connector would allow.
func onlySourceGrew(s flow.CheckSubject) (before flow.GroupPartition, ok bool) {
	if before, ok = targetUnchanged(s, stallTimeoutMs(s.Flow)); !ok {
		return before, false
	}
	end0, ok0 := sourcePartitionEnd(before)
	end1, ok1 := sourcePartitionEnd(s.Row)
	return before, ok0 && ok1 && end1 > end0
}

// suspectedStallMs returns how long, in ms, a target partition must stop growing before a stall is suspected. A healthy connector replicates a
// record within a few seconds, plus fetch.max.wait.ms (500 by default).
func suspectedStallMs(f *flow.Flow) int64 {
	ms := int64(15_000)
	if e, st := f.SourceConsumerSetting(flow.KeyFetchMaxWait).Get(); st == snapshot.Known {
		if n, err := strconv.ParseInt(strings.TrimSpace(e.Value), 10, 64); err == nil && n > 0 {
			ms += n
		}
	}
	return ms
}

// backlogDuringPause counts the unreplicated source offsets of a partition whose target did not grow between two snapshots. The bool is
// true if the first snapshot already had that backlog, which suggests a stall but does not prove it.
func backlogDuringPause(s flow.CheckSubject) (waits int64, since bool) {
	f := s.Flow
	before, ok := targetUnchanged(s, suspectedStallMs(f))
	if !ok {
		return 0, false
	}
	end0, ok0 := before.ReplicableEndOffset()
	end1, ok1 := s.Row.ReplicableEndOffset()
	p0, st0 := before.Flow.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	p1, st1 := f.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	droppedOnTheWay := st0 == snapshot.Known && st1 == snapshot.Known && p1.Offset != p0.Offset
	if !ok0 || !ok1 || droppedOnTheWay {
		return 0, false
	}
	start := s.Row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0)
	few := s.Row.LagExplainableByOffsetGaps()
	if end1 == end0 {
		few = max(few, flow.MaxTrailingTxnMarkers)
	}
	if next, reason := s.Row.MaxNextOffsetToReplicate(); reason == nil && !f.UsesReadCommitted() {
		if waits = end0 - max(next, start); waits > few {
			return waits, true
		}
	}
	few = flow.MaxTrailingTxnMarkers // transaction markers advance the log end offset, but are not replicated
	if f.UsesReadCommitted() {
		few = flow.DefaultOffsetGapAllowance
	}
	if grown := end1 - max(end0, start); grown > few {
		return grown, false
	}
	return 0, false
}

// suspectedStallReason returns one "not checked" reason for all partitions of the flow that made no progress but are not proven to be
// stalled. It returns nil if there are none, or if MirrorMaker 2 already appears to be down.
func suspectedStallReason(f *flow.Flow) *snapshot.UnknownReason {
	if p, _ := f.Liveness(); p >= flow.LivenessSuspect {
		return nil
	}
	if f.StallCheck != nil {
		return f.StallCheck.Reason
	}
	f.StallCheck = &flow.StallCheckResult{}
	var all, parts int64
	var first flow.GroupPartition
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow != f || !flow.MayBeReplicatedPartition(f.Model, s) {
			continue
		}
		if n, since := backlogDuringPause(s); n > 0 {
			if all += n; parts == 0 {
				first = s.Row
			}
			parts++
			f.StallCheck.LagInFirstSnapshot = f.StallCheck.LagInFirstSnapshot || since
		}
	}
	if parts == 0 {
		return nil
	}
	how := "arrived on the source in that time"
	if f.StallCheck.LagInFirstSnapshot {
		how = "on the source remained unreplicated according to the offset syncs, some since the first snapshot"
	}
	why := fmt.Sprintf("for %s nothing was replicated from %s (such as %s-%d), although %s %s: MirrorMaker 2 is restarting or has stopped replicating; ",
		finding.FormatAge(f.MsSincePreviousSnapshot()), finding.CountWithNoun(int(parts), "partition"), first.Topic, first.Part, finding.CountWithNoun(int(all), "offset"), how)
	if f.MsSincePreviousSnapshot() < stallTimeoutMs(f) {
		why += fmt.Sprintf("use --observe %s to decide", time.Duration(stallTimeoutMs(f)+suspectedStallMs(f))*time.Millisecond)
	} else {
		why += "check its log for errors about these topics"
	}
	f.StallCheck.Reason = &snapshot.UnknownReason{Code: ReasonNoProgress, Why: why}
	return f.StallCheck.Reason
}

// ReasonNoProgress is the UnknownReason code for a partition that made no progress but is not proven to be stalled.
const ReasonNoProgress = "paused"

func sourcePartitionEnd(row flow.GroupPartition) (int64, bool) {
	end, st := row.SourcePartition().ValueOr(snapshot.Partition{}).End.Get()
	return end, st == snapshot.Known
}

// nextAfterStall returns the next source offset to replicate, from the source connector's stored offset or else the offset syncs.
// moved is true if the stored offset changed between the snapshots. With no growth on the target, that means records are being dropped.
func nextAfterStall(s flow.CheckSubject, before flow.GroupPartition) (next int64, moved bool, reason *snapshot.UnknownReason) {
	f := s.Flow
	p0, st0 := before.Flow.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	p1, st1 := f.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	if st0 == snapshot.Known && st1 == snapshot.Known {
		return p1.Offset + 1, p1.Offset != p0.Offset, nil
	}
	next, reason = s.Row.MaxNextOffsetToReplicate()
	if reason != nil && reason.Code == "undetermined" && f.SourceConnectorOffsets().Unknown() && f.SourceConnectorOffsets().Reason() != nil {
		reason = f.SourceConnectorOffsets().Reason()
	}
	return next, false, reason
}

func stallUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	var open *snapshot.UnknownReason
	if before, ok := onlySourceGrew(s); ok {
		next, moved, reason := nextAfterStall(s, before)
		end := before.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(0)
		if reason == nil && f.UsesReadCommitted() && end-next > s.Row.LagExplainableByOffsetGaps() {
			if _, held := blockedByTransaction(s, before); !held {
				return &snapshot.UnknownReason{Code: "undetermined", Why: "the source is consumed with isolation.level=read_committed: the records after the last replicated one may be aborted, and those are never replicated"}
			}
		}
		if reason == nil && (moved || end-next > s.Row.LagExplainableByOffsetGaps()) {
			return nil
		}
		open = reason
	}
	if waits, _ := backlogDuringPause(s); waits > 0 && suspectedStallReason(f) != nil {
		return suspectedStallReason(f)
	}
	if open != nil {
		return open
	}
	// The connector stored its offset long ago, and the source has records beyond it. That suggests a stall, but one snapshot is no proof.
	p, st := f.LastReplicatedOffset(s.Topic, s.Row.Part).Get()
	end, ok := s.Row.ReplicableEndOffset()
	storedLongAgo := st == snapshot.Known && p.Time > 0 && f.Model.SnapshotEndMs-p.Time >= stallTimeoutMs(f)
	offsetsWait := ok && end-1-p.Offset > s.Row.LagExplainableByOffsetGaps()
	if f.InPreviousSnapshot() == nil && storedLongAgo && offsetsWait && f.SourceConnectorDownReason() == "" {
		return &snapshot.UnknownReason{Code: "one-look", Why: fmt.Sprintf("the source connector stored its offset %s ago and the source has later offsets; a single snapshot cannot distinguish records that just arrived from stalled replication; --observe takes two", finding.FormatAge(f.Model.SnapshotEndMs-p.Time))}
	}
	return nil
}

// blockedByTransaction returns the last stable offset and whether an open transaction blocked a read_committed connector in both snapshots.
func blockedByTransaction(s flow.CheckSubject, before flow.GroupPartition) (open int64, yes bool) {
	p0, p1 := before.SourcePartition().ValueOr(snapshot.Partition{}), s.Row.SourcePartition().ValueOr(snapshot.Partition{})
	s0, st0 := p0.LastStable.Get()
	s1, st1 := p1.LastStable.Get()
	return s1, s.Flow.UsesReadCommitted() && st0 == snapshot.Known && st1 == snapshot.Known && s0 == s1 && s0 < p0.End.ValueOr(0)
}

// findStalled reports a growing source partition whose backlog was not replicated at all between two snapshots.
func findStalled(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	before, ok := onlySourceGrew(s)
	if !ok {
		return nil
	}
	next, moved, reason := nextAfterStall(s, before)
	end0 := before.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(0)
	open, held := blockedByTransaction(s, before)
	mayBeAborted := f.UsesReadCommitted() && !held
	if reason != nil || moved || mayBeAborted || end0-next <= s.Row.LagExplainableByOffsetGaps() {
		return nil
	}
	src, dst := s.Row.SourcePartition().ValueOr(snapshot.Partition{}), s.Row.TargetPartition().ValueOr(snapshot.Partition{})
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "source end before", Value: end0}, {Name: "source end", Value: src.End.ValueOr(0)}, {Name: "copy's end, both times", Value: dst.End.ValueOr(0)},
			{Name: "mirrored up to", Value: next - 1}, {Name: "between the looks", Value: finding.FormatAge(f.MsSincePreviousSnapshot())}},
		Cause: fmt.Sprintf("%s-%d on %s grew from %d to %d within %s, but %s-%d on %s stayed at %d: nothing after source offset %d was replicated", s.Topic, s.Row.Part, f.Source,
			end0, src.End.ValueOr(0), finding.FormatAge(f.MsSincePreviousSnapshot()), s.Row.TargetTopicName, s.Row.Part, f.Target, dst.End.ValueOr(0), next-1),
		Consequence:     "Later records are not on " + f.Target + "; group offsets are not synced beyond the replicated records.",
		ConfirmCommands: []finding.SuggestedCommand{repair.GetOffsetsCommand(f.Src, s.Topic, "", "the log end offset grows"), repair.GetOffsetsCommand(f.Dst, s.Row.TargetTopicName, "", "the log end offset does not grow"), repair.CheckpointConnectorStatusCommand(f)},
	}
	if held {
		fd.Kind, fd.Detail = kindOpenTransaction, open
		fd.Cause += fmt.Sprintf("; the source is consumed with isolation.level=read_committed, and an open transaction begins at %d", open)
		fd.AddEvidence("last stable offset", open)
	}
	return fd
}

const kindOpenTransaction = "by a transaction"

func fixStall(x check.MergedFinding) []repair.Fix {
	f, row := x.Flow, x.FirstGroupPartition()
	if x.Finding.Kind != kindOpenTransaction {
		return repair.MM2Fix(fmt.Sprintf("Check %s for errors about this topic (a record larger than the target accepts, a rejected write, a task that is not assigned to a worker), fix the problem, then restart the source connector.", repair.DeploymentPhrasesFor(f).LogLocation),
			f.TaskStartupMs()+stallTimeoutMs(f), repair.RestartStep{flow.SourceConnectorClass})
	}
	command := func(verb, args string) string {
		return fmt.Sprintf("kafka-transactions.sh --bootstrap-server %s %s --topic %s --partition %d%s", repair.BootstrapArgs(f.Src), verb, finding.ShellQuote(row.Topic), row.Part, args)
	}
	return repair.KafkaFix("Find the hanging transaction, and abort it if its producer is gone (kafka-transactions.sh from Kafka 3.0 or newer).", stallTimeoutMs(f),
		repair.ManualStep{Text: "show the open transactions of the partition", Command: command("describe-producers", "")},
		repair.ManualStep{Text: "abort it, with the start offset shown", Command: command("abort", fmt.Sprintf(" --start-offset %d", x.Finding.Detail)), Destructive: true, Undo: "none: the records of that transaction are aborted"})
}
