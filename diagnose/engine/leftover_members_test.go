package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// returnedSource has billing on b after a failover, the flow stopped, and a member that a still lists after its restart.
func returnedSource(t *testing.T) *snapshot.Snapshot {
	s, billing := workingFlow(t), []string{"billing"}
	runsOnB(s)
	hasOffsets(clusterA, offsetIn("orders", 50, 0))(s)
	hasOffsets(clusterB, offsetIn("a.orders", 210, 0))(s)
	connectorsAre("STOPPED")(s)
	isRecorded(snapshot.RecordedMoves{OnTarget: billing, FailedOver: billing})(s)
	s.Clusters[clusterA].Topics.OrZero()[0].Partitions[0].LeaderEpoch = snapshot.KnownFact[int32](2)
	return s
}

func TestMembersOnAReturnedSource(t *testing.T) {
	seenBefore := func(ms int64) moveStep {
		return func(s *snapshot.Snapshot) {
			s.Previous = returnedSource(t)
			shiftClock(s.Previous, -ms)
		}
	}
	stopsOnB := func(s *snapshot.Snapshot) { billingGroup(s, clusterB).State = snapshot.KnownFact(kafka.StateEmpty) }
	hasLongTimeout := func(s *snapshot.Snapshot) { billingGroup(s, clusterA).SessionTimeoutMs = 300_000 }
	justCommitted := func(s *snapshot.Snapshot) { billingGroup(s, clusterA).Offsets.OrZero()[0].Time = s.TakenAt - 1000 }
	for name, tc := range map[string]struct {
		steps      []moveStep
		readableMs int64
		want       finding.Verdict
	}{
		"first snapshot":            {want: finding.VerdictHealthy},
		"within the timeout":        {steps: []moveStep{seenBefore(30_000)}, want: finding.VerdictHealthy},
		"after the timeout":         {steps: []moveStep{seenBefore(60_000)}, want: finding.VerdictBroken},
		"after several short polls": {steps: []moveStep{seenBefore(30_000)}, readableMs: 60_000, want: finding.VerdictBroken},
		"within a longer timeout":   {steps: []moveStep{seenBefore(30_000), hasLongTimeout}, readableMs: 290_000, want: finding.VerdictHealthy},
		"after a longer timeout":    {steps: []moveStep{seenBefore(30_000), hasLongTimeout}, readableMs: 310_000, want: finding.VerdictBroken},
		"a longer one, in one run":  {steps: []moveStep{seenBefore(60_000), hasLongTimeout}, want: finding.VerdictBroken},
		"they commit":               {steps: []moveStep{seenBefore(5000), hasOffsets(clusterA, offsetIn("orders", 60, 0))}, want: finding.VerdictBroken},
		"same leader, none on b":    {steps: []moveStep{hasOffsets(clusterA, offsetIn("orders", 50, 2)), stopsOnB}, want: finding.VerdictBroken},
		"they have just committed":  {steps: []moveStep{justCommitted}, want: finding.VerdictBroken},
		"after a planned move":      {steps: []moveStep{isRecorded(snapshot.RecordedMoves{OnTarget: []string{"billing"}})}, want: finding.VerdictBroken},
	} {
		t.Run(name, func(t *testing.T) {
			s, options := returnedSource(t), Options{WaitsForCheckpoints: true}
			for _, step := range tc.steps {
				step(s)
			}
			if tc.readableMs > 0 {
				options.ReadableSince = s.StartedAt - tc.readableMs
			}
			r, rechecks := Run(s, options)
			waits := slices.ContainsFunc(rechecks, func(a flow.RecheckRequest) bool { return a.AfterMs == 50_000 })
			if r.Summary.Verdict != tc.want || waits != (tc.want == finding.VerdictHealthy) {
				t.Errorf("%s [%s], waits: %v; want %s", r.Summary.Verdict, alarmsOf(r), waits, tc.want)
			}
			if !billingGroup(s, clusterA).State.OrZero().Active() {
				t.Error("the snapshot has lost the members that must block writes")
			}
		})
	}
}

func TestSourceReturnsWithTheSameLeaderEpoch(t *testing.T) {
	r, rechecks := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/connect/source-returned.json.gz"), Options{WaitsForCheckpoints: true})
	waits := slices.ContainsFunc(rechecks, func(a flow.RecheckRequest) bool { return a.AfterMs == 50_000 })
	if alarmsOf(r) != "" || !waits {
		t.Errorf("[%s], waits for the session timeout: %v", alarmsOf(r), waits)
	}
}
