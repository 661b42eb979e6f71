package repair

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// flowWithSeveral has a source connector for each of two topics, and a checkpoint connector for each of two groups.
func flowWithSeveral(stateOfPay string) *flow.Flow {
	configs := snapshot.ConnectorConfigs{Enabled: true}
	var tasks []snapshot.TaskStatus
	add := func(class, name, state string, settings ...string) (entries []snapshot.ConfigEntry) {
		for _, setting := range settings {
			key, value, _ := strings.Cut(setting, "=")
			entries = append(entries, snapshot.ConfigEntry{Key: key, Value: value})
		}
		configs.Several = append(configs.Several, snapshot.NamedConnector{Class: class, Name: name, Settings: entries})
		tasks = append(tasks, snapshot.TaskStatus{Connector: class, Name: name, Task: -1, State: snapshot.ConnectorState(state)})
		return entries
	}
	const source, checkpoint = flow.SourceConnectorClass, flow.CheckpointConnectorClass
	add(source, "pay", stateOfPay, "topics=pay.*", "topics.exclude=payroll", "offset.lag.max=500", "transforms=mask",
		"consumer.isolation.level=read_committed")
	configs.Source = add(source, "ord", "RUNNING", "topics=orders", "topics.exclude=x", "offset.lag.max=0")
	add(checkpoint, "cp1", "RUNNING", "topics=.*", "topics.exclude=y", "groups=billing", "groups.exclude=g1")
	configs.Checkpoint = add(checkpoint, "cp2", "RUNNING", "topics=orders", "topics.exclude=z", "groups=web", "groups.exclude=g2")
	return flowIn("connect", func(f *snapshot.Flow) {
		f.ConnectURL, f.SourceConnector, f.CheckpointConnector, f.WorkerVersion = "http://c", "ord", "cp2", "3.9.1"
		f.RunningConfig, f.Tasks = snapshot.KnownFact(configs), snapshot.KnownFact(tasks)
	})
}

// requestsOf returns the connector, the action and the new settings of each step.
func requestsOf(steps []finding.FixStep) string {
	var out []string
	request := regexp.MustCompile(`-X .*?/connectors/([\w/]+)`)
	for _, step := range steps {
		text := "by hand"
		if match := request.FindStringSubmatch(step.Command); match != nil {
			text = match[1]
		}
		for _, v := range step.Properties {
			text += fmt.Sprintf(" %s=%v", v.Name, v.Value)
		}
		out = append(out, text)
	}
	return strings.Join(out, "; ")
}

func TestStepsNameTheConnectorsConcerned(t *testing.T) {
	f, source := flowWithSeveral("RUNNING"), []string{flow.SourceConnectorClass}
	payments := []flow.GroupPartition{f.ResolveGroupPartition("", "payments", 0)}
	for _, c := range []struct {
		flow  *flow.Flow
		steps []Step
		want  string
	}{
		{f, []Step{StopStep(flow.SourceAndCheckpointConnectors)}, "pay/stop; ord/stop; cp1/stop; cp2/stop"},
		{flowWithSeveral("FAILED"), []Step{RestartStep(source)}, "pay/restart"},
		{flowWithSeveral("PAUSED"), []Step{ResumeStep(source[0])}, "pay/resume"},
		{flowWithSeveral("STOPPED"), WrapInStopAndStart(source), "ord/stop; ord/resume"},
		{f, []Step{RestartSourceConnectorsStep(f, payments)}, "pay/restart"},
		{f, []Step{SetConfigStep(f, "offset.lag.max", "0")}, "pay/config offset.lag.max=0"},
		{f, []Step{SetConfigStep(f, "topics", "all")}, "by hand"},
		{f, []Step{StopStep(source), deleteSourceOffsetsStep{partitions: payments}}, // pay has a transform, and the target is unknown
			"by hand; by hand; pay/stop; ord/stop; pay/offsets"},
		{f, ExcludeGroupsFix(f, []string{"billing"}, "").Steps, "cp1/config groups.exclude=g1, billing"},
		{f, UndoGroupExclusionFix(f, []string{"g2"}, "").Steps, "cp2/config groups.exclude="},
		{f, []Step{ExcludeTopicsStep(f, []string{"payments"})},
			"pay/config topics.exclude=payroll, payments; cp1/config topics.exclude=y, payments"},
		{f, IncludeInFilterSteps(f, []string{"payroll"}, f.SourceTopicFilterDecision),
			"pay/config topics.exclude=; cp2/config topics=orders, payroll"},
	} {
		if fix := RenderFixes(c.flow, nil, MM2Fix("", 0, c.steps...))[0]; requestsOf(fix.Steps) != c.want {
			t.Errorf("got %q (%s), want %q", requestsOf(fix.Steps), fix.Text, c.want)
		}
	}
}

func TestTopicReturnsToTheConnectorThatHadIt(t *testing.T) {
	r := &ReturnFlow{Flow: flowWithSeveral("RUNNING"), Opposite: flowWithSeveral("RUNNING"),
		Missing: []string{"payroll"}, Looping: []string{"orders"},
		StartOffsets: map[kafka.TopicPartition]int64{{Topic: "payroll"}: 7}}
	const want = "ord/config topics.exclude=x, orders; cp1/config topics.exclude=y, orders; cp2/config topics.exclude=z, orders; " +
		"pay/stop; pay/offsets; pay/config topics.exclude=__no-topic; pay/resume; cp2/config topics=orders, payroll"
	steps := r.Fix().Steps
	if got := requestsOf(steps[:len(steps)-1]); got != want {
		t.Fatalf("got  %s\nwant %s", got, want)
	}
	if check := steps[len(steps)-1].Command; !strings.Contains(check, "/connectors/pay/status") || strings.Contains(check, "/ord/") {
		t.Errorf("the last step must check the tasks of pay: %s", check)
	}
	if include := steps[5].Command; !strings.Contains(include, "/connectors/ord/tasks") {
		t.Errorf("the inclusion does not check the exclusion: %s", include)
	}
}

func TestFlowClaimsOnlyWhatHoldsForAllConnectors(t *testing.T) {
	f := flowWithSeveral("STOPPED")
	lagMax, _ := f.OffsetLagMax()
	for claim, holds := range map[string]bool{
		"both topics are replicated":     f.IsReplicatedTopic("orders") && f.IsReplicatedTopic("payments"),
		"payroll is excluded":            f.SourceTopicFilterDecision("payroll").Excluded,
		"both groups pass":               f.GroupFilterDecision("billing").IsIncluded() && f.GroupFilterDecision("web").IsIncluded(),
		"the isolation level is unknown": f.SourceConsumerSetting("isolation.level").Unknown(),
		"but known for a partition":      f.ResolveGroupPartition("", "payments", 0).SourceConnector().UsesReadCommitted(),
		"records may be transformed":     f.HasTransforms(),
		"the widest spacing counts":      lagMax == 500,
		"the flow is not stopped":        activity.PausedOrStoppedState(f, flow.SourceConnectorClass) == "",
		"the stopped one is named":       activity.SourceConnectorDownReason(f) == "the connector pay is STOPPED",
	} {
		if !holds {
			t.Errorf("false: %s", claim)
		}
	}
}
