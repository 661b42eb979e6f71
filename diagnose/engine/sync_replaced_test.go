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

func endsInFollow(fix finding.Fix) bool {
	const follow = "mm2doctor follow mm2.properties --state-out state.json --yes"
	return len(fix.Steps) > 0 && fix.Steps[len(fix.Steps)-1].Command == follow && fix.NewInput == "state.json"
}

// Producers wrote 100 records on the standby and returned. The checkpoint of audit is past them.
func TestFixThatTurnsSyncOffStartsFollow(t *testing.T) {
	r, _ := Run(livedIn(t, "back-on-the-primary"), Options{})
	fix := flows.FindingOf(r, "MM2D-404").Fixes[0]
	turnsOff := slices.ContainsFunc(fix.Steps[0].Change(), func(line string) bool { return strings.HasSuffix(line, "sync.group.offsets.enabled = false") })
	if !turnsOff || !endsInFollow(fix) {
		t.Errorf("%+v", fix)
	}
}

func TestFixThatLeavesSyncOffStartsFollow(t *testing.T) {
	s := livedIn(t, "back-on-the-primary")
	turnOff := func(c *snapshot.ConnectorConfigs) {
		flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
	}
	for each := s; each != nil; each = each.Previous {
		flows.EditFact(&each.Flows[0].FileConfig, turnOff)
		flows.EditFact(&each.Flows[0].RunningConfig, turnOff)
	}
	r, _ := Run(s, Options{})
	if fix := flows.FindingOf(r, "MM2D-301").Fixes[0]; !strings.HasPrefix(fix.Text, "Keep group offset sync disabled") || !endsInFollow(fix) {
		t.Errorf("%+v", fix)
	}
}
