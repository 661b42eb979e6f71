package cutover

import (
	"context"
	"slices"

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
	ends, err := r.to.endsOfExisting(ctx, without(sortedSet(names), sortedSet(shared)))
	if err != nil {
		return err
	}

	drill, start := r.move.Drill, r.startOfDrill()
	drill.LogEnds = map[string]int64{}
	for topic := range ends {
		for _, end := range ends[topic] {
			drill.LogEnds[topic] += end
		}
	}
	switch {
	case drill.IsEnd:
		countProduced(drill, start, shared)
	case start != nil: // the drill begins again, and has yet to name what its first round produced
		drill.LogEnds = start.LogEnds
	}
	return nil
}

// startOfDrill returns what was recorded when test consumers could first run, or nil if that was no declared drill.
func (r *runner) startOfDrill() *history.Drill {
	for _, id := range r.move.GroupIDs() {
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
	end.Unmeasured = sortedSet(end.Unmeasured)
}
