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
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var negativeLag = check.Check{
	Code:          codes.NegativeLag,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
	SkipReason:    replicationPendingReason,
}.OnRow(findNegativeLag)

// findNegativeLag reports a group whose committed offset on the target is beyond the target partition's log end offset.
// Records that arrive during the snapshot cannot cause this: mm2doctor reads the log end offset after the committed
// offset, and the log end offset only grows.
func findNegativeLag(row flow.GroupPartition) check.Problem {
	if offset, end, yes := outcome.IsBeyondLogEnd(row); yes {
		return offsetBeyondLogEnd{row: row, offset: offset, end: end}
	}
	return nil
}

func replicationPendingReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	return outcome.TargetOffsetAwaitsReplicationReason(s.Row)
}

type offsetBeyondLogEnd struct {
	row         flow.GroupPartition
	offset, end int64 // on the target
}

func (p offsetBeyondLogEnd) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group's offset on %s is %d, which is %s past the end of %s-%d (log end offset %d)",
			f.Target, p.offset, finding.FormatCount(p.offset-p.end), row.TargetTopicName, row.Part, p.end),
		Consequence: "The target offset is out of range, so consumers fall back to auto.offset.reset. They skip " +
			"records with latest, and get duplicates with earliest. Once the target topic grows past the offset, " +
			"records are skipped silently.",
	}
	if offsetbounds.MayBeCopiedFromSource(row) {
		fd.Cause += ". It fits the log on " + f.Source + ", and was probably copied from there without translation"
	}
	addTargetOffsetAndLogEnd(fd, row)
	fd.AddEvidence("lag", p.end-p.offset)
	addSourceOffset(fd, row)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

func (offsetBeyondLogEnd) Fixes(m check.MergedFinding) []repair.Fix {
	if rows := m.GroupPartitions(); !slices.ContainsFunc(rows, mayHaveCheckpointBeyondEnd) {
		fix := repair.RewindFix(m.Flow, rows)
		fix.AddRemark("No checkpoint has this offset, so MirrorMaker 2 will not restore it.")
		if slices.ContainsFunc(rows, flow.GroupPartition.ActiveOnTarget) {
			fix.AddRemark("For mm2doctor translate, a group must have no members there.")
		}
		return []repair.Fix{fix}
	}
	return repair.WrongCheckpointsFixes(m.Flow, m.GroupPartitions(), false)
}

func mayHaveCheckpointBeyondEnd(row flow.GroupPartition) bool {
	end, _ := row.TargetLogEndOffset()
	return row.Checkpoint().Unknown() || row.Checkpoint().OrZero().Downstream > end
}
