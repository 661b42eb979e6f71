package collect

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOnlyUnmatchedOffsetsAreDated(t *testing.T) {
	target := &cluster{topics: map[string]*snapshot.Topic{"a.orders": {}}}
	committedIn := func(topic string, partitions []int32) snapshot.Fact[[]snapshot.CommittedOffset] {
		var offsets []snapshot.CommittedOffset
		for _, partition := range partitions {
			offsets = append(offsets, snapshot.CommittedOffset{Topic: topic, Partition: partition, Offset: 7})
		}
		return snapshot.KnownFact(offsets)
	}
	for name, c := range map[string]struct {
		subscriptions      []string
		onSource, onTarget []int32
		needsCommitTime    bool
		needsOldestTime    []string
	}{
		"unsubscribed and synced":  {[]string{"clicks"}, []int32{0, 1}, []int32{0, 1}, false, nil},
		"unsubscribed and missing": {[]string{"clicks"}, []int32{0, 1}, []int32{0}, true, nil},
		"subscribed and missing":   {[]string{"orders"}, []int32{0, 1}, []int32{0}, false, nil},
		"no members, and synced":   {nil, []int32{0, 1}, []int32{0, 1}, false, nil},
		"a commit is lost":         {nil, []int32{0}, []int32{0, 1}, false, []string{"orders"}},
	} {
		pair := groupPair{
			source:     &snapshot.Group{Subscriptions: c.subscriptions, Offsets: committedIn("orders", c.onSource)},
			target:     &snapshot.Group{Offsets: committedIn("a.orders", c.onTarget)},
			targetName: func(topic string) string { return "a." + topic },
		}
		lacks, topics := pair.lacksUnsubscribedOffset(target), pair.topicsWithLostCommit()
		if lacks != c.needsCommitTime || !slices.Equal(topics, c.needsOldestTime) {
			t.Errorf("%s: commit time %v, oldest time of %v", name, lacks, topics)
		}
	}
}
