package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func TestStreamsWarningComesBeforeTheWriteAndItsStepBeforeTheStart(t *testing.T) {
	const deleteState = "YOU state Delete the local state of totals"
	for risk, want := range map[history.StateRisk]struct{ warning, step string }{
		history.RiskFailover:       {"count records twice", deleteState},
		history.RiskAfterFailover:  {"does not repair", deleteState},
		history.RiskInexactOffsets: {"may be wrong", deleteState},
		history.RiskNoChangelog:    {"does not move", "YOU state Rebuild the state of totals"},
	} {
		m := history.Move{
			Groups:  []history.GroupMove{{ID: "totals"}},
			Streams: []history.StreamsApplication{{Group: "totals", Risk: risk}},
			Offsets: &history.Offsets{},
		}
		m.From.Lost = risk == history.RiskFailover
		for _, kind := range []cutover.EventKind{cutover.EventChecked, cutover.EventQuiet} {
			got := printDryRun(cutover.Event{Kind: kind, Offsets: m.Offsets, Streams: m.Streams}, m)
			if !strings.Contains(got, want.warning) {
				t.Errorf("%s, when %s: %s", risk, kind, got)
			}
		}
		beforeStart, _, _ := strings.Cut(printDryRun(cutover.Event{Kind: cutover.EventWritten}, m), "Start your consumers")
		if !strings.Contains(beforeStart, want.step) {
			t.Errorf("%s: %s", risk, beforeStart)
		}
	}
}
