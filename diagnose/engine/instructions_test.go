package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestUnprefixedConsumersAreNotStoppedAfterAFailover(t *testing.T) {
	s := connectSnapshot(t, "unprefixed-test")
	s.Flows[0].Moves = &snapshot.RecordedMoves{FailedOver: []string{"other"}}
	r, _ := Run(s, Options{})
	var fixes []finding.Fix
	for _, fd := range r.Findings {
		if fd.CodeText == "MM2D-317" {
			fixes = fd.Fixes
		}
	}
	if len(fixes) != 2 || !strings.HasPrefix(fixes[0].Text, "Subscribe the application on b") ||
		!strings.HasPrefix(fixes[1].Text, "If production is still on a: If the consumers on b are a test, stop them") {
		t.Errorf("%+v", fixes)
	}
}
