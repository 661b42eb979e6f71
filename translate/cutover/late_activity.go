package cutover

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// sourceReadTimeout limits each read of the source after the offsets are written. The source may be shut down by then,
// which must not keep the cutover from finishing.
const sourceReadTimeout = 5 * time.Second

// watchSource reads the source once after the offsets were written. It records incidents in the move for groups that
// run or have committed there again, and for topics that have grown. A failed read only adds a note. previous is when
// the previous poll began.
func (r *runner) watchSource(ctx context.Context, p *plan.Plan, topics []string, previous time.Time) {
	ctx, cancel := context.WithTimeout(ctx, sourceReadTimeout)
	defer cancel()
	a, err := r.observeSource(ctx, r.move.GroupIDs(), topics, previous)
	if err != nil {
		r.move.AddNotes("the source could not always be read after the offsets were set, " +
			"so later activity there may have been missed")
		return
	}

	// A group without members was active too if its committed offset is no longer the one that the plan translated.
	groups, isStandby := a.runningGroups(), r.isSourceKeptAsStandby()
	for g, row := range p.Rows() {
		o, ok := a.groups[g.Group].Offsets[kafka.TopicPartition{Topic: row.Topic, Partition: row.Partition}]
		hasChanged := ok && row.SourceOrigin == plan.FromCommit && o.Offset != row.SourceCommit.Offset
		if hasChanged && g.Type != string(kafka.TypeShare) && (!isStandby || isOfConsumer(a.groups[g.Group], o)) {
			groups = append(groups, g.Group)
		}
	}

	r.recordIncident(history.LateConsumers, slices.DeleteFunc(groups, func(id string) bool {
		isTakenBack := r.history.Location(id) != r.toInfo.Alias
		return isTakenBack || r.runsOnlyOtherParts(r.fromInfo.Alias, id, a.groups[id].SubscribedTopics)
	}), "")
	r.recordIncident(history.LateRecords, a.grownTopics(sourceEnds(r.move.Topics)), "")
}

// topicsThatMustNotGrow returns the source topics whose producers have moved to the target. It leaves out topics that
// are replicated back from the target, because those are expected to grow when the producers write there.
func (r *runner) topicsThatMustNotGrow(ctx context.Context) (topics []string) {
	if r.isSourceLost() {
		return nil
	}
	back := r.readFlows(ctx)[r.toInfo.Alias]
	for _, t := range history.PausedTopics(r.move.Topics) {
		comesBack := t.Topic == t.TargetTopic && back != nil && back.SourceTopicFilterDecision(t.Topic).IsIncluded()
		if !t.IsFromReplica() && !comesBack {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// isSourceKeptAsStandby reports whether the opposite flow or mm2doctor follow may commit on the source. If each cluster is
// the other's standby, they keep a moved group's source offsets up to date. So does a one-way follow once the group is back home.
func (r *runner) isSourceKeptAsStandby() bool {
	return r.move.IsTwoWay || r.move.IsReverse && r.Store.IsFollowed()
}

func isOfConsumer(g apply.LiveGroup, commit apply.LiveOffset) bool {
	return g.AuthorOf(commit.CommittedOffset, committer.GroupOffsetSync{}).Is(committer.Consumer)
}
