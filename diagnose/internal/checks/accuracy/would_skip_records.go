package accuracy

import (
	"fmt"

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

var wouldSkipRecords = check.Check{
	Code:        codes.WouldSkipRecords,
	Granularity: finding.PerGroupPartition,
	RequiredFacts: finding.SourceOffset | finding.TargetOffset | finding.PartitionSyncs | finding.TargetLogOffsets |
		finding.TargetGroup | finding.PartitionCheckpoint,
	Applies: flow.MayPassCheckpointFilters,
}.OnRow(findSkippedRecords)

// findSkippedRecords reports a target offset that, according to an offset sync, is past a record that the group has not
// consumed.
func findSkippedRecords(row flow.GroupPartition) check.Problem {
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	if sourceOffset < 0 || row.ActiveOnTarget() {
		return nil
	}
	if end, ok := row.TargetLogEndOffset(); !ok || targetOffset > end {
		return nil // an offset beyond the log end has its own finding (MM2D-401)
	}
	if p := findUnconsumedBelowOffset(row); p != nil {
		return p
	}
	if row.SyncSummary().OrZero() == nil || offsetbounds.StartsAtLogStart(row) {
		return nil
	}
	skipped, skips := firstSkippedSync(row, targetOffset, sourceOffset)
	if !skips || offsetbounds.IsTargetOffsetConfirmed(row) || outcome.IsExcusedByCompaction(row) {
		return nil
	}

	evidence := skippedRecord{row: row, sourceOffset: sourceOffset, targetOffset: targetOffset, sync: skipped}
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	switch {
	case !hasCheckpoint && (standing.RowOf(row).Progress != standing.Stayed):
		return nil // the group may have failed over to the target, which its failover outcome already says
	case !hasCheckpoint:
		return skippingCommit{evidence}
	case targetOffset > checkpoint.Downstream || sourceOffset < checkpoint.Upstream:
		return nil // an offset above the checkpoint, or a rewound group, has its own finding (MM2D-303)
	}
	return skippingCheckpoint{evidence, checkpoint}
}

// skippedRecord is the record of an offset sync that lies below the target offset, although the group has not consumed it.
type skippedRecord struct {
	row                        flow.GroupPartition
	sourceOffset, targetOffset int64
	sync                       snapshot.Sync
}

func (p skippedRecord) newFinding() *finding.Finding {
	f, atLeast := p.row.Flow, p.targetOffset-p.sync.Downstream
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s has offset %d for %s-%d on %s, but belongs at %d or below",
			p.row.Group, p.targetOffset, p.row.Topic, p.row.Part, f.Target, p.sync.Downstream),
		Consequence: fmt.Sprintf("A consumer that fails over skips at least %s offsets; they exist on %s but are "+
			"never consumed.", finding.FormatCount(atLeast), f.Target),
	}
	if offsetbounds.MayPassOnlyCompacted(p.row) {
		fd.Consequence = fmt.Sprintf("A consumer that fails over skips whatever compaction has left of at least %s offsets.", finding.FormatCount(atLeast))
	}
	fd.AddEvidence("U", p.sourceOffset)
	fd.AddEvidence("T", p.targetOffset)
	fd.AddEvidence("sync", flow.FormatOffsetSync(p.sync))
	fd.AddEvidence("skipped at least", atLeast)
	addSkipConfirmCommands(fd, p.row)
	return fd
}

func addSkipConfirmCommands(fd *finding.Finding, row flow.GroupPartition) {
	f := row.Flow
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.DescribeGroupCommand(f.Src, row.Group))
}

// skippingCheckpoint is a target offset that skips records and whose checkpoint skips them too. If only the offset were
// corrected, MirrorMaker 2 would commit the checkpoint again.
type skippingCheckpoint struct {
	skippedRecord
	checkpoint snapshot.Checkpoint
}

func (p skippingCheckpoint) Finding() *finding.Finding {
	fd, c := p.newFinding(), p.checkpoint
	fd.AddEvidence("C", finding.FormatOffsetPair(c.Upstream, c.Downstream))
	fd.Cause += fmt.Sprintf(". It came from MirrorMaker 2, whose checkpoint (%d -> %d) is also too high",
		c.Upstream, c.Downstream)
	if p.row.Flow.MayExtrapolate() {
		fd.Bugs = []string{"KAFKA-12468"}
	}
	return fd
}

func (skippingCheckpoint) Fixes(m check.MergedFinding) []repair.Fix {
	return repair.WrongCheckpointsFixes(m.Flow, m.GroupPartitions(), m.Flow.MayExtrapolate())
}

// skippingCommit is a target offset that skips records, for a group partition that has no checkpoint.
type skippingCommit struct{ skippedRecord }

func (p skippingCommit) Finding() *finding.Finding {
	fd, f := p.newFinding(), p.row.Flow
	fd.Kind = kindCommitOnly
	fd.Cause += ". No checkpoint explains it"
	before, isConsuming := p.row.PreviousSourceOffset()
	if isConsuming {
		fd.AddEvidence("U before", before)
	}
	if !isConsuming && !outcome.SkipsAtHome(p.row) {
		fd.Severity = finding.Warning
	}
	if isConsuming || standing.GroupOf(f, p.row.Group).IsSurelyOnSource() {
		fd.Cause += ", and the group lives on " + f.Source
	} else {
		fd.Cause += ". It is correct only if the group has failed over; --observe 1m may show that"
	}
	return fd
}

func (skippingCommit) Fixes(m check.MergedFinding) []repair.Fix {
	return repair.WithHomeFirst(m.GroupPartitions(), []repair.Fix{repair.RewindFix(m.Flow, m.GroupPartitions())})
}
