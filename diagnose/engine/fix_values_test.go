package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// setInBothConfigs sets a key of the source connector or the worker, in the file and in the running configuration.
func setInBothConfigs(s *snapshot.Snapshot, component, key, value string) {
	for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
		if !configs.Known() {
			continue
		}
		flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) {
			entries := &c.Source
			if component == flow.WorkerComponent {
				entries = &c.Worker
			}
			*entries = slices.DeleteFunc(slices.Clone(*entries), func(e snapshot.ConfigEntry) bool { return e.Key == key })
			*entries = append(*entries, snapshot.ConfigEntry{Key: key, Value: value})
		})
	}
}

// proposedValue returns the value that a fix gives to a setting, or "".
func proposedValue(fix finding.Fix, key string) string {
	for _, step := range fix.Steps {
		for _, p := range step.Properties {
			if strings.HasSuffix(p.Name, key) {
				return fmt.Sprint(p.Value)
			}
		}
	}
	return ""
}

func TestSizeLimitAdmitsWhatTheProducerSends(t *testing.T) {
	const rejection = "org.apache.kafka.common.errors.RecordTooLargeException: The request included a message larger " +
		"than the max message size the server will accept."
	for component, key := range map[string]string{
		flow.SourceConnectorClass: "producer.override.max.request.size",
		flow.WorkerComponent:      "producer.max.request.size",
	} {
		s := steadyFlow(t, "3.9.1", 0)
		s.Flows[0].Tasks = snapshot.KnownFact([]snapshot.TaskStatus{
			{Connector: flow.SourceConnectorClass, State: "FAILED", Trace: rejection},
		})
		setInBothConfigs(s, component, key, "10485760")
		r, _ := Run(s, Options{})
		if got := flows.FindingOf(r, "MM2D-119").Fixes[0].Steps[0].Command; !strings.Contains(got, "max.bytes=10485760;") {
			t.Errorf("%s: %s", key, got)
		}
	}
}

func TestThroughputFixNeverLowersTasks(t *testing.T) {
	for tasks, want := range map[string]string{"1": "8", "6": "12", "12": "", "32": ""} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-114/bundle.json")
		setInBothConfigs(s, flow.SourceConnectorClass, mm2.KeyTasksMax, tasks)
		twelve := []int32{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}
		s.Flows[0].AssignedPartitions = snapshot.KnownFact([]snapshot.TopicPartitions{{Topic: "orders", Partitions: twelve}})
		r, _ := Run(s, Options{})
		if got := proposedValue(flows.FindingOf(r, "MM2D-114").Fixes[0], mm2.KeyTasksMax); got != want {
			t.Errorf("tasks.max=%s becomes %q, want %q", tasks, got, want)
		}
	}
}

func TestLatestIsReplacedWhateverItsCase(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-113/bundle.json")
	setInBothConfigs(s, flow.SourceConnectorClass, "source.consumer."+mm2.KeyOffsetReset, "LATEST")
	r, _ := Run(s, Options{})
	if got := proposedValue(flows.FindingOf(r, "MM2D-113").Fixes[0], mm2.KeyOffsetReset); got != "earliest" {
		t.Errorf("auto.offset.reset becomes %q", got)
	}
}

func TestReplicationProblemsSuggestTheSourceConnectorsStatus(t *testing.T) {
	for _, code := range []string{"MM2D-110", "MM2D-114"} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/"+code+"/bundle.json")
		s.Flows[0].Mode, s.Flows[0].SourceConnector, s.Flows[0].CheckpointConnector = mm2.ModeConnect, "records", "offsets"
		r, _ := Run(s, Options{})
		commands := flows.FindingOf(r, code).ConfirmCommands
		if got := commands[len(commands)-1].Command; !strings.Contains(got, "/connectors/records/status") {
			t.Errorf("%s: %s", code, got)
		}
	}
}
