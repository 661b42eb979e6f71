package cutover

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// measureTestOutput records in the move of a drill how large the standby's topics are and, at the end, which have grown.
// It looks at those that are named like a topic of the source, since test applications write under the names of production.
func (r *runner) measureTestOutput(ctx context.Context) error {
	names, _ := history.TopicNames(r.move.Topics)
	if known := r.savedInventory(); known != nil {
		names = append(names, known.Topics...)
	}
	var shared []string
	if f := r.forwardFlow(); f != nil {
		names = slices.DeleteFunc(names, f.IsKafkaOrMM2InternalTopic)
		shared = filter(r.replicatedTopics(), func(topic string) bool { return f.TargetTopicName(topic) == topic })
	}
	sizes, err := r.sumsOfLogEnds(ctx, without(sorted.Set(names), sorted.Set(shared)))
	if err != nil {
		return err
	}

	drill, start := r.move.Drill, r.startOfDrill(r.move.GroupIDs())
	drill.LogEnds = sizes
	switch {
	case drill.IsEnd:
		countProduced(drill, start, shared)
	case start != nil: // the drill begins again, and has yet to name what its first round produced
		drill.LogEnds = start.LogEnds
	}
	return nil
}

// readTestOutput returns, sorted, the topics that have grown during a drill of the groups, for the real move that ends it.
func (r *route) readTestOutput(ctx context.Context, groups []string) ([]string, error) {
	start := r.startOfDrill(groups)
	if start == nil || r.Drill != NoDrill {
		return nil, nil
	}
	sizes, err := r.sumsOfLogEnds(ctx, slices.Sorted(maps.Keys(start.LogEnds)))
	if err != nil {
		return nil, err
	}
	end := &history.Drill{LogEnds: sizes}
	countProduced(end, start, nil)
	return slices.Sorted(maps.Keys(end.Produced)), nil
}

// testOutputNotes name the topics that have grown during a drill which this move ends, or the error that hides them.
func (r *route) testOutputNotes(grown []string, err error) []string {
	switch {
	case err != nil:
		return []string{fmt.Sprintf("This move ends a drill. It is unknown what the test has produced: %v", err)}
	case len(grown) == 0:
		return nil
	}
	return []string{fmt.Sprintf("This move ends a drill. Consumers will get what these topics on %q have received during it: %s",
		r.toInfo.Alias, flow.JoinTruncated(grown, 8))}
}

// sumsOfLogEnds adds up the log end offsets of each of the topics that exists on the target.
func (r *route) sumsOfLogEnds(ctx context.Context, topics []string) (map[string]int64, error) {
	ends, err := r.to.endsOfExisting(ctx, topics)
	sums := map[string]int64{}
	for topic := range ends {
		for _, end := range ends[topic] {
			sums[topic] += end
		}
	}
	return sums, err
}

// startOfDrill returns what was recorded when test consumers could first run, or nil if that was no declared drill.
func (r *route) startOfDrill(groups []string) *history.Drill {
	for _, id := range groups {
		if e, _ := r.history.LastDrill(id); r.history.IsInDrill(id) && e.IsWritten() {
			return e.Drill
		}
	}
	return nil
}

// countProduced compares the end of a drill with its start, which may be nil. shared are the topics that MirrorMaker 2
// writes under their own names.
func countProduced(end, start *history.Drill, shared []string) {
	end.Produced, end.Unmeasured = map[string]int64{}, shared
	for topic, size := range end.LogEnds {
		switch {
		case start == nil && size > 0:
			end.Unmeasured = append(end.Unmeasured, topic)
		case start != nil && size > start.LogEnds[topic]:
			end.Produced[topic] = size - start.LogEnds[topic]
		}
	}
	end.Unmeasured = sorted.Set(end.Unmeasured)
}
