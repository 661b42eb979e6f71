package accuracy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var tooManyDuplicates = check.Check{
	Code:          codes.TooManyDuplicates,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.SourceOffset | finding.TargetOffset | finding.PartitionSyncs | finding.TargetLogOffsets,
	Applies:       flow.MayPassCheckpointFilters,
}.OnRow(findManyDuplicates)

// findManyDuplicates reports more duplicates than --max-duplicates. Those that MirrorMaker 2 causes by design are an info.
func findManyDuplicates(row flow.GroupPartition) check.Problem {
	hasOffsets := row.SourceOffset().ValueOr(-1) >= 0 && row.TargetOffset().ValueOr(-1) >= 0
	if !hasOffsets || !row.SyncSummary().Known() || !row.TargetPartition().Known() || row.ActiveOnTarget() {
		return nil
	}
	p := manyDuplicates{row: row, excess: outcome.ExcessOf(row)}
	isProved := !outcome.IsJudgedByDesign(row) && certainlyExceedsLimit(row)
	if isProved {
		p.excess = outcome.OverLimit
	}
	if p.excess == outcome.NoExcess && !p.areManyButNormal() {
		return nil
	}
	p.parts = outcome.SplitDuplicates(row)
	p.reason = reasonForDuplicates(row, p.parts, p.excess)
	isExplained := p.reason == heldOffset || row.Checkpoint().Absent() || p.reason != unknownReason && p.parts.Total() > row.Flow.Model.MaxDuplicates()
	if isOnlyPossible := p.excess == outcome.OverLimit && !isProved; isOnlyPossible && !isExplained {
		return nil // MM2D-408
	}
	return p
}

// certainlyExceedsLimit reports whether a failover exceeds --max-duplicates even after the pending checkpoints are committed.
func certainlyExceedsLimit(row flow.GroupPartition) bool {
	sourceOffset := row.SourceOffset().OrZero()
	exactAtLeast, _, isBounded := targetOffsetBounds(row, row.SyncSummary().OrZero(), sourceOffset)
	startsSoonAt := max(startOnTarget(row), row.PendingCommit(sourceOffset))
	return isBounded && exactAtLeast-startsSoonAt > row.Flow.Model.MaxDuplicates() && !offsetbounds.KeepsUpWithinLimit(row)
}

// startOnTarget allows for the log start offset, before which a consumer cannot start.
func startOnTarget(row flow.GroupPartition) int64 {
	return max(row.TargetOffset().OrZero(), row.TargetPartition().OrZero().Start.OrZero())
}

type manyDuplicates struct {
	row    flow.GroupPartition
	excess outcome.Excess
	parts  finding.DuplicateParts
	reason duplicatesReason
}

func (p manyDuplicates) areManyButNormal() bool {
	row := p.row
	return outcome.ExceedsDuplicatesLimit(row) && p.atLeast() > row.Flow.Model.MaxDuplicates() &&
		outcome.Decide(row).Outcome == finding.OutcomeResumes
}

var titlesOfExcess = map[outcome.Excess]string{
	outcome.NoExcess: "A failover would cause the duplicates that are normal with MirrorMaker 2",
	outcome.Frozen:   "The offset of {group} on {target} is frozen",
	outcome.Coarse:   "The offset of {group} on {target} is too far behind",
}

func (p manyDuplicates) Finding() *finding.Finding {
	fd := &finding.Finding{Title: titlesOfExcess[p.excess], Kind: fmt.Sprint(p.excess, p.reason), Bugs: p.reason.bugs()}
	if p.excess == outcome.NoExcess {
		fd.Severity = finding.Info
	}
	return fd
}

func (p manyDuplicates) Describe(fd *finding.Finding) {
	row, f := p.row, p.row.Flow
	fd.Cause = p.describeExcess() + ". " + p.describeReason()
	fd.Consequence = "A consumer that fails over gets duplicates, but skips no records."
	fd.Observed = p.evidence()
	fd.Confirm(repair.DescribeGroupCommand(f.Src, row.Group), repair.DescribeGroupCommand(f.Dst, row.Group))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
}

func (p manyDuplicates) describeExcess() string {
	row, model := p.row, p.row.Flow.Model
	count := cmp.Or(outcome.Predict(row).Duplicates, finding.CountAtLeast(p.atLeast()))
	text := fmt.Sprintf("%s would get %s in %s-%d", row.Group, count.WithNoun("duplicate"), row.Topic, row.Part)
	switch {
	case p.excess == outcome.Coarse && model.IsFromPaste():
		return text
	case p.excess == outcome.Frozen, p.excess == outcome.Coarse:
		return text + ", where its offset rests on an offset sync from " + finding.FormatAge(standing.AgeOfBasisMs(row)) + " ago"
	case p.excess == outcome.NoExcess:
		return text
	case model.HasGivenDuplicatesLimit():
		return fmt.Sprintf("%s, and the limit is %s (--max-duplicates)", text, finding.FormatCount(model.MaxDuplicates()))
	}
	return fmt.Sprintf("%s, and the limit is %s (the default of --max-duplicates)", text, finding.FormatCount(model.MaxDuplicates()))
}

// atLeast returns by how many offsets the group certainly resumes too early.
func (p manyDuplicates) atLeast() int64 {
	exactAtLeast, _, _ := targetOffsetBounds(p.row, p.row.SyncSummary().OrZero(), p.row.SourceOffset().OrZero())
	return max(0, exactAtLeast-startOnTarget(p.row))
}

func (p manyDuplicates) evidence() finding.NamedValues {
	row, sourceOffset := p.row, p.row.SourceOffset().OrZero()
	values := finding.NamedValues{{Name: "re-read at least", Value: p.atLeast()}}
	if p.excess != outcome.NoExcess {
		values = append(values, snapshot.NameValue{Name: "allowed", Value: row.Flow.Model.MaxDuplicates()})
	}
	values = append(values, finding.NamedValues{
		{Name: "U", Value: sourceOffset},
		{Name: "T", Value: row.TargetOffset().OrZero()},
		{Name: "position at least", Value: startOnTarget(row) + p.atLeast()},
	}...)
	if end, ok := row.SourcePartition().OrZero().End.Value(); ok {
		values = append(values, snapshot.NameValue{Name: "lag on " + row.Flow.Source, Value: max(end-sourceOffset, 0)})
	}
	if s, ok := nearestSyncBelow(row, sourceOffset); ok {
		values = append(values, snapshot.NameValue{Name: "sync below", Value: finding.FormatOffsetPair(s.Upstream, s.Downstream)})
	}
	return values
}

// MergedEvidence shows the partition with the most duplicates, and the counts of the worst five.
func (manyDuplicates) MergedEvidence(m check.MergedFinding) finding.NamedValues {
	worst := check.ProblemsOfType[manyDuplicates](m)
	slices.SortStableFunc(worst, func(a, b manyDuplicates) int { return cmp.Compare(b.parts.Total(), a.parts.Total()) })
	values := worst[0].evidence()
	for _, p := range worst[:min(5, len(worst))] {
		name := fmt.Sprintf("%s %s-%d", p.row.Group, p.row.Topic, p.row.Part)
		values = append(values, snapshot.NameValue{Name: name, Value: p.atLeast()})
	}
	return values
}
