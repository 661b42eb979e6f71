package replication

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var dropped = check.Check{Code: codes.RecordsDropped, Granularity: finding.PerGroupPartition, OptionalFacts: finding.TopicConfigs,
	Applies: flow.MayPassCheckpointFilters, SkipReason: droppedUnknown, RequiredForVerdict: true, Run: findDropped, SplitBy: finding.PerTopic, Fixes: fixDropped}

// unconsumedGaps returns the offset gaps among the records that the group has yet to consume, and the first of those records.
func unconsumedGaps(row flow.GroupPartition) (gaps []flow.OffsetGap, from int64) {
	committed := row.SourceOffset().ValueOr(-1)
	start, st := row.SourcePartition().ValueOr(snapshot.Partition{}).Start.Get()
	if committed < 0 || st != snapshot.Known || row.ActiveOnTarget() {
		return nil, 0
	}
	return row.OffsetGapsFrom(max(committed, start)), max(committed, start)
}

func droppedUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if gaps, _ := unconsumedGaps(s.Row); len(gaps) == 0 {
		return nil
	}
	return compactionUnknown(s)
}

// compactionUnknown returns why it is unknown whether compaction explains a partition's offset gaps. Many healthy flows have gaps and deny
// DescribeConfigs, so a denial is not passed on as a failed request, which would make the verdict unknown.
func compactionUnknown(s flow.CheckSubject) *snapshot.UnknownReason {
	if s.Row.IsSourceCompacted() != flow.Unknown {
		return nil
	}
	reason := s.Flow.TopicSetting(s.Flow.Src, s.Topic, "cleanup.policy").Reason()
	if reason.IsRequestFailure() && reason.Code != "denied" {
		return reason
	}
	return &snapshot.UnknownReason{Code: "undetermined", Cluster: s.Flow.Source, Why: "a partition has offset gaps, and its topic's cleanup.policy is unknown"}
}

// findDropped reports offsets after the group's committed offset that have no record on the target. It is a warning if they may be
// transaction markers or were dropped by a transform, and nothing if the connector is known to drop no records.
func findDropped(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f, row := s.Flow, s.Row
	gaps, from := unconsumedGaps(row)
	if len(gaps) == 0 || row.IsSourceCompacted() != flow.No {
		return nil
	}
	lost := row.CountDroppedRecords(from)
	if lost == nil && !f.ToleratesErrors() && !f.HasTransforms() {
		return nil
	}
	largest := slices.MaxFunc(gaps, func(a, b flow.OffsetGap) int { return cmp.Compare(a.Size(), b.Size()) })
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "U", Value: row.SourceOffset().ValueOr(0)}, {Name: "before the gap", Value: finding.FormatOffsetPair(largest.Before.Upstream, largest.Before.Downstream)},
			{Name: "after the gap", Value: finding.FormatOffsetPair(largest.After.Upstream, largest.After.Downstream)}},
		Cause: fmt.Sprintf("between offsets %d and %d, %s-%d advanced %d further than %s-%d, and it is not compacted",
			largest.Before.Upstream, largest.After.Upstream, s.Topic, row.Part, largest.Size(), row.TargetTopicName, row.Part),
		Consequence:     fmt.Sprintf("After a failover the group never receives %s records that it has not consumed.", lost),
		ConfirmCommands: []finding.SuggestedCommand{repair.CompareTopicCommand(f, s.Topic, "the records that are missing on the target")}}
	switch {
	case f.HasTransforms():
		fd.Cause += "; the source connector has transforms, which may drop records on purpose"
	case f.ToleratesErrors():
		fd.Cause += "; with errors.tolerance=all the source connector drops the records that the target rejects"
	default:
		fd.Cause += "; the usual cause is errors.tolerance=all, now or earlier"
	}
	if lost == nil {
		fd.Severity = finding.Warning
		fd.Consequence = "Unconsumed records may be missing on " + f.Target + ", unless these offsets are transaction markers or were consumed. mm2doctor compare settles it."
	}
	return fd
}

func fixDropped(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	steps := []repair.Step{repair.ManualStep{Text: "list the missing records", Command: repair.CompareTopicCommand(f, x.FirstGroupPartition().Topic, "").Command}}
	if f.ToleratesErrors() {
		steps = append(steps, repair.SetSourceConnectorConfigStep(f, flow.KeyErrorsTolerance, "none"))
	}
	return repair.MM2Fix("Let the groups consume past the missing records on "+f.Source+" before a failover: MirrorMaker 2 does not go back for them. "+
		"With errors.tolerance=none, the next rejected record fails the task and names the reason (MM2D-119).", 0, steps...)
}
