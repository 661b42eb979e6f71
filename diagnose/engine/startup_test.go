package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Just after MirrorMaker 2 starts, having no checkpoint is normal in any version. The flow is neither broken nor healthy, since no group
// has an offset on the target yet.
func TestFirstCheckpointIsDue(t *testing.T) {
	for _, tc := range []struct {
		name    string
		age     int64
		verdict finding.Verdict
		status  finding.PartitionState
	}{
		{"tasks began 40 s ago", 2 * flows.Minute / 3, finding.VerdictUnknown, finding.PartitionPending},
		{"tasks began two minutes ago: two intervals and a margin are not over", 2 * flows.Minute, finding.VerdictUnknown, finding.PartitionPending},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r, asks := Run(flows.JustStarted(t, tc.age), Options{})
			if r.Summary.Verdict != tc.verdict || r.MaxSeverity() > finding.Info || len(asks) > 0 {
				t.Errorf("verdict %s, incomplete %v, asks %v, findings %v, not checked %v; want %s", r.Summary.Verdict, r.IsInconclusive(), asks, r.Findings, r.NotChecked, tc.verdict)
			}
			if got := r.Partitions[0].Status; got.State != tc.status {
				t.Errorf("status %s, want %s", got, tc.status)
			}
		})
	}
	// A group refresh assigned a new group five seconds ago, and the tasks have not restarted yet.
	s := flows.JustStarted(t, 10*flows.Minute)
	s.Flows[0].AssignedGroups = snapshot.KnownFact(snapshot.AssignedGroups{Groups: []string{"billing"}, Tasks: 1, Time: s.TakenAt - 5000})
	ts, _ := s.Flows[0].Tasks.Get()
	for i := range ts {
		if ts[i].Connector == flow.CheckpointConnectorClass && ts[i].Task == 0 {
			ts[i].State = "UNASSIGNED"
		}
	}
	r, _ := Run(s, Options{})
	if r.Summary.Verdict != finding.VerdictUnknown || r.Partitions[0].Status.State != finding.PartitionPending {
		t.Errorf("a group given to the tasks five seconds ago: %s, incomplete %v, not checked %v", r.Summary.Verdict, r.IsInconclusive(), r.NotChecked)
	}
	r, _ = Run(flows.JustStarted(t, 10*flows.Minute), Options{})
	if r.Summary.Verdict == finding.VerdictHealthy {
		t.Errorf("no checkpoint ten minutes after the start is %s", r.Summary.Verdict)
	}
}

// The topics that MirrorMaker 2 creates may be missing in the first minute after it starts, even if the source records are old. Later this
// is an error.
func TestMissingWhileStarting(t *testing.T) {
	for _, tc := range []struct {
		name string
		age  int64
		want finding.Verdict
		code string
	}{
		{"connectors began 20 s ago", flows.Minute / 3, finding.VerdictUnknown, ""},
		{"connectors began five minutes ago", 5 * flows.Minute, finding.VerdictBroken, "MM2D-109"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := flows.JustStarted(t, tc.age)
			s.Flows[0].CheckpointSummary = snapshot.AbsentFact[snapshot.CheckpointSummary]()
			s.Flows[0].Syncs = snapshot.AbsentFact[snapshot.OffsetSyncSummary]()
			src, _ := s.Clusters[0].Topics.Get()
			src[0].Partitions[0].FirstRecordTime = snapshot.KnownFact(s.TakenAt - 24*60*flows.Minute)
			s.Clusters[1].Topics = snapshot.KnownFact([]snapshot.Topic{})
			r, _ := Run(s, Options{})
			if r.Summary.Verdict != tc.want {
				t.Errorf("verdict %s, incomplete %v: %+v, %+v", r.Summary.Verdict, r.IsInconclusive(), r.Findings, r.NotChecked)
			}
			if tc.code != "" && r.Findings[0].CodeText != tc.code {
				t.Errorf("first finding %s, want %s", r.Findings[0].CodeText, tc.code)
			}
		})
	}
}
