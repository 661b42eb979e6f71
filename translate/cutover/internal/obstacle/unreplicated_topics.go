package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// UnreplicatedTopics returns one obstacle that lists those of topics for which the plan
// has no target topic, or nil if there are none. It omits empty topics, consumed topics that were replicated from the
// target, and topics that one of the other obstacles already lists.
func UnreplicatedTopics(topics []string, p *plan.Plan, others []cutover.Obstacle) []cutover.Obstacle {
	moved, _ := history.TopicNames(ofplan.TopicMoves(p))
	for _, row := range p.Rows() {
		topic := history.TopicMove{Topic: row.Topic, TargetTopic: row.TargetTopic}
		if row.SourceCommit != nil && topic.IsFromReplica() {
			moved = append(moved, row.Topic) // its records came from the target
		}
	}

	moved = sorted.Set(append(moved, p.EmptyTopics...))
	topics = nameset.Without(topics, moved)
	for _, o := range others {
		topics = nameset.Without(topics, o.Topics)
	}
	if len(topics) == 0 {
		return nil
	}

	fix := advice.TextFix("Add these topics to MirrorMaker 2's topic filter. mm2doctor diagnose --topic %s shows why "+
		"that topic is not replicated.", topics[0])
	if lacked := p.Shortfalls().Open().WholeTopics(); len(lacked) > 0 {
		fix.Text += " " + lacked.IgnoreAdvice(p.MoveDirection()) + "."
	}
	return []cutover.Obstacle{{
		ID:           cutover.UnreplicatedTopics,
		Title:        "Topics in this move are not replicated",
		Topics:       topics,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("no target topic was found on %q", p.To.Alias),
		Fix:          fix,
	}}
}

// WithoutIgnoredTopics leaves out a topic if some of the groups consume it, and an ignore entry lets each of those lack it.
func WithoutIgnoredTopics(s *situation.Situation, topics, groups []string) []string {
	isIgnored := map[string]bool{}
	for _, id := range groups {
		for _, topic := range s.SourceTopics[id] {
			byOthers, hasOthers := isIgnored[topic]
			lacked := plan.Shortfall{Code: codes.GroupTopicFilteredOut, Group: id, Topic: topic}
			isIgnored[topic] = (byOthers || !hasOthers) && (s.IsOptional(id) || s.Ignored.Covers(s.Direction(), lacked))
		}
	}
	return nameset.Filter(topics, func(topic string) bool { return !isIgnored[topic] })
}

// UnusedReplicas returns the remote topics, such as b.audit on a, that came with the previous move, and that no group
// uses. Their records are from the target, also if the flow that brought them has ended. previous may be nil.
func UnusedReplicas(previous *history.Arrival, view *situation.SourceView) (replicas []string) {
	if previous == nil {
		return nil
	}
	for _, t := range previous.Topics {
		if t.Topic != t.TargetTopic && !t.IsFromReplica() {
			replicas = append(replicas, t.TargetTopic)
		}
	}
	return nameset.Without(replicas, view.UsedTopics(nil))
}
