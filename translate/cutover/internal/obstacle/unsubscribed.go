package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Unsubscribed returns an obstacle for the groups that moved to the target before their producers, and do not
// consume the topics that those producers will write there. For example, a group that reads only "a.orders" on the
// target would miss what is produced to "orders". consumed has the topics of those groups there, and is nil if they do not matter.
func Unsubscribed(s *situation.Situation, topics []string, consumed map[string][]string) []cutover.Obstacle {
	if consumed == nil {
		return nil
	}
	var unsubscribed history.Set
	for _, topic := range topics {
		for _, id := range s.History.GroupsAheadOf(s.From.Alias, topic) {
			if !slices.Contains(consumed[id], topic) {
				unsubscribed.Groups = append(unsubscribed.Groups, id)
				unsubscribed.Topics = append(unsubscribed.Topics, topic)
			}
		}
	}

	if len(unsubscribed.Groups) == 0 {
		return nil
	}
	return []cutover.Obstacle{{
		ID:     cutover.SharedTopics,
		Title:  "Groups that have moved do not consume the producers' topics",
		Groups: sorted.Set(unsubscribed.Groups),
		Topics: sorted.Set(unsubscribed.Topics),
		Cause: fmt.Sprintf("these groups do not subscribe to these topics on %q, "+
			"or are stopped and have no offset in them", s.To.Alias),
		Impact: fmt.Sprintf("They would miss what the producers write to %q.", s.To.Alias),
		Fix: advice.TextFix("Make sure that the topics exist on %q, "+
			"and run the groups with these topics in their subscriptions.", s.To.Alias),
		IsAcceptable: true,
	}}
}
