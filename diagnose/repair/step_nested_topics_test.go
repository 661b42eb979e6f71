package repair

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestNestedTopicsAreDeletedOnlyIfTheyCanExist(t *testing.T) {
	for _, tc := range []struct {
		filter string
		topics []string
		steps  int
	}{
		{"orders", []string{"orders", "a.orders"}, 0},
		{"orders", []string{"orders", "heartbeats"}, 0},
		{"orders", []string{"orders", "a.orders", "heartbeats"}, 2},
		{"orders", []string{"orders", "a.orders", "a.a.orders"}, 1},
		{".*", []string{"orders", "a.orders"}, 1},
	} {
		f := estate(mm2.ModeConnect, func(s *snapshot.Snapshot, f *snapshot.Flow) {
			var topics []snapshot.Topic
			for _, name := range tc.topics {
				topics = append(topics, snapshot.Topic{Name: name})
			}
			s.Clusters = []snapshot.Cluster{{Alias: "a", Topics: snapshot.KnownFact(topics)}, {Alias: "b"}}
			f.Policy.Class, f.RunningConfig = mm2.DefaultPolicyClass, configs("topics="+tc.filter, "topics.exclude=")
			f.RunningConfig.OrZero().Source[0].Value = mm2.DefaultPolicyClass
		})
		if got := DeleteNestedTopicsSteps(f); len(got) != tc.steps {
			t.Errorf("%q with topics=%s: %+v, want %d steps", tc.topics, tc.filter, got, tc.steps)
		}
	}
}
