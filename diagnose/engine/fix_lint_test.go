package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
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
		if f.Severity != finding.Info.String() {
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
