package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

var replicatedTwice = check.Check{
	Code:        codes.OffsetSyncRewound,
	Granularity: finding.PerPartition,
	Applies:     hasExtraTargetOffsets,
}.OnRow(func(row flow.GroupPartition) check.Problem { return repeatedRecords{row} })

// repeatedRecords are records that were replicated twice, although the offset syncs never went backwards. Either the
// source task resumed above its newest offset sync but below the last record that it had written, or its producer sent
// a batch twice.
type repeatedRecords struct{ row flow.GroupPartition }

const noticeReplicatedTwice = "records were replicated twice"

func duplicatesConsequence(cluster string) string {
	return "Consumers on " + cluster + " receive duplicates when they read the records that were replicated twice."
}

// hasExtraTargetOffsets reports whether the target partition grew more than the source partition between two offset
// syncs. It returns false with exactly-once replication, whose transaction markers take up target offsets too.
func hasExtraTargetOffsets(model *flow.Model, s flow.CheckSubject) bool {
	syncs := s.Row.SyncSummary().OrZero()
	if syncs == nil || syncs.LastDuplicateEvent == nil || syncs.Rewinds > 0 {
		return false
	}
	return flow.ShouldBeReplicated(model, s) && !s.Flow.MayUseExactlyOnce()
}

func (p repeatedRecords) Finding() *finding.Finding {
	row, syncs := p.row, p.row.SyncSummary().OrZero()
	fd := &finding.Finding{
		Slug: slugs.SourceReadAgain, Severity: finding.Info, Kind: check.KindHarmless,
		Cause: fmt.Sprintf("between its offset syncs, %s-%d grew by %s more than the source partition. Unless "+
			"another producer wrote them, these records were replicated twice. That happens after an unclean stop or "+
			"a producer retry",
			row.TargetTopicName, row.Part, finding.CountWithNoun(int(syncs.DuplicateRecords), "record")),
		Consequence: duplicatesConsequence(row.Flow.Target),
	}
	fd.AddEvidence("sync before", flow.FormatOffsetSync(syncs.LastDuplicateEvent.Before))
	fd.AddEvidence("sync after", flow.FormatOffsetSync(syncs.LastDuplicateEvent.After))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(row.Flow))
	// A topic that keeps its name often has producers of its own on the target.
	keepsName := row.TargetTopicName == row.Topic
	if !keepsName && !slices.ContainsFunc(row.Flow.GroupsOnPartition(row.Topic, row.Part), hasTargetOnlyRecords) {
		fd.Notice = noticeReplicatedTwice + ", or another producer wrote them"
	}
	return fd
}

func (repeatedRecords) Fixes(check.MergedFinding) []repair.Fix { return nil }

func hasTargetOnlyRecords(row flow.GroupPartition) bool {
	c := offsetbounds.RecordComparison(row)
	return c != nil && c.TargetOnly != nil
}
