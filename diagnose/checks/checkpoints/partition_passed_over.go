package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// skippedPartition detects a missing checkpoint (MM2D-214) in pasted output, which has no task assignments and no second snapshot. A task
// translates all partitions of a group at once. So if a group without members has a current checkpoint for one partition of a topic, the
// other partitions should have one too.
var skippedPartition = check.Check{Code: codes.GroupWithoutCheckpoint, Granularity: finding.PerGroupPartition, Applies: lacksOffsetInPaste, Run: findSkippedPartition, Fixes: fixSkippedPartition}

func lacksOffsetInPaste(model *flow.Model, s flow.CheckSubject) bool {
	return model.IsFromPaste() && withoutCheckpoint(model, s) && s.Row.SyncSummary().Known() && s.Row.TargetOffset().Absent() && s.Row.IsIdleOnSource()
}

// maxExampleRows limits how many group partitions are searched for examples in which a missing checkpoint is normal.
const maxExampleRows = 100

func findSkippedPartition(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	sourceOffset, syncs := row.SourceOffset().ValueOr(-1), row.SyncSummary().ValueOr(nil)
	t, _, _ := row.SimulateTranslation(sourceOffset)
	isUntranslatable := t.Known && t.Untranslatable || sourceOffset < syncs.Oldest.Upstream // left to the offset-before-oldest-sync check (MM2D-206)
	isUpToDate := func(o flow.GroupPartition) bool {
		return o.Topic == row.Topic && o.Checkpoint().ValueOr(snapshot.Checkpoint{Upstream: -1}).Upstream == o.SourceOffset().ValueOr(0)
	}
	rows := f.PartitionsOfGroup(row.Group)
	if isUntranslatable || nothingToTranslate(row) != "" || !slices.ContainsFunc(rows, isUpToDate) {
		return nil
	}
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "oldest sync", Value: flow.FormatOffsetSync(syncs.Oldest)}, {Name: "newest sync", Value: flow.FormatOffsetSync(syncs.Newest)}},
		Cause: fmt.Sprintf("committed offset %d of %s-%d has an offset sync but no checkpoint, although the group has no members and its other partitions are up to date. "+
			"Unless it was first committed or replicated within %s before the pasted output, the task is skipping it", sourceOffset, row.Topic, row.Part, finding.FormatAge(f.CheckpointDeadlineMs())),
		Consequence:     "The group has no offset for this partition on " + f.Target + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	if !t.Known {
		fd.Cause += "; up to 3.7.0 the task may hold only the newest offset sync (MM2D-206)"
	}
	var harmless []string
	for _, o := range rows[:min(len(rows), maxExampleRows)] {
		if why := nothingToTranslate(o); why != "" && o.Checkpoint().Absent() {
			harmless = append(harmless, fmt.Sprintf("%s-%d %s", o.Topic, o.Part, why))
		}
	}
	if len(harmless) > 0 {
		fd.AddEvidence("rightly without a checkpoint", flow.JoinTruncated(harmless, 3))
	}
	return fd
}

// nothingToTranslate returns why the source offset points at no record, or "" if it may point at one.
func nothingToTranslate(row flow.GroupPartition) string {
	switch p := row.SourcePartition().ValueOr(snapshot.Partition{}); {
	case p.End.ValueOr(-1) == p.Start.ValueOr(0):
		return "is empty"
	case row.SourceOffset().ValueOr(0) < p.Start.ValueOr(0):
		return fmt.Sprintf("has a committed offset below its log start offset %d", p.Start.ValueOr(0))
	}
	return ""
}

func fixSkippedPartition(x check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("Print the checkpoints again. If the partition still has none, set its offset by comparing the records on both clusters.",
		0, repair.SetExactOffsetsSteps(x.Flow, x.GroupPartitions())...)
}
