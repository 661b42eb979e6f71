package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var outOfRange = check.Check{Code: codes.TargetOffsetOutOfRange, Granularity: finding.PerGroupPartition, RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.TargetLogOffsets,
	Applies: idleWithOffset, SkipReason: startUnread, Run: findOutOfRange, Fixes: setToStart}

func startUnread(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	p, st := s.Row.TargetPartition().Get()
	if t := s.Row.TargetOffset(); st == snapshot.Known && p.Start.Unknown() && t.ValueOr(0) > 0 {
		return orNotAsked(p.Start.Reason())
	}
	return nil
}

// findOutOfRange reports a target offset below the log start offset, unless a pending checkpoint will bring it back into range.
func findOutOfRange(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	targetOffset, _ := row.TargetOffset().Get()
	p, _ := row.TargetPartition().Get()
	start, end := p.Start.ValueOr(0), p.End.ValueOr(0)
	if targetOffset >= start {
		return nil
	}
	c, cst := row.Checkpoint().Get()
	isLifted := cst == snapshot.Known && c.Downstream >= start && f.IsGroupOffsetSyncOn() != flow.No && !row.IsCommitOverdue(c)
	if isLifted {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "T", Value: targetOffset}, {Name: "log start of the copy", Value: start}, {Name: "end of the copy", Value: end}},
		Cause:           fmt.Sprintf("the offset on %s (%d) is %d below the log start offset of %s-%d (%d): the records in between were deleted from the target topic", f.Target, targetOffset, start-targetOffset, row.TargetTopicName, row.Part, start),
		Consequence:     fmt.Sprintf("A consumer that starts there is out of range and falls back to auto.offset.reset: earliest starts at %d, latest starts at %d, and none throws an error.", start, end),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, " --time earliest", "the log start offset of each partition")},
	}
	adjustForLoss(fd, row, start, end)
	return fd
}

// adjustForLoss lowers the severity of an out-of-range offset if falling back to auto.offset.reset loses no further records: the group is
// out of range on the source too, it has consumed everything, or the target partition is empty.
func adjustForLoss(fd *finding.Finding, row flow.GroupPartition, start, end int64) {
	f := row.Flow
	sourceOffset, ust := row.SourceOffset().Get()
	src, sst := row.SourcePartition().Get()
	if ust != snapshot.Known || sourceOffset < 0 || sst != snapshot.Known || !src.Start.Known() || !src.End.Known() {
		fd.Severity = finding.Warning
		fd.Cause += "; it is unknown what the group has yet to consume"
		return
	}
	from, to := src.Start.ValueOr(0), src.End.ValueOr(0)
	fd.AddEvidence("U", sourceOffset)
	fd.AddEvidence("log of "+f.Source, fmt.Sprintf("%d to %d", from, to))
	switch {
	case sourceOffset < from:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf("; the group is out of range on %s as well (%d, log start offset %d)", f.Source, sourceOffset, from)
	case sourceOffset >= to:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf("; the group has consumed everything on %s, so auto.offset.reset=latest skips no existing records", f.Source)
	case start >= end:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf("; the target partition is empty, so no reset skips any record on %s, but the group has yet to consume %d offsets on %s", f.Target, to-sourceOffset, f.Source)
	default:
		fd.Consequence = fmt.Sprintf("A consumer that starts there is out of range and falls back to auto.offset.reset: earliest starts at %d%s; latest starts at %d and skips what the group has not consumed, %d offsets on %s; none throws an error.", start, earliestResetCost(row, sourceOffset, start, end), end, to-sourceOffset, f.Source)
	}
}

func earliestResetCost(row flow.GroupPartition, sourceOffset, start, end int64) string {
	tr, st, _ := row.SimulateTranslation(sourceOffset)
	if st != snapshot.Known {
		return ""
	}
	most := min(tr.MaxTargetOffset, end)
	if most > start {
		return fmt.Sprintf(" and repeats up to %d offsets", most-start)
	}
	return fmt.Sprintf(" and repeats nothing, but at least %d offsets that the group has not consumed were deleted from the target topic", start-most)
}

// setToStart returns a fix that resets the offsets to the log start, where consumers resume regardless of auto.offset.reset.
func setToStart(x check.MergedFinding) []repair.Fix {
	return repair.KafkaFix(fmt.Sprintf("Reset the offset on %s to the log start offset while the group is empty there: this may cause duplicates, but skips no existing records. To prevent a recurrence, retain records on %s at least as long as the group may lag (retention.ms of the target topic).", x.Flow.Target, x.Flow.Target), 0,
		repair.ResetToEarliestSteps(x.GroupPartitions(), "reset the offset to the start of the target topic")...)
}
