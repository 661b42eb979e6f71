package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// skippedPartition detects a missing checkpoint (MM2D-214) in pasted output, which has no task assignments and no
// second snapshot.
var skippedPartition = check.Check{
	Code:        codes.GroupWithoutCheckpoint,
	Granularity: finding.PerGroupPartition,
	Applies:     lacksOffsetInPaste,
}.OnRow(findPassedOverPartition)

// findPassedOverPartition reports a partition that has no checkpoint, although another partition of the same group and
// topic has a current one. A checkpoint task translates all partitions of a group at once, so if the group has no
// members, all of them should have a checkpoint.
func findPassedOverPartition(row flow.GroupPartition) check.Problem {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	translation, _, _ := row.SimulateTranslation(sourceOffset)
	if translation.Known && translation.Untranslatable || sourceOffset < row.SyncSummary().OrZero().Oldest.Upstream {
		return nil // an offset before the oldest offset sync has its own finding (MM2D-206)
	}
	isUpToDate := func(other flow.GroupPartition) bool {
		if other.Topic != row.Topic {
			return false
		}
		return other.Checkpoint().ValueOr(snapshot.Checkpoint{Upstream: -1}).Upstream == other.SourceOffset().OrZero()
	}
	if nothingToTranslateReason(row) != "" || !slices.ContainsFunc(row.Flow.PartitionsOfGroup(row.Group), isUpToDate) {
		return nil
	}
	return passedOverPartition{row: row, sourceOffset: sourceOffset, isTranslationKnown: translation.Known}
}

func lacksOffsetInPaste(model *flow.Model, s flow.CheckSubject) bool {
	if !model.IsFromPaste() || !lacksCheckpoint(model, s) {
		return false
	}
	return s.Row.SyncSummary().Known() && s.Row.TargetOffset().Absent() && s.Row.IsIdleOnSource()
}

// nothingToTranslateReason returns why the source offset points at no record, or "" if it may point at one.
func nothingToTranslateReason(row flow.GroupPartition) string {
	switch p := row.SourcePartition().ValueOr(snapshot.Partition{}); {
	case p.End.ValueOr(-1) == p.Start.ValueOr(0):
		return "is empty"
	case row.SourceOffset().ValueOr(0) < p.Start.ValueOr(0):
		return fmt.Sprintf("has a committed offset below its log start offset %d", p.Start.ValueOr(0))
	}
	return ""
}

// passedOverPartition is a partition without a checkpoint, in a group whose other checkpoints are up to date.
type passedOverPartition struct {
	row                flow.GroupPartition
	sourceOffset       int64
	isTranslationKnown bool // false if it is unknown which offset syncs the task holds
}

// maxExampleRows limits how many of a group's partitions are searched for those that have nothing to translate. The
// finding lists them, to show that it is normal for them to have no checkpoint.
const maxExampleRows = 100

func (p passedOverPartition) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("committed offset %d of %s-%d has an offset sync but no checkpoint, although the group "+
			"has no members and its other partitions are up to date. The checkpoint task is skipping this partition, "+
			"unless the offset was first committed or replicated less than %s before the pasted output",
			p.sourceOffset, row.Topic, row.Part, finding.FormatAge(f.CheckpointDeadlineMs())),
		Consequence: "The group has no offset for this partition on " + f.Target + ".",
	}
	if !p.isTranslationKnown {
		fd.Cause += ". Up to version 3.7.0, the task may hold only the newest offset sync (MM2D-206)"
	}
	syncs := row.SyncSummary().OrZero()
	fd.AddEvidence("U", p.sourceOffset)
	fd.AddEvidence("oldest sync", flow.FormatOffsetSync(syncs.Oldest))
	fd.AddEvidence("newest sync", flow.FormatOffsetSync(syncs.Newest))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group))

	var harmless []string
	rows := f.PartitionsOfGroup(row.Group)
	for _, other := range rows[:min(len(rows), maxExampleRows)] {
		if why := nothingToTranslateReason(other); why != "" && other.Checkpoint().Absent() {
			harmless = append(harmless, fmt.Sprintf("%s-%d %s", other.Topic, other.Part, why))
		}
	}
	if len(harmless) > 0 {
		fd.AddEvidence("rightly without a checkpoint", flow.JoinTruncated(harmless, 3))
	}
	return fd
}

func (passedOverPartition) Fixes(m check.MergedFinding) []repair.Fix {
	text := "Print the checkpoints again. If the partition still has none, set its offset with mm2doctor translate."
	return repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(m.Flow, m.GroupPartitions())...)
}
