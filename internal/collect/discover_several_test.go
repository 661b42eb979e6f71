package collect

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Beside the live flow a->b, the target has topics of the source alias c.
func TestSeveralFlowsBetweenTwoAddresses(t *testing.T) {
	const asks = "which of a, c"
	for name, tt := range map[string]struct {
		targetOfC, replicaOfC string
		ageOfSyncs            time.Duration // of c's own offset-syncs topic on the source; 0 if there is none
		want                  string
		takesOneFlow          bool
	}{
		"both are live":                    {"d", "c.orders", time.Minute, "a->b c->d", false},
		"both are live, for compare":       {"d", "c.orders", time.Minute, asks, true},
		"one keeps the names, for compare": {"d", "orders", time.Minute, "a->b", true},
		"one is retired":                   {"d", "c.orders", time.Hour, asks, false},
		"one is from another cluster":      {"d", "c.orders", 0, asks, false},
		"they share the offset syncs":      {"b", "c.orders", 0, asks, false},
		"one keeps the topic names":        {"d", "orders", time.Minute, "a->b c->d", false},
		"a retired one that keeps names":   {"d", "orders", time.Hour, "a->b", false},
		"another region that keeps names":  {"b", "orders", 0, "a->b", false},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				src, dst := start(t, "s").login(), start(t, "d").login()
				syncOfAge := func(age time.Duration) *kgo.Record {
					return &kgo.Record{Key: []byte("k"), Value: []byte("v"), Timestamp: time.Now().Add(-age)}
				}
				src.topic("orders", 1)
				src.topic("mm2-offset-syncs.b.internal", 1, syncOfAge(time.Second))
				if tt.ageOfSyncs > 0 {
					src.topic("mm2-offset-syncs.d.internal", 1, syncOfAge(tt.ageOfSyncs))
				}
				for _, topic := range []string{"a.orders", "a.checkpoints.internal", tt.replicaOfC, "c.checkpoints.internal"} {
					dst.topic(topic, 1)
				}
				dst.topic("heartbeats", 1, heartbeatRecord(t, "a", "b"), heartbeatRecord(t, "c", tt.targetOfC))

				pair := ClusterPair{Source: src.open("", "", nil).Client, Target: dst.open("", "", nil).Client, Now: time.Now()}
				pair.KeepsSeveralFlows = !tt.takesOneFlow
				found, err := DiscoverFlows(t.Context(), pair)
				if err != nil {
					t.Fatal(err)
				}
				got := lists.Map(found.Flows, func(f snapshot.Flow) string { return f.Name() })
				for _, p := range found.Problems {
					got = append(got, "which of "+p.Observed[0].Value.(string))
				}
				if strings.Join(got, " ") != tt.want {
					t.Errorf("got %q, want %s", got, tt.want)
				}
			})
		})
	}
}
