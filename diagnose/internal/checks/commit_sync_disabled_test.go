package checks_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Syncing group offsets in one direction only is the usual active/standby setup, unless a group would have no offset after a failover.
func TestSyncEnabledOnlyInTheOppositeFlow(t *testing.T) {
	for want, targetOffsets := range map[finding.Severity][]snapshot.CommittedOffset{
		finding.Info:    {{Topic: "a.orders", Offset: 70, LeaderEpoch: -1}},
		finding.Warning: {},
	} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		s.SyncOff()
		s.Group(1, func(g *snapshot.Group) { g.Offsets = snapshot.KnownFact(targetOffsets) })
		enabled := flows.NewSmall(t, mm2.V(3, 9, 1)).Flows[0].FileConfig
		s.Flows = append(s.Flows, snapshot.Flow{Source: "b", Target: "a", SyncsCluster: "b", SyncsTopic: "mm2-offset-syncs.a.internal",
			FileConfig: enabled, RunningConfig: enabled})

		report, _ := engine.Run(s.Snapshot, engine.Options{})
		var got []finding.Severity
		for _, f := range report.Findings {
			if f.Code == 301 {
				got = append(got, f.Severity)
			}
		}
		if len(got) != 1 || got[0] != want {
			t.Errorf("with target offsets %v: MM2D-301 is reported as %v, want %v", targetOffsets, got, want)
		}
	}
}
