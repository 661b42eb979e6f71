package compare

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestExcludedReplicasAreThoseOfAWayBack(t *testing.T) {
	const identity = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	for name, c := range map[string]struct {
		policy   string
		explicit []string
		want     []string
	}{
		"topics keep their names": {policy: identity, want: []string{"orders"}},
		"the topic is named":      {policy: identity, explicit: []string{"orders"}},
		"topics get a prefix":     {policy: "org.apache.kafka.connect.mirror.DefaultReplicationPolicy"},
	} {
		settings := []snapshot.ConfigEntry{
			{Key: mm2.KeyTopics, Value: ".*"},
			{Key: mm2.KeyTopicsExclude, Value: "orders, audit"},
		}
		selection := TopicSelection{
			Flow: &snapshot.Flow{Source: "a", Target: "b",
				FileConfig: snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings, Checkpoint: settings})},
			SourceTopics:   []string{"__consumer_offsets", "audit", "clicks", "orders"},
			TargetTopics:   []string{"__consumer_offsets", "clicks", "orders"},
			ExplicitTopics: c.explicit,
		}
		selection.Flow.Policy.Class = c.policy
		if got := selection.ExcludedReplicas(); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
