package producer

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MissingConsumedTopics returns the topics of ofplan.MissingTopics whose producers move, and those whose producers stay.
func MissingConsumedTopics(s *situation.Situation, p *plan.Plan) (moving, staying []string) {
	topics := sorted.Set(slices.Concat(slices.Collect(maps.Values(ofplan.MissingTopics(p)))...))
	staying = nameset.Filter(topics, func(topic string) bool { return RoleOf(s, topic) == history.ProducersStay })
	return nameset.Without(topics, staying), staying
}

// UnconsumedTopics returns the plan's topics without a group whose producers move, and that MirrorMaker 2
// replicates under another name. It omits those that Kafka Streams creates itself.
func UnconsumedTopics(s *situation.Situation, p *plan.Plan) (topics []string) {
	isConsumed, isMoving := map[string]bool{}, map[string]bool{}
	for g, row := range p.Rows() {
		isConsumed[row.Topic], isMoving[g.Group] = true, true
	}
	for _, t := range WithRoles(s, ofplan.TopicMoves(p)) {
		_, isChangelog := kafka.ChangelogOwner(t.Topic, func(id string) bool { return isMoving[id] })
		isOfStreams := isChangelog || kafka.HasRepartitionSuffix(t.Topic)
		hasProducers := t.Producers == history.ProducersMove && !isFilledFromElsewhere(s, t.Topic)
		if hasProducers && t.IsToReplica() && !isConsumed[t.Topic] && !isOfStreams {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// TopicsToCreate returns the topics that the moving producers would not find on the target. Those that no group in the plan
// consumes need no offset, so it is enough if the brokers create them on demand, unless groups that have moved earlier wait for them.
func TopicsToCreate(s *situation.Situation, p *plan.Plan, facts situation.PlanFacts) (consumed, unconsumed []string) {
	consumed, _ = MissingConsumedTopics(s, p)
	isNeededNow := func(topic string) bool { return !facts.CreatesOnDemand || s.HasGroupsAhead(topic) }
	return consumed, nameset.Filter(facts.AbsentTopics, isNeededNow)
}
