package repair

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestDisabledFlowGetsNoWorker(t *testing.T) {
	steps := RenderSteps(estate(mm2.ModeDedicated, nil), DisableFlowStep())
	want := finding.NamedValues{{Name: "a->b.enabled", Value: "false"}, {Name: "a->b.emit.heartbeats.enabled", Value: "false"}}
	if len(steps) != 2 || !slices.Equal(steps[0].Properties, want) {
		t.Fatalf("steps = %+v, want the settings %v and a restart", steps, want)
	}

	text := "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\nemit.heartbeats.enabled = true\n"
	for _, set := range steps[0].Properties {
		text += set.Name + " = " + set.Value.(string) + "\n"
	}
	file := loader.Load([]loader.File{{Name: "mm2.properties", Bytes: []byte(text)}}, mm2.V(3, 9, 1)).Items[0].(loader.Dedicated)
	hasWorker := func(f *conf.Flow) bool { return f.Name() == "a->b" && f.HasHerder }
	if slices.ContainsFunc(file.Deployment.Flows, hasWorker) {
		t.Error("a->b still gets a worker, which starts its stored tasks")
	}
}

func TestFlowThatIsEnabledAgainGetsItsHeartbeatsBack(t *testing.T) {
	withHeartbeats := func(isEnabled bool, heartbeats string) *flow.Flow {
		return estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
			c := f.RunningConfig.OrZero()
			c.Enabled, c.Heartbeat = isEnabled, []snapshot.ConfigEntry{{Key: mm2.KeyEmitHeartbeatsEnabled, Value: heartbeats}}
			f.RunningConfig = snapshot.KnownFact(c)
		})
	}
	for _, c := range []struct {
		own, opposite string
		want          bool
	}{{"false", "true", true}, {"false", "false", false}, {"true", "true", false}} {
		r := &ReturnFlow{Flow: withHeartbeats(false, c.own), Opposite: withHeartbeats(true, c.opposite), Missing: []string{"orders"}}
		if got := slices.Contains(r.propertiesStep().Values, snapshot.NameValue{Name: mm2.KeyEmitHeartbeatsEnabled, Value: "true"}); got != c.want {
			t.Errorf("heartbeats %s, in the opposite flow %s: turned on = %t", c.own, c.opposite, got)
		}
	}
}
