package sighting

import (
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// Activity is the state, on one cluster, of the groups and topics that are being moved.
type Activity struct {
	Groups          map[string]apply.LiveGroup
	Ends            map[string][]int64 // log end offsets by topic and partition
	WithTransaction []string           // topics with an open transaction
}

// Observation is the activity on the source (from) and the target (to) at one poll. Its time is when the reads began,
// and includes the monotonic clock reading.
type Observation struct {
	Time     time.Time
	From, To Activity
}

// RunningGroups returns the groups that have members, sorted.
func (a Activity) RunningGroups() (ids []string) {
	for id, g := range a.Groups {
		if g.IsRunning() {
			ids = append(ids, id)
		}
	}
	return sorted.Set(ids)
}

// GrownTopics returns the topics whose log end offsets differ from the earlier ones.
func (a Activity) GrownTopics(earlier map[string][]int64) (topics []string) {
	for topic, ends := range a.Ends {
		if before, ok := earlier[topic]; ok && !slices.Equal(ends, before) {
			topics = append(topics, topic)
		}
	}
	return sorted.Set(topics)
}

// CommittingGroups returns the groups whose committed offsets differ from the earlier ones. This is the only sign of a
// consumer that uses assign(), because it is not a group member.
func (a Activity) CommittingGroups(earlier Activity) (ids []string) {
	isSameOffset := func(a, b apply.LiveOffset) bool { return a.Offset == b.Offset }
	for id, g := range a.Groups {
		if before, ok := earlier.Groups[id]; ok && !maps.EqualFunc(g.Offsets, before.Offsets, isSameOffset) {
			ids = append(ids, id)
		}
	}
	return sorted.Set(ids)
}
