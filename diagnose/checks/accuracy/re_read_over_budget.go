package accuracy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var tooManyDuplicates = check.Check{Code: codes.TooManyDuplicates, Granularity: finding.PerGroupPartition, RequiredFacts: finding.SourceOffset | finding.TargetOffset | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies: flow.MayPassCheckpointFilters, Run: findTooManyDuplicates, Fixes: reduceDuplicates, MergeObserved: observeWorstDuplicates}

type duplicateEstimate struct {
	sourceOffset, targetOffset, low int64 // low is the lower bound of the exact target offset
	duplicates                      int64 // minimum number of duplicates
	limit                           int64
	limitOrigin                     string // for messages: --max-duplicates or its default
	lag                             snapshot.Fact[int64]
}

// estimateDuplicates returns the minimum number of duplicates on failover. over is true if that exceeds the limit, and would still do so
// after pending checkpoints are committed.
func estimateDuplicates(row flow.GroupPartition) (d duplicateEstimate, over bool) {
	f := row.Flow
	sourceOffset, t, ps := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1), row.SyncSummary().ValueOr(nil)
	src, _ := row.SourcePartition().Get()
	dst, known := row.TargetPartition().Get()
	if sourceOffset < 0 || t < 0 || ps == nil || known != snapshot.Known || row.ActiveOnTarget() {
		return d, false
	}
	low, _, ok := targetOffsetBounds(row, ps, sourceOffset)
	if !ok {
		return d, false
	}
	at := max(t, dst.Start.ValueOr(0)) // a consumer cannot start before the log start offset
	soon := max(at, row.Checkpoint().ValueOr(snapshot.Checkpoint{}).Downstream)
	if tr, st, _ := row.SimulateTranslation(sourceOffset); st == snapshot.Known && tr.Known && !tr.Untranslatable {
		soon = max(soon, tr.TargetOffset)
	}
	d = duplicateEstimate{sourceOffset: sourceOffset, targetOffset: t, low: low, duplicates: low - at, limit: f.Model.Snap.Scope.MaxDuplicates, limitOrigin: "--max-duplicates"}
	if d.limit == 0 {
		d.limit, d.limitOrigin = flow.DefaultMaxDuplicates, "the default of --max-duplicates"
	}
	if end, known := src.End.Get(); known == snapshot.Known {
		d.lag = snapshot.KnownFact(max(end-sourceOffset, 0))
	}
	return d, d.duplicates > d.limit && low-soon > d.limit
}

func findTooManyDuplicates(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	d, over := estimateDuplicates(row)
	if !over {
		return nil
	}
	fd := &finding.Finding{
		Observed:        d.observed(row),
		Cause:           fmt.Sprintf("the offset on %s (%d) skips nothing, but committed offset %d on %s corresponds to %d or later in %s-%d: at least %d offsets would be consumed again, above the limit of %d (%s)", f.Target, d.targetOffset, d.sourceOffset, f.Source, d.low, row.TargetTopicName, row.Part, d.duplicates, d.limit, d.limitOrigin),
		Consequence:     "A consumer that fails over gets these records as duplicates; none are skipped.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeOffsetSyncsCommand(f)},
	}
	why, bugs := imprecisionCause(row, d.sourceOffset)
	fd.Cause += "; " + why
	fd.Bugs = bugs
	return fd
}

func (d duplicateEstimate) observed(row flow.GroupPartition) finding.NamedValues {
	o := finding.NamedValues{{Name: "re-read at least", Value: d.duplicates}, {Name: "allowed", Value: d.limit}, {Name: "U", Value: d.sourceOffset}, {Name: "T", Value: d.targetOffset}, {Name: "position at least", Value: d.low}}
	if lag, st := d.lag.Get(); st == snapshot.Known {
		o = append(o, snapshot.NameValue{Name: "lag on " + row.Flow.Source, Value: lag})
	}
	if nearest, ok := nearestBelow(row, d.sourceOffset); ok {
		o = append(o, snapshot.NameValue{Name: "sync below", Value: finding.FormatOffsetPair(nearest.Upstream, nearest.Downstream)})
	}
	return o
}

func observeWorstDuplicates(x check.MergedFinding) finding.NamedValues {
	const some = 5
	back := func(row flow.GroupPartition) int64 { d, _ := estimateDuplicates(row); return d.duplicates }
	rows := x.GroupPartitions()
	slices.SortStableFunc(rows, func(a, b flow.GroupPartition) int { return cmp.Compare(back(b), back(a)) })
	worst, _ := estimateDuplicates(rows[0])
	o := worst.observed(rows[0])
	for _, row := range rows[:min(some, len(rows))] {
		o = append(o, snapshot.NameValue{Name: fmt.Sprintf("%s %s-%d", row.Group, row.Topic, row.Part), Value: back(row)})
	}
	return o
}

func imprecisionCause(row flow.GroupPartition, sourceOffset int64) (string, []string) {
	v := row.Flow.PossibleReleases().Version
	lagMax, _ := row.Flow.OffsetLagMax()
	behind := sourceOffset - row.SyncSummary().ValueOr(nil).Newest.Upstream
	switch {
	case lagMax >= flow.HugeOffsetLagMax:
		return fmt.Sprintf("with %s = %d, a partition gets hardly any offset syncs after its first record: every offset is translated to that record, which skips nothing but is useless", flow.KeyOffsetLagMax, lagMax), nil
	case behind > 0 && !v.IsZero() && v.Before(3, 7, 0) && !v.Before(3, 4, 1):
		return fmt.Sprintf("the newest offset sync is %d records behind the committed offset, and before 3.7.0 the last records of an idle partition get no offset sync (KAFKA-15906)", behind), []string{"KAFKA-15906"}
	case row.Flow.PossibleReleases().TranslationGenerations.Has(mm2.Gen341), row.Flow.PossibleReleases().TranslationGenerations.Has(mm2.Gen352):
		return "up to 3.7.0, the checkpoint task discards all but the newest offset sync whenever it starts (KAFKA-15905); in every version, a burst of records also drops offset syncs", []string{"KAFKA-15905"}
	}
	return "MirrorMaker 2 keeps fewer offset syncs for older offsets, and drops some during a burst of records (at most ten can be in flight)", nil
}

func reduceDuplicates(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	wait := f.OffsetFlushDeadlineMs() + repair.NextCommitWaitMs(f)
	lagMax, e := f.OffsetLagMax()
	v := f.PossibleReleases().Version
	switch {
	case lagMax > flow.DefaultOffsetLagMax && !e.Default:
		return repair.MM2Fix(fmt.Sprintf("Lower %s on the source connector to its default, %d. This only affects records replicated from then on; a group benefits once it has passed the first of them.", flow.KeyOffsetLagMax, flow.DefaultOffsetLagMax), wait,
			repair.SetSourceConnectorConfigStep(f, flow.KeyOffsetLagMax, strconv.Itoa(flow.DefaultOffsetLagMax)))
	case !v.IsZero() && v.Before(3, 7, 1):
		return repair.MM2Fix("Upgrade "+repair.DeploymentPhrasesFor(f).WhatToUpgrade+" to 3.7.1 or newer: it emits an offset sync for the last record of an idle partition (KAFKA-15906) and keeps its offset syncs across restarts (KAFKA-15905).", wait, repair.UpgradeStep(mm2.V(3, 7, 1)))
	}
	return repair.MM2Fix("The offset on "+f.Target+" becomes more accurate as the group catches up on "+f.Source+". If you cannot wait, set exact offsets by comparing the records on both clusters.", 0,
		repair.SetExactOffsetsSteps(f, x.GroupPartitions())...)
}
