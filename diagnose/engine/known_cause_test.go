package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestCausesInCapturedFlows(t *testing.T) {
	for _, tc := range []struct {
		file, code string
		verdict    finding.Verdict
		says       string
	}{
		{"frozen-by-restart", "MM2D-206", finding.VerdictHealthy, "probably frozen since MirrorMaker 2 restarted (KAFKA-15905)"},
		{"policy-changed", "MM2D-106", finding.VerdictBroken, "goes to orders, and no longer to a.orders"},
		{"one-of-two-locations", "MM2D-102", finding.VerdictBroken, "writes offset syncs to the source cluster"},
		{"loop-ended", "MM2D-407", finding.VerdictHealthy, "a loop has stopped, and has left topics such as east.east.events"},
	} {
		r, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/outcomes/"+tc.file+".json"), Options{})
		found := flows.FindingOf(r, tc.code)
		if r.Summary.Verdict != tc.verdict || found == nil || !strings.Contains(found.Notice+found.Cause, tc.says) {
			t.Errorf("%s: %s, %+v", tc.file, r.Summary.Verdict, found)
		}
	}
}
