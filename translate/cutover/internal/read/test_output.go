package read

import (
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// TestOutput returns, sorted, the topics that have grown during a drill of the groups, for the real move that ends it.
func (r *Reader) TestOutput(ctx context.Context, s *situation.Situation, groups []string) ([]string, error) {
	start := s.StartOfDrill(groups)
	if start == nil || s.Drill != cutover.NoDrill {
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

// MeasureTestOutput records in the move of a drill how large the standby's topics are and, at the end, which have grown.
// It looks at those that are named like a topic of the source, since test applications write under the names of production.
func (r *Reader) MeasureTestOutput(ctx context.Context, s *situation.Situation, m *history.Move) error {
	names, _ := history.TopicNames(m.Topics)
	if known := s.SavedInventory(); known != nil {
		names = append(names, known.Topics...)
	}
	var shared []string
	if f := s.ForwardFlow(); f != nil {
		names = slices.DeleteFunc(names, f.IsKafkaOrMM2InternalTopic)
		shared = nameset.Filter(s.ReplicatedTopics(), func(topic string) bool { return f.TargetTopicName(topic) == topic })
	}
	sizes, err := r.sumsOfLogEnds(ctx, nameset.Without(sorted.Set(names), sorted.Set(shared)))
	if err != nil {
		return err
	}

	drill, start := m.Drill, s.StartOfDrill(m.GroupIDs())
	drill.LogEnds = sizes
	switch {
	case drill.IsEnd:
		countProduced(drill, start, shared)
	case start != nil: // the drill begins again, and has yet to name what its first round produced
		drill.LogEnds = start.LogEnds
	}
	return nil
}

// sumsOfLogEnds adds up the log end offsets of each of the topics that exists on the target.
func (r *Reader) sumsOfLogEnds(ctx context.Context, topics []string) (map[string]int64, error) {
	ends, err := r.Target.EndsOfExisting(ctx, topics)
	sums := map[string]int64{}
	for topic := range ends {
		for _, end := range ends[topic] {
			sums[topic] += end
		}
	}
	return sums, err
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
