package cutover

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Subscription lists the topics that some groups must consume on the target.
type Subscription = history.Set

// SubscriptionsOf returns one Subscription for each distinct list of topics, with the groups that consume it, in the
// order of groups. It omits a group's own repartition topics, and groups without any other topic.
func SubscriptionsOf(groups []string, topicsOf func(group string) []string) (out []Subscription) {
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
	return SubscriptionsOf(m.GroupIDs(), func(id string) []string {
		return m.Group(id).Topics
	})
}
