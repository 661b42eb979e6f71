package accuracy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var tooManyDuplicates = check.Check{
	Code:          codes.TooManyDuplicates,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.SourceOffset | finding.TargetOffset | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findTooManyDuplicates)

// findTooManyDuplicates reports a target offset so low that a failover certainly exceeds --max-duplicates, and would
// still do so after the pending checkpoints are committed.
func findTooManyDuplicates(row flow.GroupPartition) check.Problem {
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	syncs := row.SyncSummary().OrZero()
	target, hasTarget := row.TargetPartition().Value()
	if sourceOffset < 0 || targetOffset < 0 || syncs == nil || !hasTarget || row.ActiveOnTarget() {
		return nil
	}
	exactAtLeast, _, ok := targetOffsetBounds(row, syncs, sourceOffset)
	if !ok {
		return nil
	}

	startsAt := max(targetOffset, target.Start.OrZero()) // a consumer cannot start before the log start offset
	startsSoonAt := max(startsAt, row.Checkpoint().OrZero().Downstream)
	if next, ok := row.NextTranslation(sourceOffset); ok {
		startsSoonAt = max(startsSoonAt, next)
	}
	limit := row.Flow.Model.MaxDuplicates()
	if exactAtLeast-startsSoonAt <= limit || offsetbounds.KeepsUpWithinLimit(row) {
		return nil
	}
	return excessDuplicates{
		row:          row,
		sourceOffset: sourceOffset,
		targetOffset: targetOffset,
		exactAtLeast: exactAtLeast,
		duplicates:   exactAtLeast - startsAt,
		limit:        limit,
	}
}

type excessDuplicates struct {
	row                        flow.GroupPartition
	sourceOffset, targetOffset int64
	exactAtLeast               int64 // the lower bound of the exact target offset
	duplicates                 int64 // at least
	limit                      int64
}

func (p excessDuplicates) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	limitOrigin := "--max-duplicates"
	if f.Model.Snap.Scope.MaxDuplicates == 0 {
		limitOrigin = "the default of --max-duplicates"
	}
	why, bugs := p.whyImprecise()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group's offset on %s is %d, but its first unconsumed record in %s-%d is at offset "+
			"%d or higher. The group would resume at least %d offsets too early, and the limit is %d (%s). %s",
			f.Target, p.targetOffset, row.TargetTopicName, row.Part, p.exactAtLeast,
			p.duplicates, p.limit, limitOrigin, why),
		Consequence: "A consumer that fails over gets duplicates, but skips no records.",
		Observed:    p.evidence(),
		Bugs:        bugs,
	}
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	return fd
}

func (p excessDuplicates) evidence() finding.NamedValues {
	values := finding.NamedValues{
		{Name: "re-read at least", Value: p.duplicates},
		{Name: "allowed", Value: p.limit},
		{Name: "U", Value: p.sourceOffset},
		{Name: "T", Value: p.targetOffset},
		{Name: "position at least", Value: p.exactAtLeast},
	}
	if end, ok := p.row.SourcePartition().OrZero().End.Value(); ok {
		values = append(values, snapshot.NameValue{Name: "lag on " + p.row.Flow.Source, Value: max(end-p.sourceOffset, 0)})
	}
	if s, ok := nearestSyncBelow(p.row, p.sourceOffset); ok {
		pair := finding.FormatOffsetPair(s.Upstream, s.Downstream)
		values = append(values, snapshot.NameValue{Name: "sync below", Value: pair})
	}
	return values
}

// MergedEvidence shows the partition with the most duplicates, and the counts of the worst five.
func (excessDuplicates) MergedEvidence(m check.MergedFinding) finding.NamedValues {
	worst := check.ProblemsOfType[excessDuplicates](m)
	slices.SortStableFunc(worst, func(a, b excessDuplicates) int { return cmp.Compare(b.duplicates, a.duplicates) })
	values := worst[0].evidence()
	for _, p := range worst[:min(5, len(worst))] {
		name := fmt.Sprintf("%s %s-%d", p.row.Group, p.row.Topic, p.row.Part)
		values = append(values, snapshot.NameValue{Name: name, Value: p.duplicates})
	}
	return values
}

// stuckConnector returns the class of the connector whose checkpoints or offset syncs appear to have stopped, or "".
func (p excessDuplicates) stuckConnector() string {
	if offsetbounds.IsCheckpointLate(p.row) {
		return flow.CheckpointConnectorClass
	}
	if offsetbounds.IsOffsetSyncLate(p.row) {
		return flow.SourceConnectorClass
	}
	return ""
}

// whyImprecise returns the likeliest reason why there is no offset sync near the source offset, and the bugs involved.
func (p excessDuplicates) whyImprecise() (why string, bugs []string) {
	possible := p.row.Flow.PossibleReleases()
	version, generations := possible.Version, possible.TranslationGenerations
	now := p.row.Flow.Model.SnapshotEndMs
	lagMax, _ := p.row.SourceConnector().OffsetLagMax()
	behind := p.sourceOffset - p.row.SyncSummary().OrZero().Newest.Upstream
	leavesLastRecordsUnsynced := !version.IsZero() && version.AtLeast(3, 4, 1) && version.Before(3, 7, 0)
	switch {
	case lagMax >= flow.HugeOffsetLagMax:
		return fmt.Sprintf("With %s = %d, a partition gets hardly any offset syncs after its first record. Every "+
			"offset is translated to that record, so groups start over", mm2.KeyOffsetLagMax, lagMax), nil
	case p.stuckConnector() == flow.CheckpointConnectorClass:
		return "Its checkpoint is " + finding.FormatAge(now-p.row.CheckpointTime()) + " old, which translation does not explain", nil
	case p.stuckConnector() == flow.SourceConnectorClass:
		age := finding.FormatAge(now - p.row.SyncSummary().OrZero().Newest.Time)
		return fmt.Sprintf("The newest offset sync is %s old, and %d records behind the committed offset", age, behind), nil
	case behind > 0 && leavesLastRecordsUnsynced:
		return fmt.Sprintf("The newest offset sync is %d records behind the committed offset. Before version 3.7.0, "+
			"the last records of an idle partition get no offset sync (KAFKA-15906)", behind), []string{"KAFKA-15906"}
	case generations.Has(mm2.Gen341) || generations.Has(mm2.Gen352):
		return "Up to version 3.7.0, the checkpoint task discards all but the newest offset sync whenever it starts " +
			"(KAFKA-15905). In every version, a burst of records also drops offset syncs", []string{"KAFKA-15905"}
	}
	return "Consumer lag and bursts of records make MirrorMaker 2's translation less exact", nil
}

func (p excessDuplicates) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	wait := f.OffsetFlushDeadlineMs() + repair.NextCommitWaitMs(f)
	if stuck := p.stuckConnector(); stuck != "" {
		text := "Run diagnose again with " + repair.DeploymentPhrasesFor(f).LogLocation + ", to see what holds up " + f.ConnectorName(stuck) + "."
		return repair.SearchLogFix(stuck, text, wait, repair.DiagnoseWithLogStep(f))
	}
	if lagMax, setting := f.OffsetLagMax(); lagMax > flow.DefaultOffsetLagMax && !setting.Default {
		text := fmt.Sprintf("Lower %s on the source connector to its default, %d. This only affects records "+
			"replicated from then on. A group benefits once it has passed the first of them.",
			mm2.KeyOffsetLagMax, flow.DefaultOffsetLagMax)
		lower := repair.SetSourceConnectorConfigStep(f, mm2.KeyOffsetLagMax, strconv.Itoa(flow.DefaultOffsetLagMax))
		return repair.MM2Fix(text, wait, lower)
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 7, 1) {
		text := "Upgrade " + repair.DeploymentPhrasesFor(f).WhatToUpgrade + " to " + mm2.RecommendedRelease.String() +
			" or newer: it emits an offset " +
			"sync for the last record of an idle partition (KAFKA-15906) and keeps its offset syncs across restarts " +
			"(KAFKA-15905)."
		return repair.MM2Fix(text, wait, repair.UpgradeStep(mm2.RecommendedRelease))
	}
	text := "The offset on " + f.Target + " becomes more accurate as the group catches up on " + f.Source + ". If " +
		"you cannot wait, set the exact offsets with mm2doctor translate."
	return repair.MM2Fix(text, 0, repair.SetExactOffsetsSteps(f, m.GroupPartitions())...)
}
