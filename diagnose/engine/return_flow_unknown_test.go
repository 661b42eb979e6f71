package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// b->a has only a source connector, which makes it look like a return flow. The offset of web on a is too high.
func TestUnreadConnectorsDoNotMakeAReturnFlowAStandby(t *testing.T) {
	s := livedIn(t, "after-failback-on-strimzi")
	s.Flows[1].RunningConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](&snapshot.UnknownReason{Code: snapshot.ReasonTimeout, Why: "no answer"})
	r, _ := Run(s, Options{})
	if got := outcomeOfGroup(t, r, "web").Outcome; r.Summary.Verdict != finding.VerdictUnknown || r.Summary.Errors > 0 || got != finding.OutcomeUnknown {
		t.Errorf("%s with %d errors, web is %s: %s", r.Summary.Verdict, r.Summary.Errors, got, r.Summary.Text)
	}
}
