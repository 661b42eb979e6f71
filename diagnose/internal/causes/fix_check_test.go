package causes

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestFixThatWouldMakeALoopLosesItsSteps(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-301/bundle.json")
	identity := func(topics string) snapshot.Fact[snapshot.ConnectorConfigs] {
		settings := []snapshot.ConfigEntry{{Key: "replication.policy.class", Value: mm2.IdentityPolicyClass}, {Key: "topics", Value: topics}}
		return snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings, Checkpoint: settings})
	}
	s.Flows[0].RunningConfig = identity("payments")
	s.Flows = append(s.Flows, snapshot.Flow{Source: "b", Target: "a", Mode: "dedicated", RunningConfig: identity("orders")})
	e := &Problems{model: flow.NewModel(s)}
	f := e.model.Flows[0]
	for topics, loops := range map[string]bool{"payments, orders": true, "payments, refunds": false} {
		fix := repair.RenderFixes(f, e.lintErrors, repair.MM2Fix("Include it.", 0, repair.SetConfigStep(f, "topics", topics)))[0]
		if (len(fix.Steps) == 0) != loops || strings.Contains(fix.Text, "MM2D-407") != loops {
			t.Errorf("topics = %s: %q with %d steps", topics, fix.Text, len(fix.Steps))
		}
	}
}
