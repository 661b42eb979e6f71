package read

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// ReturnFlow finds out whether a failback has records to replicate back, and a flow that does so. With an error, it returns
// what it had read until then.
func (r *Reader) ReturnFlow(ctx context.Context, s *situation.Situation, topics []string) (back situation.ReturnFlow, _ error) {
	if s.Previous == nil || s.IsSourceLost() {
		return back, nil
	}
	ends, _, err := r.Source.LogEnds(ctx, producer.ReturningTopics(s, topics))
	if err != nil {
		return back, err
	}
	q, isNeeded := returnFlowQuery(s.Previous, ends)
	if !isNeeded {
		return back, nil
	}

	back.IsNeeded, q.Brokers = true, s.CountBrokers()
	fork := r.session.Fork()
	defer fork.Close()
	if back.Fault, err = operations.CheckReturnFlow(ctx, fork, q); back.Fault == nil {
		return back, err
	}
	back.Topics, back.HasStartOffsets = q.Topics, len(q.StartOffsets) > 0
	if created, ok := operations.ReturnFlowToCreate(r.session, s.Direction()); ok {
		back.ToCreate = &created
	}
	back.GrownTopics, err = r.topicsGrownSinceMove(ctx, s)
	return back, err
}

// returnFlowQuery returns the topics that must be replicated back after the previous move, with the offsets to start
// from. ends holds the current log end offsets on that move's target.
//
// In a topic with the same name on both clusters, the records above the log end offsets recorded at that move are new.
// A topic that MirrorMaker 2 renamed holds only replicated records, and is left out.
func returnFlowQuery(previous *history.Arrival, ends map[string][]int64) (q operations.ReturnFlowQuery, hasNewRecords bool) {
	q = operations.ReturnFlowQuery{From: previous.To, To: previous.From, StartOffsets: map[kafka.TopicPartition]int64{}}
	replicas := map[string]history.TopicMove{}
	for _, t := range previous.Topics {
		if !t.IsFromReplica() {
			replicas[t.TargetTopic] = t
		}
	}

	for topic, now := range ends {
		t, isReplica := replicas[topic]
		if isReplica && t.Topic != topic {
			continue
		}
		q.Topics = append(q.Topics, topic)
		for id, end := range now {
			start := int64(0)
			if id < len(t.TargetEnds) {
				start = t.TargetEnds[id]
				q.StartOffsets[kafka.TopicPartition{Topic: topic, Partition: int32(id)}] = start
			}
			hasNewRecords = hasNewRecords || end > start
		}
	}
	slices.Sort(q.Topics)
	return q, hasNewRecords
}

// topicsGrownSinceMove returns the topics with the same name on both clusters that have grown on the previous move's
// source after their producers were stopped for that move.
func (r *Reader) topicsGrownSinceMove(ctx context.Context, s *situation.Situation) ([]string, error) {
	var names []string
	recorded := map[string][]int64{}
	for _, t := range s.Previous.Topics {
		if t.Topic == t.TargetTopic && t.SourceEnds != nil && t.Producers == history.ProducersMove {
			names = append(names, t.Topic)
			recorded[t.Topic] = t.SourceEnds
		}
	}
	ends, _, err := r.Target.LogEnds(ctx, names)
	return sighting.Activity{Ends: ends}.GrownTopics(recorded), err
}

// MixedTopics returns those of the topics that third clusters write too, if a way back has new records in any of them.
func (r *Reader) MixedTopics(ctx context.Context, s *situation.Situation, topics []string) ([]string, error) {
	if !s.IsWayBack() || s.IsSourceLost() {
		return nil, nil
	}
	ends, err := r.Source.EndsOfExisting(ctx, thirdcluster.MixedAmong(s, producer.ReturningTopics(s, topics)))
	q, hasNewRecords := returnFlowQuery(s.Previous, ends)
	if err != nil || !hasNewRecords {
		return nil, err
	}
	return q.Topics, nil
}

// Turnaround returns the topics and offsets with which the flows change for a step of the way back. hasStartOffsets is set
// if a topic does not return from its start.
func (r *Reader) Turnaround(
	ctx context.Context, s *situation.Situation, step history.Step, state history.PairState,
) (change repair.Turnaround, hasStartOffsets bool, _ error) {
	from, to := step.Arrival.To, step.Arrival.From
	ends, _, err := r.clusterNamed(s, from).LogEnds(ctx, nameset.Intersect(step.Topics, state.Clusters[from].Topics))
	if err != nil {
		return change, false, err
	}
	q, _ := returnFlowQuery(step.Arrival, ends)
	q.Topics = step.Topics // including those that no producer has created yet
	q.Brokers = s.CountBrokers()

	change = repair.Turnaround{Flow: state.Flows[from], Opposite: state.Flows[to]}
	if change.Topics, err = operations.PlanReturnFlow(ctx, r.session, q); err != nil {
		return change, false, err
	}
	if step.Kind == history.StepReplicateBack {
		left, _, err := r.clusterNamed(s, to).LogEnds(ctx, nameset.Intersect(step.Topics, state.Clusters[to].Topics))
		if err != nil {
			return change, false, err
		}
		change.LeftBehind = ofplan.ByPartition(left)
	}
	change.NeedsFollow = step.Kind != history.StepReplicateBack && r.Store.IsFollowed()
	return change, len(q.StartOffsets) > 0, nil
}
