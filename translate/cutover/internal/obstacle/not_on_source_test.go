package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestNotOnSource(t *testing.T) {
	// billing runs on a, and MirrorMaker 2 has synced its offset to b. The move is from b to c.
	flowFromB := func(state kafka.GroupState) *flow.Flow {
		snap := flows.JustStarted(t, 60*flows.Minute)
		synced := []snapshot.CommittedOffset{{Topic: "a.orders", Offset: 38, LeaderEpoch: -1}}
		onB := snapshot.Group{ID: "billing", State: snapshot.KnownFact(state), Offsets: snapshot.KnownFact(synced)}
		snap.Clusters[1].Groups = snapshot.KnownFact([]snapshot.Group{onB})
		snap.Clusters, snap.Flows = append(snap.Clusters, snapshot.Cluster{Alias: "c"}), append(snap.Flows, flowOf(t, "b->c"))
		return flow.NewModel(snap).FlowsFrom("b")[0]
	}
	for name, c := range map[string]struct {
		groups string
		flow   *flow.Flow
		want   outcome
	}{
		"no flow feeds the source": {"billing", nil, outcome{}},
		"it runs on the source":    {"billing", flowFromB(kafka.StateStable), outcome{}},
		"it runs upstream":         {"billing", flowFromB(kafka.StateEmpty), outcome{"not-on-source[billing][]", "check a->b"}},
		"one of two":               {"audit billing", flowFromB(kafka.StateEmpty), outcome{"not-on-source[billing][]", "--exclude-group"}},
	} {
		s := aToB()
		s.From.Alias, s.To.Alias = "b", "c"
		c.want.check(t, name, NotOnSource(s, words(c.groups), c.flow))
	}
}
