package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestFlowDeclaredToReplicateOnlyRecords(t *testing.T) {
	for code, want := range map[string]finding.Verdict{
		"MM2D-201": finding.VerdictHealthy, // no checkpoints topic
		"MM2D-202": finding.VerdictHealthy, // an empty one
		"MM2D-301": finding.VerdictHealthy, // checkpoints from before the declaration
		"MM2D-110": finding.VerdictBroken,  // records must still arrive
	} {
		s := *flows.ReadSnapshot(t, "fixtures/expected/codes/"+code+"/bundle.json")
		f := &s.Flows[0]
		for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&f.RunningConfig, &f.FileConfig} {
			if configs.Known() {
				flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) {
					flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsEnabled, "false")
					flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
				})
			}
		}
		if r, _ := Run(&s, Options{}); r.Summary.Verdict != want {
			t.Errorf("%s: %s, want %s", code, r.Summary.Verdict, want)
		}
	}
}

func TestDisabledCheckpointsAnnounceTheSecondStep(t *testing.T) {
	for sync, isAnnounced := range map[string]bool{"false": true, "true": false} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-201/bundle.json")
		change := func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsEnabled, "false")
			c.Checkpoint = slices.DeleteFunc(c.Checkpoint, func(e snapshot.ConfigEntry) bool { return e.Key == mm2.KeySyncGroupOffsetsEnabled })
			c.Checkpoint = append(c.Checkpoint, snapshot.ConfigEntry{Key: mm2.KeySyncGroupOffsetsEnabled, Value: sync, Default: sync == "false"})
		}
		for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].RunningConfig, &s.Flows[0].FileConfig} {
			if configs.Known() {
				flows.EditFact(configs, change)
			}
		}
		r, _ := Run(s, Options{})
		if fix := flows.FindingOf(r, "MM2D-208").Fixes[0].Text; strings.Contains(fix, "Group offset sync is off too") != isAnnounced {
			t.Errorf("sync %s: %s", sync, fix)
		}
	}
}

func TestDeclarationBesideRunningOffsetSyncIsNamed(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/near.json")
	s.Scope.Groups, s.Scope.Purposes = nil, mm2.DeclaredPurposes{mm2.AllFlows: mm2.RecordsOnly}
	r, _ := Run(s, Options{})
	if got := r.Stages[finding.StageCheckpoints].Text; got != "not judged, as declared, although the flow syncs offsets" {
		t.Error(got)
	}
}
