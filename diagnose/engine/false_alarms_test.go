package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func deletesATopic(f *finding.Finding) bool {
	return f != nil && slices.ContainsFunc(f.Fixes[0].Steps, func(s finding.FixStep) bool { return s.Destructive })
}

// The other topic has the name that the offset-syncs topic of a flow b->a would have.
func TestOffsetSyncsTopicIsDeletedOnlyIfNothingWritesIt(t *testing.T) {
	const hour = 60 * flows.Minute
	for _, c := range []struct {
		name                   string
		mode                   mm2.DeploymentMode
		ageMs                  int64 // of the other topic's newest record; the topic in use began 20 hours ago
		isReported, isToDelete bool
	}{
		{"ends before the topic in use begins", mm2.ModeDedicated, 21 * hour, true, true},
		{"a return flow would not be in the input", mm2.ModeStrimzi, 21 * hour, true, false},
		{"no timestamp", mm2.ModeDedicated, -1, true, false},
		{"written at the same time", mm2.ModeStrimzi, 10 * flows.Minute, false, false},
		{"written meanwhile, and quiet now", mm2.ModeDedicated, hour, false, false},
	} {
		s := steadyFlow(t, "3.9.1", 0)
		other := snapshot.TopicLocation{Cluster: "b", Topic: "mm2-offset-syncs.a.internal", Records: 80}
		if c.ageMs >= 0 {
			other.LastRecordTime = s.TakenAt - c.ageMs
		}
		s.Flows[0].Mode = c.mode
		s.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{other})
		flows.EditFact(&s.Flows[0].Syncs, func(syncs *snapshot.OffsetSyncSummary) {
			syncs.Partitions[0].Oldest = snapshot.Sync{Upstream: 600, Downstream: 500}
		})
		r, _ := Run(s, Options{})
		found := flows.FindingOf(r, "MM2D-107")
		if (found != nil) != c.isReported || deletesATopic(found) != c.isToDelete {
			t.Errorf("%s: %+v", c.name, found)
		}
	}
}

func TestRESTCallDuringRebalanceIsRoutine(t *testing.T) {
	for exception, want := range map[string]finding.Severity{
		"RebalanceNeededException": 0,
		"NullPointerException":     finding.Warning,
	} {
		s := steadyFlow(t, "3.9.1", 0)
		text := "Uncaught exception in REST call to /connectors/a->b.MirrorSourceConnector/config - " + exception
		addLogErrors(s, snapshot.LogError{Level: "ERROR", Exception: exception, Text: text})
		if r, _ := Run(s, Options{}); severityOfCode(r, 613) != want {
			t.Errorf("%s: %+v", exception, r.Findings)
		}
	}
}

func TestFlowWithoutCheckpointConnectorIsJudgedOnItsOwnTopics(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/connect.json")
	back := &s.Flows[1]
	flows.EditFact(&back.RunningConfig, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Source, mm2.KeyTopics, "orders") })
	f := flow.NewModel(s).Flows[1]
	standing.SelectGroups(f.Model)
	isExcluded := map[string]bool{}
	for _, row := range f.GroupPartitions {
		isExcluded[row.Topic] = outcome.Predict(row).Outcome == finding.OutcomeExcluded
	}
	if !isExcluded["audit"] || isExcluded["orders"] {
		t.Errorf("excluded: %v", isExcluded)
	}
}

func TestPausedSourceConnectorDoesNotHideStoppedCheckpointConnector(t *testing.T) {
	s := flows.OnConnect(t)
	s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
		{Connector: flow.CheckpointConnectorClass, Task: -1, State: "STOPPED"},
		{Connector: flow.SourceConnectorClass, Task: -1, State: "PAUSED"},
	})
	r, _ := Run(s, Options{})
	for _, code := range []string{"MM2D-112", "MM2D-208"} {
		if found := flows.FindingOf(r, code); found == nil || !strings.HasPrefix(found.Fixes[0].Text, "Resume") {
			t.Errorf("%s: %+v", code, found)
		}
	}
}
