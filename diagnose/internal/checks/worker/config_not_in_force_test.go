package worker

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestConfigDriftIgnoresEquivalentValues(t *testing.T) {
	for _, c := range []struct {
		name      string
		file, run func(*snapshot.ConnectorConfigs)
		change    func(*snapshot.Snapshot)
		keys      []string
	}{
		{name: "as given", keys: nil},
		{name: "group-offset sync runs off", run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
		}, keys: []string{mm2.KeySyncGroupOffsetsEnabled}},
		{name: "a setting that offsets do not depend on", file: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Source, mm2.KeySyncTopicConfigs, "false")
		}, run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Source, mm2.KeySyncTopicConfigs, "true")
		}, change: func(s *snapshot.Snapshot) { // the start of another connector does not hide it
			s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
				{Connector: flow.CheckpointConnectorClass, Task: -1, State: "RUNNING", Time: s.TakenAt - 57_000},
				{Connector: flow.SourceConnectorClass, Task: -1, State: "RUNNING", Time: s.TakenAt - 69_000},
			})
		}, keys: []string{mm2.KeySyncTopicConfigs}},
		{name: "the file was written out", file: func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, mm2.KeyGroups, ".*,") }, keys: nil},
		{name: "the older name of a list", run: func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, "groups.blacklist", "x") }, file: func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, mm2.KeyGroupsExclude, "x") }, keys: nil},
		{name: "a value from a provider", file: func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Checkpoint, mm2.KeyGroups, "${file:/x:y}") }, keys: nil},
		{name: "the flow is off in the file", file: func(c *snapshot.ConnectorConfigs) { c.Enabled = false }, run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
		}, keys: nil},
		{name: "a checkpoint connector that is off on both sides", file: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsEnabled, "false")
		}, run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsEnabled, "false")
			flows.SetConfig(&c.Checkpoint, mm2.KeyTopics, "x")
		}, keys: nil},
		{name: "started a moment ago", run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
		}, change: func(s *snapshot.Snapshot) {
			flows.EditFact(&s.Flows[0].Tasks, func(ts *[]snapshot.TaskStatus) {
				for i := range *ts {
					(*ts)[i].Time = s.TakenAt - 2000
				}
			})
		}, keys: nil},
		{name: "topics on both connectors is one difference", run: func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Source, mm2.KeyTopics, "x")
			flows.SetConfig(&c.Checkpoint, mm2.KeyTopics, "x")
		}, keys: []string{mm2.KeyTopics}},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/near.json")
		f := &s.Flows[0]
		if c.file != nil {
			flows.EditFact(&f.FileConfig, c.file)
		}
		if c.run != nil {
			flows.EditFact(&f.RunningConfig, c.run)
		}
		if c.change != nil {
			c.change(s)
		}
		model := flow.NewModel(s)
		fd := (*finding.Finding)(nil)
		if sub := (flow.CheckSubject{Flow: model.Flows[0]}); wereBothConfigsRequested(model, sub) {
			if p := findConfigDrift(sub.Flow); p != nil {
				fd = p.Finding()
			}
		}
		var keys []string
		if fd != nil {
			for _, n := range fd.Observed {
				if n.Name != "stored" && n.Name != "connector started" {
					keys = append(keys, n.Name)
				}
			}
		}
		if !slices.Equal(keys, c.keys) {
			t.Errorf("%s: %v, want %v", c.name, keys, c.keys)
		}
	}
}

func TestSettingsOfAHostAreNoWarning(t *testing.T) {
	for key, isInfo := range map[string]bool{
		"source.cluster.bootstrap.servers": true,
		"target.cluster.listeners":         true,
		"source.consumer.max.poll.records": false,
		"transforms.route.regex":           false,
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/near.json")
		s.Flows[0].DifferingSettings = []snapshot.DifferingSetting{
			{Connector: flow.SourceConnectorClass, Key: "source.cluster.sasl.jaas.config"},
			{Connector: flow.SourceConnectorClass, Key: key},
		}
		if fd := findConfigDrift(flow.NewModel(s).Flows[0]).Finding(); (fd.Severity == finding.Info) != isInfo {
			t.Errorf("%s: severity %v", key, fd.Severity)
		}
	}
}

// Task starts that are explained by a process restart or by several tasks do not count.
func TestCheckpointTaskRestartStorm(t *testing.T) {
	every := func(s *snapshot.Snapshot, n int, ms int64) []int64 {
		var out []int64
		for i := range n {
			out = append(out, s.TakenAt-int64(n-i)*ms)
		}
		return out
	}
	for _, c := range []struct {
		name       string
		version    string
		taskStarts func(*snapshot.Snapshot) []int64
		connector  int64 // ms ago
		want       finding.Severity
		refresh    string // refresh.groups.interval.seconds
	}{
		{name: "every other second, the newest counted start seconds old", version: "3.9.1", taskStarts: func(s *snapshot.Snapshot) []int64 {
			return every(s, 40, 2000)
		}, connector: 60 * flows.Minute, want: finding.Warning, refresh: "2"},
		{"each refresh for fifty minutes", "3.6.2", func(s *snapshot.Snapshot) []int64 { return every(s, 5, 10*flows.Minute) }, 60 * flows.Minute, finding.Warning, ""},
		{"the same, and history is kept", "3.9.1", func(s *snapshot.Snapshot) []int64 { return every(s, 5, 10*flows.Minute) }, 60 * flows.Minute, finding.Info, ""},
		{"every twenty seconds", "3.9.1", func(s *snapshot.Snapshot) []int64 { return every(s, 5, 20_000) }, 60 * flows.Minute, finding.Warning, ""},
		{"three starts", "3.6.2", func(s *snapshot.Snapshot) []int64 { return every(s, 3, 10*flows.Minute) }, 60 * flows.Minute, 0, ""},
		{"five tasks started once", "3.6.2", func(s *snapshot.Snapshot) []int64 { return every(s, 5, 1000) }, 60 * flows.Minute, 0, ""},
		{"the connector was started after them", "3.6.2", func(s *snapshot.Snapshot) []int64 { return every(s, 5, 10*flows.Minute) }, 5 * flows.Minute, 0, ""},
		{"long ago", "3.6.2", func(s *snapshot.Snapshot) []int64 {
			return []int64{s.TakenAt - 59*flows.Minute, s.TakenAt - 58*flows.Minute, s.TakenAt - 57*flows.Minute, s.TakenAt - 56*flows.Minute, s.TakenAt - 55*flows.Minute}
		}, 90 * flows.Minute, 0, ""},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-609/bundle.json")
		s.MM2Version = c.version
		f := &s.Flows[0]
		f.CheckpointTaskStarts = snapshot.KnownFact(c.taskStarts(s))
		flows.EditFact(&f.FileConfig, func(cs *snapshot.ConnectorConfigs) {
			flows.SetConfig(&cs.Checkpoint, mm2.KeyEmitCheckpointsInterval, "60")
			flows.SetConfig(&cs.Checkpoint, mm2.KeySyncGroupOffsetsInterval, "60")
			if c.refresh != "" {
				flows.SetConfig(&cs.Checkpoint, mm2.KeyRefreshGroups, c.refresh)
			}
		})
		flows.EditFact(&f.Tasks, func(ts *[]snapshot.TaskStatus) {
			for i := range *ts {
				if (*ts)[i].Task < 0 {
					(*ts)[i].Time = s.TakenAt - c.connector
				}
			}
		})
		model := flow.NewModel(s)
		got := finding.Severity(0)
		if p := findFrequentTaskRestarts(model.Flows[0]); p != nil {
			if got = p.Finding().Severity; got == 0 {
				got = finding.Warning
			}
		}
		if got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
