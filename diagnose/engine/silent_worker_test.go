package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestSilentWorkerIsASignOfAStop(t *testing.T) {
	const sign, ask = "the Connect worker at http://w1:8083 does not answer", "curl -fsS -m 120 http://w1:8083/connectors"
	silent := func(advertised string) *snapshot.Snapshot {
		s := workingFlow(t)
		f := &s.Flows[0]
		f.Mode, f.ConnectURL = mm2.ModeConnect, "http://w1:8083"
		f.Tasks = snapshot.UnknownFact[[]snapshot.TaskStatus](&snapshot.UnknownReason{Code: "timeout", API: snapshot.ConnectAPI, Why: "refused"})
		f.LastHeartbeat = snapshot.KnownFact(s.TakenAt - 1000)
		workers := snapshot.Group{ID: "workers", ProtocolType: "connect", ConnectURL: advertised}
		flows.EditFact(&s.Clusters[clusterB].Groups, func(groups *[]snapshot.Group) { *groups = append(*groups, workers) })
		return s
	}
	r := wantVerdict(t, "its own URL", silent("http://w1:8083/"), finding.VerdictUnknown)
	if r.Flows[0].SignOfStop != sign || r.OpenQuestion.Command != ask {
		t.Errorf("%q, %+v", r.Flows[0].SignOfStop, r.OpenQuestion)
	}

	r = wantVerdict(t, "another worker", silent("http://w2:8083/"), finding.VerdictUnknown)
	if !strings.HasSuffix(r.OpenQuestion.Command, " --connect-url http://w2:8083/") {
		t.Errorf("%+v", r.OpenQuestion)
	}

	s := silent("")
	hasOffsets(clusterB, offsetIn("a.orders", 5000, -1))(s)
	r = wantVerdict(t, "beside a fault", s, finding.VerdictBroken)
	if want := sign + " (`" + ask + "` on the worker's host decides)"; r.Flows[0].SignOfStop != want || r.OpenQuestion != nil {
		t.Errorf("%q, %+v", r.Flows[0].SignOfStop, r.OpenQuestion)
	}
}
