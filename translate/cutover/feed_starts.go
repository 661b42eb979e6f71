package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// feedStarts has, by source topic, where a new flow must begin so that the target gets only what it lacks.
type feedStarts map[string]feedStart

type feedStart struct {
	offsets []int64 // by partition; all records below are on the target
	// present is the number of source offsets below these.
	present int64
	// isComplete is set if the offsets are the source's log ends.
	isComplete bool
	// quality is the worst of the partitions in which the target has records.
	quality endQuality
}

func (s feedStart) hasRecords() bool { return s.present > 0 }

// withQuality returns those of the topics whose start is of that quality.
func (starts feedStarts) withQuality(quality endQuality, topics []string) []string {
	return filter(topics, func(topic string) bool { return starts[topic].quality == quality })
}

// findStarts treats the target's log as a consumer's progress, and translates its end to the source. The checker thus proves that
// the new flow passes no record which the target lacks, as it does for the offset of a group.
func (r *route) findStarts(ctx context.Context, topics []string) (feedStarts, error) {
	targetEnds, targetErr := r.to.endsOfExisting(ctx, topics)
	sourceEnds, sourceErr := r.from.endsOfExisting(ctx, topics)
	if err := cmp.Or(targetErr, sourceErr); err != nil {
		return nil, err
	}
	starts := feedStarts{}
	for topic, ends := range sourceEnds {
		starts[topic] = feedStart{offsets: make([]int64, len(ends)), isComplete: slices.Max(ends) == 0}
	}
	maps.DeleteFunc(targetEnds, func(topic string, ends []int64) bool { return slices.Max(ends) == 0 || starts[topic].isComplete })
	if len(targetEnds) == 0 {
		return starts, nil
	}
	s := r.Session.Fork()
	defer s.Close()
	sel := selectionOfEnds(targetEnds)
	sel.Topics = quotePatterns(slices.Sorted(maps.Keys(targetEnds)))
	p, _, err := operations.NewContentPlanner(s, r.direction().Reversed(), r.Planning).Plan(ctx, sel)
	if err != nil {
		return nil, err
	}
	for _, row := range p.Rows() {
		start := starts[row.Topic]
		if int(row.Partition) >= len(start.offsets) || targetEnds[row.Topic][row.Partition] == 0 {
			continue
		}
		offset, quality := endOfReplicas(row)
		if row.TargetTopic != row.Topic { // the records were found in a topic that this flow does not write there
			offset, quality = 0, lowerBound
		}
		start.offsets[row.Partition], start.quality = offset, max(start.quality, quality)
		start.present += max(0, offset-row.TargetLogStart)
		start.isComplete = slices.Equal(start.offsets, sourceEnds[row.Topic])
		starts[row.Topic] = start
	}
	return starts, nil
}
