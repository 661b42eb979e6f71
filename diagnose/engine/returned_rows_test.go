package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// In this snapshot, app-00 runs on a, and is at offset 480 of b.orders, whose offsets equal those of orders on b.
func withStandbyOffset(t *testing.T, offset int64) *snapshot.Snapshot {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-310/near.json")
	for _, g := range s.Clusters[clusterB].Groups.OrZero() {
		for i, o := range g.Offsets.OrZero() {
			if o.Topic == "orders" {
				g.Offsets.OrZero()[i].Offset = offset
			}
		}
	}
	return s
}

func TestOutcomeInTopicFromTarget(t *testing.T) {
	const noOffset, noState = -1, -1
	for name, tc := range map[string]struct {
		onStandby, stateAgeMs int64
		outcome               finding.FailoverOutcome
		needsCutover          bool
	}{
		"exact":                 {480, noState, finding.OutcomeResumes, false},
		"one too high":          {481, noState, finding.OutcomeSkipsRecords, false},
		"too high, fresh state": {481, 1000, finding.OutcomeSkipsRecords, false},
		"missing":               {noOffset, noState, finding.OutcomeNoOffset, false},
		"missing, fresh state":  {noOffset, 1000, finding.OutcomeResumes, true},
		"missing, old state":    {noOffset, offsetbounds.FreshStateMs + 1, finding.OutcomeNoOffset, false},
	} {
		s := withStandbyOffset(t, tc.onStandby)
		if f := &s.Flows[0]; tc.stateAgeMs != noState {
			f.StateWrittenAt = s.TakenAt - tc.stateAgeMs
			f.SavedOffsets = []snapshot.SavedOffset{{Group: "app-00", Topic: "b.orders", SourceOffset: 480, TargetOffset: 480,
				IsExact: true, EvidenceLevel: "proved", Time: f.StateWrittenAt}}
		}
		r, _ := Run(s, Options{})
		isHealthy, namesCutover := r.Summary.Verdict == finding.VerdictHealthy, strings.Contains(r.Summary.Headline, "through cutover")
		if r.Summary.Outcome != tc.outcome || isHealthy != (tc.outcome == finding.OutcomeResumes) || namesCutover != tc.needsCutover {
			t.Errorf("%s: %s, %s: %s", name, r.Summary.Verdict, r.Summary.Outcome, r.Summary.Text)
		}
		if len(r.Groups) != 1 || r.Groups[0].Partitions != 4 {
			t.Errorf("%s: want one group with four partitions, got %+v", name, r.Groups)
		}
	}
}

func TestWhatDoesNotVouchForAStandbyOffset(t *testing.T) {
	for name, tc := range map[string]struct {
		onStandby, saved int64
		assumptions      string
		outcome          finding.FailoverOutcome
	}{
		"a quiet assumption":   {-1, 480, "origins-deleted", finding.OutcomeResumes},
		"a suspect assumption": {-1, 480, "unknown-producer", finding.OutcomeUnknown},
		"a refuted offset":     {-1, 481, "origins-deleted", finding.OutcomeNoOffset},
		"a drill after a move": {490, 480, "origins-deleted", finding.OutcomeSkipsRecords},
	} {
		s := withStandbyOffset(t, tc.onStandby)
		if tc.onStandby >= 0 {
			s.Clusters[clusterB].Groups.OrZero()[0].ProtocolType = "consumer"
		}
		f := &s.Flows[0]
		f.StateWrittenAt, f.Moves = s.TakenAt, &snapshot.RecordedMoves{Returned: []string{"app-00"}}
		f.SavedOffsets = []snapshot.SavedOffset{{Group: "app-00", Topic: "b.orders", SourceOffset: 480, TargetOffset: tc.saved,
			IsExact: true, EvidenceLevel: "assumed", Assumptions: tc.assumptions, Time: s.TakenAt}}
		if r, _ := Run(s, Options{}); r.Summary.Outcome != tc.outcome {
			t.Errorf("%s: %s, want %s: %s", name, r.Summary.Outcome, tc.outcome, r.Summary.Text)
		}
	}
}

func stopConnectorsOf(f *snapshot.Flow) {
	f.Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
		{Connector: flow.SourceConnectorClass, Task: -1, State: snapshot.Stopped},
		{Connector: flow.CheckpointConnectorClass, Task: -1, State: snapshot.Stopped},
	})
}

// A state file cannot get the offset that it lacks once the opposite flow is stopped, so asking for one would never end.
func TestGroupMustCatchUpInATopicOfAStoppedFlow(t *testing.T) {
	s := withStandbyOffset(t, -1)
	s.Flows[0].StateWrittenAt = s.TakenAt
	stopConnectorsOf(&s.Flows[1])
	r, _ := Run(s, Options{})
	if f := flows.FindingOf(r, "MM2D-216"); f == nil || !strings.HasPrefix(f.Fixes[0].Text, "Let the group catch up in b.orders.") {
		t.Errorf("%+v", f)
	}
}

func TestStoppedConnectorAfterAFailbackLeadsToTheWayBack(t *testing.T) {
	for _, moves := range []*snapshot.RecordedMoves{nil, {Returned: []string{"billing"}}} {
		s := workingFlow(t)
		s.Flows[0].Moves = moves
		stopConnectorsOf(&s.Flows[0])
		r, _ := Run(s, Options{})
		if text := flows.FindingOf(r, "MM2D-112").Fixes[0].Text; strings.Contains(text, "cutover status") != (moves != nil) {
			t.Errorf("with the history %v: %s", moves, text)
		}
	}
}
