package cutover

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Subscription lists the topics that some groups must consume on the target.
type Subscription = history.Set

// topicsToRead returns, by group, the topics that it must consume on the target. The lists are sorted, and include
// topics that do not exist there yet.
func topicsToRead(p *plan.Plan) map[string][]string {
	topics := missingTopicsOf(p)
	for id, kept := range topicsOfCaveat(p, plan.CaveatKeptTopics) {
		topics[id] = append(topics[id], kept...)
	}
	for g, row := range p.Rows() {
		if list := topics[g.Group]; len(list) == 0 || list[len(list)-1] != row.TargetTopic {
			topics[g.Group] = append(list, row.TargetTopic)
		}
	}
	for id, list := range topics {
		topics[id] = sorted.Set(list)
	}
	return topics
}

// subscriptionsOf returns one Subscription for each distinct list of topics, with the groups that consume it, in the
// order of groups. It omits a group's own repartition topics, and groups without any other topic.
func subscriptionsOf(groups []string, topicsOf func(group string) []string) (out []Subscription) {
	index := map[string]int{}
	for _, id := range groups {
		// Kafka Streams names its repartition topics itself.
		topics := slices.DeleteFunc(slices.Clone(topicsOf(id)), func(topic string) bool {
			return kafka.HasRepartitionSuffix(topic) && strings.Contains(topic, id+"-")
		})
		if len(topics) == 0 {
			continue
		}

		key := strings.Join(topics, " ")
		if _, isKnown := index[key]; !isKnown {
			index[key] = len(out)
			out = append(out, Subscription{Topics: topics})
		}
		out[index[key]].Groups = append(out[index[key]].Groups, id)
	}
	return out
}

// Subscriptions returns what the move's groups must consume on the target, or nil if that is what they consumed on the source.
// It is not if some of their topics stay there.
func Subscriptions(m *history.Move, staying ...Subscription) []Subscription {
	keepsTopics := func(g history.GroupMove) bool { return len(m.OwnTopicsOf(g.ID)) < len(g.Topics) }
	differs := history.RenamesTopics(m.Topics) || len(staying) > 0 || slices.ContainsFunc(m.Groups, keepsTopics)
	if !differs && len(m.Topics) > 0 {
		return nil
	}
	return subscriptionsOf(m.GroupIDs(), func(id string) []string {
		return m.Group(id).Topics
	})
}
