package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

func TestStreamsWarningComesBeforeTheWriteAndItsStepBeforeTheStart(t *testing.T) {
	const deleteState = "YOU state Delete the local state of totals"
	for risk, want := range map[cutover.StateRisk]struct{ warning, step string }{
		cutover.RiskFailover:       {"count records twice", deleteState},
		cutover.RiskAfterFailover:  {"does not repair", deleteState},
		cutover.RiskInexactOffsets: {"may be wrong", deleteState},
		cutover.RiskNoChangelog:    {"does not move", "YOU state Rebuild the state of totals"},
	} {
		m := cutover.Move{
			Groups:  []cutover.GroupMove{{ID: "totals"}},
			Streams: []cutover.StreamsApplication{{Group: "totals", Risk: risk}},
			Offsets: &cutover.Offsets{},
		}
		m.From.Lost = risk == cutover.RiskFailover
		for _, kind := range []cutover.EventKind{cutover.EventChecked, cutover.EventQuiet} {
			if got := printDryRun(cutover.Event{Kind: kind, Offsets: m.Offsets, Streams: m.Streams}, m); !strings.Contains(got, want.warning) {
				t.Errorf("%s, when %s: %s", risk, kind, got)
			}
		}
		beforeStart, _, _ := strings.Cut(printDryRun(cutover.Event{Kind: cutover.EventWritten}, m), "Start your consumers")
		if !strings.Contains(beforeStart, want.step) {
			t.Errorf("%s: %s", risk, beforeStart)
		}
	}
}
