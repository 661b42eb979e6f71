package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// HasMembersOnBoth reports whether members of the group consume the topic on the source, and its replica on the target.
func HasMembersOnBoth(row flow.GroupPartition) bool {
	f := row.Flow
	return row.ActiveOnTarget() && membersMayConsume(f.Src, row.Group, row.Topic) && membersMayConsume(f.Dst, row.Group, row.TargetTopicName)
}

// membersMayConsume allows for unknown subscriptions: a broker returns none while the group rebalances.
func membersMayConsume(c *flow.Cluster, group, topic string) bool {
	subscriptions := flow.LookupGroup(c, group).OrZero().Subscriptions
	return c.GroupHasMembers(group) && (len(subscriptions) == 0 || slices.Contains(subscriptions, topic))
}
