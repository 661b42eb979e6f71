package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var untranslated = check.Check{
	Code:          codes.OffsetCopiedUntranslated,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets | finding.PartitionSyncs,
	Applies:       flow.MayPassCheckpointFilters,
	SkipReason:    flow.CheckpointUnknownReason,
}.OnRow(findUntranslatedOffset)

// findUntranslatedOffset reports a checkpoint or target offset that equals the source offset and is too high. Equal
// offsets alone are normal: they occur whenever a topic was replicated from offset 0 without gaps.
func findUntranslatedOffset(row flow.GroupPartition) check.Problem {
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	if hasCheckpoint && checkpoint.Upstream == checkpoint.Downstream && checkpoint.Upstream > 0 {
		limit, isTooHigh := exceededLimit(row, checkpoint.Downstream, checkpoint.Upstream)
		if !isTooHigh || isCheckpointSuperseded(row) || syncsHaveEqualOffsets(row) {
			return nil
		}
		return untranslatedCheckpoint{row, limit}
	}

	offset := row.TargetOffset().OrZero()
	equalsSourceOffset := offset > 0 && offset == row.SourceOffset().OrZero()
	isFromCheckpoint := hasCheckpoint && offset == checkpoint.Downstream
	if !equalsSourceOffset || isFromCheckpoint {
		return nil
	}
	if limit, isTooHigh := exceededLimit(row, offset, offset); isTooHigh && !mayBeCoincidence(row, offset) {
		return untranslatedCommit{row, limit}
	}
	// Before a move, MM2D-303 stays: the plan deals with the offset, and an error would hold the move up.
	if failover := outcome.Predict(row); failover.Outcome == finding.OutcomeSkipsRecords && failover.Obstacle == nil &&
		hasOtherEqualOffset(row) && !standing.ScopeOf(row.Flow.Model).IsForMove {
		return untranslatedCommit{row, targetOffsetLimit{sourceOffset: offset, atMost: new(offset - failover.Skipped.Min)}}
	}
	return nil
}

// hasOtherEqualOffset reports whether the group has a second offset that is the same on both clusters, and that no
// checkpoint explains. Two are no coincidence.
func hasOtherEqualOffset(row flow.GroupPartition) bool {
	return slices.ContainsFunc(row.Flow.PartitionsOfGroup(row.Group), func(other flow.GroupPartition) bool {
		offset, isSame := other.TargetOffset().OrZero(), other.Topic == row.Topic && other.Part == row.Part
		return !isSame && offset > other.Checkpoint().OrZero().Downstream && offset == other.SourceOffset().OrZero()
	})
}

// syncsHaveEqualOffsets reports whether the offset syncs have equal upstream and downstream offsets. A checkpoint with
// equal offsets may then be extrapolated (MM2D-405) rather than untranslated.
func syncsHaveEqualOffsets(row flow.GroupPartition) bool {
	syncs, ok := row.SyncSummary().Value()
	return ok && syncs.Newest.Upstream == syncs.Newest.Downstream && syncs.Oldest.Upstream == syncs.Oldest.Downstream
}

// mayBeCoincidence reports whether the target offset may equal the source offset by chance, for example after the group
// was rewound on the source (MM2D-303).
func mayBeCoincidence(row flow.GroupPartition, targetOffset int64) bool {
	end, ok := row.TargetLogEndOffset()
	if !ok {
		return true
	}
	return targetOffset <= end && !row.Checkpoint().Unknown() && !mayLeaveUntranslated(row.Flow)
}

// mayLeaveUntranslated is true before 3.3.0, which uses the source offset if it has no offset sync (KAFKA-12635).
func mayLeaveUntranslated(f *flow.Flow) bool {
	return f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24)
}

// describeUntranslated fills in the cause, consequence, evidence and commands of a finding about an offset that was not
// translated. where says whether that is in the checkpoint or on the target.
func describeUntranslated(fd *finding.Finding, where string, row flow.GroupPartition, limit targetOffsetLimit) {
	f := row.Flow
	fd.Cause = fmt.Sprintf("%s has the untranslated source offset %d of %s-%d %s, but %s", row.Group, limit.sourceOffset, row.Topic, row.Part, where, limit)
	fd.Consequence = "On " + f.Target + ", the group's offset points to the wrong record, or to no record. " +
		"Consumers skip " +
		"records or get duplicates."
	addSourceOffset(fd, row)
	addTargetOffsetAndLogEnd(fd, row)
	if syncs := row.SyncSummary().OrZero(); syncs != nil && row.Checkpoint().Unknown() {
		fd.AddEvidence("shift of the copy", syncs.Newest.Upstream-syncs.Newest.Downstream)
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f), repair.ConsumeCheckpointsCommand(f))
}

type untranslatedCheckpoint struct {
	row   flow.GroupPartition
	limit targetOffsetLimit
}

func (p untranslatedCheckpoint) Finding() *finding.Finding {
	fd := &finding.Finding{}
	offset := p.limit.sourceOffset // the checkpoint may predate the current source offset
	fd.AddEvidence("C", finding.FormatOffsetPair(offset, offset))
	describeUntranslated(fd, "in its checkpoint", p.row, p.limit)
	if mayLeaveUntranslated(p.row.Flow) {
		fd.Bugs = []string{"KAFKA-12635"}
		fd.Cause += ". Up to 3.2.3, that happens without an offset sync (KAFKA-12635)"
	}
	return fd
}

func (untranslatedCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	return upgradeAndRebuildCheckpointsFix(m)
}

// untranslatedCommit is a committed offset on the target that equals the source offset and did not come from a
// checkpoint.
type untranslatedCommit struct {
	row   flow.GroupPartition
	limit targetOffsetLimit
}

func (p untranslatedCommit) Finding() *finding.Finding {
	fd := &finding.Finding{Kind: kindCommitOnly}
	describeUntranslated(fd, "on "+p.row.Flow.Target, p.row, p.limit)
	return fd
}

func (untranslatedCommit) Fixes(m check.MergedFinding) []repair.Fix {
	rows := m.GroupPartitions()
	fixes := []repair.Fix{repair.DeleteTargetOffsetsFix(m.Flow, rows)}
	if rewind := repair.RewindFix(m.Flow, rows); len(rewind.Steps) > 0 && !slices.ContainsFunc(rows, flow.GroupPartition.ActiveOnTarget) {
		fixes = slices.Insert(fixes, 0, rewind)
	}
	return repair.WithHomeFirst(rows, fixes)
}
