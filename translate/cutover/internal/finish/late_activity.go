package finish

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// sourceReadTimeout limits each read of the source after the offsets are written. The source may be shut down by then,
// which must not keep the cutover from finishing.
const sourceReadTimeout = 5 * time.Second

// watchSource reads the source once after the offsets were written. It records incidents in the move for groups that
// run or have committed there again, and for topics that have grown. A failed read only adds a note. previous is when
// the previous poll began.
func watchSource(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, p *plan.Plan, topics []string, previous time.Time,
) {
	ctx, cancel := context.WithTimeout(ctx, sourceReadTimeout)
	defer cancel()
	a, err := in.ObserveSource(ctx, s, rec.Move.GroupIDs(), topics, previous)
	if err != nil {
		rec.Move.AddNotes("the source could not always be read after the offsets were set, " +
			"so later activity there may have been missed")
		return
	}

	// A group without members was active too if its committed offset is no longer the one that the plan translated.
	groups, isStandby := a.RunningGroups(), isSourceKeptAsStandby(rec)
	for g, row := range p.Rows() {
		o, ok := a.Groups[g.Group].Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		hasChanged := ok && row.SourceOrigin == plan.FromCommit && o.Offset != row.SourceCommit.Offset
		if hasChanged && g.Type != string(kafka.TypeShare) && (!isStandby || sighting.IsOfConsumer(a.Groups[g.Group], o)) {
			groups = append(groups, g.Group)
		}
	}

	rec.AddIncident(history.LateConsumers, slices.DeleteFunc(groups, func(id string) bool {
		isTakenBack := s.History.Location(id) != s.To.Alias
		return isTakenBack || thirdcluster.RunsOnlyOtherParts(s, s.From.Alias, id, a.Groups[id].SubscribedTopics)
	}), "")
	rec.AddIncident(history.LateRecords, a.GrownTopics(read.SourceEnds(rec.Move.Topics)), "")
}

// topicsThatMustNotGrow returns the source topics whose producers have moved to the target. It leaves out topics that
// are replicated back from the target, because those are expected to grow when the producers write there.
func topicsThatMustNotGrow(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) (topics []string) {
	if s.IsSourceLost() {
		return nil
	}
	back := in.Flows(ctx, s)[s.To.Alias]
	for _, t := range history.PausedTopics(rec.Move.Topics) {
		comesBack := t.Topic == t.TargetTopic && back != nil && back.SourceTopicFilterDecision(t.Topic).IsIncluded()
		if !t.IsFromReplica() && !comesBack {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// isSourceKeptAsStandby reports whether the opposite flow or mm2doctor follow may commit on the source. If each cluster is
// the other's standby, they keep a moved group's source offsets up to date. So does a one-way follow once the group is back home.
func isSourceKeptAsStandby(rec *record.Recorder) bool {
	return rec.Move.IsTwoWay || rec.Move.IsReverse && rec.Store.IsFollowed()
}
