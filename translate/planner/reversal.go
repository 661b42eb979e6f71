package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// commitOfOppositeFlow is the problem that the offset to translate is not the progress of the group's consumers.
type commitOfOppositeFlow struct{ *rowDraft }

// flowRow returns the row's group and partition along the plan's flow. ok is false if the plan does not follow that flow.
func (d *Draft) flowRow(x *rowDraft) (_ flow.GroupPartition, ok bool) {
	mayHaveSigns := d.flow.MayHaveReversals() || d.flow.MayHaveRecreatedSources()
	if d.sel.Reverse || !mayHaveSigns || x.row.SourceOrigin != plan.FromCommit {
		return flow.GroupPartition{}, false
	}
	row := d.flow.ResolveGroupPartition(x.groupID(), x.row.Topic, x.row.Partition)
	return row, row.TargetTopicName == x.row.TargetTopic
}

// checkSourceCommit returns that problem, unless the operator has chosen the offset or allows records to be skipped.
func (d *Draft) checkSourceCommit(x *rowDraft) problem {
	row, ok := d.flowRow(x)
	switch {
	case !ok || x.override != nil:
		return nil
	case row.Reversal() != nil && row.Flow.OppositeCheckpoints.Reason().IsRequestFailure():
		x.row.MarkUnknown("skipped", "the opposite flow may have raised the source offset, and its checkpoints could not be read")
		return nil
	case row.CheckpointOfOppositeFlow() == nil:
		return nil
	case d.sel.Options.AllowSkip:
		x.row.MarkUnknown("skipped", "the source offset may not be that of a consumer")
		return nil
	}
	return commitOfOppositeFlow{x}
}

// uncomparedEarlierRecords is the warning that offsets pass records which the source may not have, and which were not compared.
type uncomparedEarlierRecords struct {
	topics   []string
	row      flow.GroupPartition // the first
	obstacle *offsetbounds.Obstacle
}

// reportUncomparedEarlierRecords warns where diagnose does. Compared records settle the question either way.
func (d *Draft) reportUncomparedEarlierRecords() {
	const aboutUncompared = proof.AssumeOnlyReplicas | proof.AssumeSurplusIsRepeat | proof.AssumeDeletedOriginsConsumed
	var found uncomparedEarlierRecords
	for x := range d.acceptedRows {
		row, ok := d.flowRow(x)
		wasCompared := x.row.Basis == plan.ByRecords && x.row.Assumptions&aboutUncompared == 0
		if !ok || wasCompared || x.Syncs.Topics.IgnoresTargetOnly {
			continue
		}
		if obstacle := offsetbounds.EarlierRecordsBelow(row, *x.row.TargetOffset); obstacle != nil {
			x.doubtSkipped("the target has earlier records that the source may not have")
			if found.topics = append(found.topics, x.row.TargetTopic); found.obstacle == nil {
				found.row, found.obstacle = row, obstacle
			}
		}
	}
	if found.obstacle != nil {
		d.warn(found)
	}
}
