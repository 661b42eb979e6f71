package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Each fix that changes a flow's settings in mm2.properties is applied to its fixture. The linter must find no new warning or error.
func TestPrintedSettingsPassTheLinter(t *testing.T) {
	applied := 0
	for _, code := range finding.Codes {
		path := "fixtures/expected/codes/" + code.Code.String() + "/bundle.json"
		if code.Code < 100 || code.Code >= 500 {
			continue
		}
		r, _ := Run(flows.ReadSnapshot(t, path), Options{})
		for _, f := range r.Findings {
			for _, fix := range f.Fixes {
				s := flows.ReadSnapshot(t, path)
				before := lintProblems(s)
				if !applyFlowSettings(s, fix) {
					continue
				}
				applied++
				for key, cause := range lintProblems(s) {
					if before[key] == "" {
						t.Errorf("%s: the fix %q leads to %s: %s", f.ID, fix.Text, key, cause)
					}
				}
			}
		}
	}
	if applied < 10 {
		t.Errorf("only %d fixes were applied", applied)
	}
}

func lintProblems(s *snapshot.Snapshot) map[string]string {
	out := map[string]string{}
	for _, f := range lint.ToSnapshotFindings(lint.RunOnSnapshot(s.Flows, mm2.LowestApacheReleaseOf(s.MM2Version)), func(*finding.Finding) string { return "" }) {
		if severityNamed(f.Severity) > finding.Info {
			out[f.Flow+" "+string(f.Slug)] = f.Cause
		}
	}
	return out
}

func applyFlowSettings(s *snapshot.Snapshot, fix finding.Fix) (changed bool) {
	for _, step := range fix.Steps {
		for _, setting := range step.Properties {
			for i := range s.Flows {
				key, ofFlow := strings.CutPrefix(setting.Name, s.Flows[i].Name()+".")
				value := strings.ReplaceAll(fmt.Sprint(setting.Value), `\\`, `\`)
				for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[i].FileConfig, &s.Flows[i].RunningConfig} {
					if !ofFlow || key == "enabled" || !configs.Known() {
						continue
					}
					changed = true
					flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) {
						flows.SetConfig(&c.Source, key, value)
						flows.SetConfig(&c.Checkpoint, key, value)
					})
				}
			}
		}
	}
	return changed
}

func TestFixThatWouldMakeALoopLosesItsSteps(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-301/bundle.json")
	identity := func(topics string) snapshot.Fact[snapshot.ConnectorConfigs] {
		settings := []snapshot.ConfigEntry{{Key: "replication.policy.class", Value: mm2.IdentityPolicyClass}, {Key: "topics", Value: topics}}
		return snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings, Checkpoint: settings})
	}
	s.Flows[0].RunningConfig = identity("payments")
	s.Flows = append(s.Flows, snapshot.Flow{Source: "b", Target: "a", Mode: "dedicated", RunningConfig: identity("orders")})
	e := &engine{model: flow.NewModel(s)}
	f := e.model.Flows[0]
	for topics, loops := range map[string]bool{"payments, orders": true, "payments, refunds": false} {
		fix := repair.RenderFixes(f, e.lintErrors, repair.MM2Fix("Include it.", 0, repair.SetConfigStep(f, "topics", topics)))[0]
		if (len(fix.Steps) == 0) != loops || strings.Contains(fix.Text, "MM2D-407") != loops {
			t.Errorf("topics = %s: %q with %d steps", topics, fix.Text, len(fix.Steps))
		}
	}
}
