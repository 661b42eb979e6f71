package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var checkpointSkips = check.Check{
	Code:        codes.WouldSkipRecords,
	Granularity: finding.PerGroupPartition,
	Applies:     failsOverByCheckpoints,
}.OnRow(findSkippingCheckpoint)

// failsOverByCheckpoints holds where the operator has accepted that nothing commits the group's offsets on the target. Its
// consumers then start at the checkpoint, which RemoteClusterUtils.translateOffsets returns (KIP-382).
func failsOverByCheckpoints(model *flow.Model, s flow.CheckSubject) bool {
	return s.Flow.IsGroupOffsetSyncOn() == tristate.No && !standing.ScopeOf(model).IsForMove &&
		s.Flow.Ignores(slugs.GroupOffsetSyncDisabled, s.Group, s.Topic) && flow.MayPassCheckpointFilters(model, s)
}

func findSkippingCheckpoint(row flow.GroupPartition) check.Problem {
	checkpoint, exists := row.Checkpoint().Value()
	sourceOffset := row.SourceOffset().ValueOr(-1)
	isRetained := sourceOffset >= row.SourcePartition().OrZero().Start.OrZero()
	if !exists || !isRetained || standing.RowOf(row).HasLeftSource || offsetbounds.KeepsUp(row) {
		return nil
	}
	isTooHigh := offsetbounds.Of(row, sourceOffset).SkippedIfResumedAt(checkpoint.Downstream).Min > 0
	if !isTooHigh && !offsetbounds.CheckpointSkipsRecords(row) {
		return nil
	}
	return checkpointAboveUnconsumed{row, checkpoint}
}

type checkpointAboveUnconsumed struct {
	row        flow.GroupPartition
	checkpoint snapshot.Checkpoint
}

func (p checkpointAboveUnconsumed) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Kind:  "checkpoint skips",
		Title: "the checkpoint of {group} would skip records",
		Cause: fmt.Sprintf("the checkpoint of %s has offset %d in %s-%d, but records that the group has not consumed lie below that",
			row.Group, p.checkpoint.Downstream, row.TargetTopicName, row.Part),
		Consequence: "A consumer that starts at that checkpoint on " + f.Target + " never receives them.",
	}
	fd.AddEvidence("committed on "+f.Source, row.SourceOffset().OrZero())
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (checkpointAboveUnconsumed) Fixes(check.MergedFinding) []repair.Fix {
	const text = "Do not fail over by these checkpoints. Set the offsets with mm2doctor translate when the groups move, " +
		"or keep them current with mm2doctor follow."
	return repair.KafkaFix(text, 0)
}
