package diagnose

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Captured in fixtures/lab/cycle, two minutes after MirrorMaker 2 was stopped for the failover. The export had 83 records.
const justReturned = "fixtures/recorded/snapshots/failback/source-just-returned.tar.gz"

func TestFlowIsNotStartedAfterAFailover(t *testing.T) {
	r, _ := engine.Run(flows.ReadSnapshot(t, justReturned), engine.Options{})
	var out strings.Builder
	if err := render.WriteText(&out, r, render.Options{}); err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	if strings.Contains(text, "start it") || !strings.Contains(text, "unreplicated records on prod: 62 to 87") {
		t.Error(text)
	}
}

func TestStartingReturnFlowMakesNoTwoWayPair(t *testing.T) {
	configs := func(enabled, syncsOffsets string) snapshot.Fact[snapshot.ConnectorConfigs] {
		return snapshot.KnownFact(snapshot.ConnectorConfigs{
			Enabled:    true,
			Source:     []snapshot.ConfigEntry{{Key: "enabled", Value: enabled}},
			Checkpoint: []snapshot.ConfigEntry{{Key: mm2.KeySyncGroupOffsetsEnabled, Value: syncsOffsets}},
		})
	}
	for storedAsEnabled, want := range map[string]bool{"false": false, "true": true} {
		s := flows.ReadSnapshot(t, justReturned)
		s.UnselectedFlows = []snapshot.Flow{{
			Source: "dr", Target: "prod", Mode: mm2.ModeDedicated, Moves: &snapshot.RecordedMoves{IsReturnFlow: true},
			FileConfig: configs("true", "false"), RunningConfig: configs(storedAsEnabled, "true"),
		}}
		if got := standing.PairOf(flow.NewModel(s).Flows[0]).IsTwoWay; got != want {
			t.Errorf("stored with enabled=%s: two-way %t", storedAsEnabled, got)
		}
	}
}
