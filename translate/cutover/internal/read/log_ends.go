package read

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// selectionOfEnds accepts any number of duplicates, and none of the run's flags that allow a skip.
func selectionOfEnds(ends map[string][]int64) planner.Selection {
	sel := planner.Selection{Options: plan.Options{MaxDuplicates: math.MaxInt64}}
	for _, topic := range slices.Sorted(maps.Keys(ends)) {
		for id, end := range ends[topic] {
			at := kafka.TopicPartition{Topic: topic, Partition: int32(id)}
			sel.GrouplessOffsets = append(sel.GrouplessOffsets, plan.GrouplessOffset{TopicPartition: at, Offset: end})
		}
	}
	return sel
}

// TranslateLogEnds returns a plan that translates the given source offsets, which belong to no group.
func (r *Reader) TranslateLogEnds(ctx context.Context, s *situation.Situation, ends map[string][]int64) (*plan.Plan, error) {
	fork := r.session.Fork()
	defer fork.Close()
	o := r.planningOptions(s)
	keepOnlyFlow(fork, o.Flow)
	pl, err := operations.NewPlanner(ctx, fork, o)
	if err != nil {
		return nil, err
	}
	p, _, err := pl.Plan(ctx, selectionOfEnds(ends))
	return p, err
}
