package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var outOfRange = check.Check{
	Code:          codes.TargetOffsetOutOfRange,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: commitFacts | finding.TargetLogOffsets,
	Applies:       outcome.IsIdleWithOffset,
	SkipReason:    logStartUnknownReason,
}.OnRow(findOffsetBelowLogStart)

// findOffsetBelowLogStart reports a target offset below the log start offset, where a consumer falls back to
// auto.offset.reset, unless a pending checkpoint will bring it back into range.
func findOffsetBelowLogStart(row flow.GroupPartition) check.Problem {
	offset, partition := row.TargetOffset().OrZero(), row.TargetPartition().OrZero()
	start := partition.Start.OrZero()
	if offset >= start {
		return nil
	}
	commit := standing.ChainOf(row).Commit.Link
	if mayBeCommitted := commit.State != standing.Off && !commit.IsOverdue(); mayBeCommitted && row.Checkpoint().OrZero().Downstream >= start {
		return nil
	}
	return offsetBelowLogStart{row: row, offset: offset, start: start, end: partition.End.OrZero()}
}

func logStartUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	partition, ok := s.Row.TargetPartition().Value()
	if ok && partition.Start.Unknown() && s.Row.TargetOffset().OrZero() > 0 {
		return snapshot.OrNotRequested(partition.Start.Reason())
	}
	return nil
}

type offsetBelowLogStart struct {
	row                flow.GroupPartition
	offset, start, end int64 // on the target
}

func (p offsetBelowLogStart) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group's offset on %[1]s is %[2]d, but %[4]s-%[5]d now starts at %[6]d. The %[3]s "+
			"offsets in between were deleted from the target topic",
			f.Target, p.offset, finding.FormatCount(p.start-p.offset), row.TargetTopicName, row.Part, p.start),
		Consequence: fmt.Sprintf("The target offset is out of range, so consumers fall back to auto.offset.reset. "+
			"They start at %d if it is earliest, or at %d if it is latest. With auto.offset.reset=none, they fail.",
			p.start, p.end),
	}
	fd.AddEvidence("T", p.offset)
	fd.AddEvidence("log start of the copy", p.start)
	fd.AddEvidence("end of the copy", p.end)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, " --time earliest", "the log start offset of each partition"))
	p.describeLoss(fd)
	return fd
}

// describeLoss lowers the severity if falling back to auto.offset.reset loses no further records: the group is out of
// range on the source too, it has consumed everything, or the target partition is empty.
func (p offsetBelowLogStart) describeLoss(fd *finding.Finding) {
	f, source := p.row.Flow, p.row.SourcePartition().OrZero()
	sourceOffset := p.row.SourceOffset().ValueOr(-1)
	sourceStart, hasStart := source.Start.Value()
	sourceEnd, hasEnd := source.End.Value()
	if sourceOffset < 0 || !hasStart || !hasEnd {
		fd.Severity = finding.Warning
		fd.Cause += ". It is unknown what the group has yet to consume"
		return
	}
	fd.AddEvidence("U", sourceOffset)
	fd.AddEvidence("log of "+f.Source, fmt.Sprintf("%d to %d", sourceStart, sourceEnd))
	switch unconsumed := sourceEnd - sourceOffset; {
	case sourceOffset < sourceStart:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". The group is out of range on %s as well (%d, log start offset %d)",
			f.Source, sourceOffset, sourceStart)
	case unconsumed <= 0:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". The group has consumed everything on %s, so auto.offset.reset=latest skips no "+
			"existing records", f.Source)
	case p.start >= p.end:
		fd.Severity = finding.Info
		fd.Cause += fmt.Sprintf(". The target partition is empty, so no reset skips any record on %s. The group has "+
			"yet to consume %s offsets on %s", f.Target, finding.FormatCount(unconsumed), f.Source)
	default:
		fd.Consequence = fmt.Sprintf("The target offset is out of range, so a consumer falls back to "+
			"auto.offset.reset. With earliest, it starts at %d%s. With latest, it starts at %d and skips the %s "+
			"offsets that the group has not consumed on %s. With none, it fails.",
			p.start, p.resetToEarliestCostText(sourceOffset), p.end, finding.FormatCount(unconsumed), f.Source)
	}
}

func (p offsetBelowLogStart) resetToEarliestCostText(sourceOffset int64) string {
	translation, state, _ := p.row.SimulateTranslation(sourceOffset)
	if state != snapshot.Known {
		return ""
	}
	exactAtMost := min(translation.MaxTargetOffset, p.end)
	if exactAtMost > p.start {
		return fmt.Sprintf(" and repeats up to %s offsets", finding.FormatCount(exactAtMost-p.start))
	}
	return fmt.Sprintf(" and repeats nothing, but at least %s offsets that the group has not consumed were deleted "+
		"from the target topic", finding.FormatCount(p.start-exactAtMost))
}

// Fixes resets the offsets to the log start, where consumers resume regardless of auto.offset.reset.
func (p offsetBelowLogStart) Fixes(m check.MergedFinding) []repair.Fix {
	text := "Reset"
	isStillOnSource := p.row.SourceOffset().ValueOr(-1) >= p.row.SourcePartition().OrZero().Start.ValueOr(flow.UnboundedOffset)
	if isStillOnSource && outcome.Predict(p.row).LacksRecords() {
		text = fmt.Sprintf("Let the group catch up on %s before a failover, since only %[1]s has the deleted records. If it cannot, reset", m.Flow.Source)
	}
	text += fmt.Sprintf(" the offset on %s to the log start offset while the group is empty there. This may "+
		"cause duplicates, but skips no existing records. To prevent a recurrence, set retention.ms of the target "+
		"topic to more than the longest time that the group lags behind.", m.Flow.Target)
	steps := repair.ResetToEarliestSteps(m.GroupPartitions(), "reset the offset to the start of the target topic")
	return repair.KafkaFix(text, 0, steps...)
}
