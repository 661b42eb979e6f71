package replication

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var dropped = check.Check{
	Code:               codes.RecordsDropped,
	Granularity:        finding.PerGroupPartition,
	SplitBy:            finding.PerTopic,
	Applies:            flow.MayPassCheckpointFilters,
	SkipReason:         droppedUnknownReason,
	RequiredForVerdict: true,
}.OnRow(findDroppedRecords)

// findDroppedRecords reports offsets after the group's committed offset that have no record on the target. If they may be
// transaction markers, it reports them only for a connector that can drop records.
func findDroppedRecords(row flow.GroupPartition) check.Problem {
	gaps, from := unconsumedGaps(row)
	if len(gaps) == 0 || row.IsSourceCompacted() != tristate.No {
		return nil
	}
	lost := row.CountDroppedRecords(from)
	if lost == nil && !row.SourceConnector().ToleratesErrors() && !row.SourceConnector().HasTransforms() {
		return nil
	}
	largest := slices.MaxFunc(gaps, func(a, b flow.OffsetGap) int { return cmp.Compare(a.Size(), b.Size()) })
	return droppedRecords{row: row, largestGap: largest, lost: lost}
}

// unconsumedGaps returns the offset gaps among the records that the group has yet to consume, and the first of those
// records.
func unconsumedGaps(row flow.GroupPartition) (gaps []flow.OffsetGap, from int64) {
	committed := row.SourceOffset().ValueOr(-1)
	start, hasStart := row.SourcePartition().OrZero().Start.Value()
	if committed < 0 || !hasStart || row.ActiveOnTarget() {
		return nil, 0
	}
	from = max(committed, start)
	return row.OffsetGapsFrom(from), from
}

func droppedUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if gaps, _ := unconsumedGaps(s.Row); len(gaps) == 0 {
		return nil
	}
	return compactionUnknownReason(s.Row)
}

// compactionUnknownReason returns why it is unknown whether compaction explains a partition's offset gaps, or nil if
// that is known. A denied DescribeConfigs request is not returned as a failed request, because that would make the
// whole verdict unknown, and many healthy flows have both offset gaps and such a denial.
func compactionUnknownReason(row flow.GroupPartition) *snapshot.UnknownReason {
	if row.IsSourceCompacted() != tristate.Unknown {
		return nil
	}
	if reason := isSourceCompacted(row).Reason(); reason.IsRequestFailure() && reason.Code != "denied" {
		return reason
	}
	reason := snapshot.Undetermined("a partition has gaps in its offsets, and it is unknown whether compaction " +
		"explains them")
	reason.Cluster = row.Flow.Source
	return reason
}

type droppedRecords struct {
	row        flow.GroupPartition
	largestGap flow.OffsetGap
	lost       *finding.CountRange // nil if the gaps may be harmless
}

func (p droppedRecords) Finding() *finding.Finding {
	row, f, gap := p.row, p.row.Flow, p.largestGap
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the target partition %s-%d has no records for %s of %s-%d, between source offsets %d "+
			"and %d. Compaction does not explain the gap",
			row.TargetTopicName, row.Part, finding.CountWithNoun(int(gap.Size()), "offset"), row.Topic, row.Part,
			gap.Before.Upstream, gap.After.Upstream),
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.AddEvidence("before the gap", finding.FormatOffsetPair(gap.Before.Upstream, gap.Before.Downstream))
	fd.AddEvidence("after the gap", finding.FormatOffsetPair(gap.After.Upstream, gap.After.Downstream))
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "the records that are missing on the target"))
	switch {
	case p.row.SourceConnector().HasTransforms():
		fd.Cause += ". The source connector has transforms, which may drop records on purpose"
	case p.row.SourceConnector().ToleratesErrors():
		fd.Cause += ". With errors.tolerance=all, the source connector drops the records that the target rejects"
	default:
		fd.Cause += ". The cause was not found. An earlier errors.tolerance=all or transform would have left no trace"
	}
	if p.lost != nil {
		fd.Consequence = fmt.Sprintf("After a failover the group never receives %s records that it has not consumed.", p.lost)
		return fd
	}
	fd.Severity = finding.Warning
	fd.Consequence = "Unconsumed records may be missing on " + f.Target + ". The gap in the offsets may also hold " +
		"only transaction markers or consumed records. Run mm2doctor compare to find out."
	return fd
}

func (p droppedRecords) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	steps := []repair.Step{
		repair.ManualStep{Text: "list the missing records", Command: repair.CompareTopicCommand(f, p.row.Topic, "").Command},
	}
	if p.row.SourceConnector().ToleratesErrors() {
		steps = append(steps, repair.SetSourceConnectorConfigStep(f, mm2.KeyErrorsTolerance, "none"))
	}
	text := "Let the groups consume past the missing records on " + f.Source + " before a failover: MirrorMaker 2 " +
		"does not go back for them. Use errors.tolerance=none, so that a rejected record fails the task instead " +
		"of being dropped. The task's error then gives the reason (MM2D-119)."
	return repair.MM2Fix(text, 0, steps...)
}
