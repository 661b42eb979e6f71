package follow

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// This file finds the partitions that a group reads although it has no commit there. A commit in other partitions of the
// topic does not show that, since a consumer may assign itself only some.

// describeEvery is how often a one-way flow asks what the members of a group subscribe to.
const describeEvery = 30 * time.Second

// readSubscriptions is for a one-way flow, which does not describe its groups on the source in every round. If that fails, the
// last known subscriptions stay.
func (f *Follower) readSubscriptions(ctx context.Context, groups []*group, now time.Time) {
	if f.isTwoWay || !f.coversUncommitted() {
		return
	}
	var refs []wire.GroupIDAndType
	for _, g := range groups {
		if a := &g.onSource; a.hasMembers && now.Sub(a.describedAt) >= describeEvery {
			refs, a.describedAt = append(refs, wire.GroupIDAndType{ID: g.id, Type: g.kind}), now
		}
	}
	if len(refs) == 0 {
		return
	}
	described := f.source.client.DescribeGroups(ctx, refs)
	for _, ref := range refs {
		f.groups[ref.ID].observeSubscriptions(described[ref.ID])
	}
}

func (g *group) observeSubscriptions(d wire.GroupDescription) {
	topics := slices.Compact(slices.Sorted(slices.Values(d.SubscribedTopics)))
	if len(topics) > 0 && !slices.Equal(topics, g.onSource.subscriptions) {
		g.onSource.subscriptions, g.isDue = topics, true
	}
}

// noteFirstPartitions remembers how many partitions each consumed topic had when it was first seen.
func (f *Follower) noteFirstPartitions() {
	maps.DeleteFunc(f.firstPartitions, func(topic string, _ int32) bool { return !f.source.has(topic) })
	for topic := range f.source.inUse {
		if count := int32(len(f.source.topics[topic].Partitions)); count > 0 {
			f.firstPartitions[topic] = min(count, cmp.Or(f.firstPartitions[topic], count))
		}
	}
}

// isSeenToRead takes a partition in which the group has no commit.
func (f *Follower) isSeenToRead(g *group, topic string, partition int32) bool {
	first, isKnown := f.firstPartitions[topic]
	wasAdded := isKnown && partition >= first
	return wasAdded || slices.Contains(g.onSource.subscriptions, topic)
}
