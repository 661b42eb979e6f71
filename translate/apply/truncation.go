package apply

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// refuseTruncated refuses groups whose target log was truncated after the plan was made, even if it has since grown back. The sign is that
// the leader epoch recorded in the plan now ends below the log end offset recorded in the plan (KIP-320).
func (e *engine) refuseTruncated(ctx context.Context, js []*groupJob, topics map[string]LiveTopic) {
	type write struct {
		job *groupJob
		row *partitionJob
	}
	var queries []EpochQuery
	var writes []write
	for _, j := range js {
		for _, p := range j.partitionsToWrite() {
			epoch := p.plan.TargetLeaderEpoch
			if epoch != nil && j.refusal == nil && !e.isRollback && p.journaled == nil && topics[p.tp.Topic].Partitions[p.tp.Partition].Epoch > *epoch {
				queries, writes = append(queries, EpochQuery{p.tp, *epoch}), append(writes, write{j, p})
			}
		}
	}
	if len(queries) == 0 {
		return
	}
	for i, a := range e.target.Epochs(ctx, queries) {
		switch j, p := writes[i].job, writes[i].row; {
		case a.Err != nil:
			j.refuse(codes.PlanStale, fmt.Sprintf("%s has a new leader, and its log could not be checked for truncation: %v", p.tp, a.Err), adviceReplan)
		case a.End >= 0 && a.End < p.plan.TargetLogEnd:
			j.refuse(codes.PlanStale, fmt.Sprintf("the log of %s was truncated to %d after the plan was created, when it ended at %d", p.tp, a.End, p.plan.TargetLogEnd), adviceReplan)
		case kafka.IntactBelow(p.plan.TargetLogEnd, a.End, a.IsOfEarlierEpoch) < p.plan.TargetLogEnd:
			j.refuse(codes.PlanStale, fmt.Sprintf("the new leader of %s lacks the leader epoch of the plan, so its log may have other records", p.tp), adviceReplan)
		}
	}
}
