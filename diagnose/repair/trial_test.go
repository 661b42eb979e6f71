package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// configs returns a flow's configuration in which both connectors have the given KEY=VALUE settings.
func configs(settings ...string) snapshot.Fact[snapshot.ConnectorConfigs] {
	entries := []snapshot.ConfigEntry{{Key: mm2.KeyPolicyClass, Value: mm2.IdentityPolicyClass}}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		entries = append(entries, snapshot.ConfigEntry{Key: key, Value: value})
	}
	return snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: entries, Checkpoint: entries})
}

// estate returns the flow a->b. Both clusters have the topics orders and payments, with a retention of a week on a and
// of an hour on b.
func estate(mode mm2.DeploymentMode, change func(s *snapshot.Snapshot, f *snapshot.Flow)) *flow.Flow {
	s := &snapshot.Snapshot{MM2Version: "3.9.1"}
	for alias, retention := range map[string]string{"a": "604800000", "b": "3600000"} {
		config := snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "retention.ms", Value: retention, Default: true}})
		topics := []snapshot.Topic{{Name: "orders", Config: config}, {Name: "payments", Config: config}}
		s.Clusters = append(s.Clusters, snapshot.Cluster{Alias: alias, Bootstrap: []string{alias + ":9092"}, Topics: snapshot.KnownFact(topics)})
	}
	s.Flows = []snapshot.Flow{{
		Source: "a", Target: "b", Mode: mode, Policy: snapshot.Policy{Class: mm2.IdentityPolicyClass},
		CheckpointsTopic: "a.checkpoints.internal", RunningConfig: configs("topics=orders, payments"),
	}}
	if change != nil {
		change(s, &s.Flows[0])
	}
	return flow.NewModel(s).Flows[0]
}

func try(f *flow.Flow, steps ...Step) finding.Fix {
	return RenderFixes(f, nil, MM2Fix("Do it.", 0, steps...))[0]
}

func wantFix(t *testing.T, got finding.Fix, text string, stepPrefixes ...string) {
	t.Helper()
	hasPrefix := func(step finding.FixStep, prefix string) bool { return strings.HasPrefix(step.Text, prefix) }
	if got.Text != text || !slices.EqualFunc(got.Steps, stepPrefixes, hasPrefix) {
		t.Errorf("got  %q %+v\nwant %q %q", got.Text, got.Steps, text, stepPrefixes)
	}
}

func TestValueInEffectIsNotSetAgain(t *testing.T) {
	for _, mode := range []mm2.DeploymentMode{mm2.ModeDedicated, mm2.ModeConnect, mm2.ModeMSKConnect, mm2.ModeStrimzi} {
		f := estate(mode, nil)
		wantFix(t, try(f, SetConfigStep(f, "topics", "orders, payments")), "Do it. The configuration that mm2doctor read already has topics=orders, payments.")
	}
}

func TestValueOnlyInTheFileNeedsOnlyARestart(t *testing.T) {
	f := estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) { f.FileConfig = configs("topics=.*") })
	wantFix(t, try(f, SetConfigStep(f, "topics", ".*")), "Do it.", "restart MirrorMaker 2")
}

func TestStoppedTopicIsNamedFirst(t *testing.T) {
	const text = "This fix stops a->b from replicating payments. Do it."
	f := estate(mm2.ModeDedicated, nil)
	wantFix(t, try(f, SetConfigStep(f, "topics", "orders")), text, "set topics for a->b", "restart")

	f = estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) { f.FileConfig = configs("topics=orders") })
	wantFix(t, try(f, RestartStep{flow.SourceConnectorClass}), text, "restart")
}

func TestLoopHalfWayWithholdsTheFix(t *testing.T) {
	f := estate(mm2.ModeConnect, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig = configs("topics=orders")
		back := *f
		back.Source, back.Target, back.RunningConfig = "b", "a", configs("topics=payments")
		s.Flows = append(s.Flows, back)
	})
	take := SetSourceConnectorConfigStep(f, "topics", "orders, payments")
	release := stepOnFlow{f.ReverseFlow(), SetSourceConnectorConfigStep(f, "topics", noTopic)}
	wantFix(t, try(f, take, release),
		"Changing only this flow's settings would cause MM2D-407: a->b and b->a would replicate payments in a loop. "+
			"Keep the exclusion, or change the direction with mm2doctor cutover.")
	if fix := try(f, release, take); fix.Text != "Do it." || len(fix.Steps) != 4 {
		t.Errorf("in the safe order: %+v", fix)
	}
}

func TestLoopWithAnUnselectedFlowWithholdsTheFix(t *testing.T) {
	f := estate(mm2.ModeConnect, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig = configs("topics=orders")
		back := *f
		back.Source, back.Target, back.RunningConfig = "b", "a", configs("topics=payments")
		s.UnselectedFlows = []snapshot.Flow{back}
	})
	wantFix(t, try(f, SetSourceConnectorConfigStep(f, "topics", "orders, payments")),
		"Changing only this flow's settings would cause MM2D-407: a->b and b->a would replicate payments in a loop. "+
			"Keep the exclusion, or change the direction with mm2doctor cutover.")
}

// An older release left the opposite flow out of a snapshot that was taken with --flow, except for this trace.
func TestTraceOfAnUnreadFlowWithholdsAWiderFilter(t *testing.T) {
	f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig = configs("topics=orders")
		f.MisplacedSyncsTopic = snapshot.KnownFact(snapshot.TopicLocation{Cluster: "b", Topic: "mm2-offset-syncs.a.internal"})
	})
	wantFix(t, try(f, SetSourceConnectorConfigStep(f, "topics", "orders, payments")),
		"Adding payments to a->b could start a loop (MM2D-407): the clusters have traces of another flow, whose settings were "+
			"not read. Give mm2doctor the configuration of b->a too. If there is no such flow, make the change by hand.")
}

func TestHarmlessTopicIsIncludedBesideALoopingOne(t *testing.T) {
	f := estate(mm2.ModeConnect, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig = configs("topics=stock", "topics.exclude=")
		back := *f
		back.Source, back.Target, back.RunningConfig = "b", "a", configs("topics=payments")
		s.Flows = append(s.Flows, back)
	})
	fix := IncludeTopics(Fix{}, f, []string{"orders", "payments"}, f.SourceTopicFilterDecision)
	if len(fix.Steps) != 1 || fix.Steps[0].(ConfigStep).Values[0].Value != "stock, orders" ||
		!strings.Contains(fix.Text, "payments in a loop") {
		t.Errorf("%+v", fix)
	}
}

func TestTopicSettingOutlastsTheConfigSync(t *testing.T) {
	retain := func(f *flow.Flow, value string) finding.Fix {
		values := finding.NamedValues{{Name: "retention.ms", Value: value}}
		return try(f, TopicConfigStep{Text: "retain", Cluster: f.Dst, Topic: "orders", Values: values})
	}
	f := estate(mm2.ModeDedicated, nil)
	fix := retain(f, "604800000")
	wantFix(t, fix, "Do it.", "set the source topic's present value explicitly", "retain")
	const undo = "kafka-configs.sh --bootstrap-server b:9092 --alter --entity-type topics --entity-name orders --delete-config retention.ms"
	if got := fix.Steps[1].UndoCommand; got != undo {
		t.Errorf("the undo is %s", got)
	}
	wantFix(t, retain(f, "-1"), "MirrorMaker 2 resets retention.ms of the target topic at its next sync of topic settings, "+
		"unless sync.topic.configs.enabled=false. Do it.", "retain")

	f = estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig = configs("sync.topic.configs.enabled=false")
	})
	wantFix(t, retain(f, "-1"), "Do it.", "retain")

	for version, warning := range map[string]string{
		"3.4.1": "MirrorMaker 2 resets retention.ms of the target topic at its next sync of topic settings, " +
			"unless sync.topic.configs.enabled=false. ",
		"3.5.0": "",
		"": "If MirrorMaker 2 is older than 3.5, its next sync of topic settings removes retention.ms from the " +
			"target topic, unless sync.topic.configs.enabled=false. ",
	} {
		f = estate(mm2.ModeDedicated, func(s *snapshot.Snapshot, f *snapshot.Flow) {
			s.MM2Version, f.RunningConfig = version, configs("config.properties.exclude=retention.ms")
		})
		wantFix(t, retain(f, "-1"), warning+"Do it.", "retain")
	}
}

func TestDeletionNeedsProofThatNothingUsesIt(t *testing.T) {
	f := estate(mm2.ModeConnect, nil)
	wantFix(t, try(f, DeleteCheckpointsTopicStep()),
		"This fix is withheld: it would delete a.checkpoints.internal while MirrorCheckpointConnector runs.")

	f = estate(mm2.ModeConnect, func(s *snapshot.Snapshot, _ *snapshot.Flow) {
		for i := range s.Clusters {
			offsets := snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "orders"}})
			s.Clusters[i].Groups = snapshot.KnownFact([]snapshot.Group{{ID: "billing", Offsets: offsets}})
		}
	})
	wantFix(t, try(f, DeleteUnusedTopicStep{Cluster: f.Src, Topic: "orders"}), "Do it. Do not delete orders yet: it is read by billing.")
}

func TestStoppedConnectorIsNeitherStoppedNorRestarted(t *testing.T) {
	checkpoint := []string{flow.CheckpointConnectorClass}
	f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: checkpoint[0], Task: -1, State: "STOPPED"}})
		f.RunningConfig = configs("transforms=")
	})
	wantFix(t, try(f, WrapInStopAndStart(checkpoint, DeleteCheckpointsTopicStep())...), "Do it.", "delete the checkpoints", "resume")
	wantFix(t, try(f, RestartStep(checkpoint)),
		"Do it. This does not restart MirrorCheckpointConnector, which somebody has paused or stopped.")
}

func TestRecreatedMSKConnectorStartsFromTheBeginning(t *testing.T) {
	f := estate(mm2.ModeMSKConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.ConnectorARNs = map[string]string{flow.SourceConnectorClass: "arn:aws:kafkaconnect:eu-west-1:1:connector/mm2/2"}
	})
	source := []string{flow.SourceConnectorClass}
	fix := try(f, WrapInStopAndStart(source, SetSourceConnectorConfigStep(f, mm2.KeyOffsetLagMax, "0"))...)
	if !strings.HasPrefix(fix.Text, "This recreates the source connector, which then replicates every topic again") {
		t.Errorf("the text is %q", fix.Text)
	}
	wantFix(t, fix, fix.Text, "set offset.lag.max of the connector", "save and delete the connector", "recreate")
	const deletion = "aws kafkaconnect delete-connector --region eu-west-1 --connector-arn arn:aws:kafkaconnect:eu-west-1:1:connector/mm2/2 &&"
	if !strings.Contains(fix.Steps[1].Command, deletion) {
		t.Errorf("the command is %s", fix.Steps[1].Command)
	}
}

// A second patch that added the config section again would drop the first setting.
func TestSecondPatchKeepsTheSectionOfTheFirst(t *testing.T) {
	f := estate(mm2.ModeStrimzi, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Resource = &snapshot.StrimziResource{APIVersion: "kafka.strimzi.io/v1", Name: "dr", Sections: []string{"checkpointConnector"}}
	})
	fix := try(f, SetConfigStep(f, mm2.KeySyncGroupOffsetsEnabled, "true"), SetConfigStep(f, mm2.KeyEmitCheckpointsInterval, "5"))
	const add = `{"op":"add","path":"/spec/mirrors/0/checkpointConnector/config/emit.checkpoints.interval.seconds","value":5}`
	const remove = `{"op":"remove","path":"/spec/mirrors/0/checkpointConnector/config"}`
	if !strings.Contains(fix.Steps[1].Command, add) || !strings.Contains(fix.Steps[0].UndoCommand, remove) {
		t.Errorf("%+v", fix.Steps)
	}
}

// Strimzi reads state before pause.
func TestResumeSetsStateBesidePause(t *testing.T) {
	f := estate(mm2.ModeStrimzi, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Resource = &snapshot.StrimziResource{APIVersion: "kafka.strimzi.io/v1beta2", Name: "dr", Sections: []string{"sourceConnector", "sourceConnector.pause"}}
	})
	want := finding.NamedValues{
		{Name: "spec.mirrors[0].sourceConnector.pause", Value: "false"},
		{Name: "spec.mirrors[0].sourceConnector.state", Value: "running"},
	}
	if got := try(f, ResumeStep(flow.SourceConnectorClass)).Steps[0].Properties; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestOwnedResourceGetsADiff(t *testing.T) {
	f := estate(mm2.ModeStrimzi, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Resource = &snapshot.StrimziResource{Name: "to-b", Owner: snapshot.OwnerFlux}
	})
	fix := try(f, SetConfigStep(f, mm2.KeyTopics, "[op].*"))
	want := []string{"  # to-b, spec.mirrors[0]", "- topicsPattern: orders, payments", "+ topicsPattern: '[op].*'"}
	if got := fix.Steps[0].Change(); !slices.Equal(got, want) || !strings.HasPrefix(fix.Text, "to-b has the marks of Flux") {
		t.Errorf("got %q: %s", got, fix.Text)
	}
}

func TestFilterTooLongForACommandIsWithheld(t *testing.T) {
	f := estate(mm2.ModeConnect, nil)
	step := SetConfigStep(f, mm2.KeyTopics, strings.Repeat("orders, ", 16_000))
	if fix := try(f, step); len(fix.Steps) > 0 || !strings.Contains(fix.Text, "longer than 120 KB") {
		t.Errorf("%d steps: %s", len(fix.Steps), fix.Text)
	}
	if steps := RenderSteps(f, step); len(steps) != 1 || steps[0].Command != "" || !strings.Contains(steps[0].Text, "longer than 120 KB") {
		t.Errorf("as part of a procedure: %+v", steps)
	}
}

func TestScriptExpectsASettingThatTheConnectorHad(t *testing.T) {
	f := estate(mm2.ModeConnect, nil)
	expected := shell.Expectations(try(f, SetConfigStep(f, mm2.KeyTopics, ".*")).Steps[0].Program)[0].(shell.Expect)
	const want = `[[ $now == *'"topics":"orders, payments"'* ||` + "\n" + `$now == *'"topics":".*"'* ]]`
	if !strings.HasSuffix(expected.Test, want) {
		t.Errorf("got %s", expected.Test)
	}
}

func TestPartOfAProcedureDeletesNoSharedTopic(t *testing.T) {
	alone := estate(mm2.ModeDedicated, nil)
	if steps := RenderSteps(alone, DeleteCheckpointsTopicStep()); len(steps) != 1 || !strings.Contains(steps[0].Command, "--delete") {
		t.Errorf("a topic of its own: %+v", steps)
	}
	sharing := estate(mm2.ModeDedicated, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		other := *f
		other.Source = "c"
		s.Flows, s.Clusters = append(s.Flows, other), append(s.Clusters, snapshot.Cluster{Alias: "c"})
	})
	steps := RenderSteps(sharing, DeleteCheckpointsTopicStep())
	if len(steps) != 1 || steps[0].Command != "" || !strings.Contains(steps[0].Text, "which c->b uses too") {
		t.Errorf("a shared topic: %+v", steps)
	}
}

func TestRestartOfSourceTasksWarnsOfAFailover(t *testing.T) {
	f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Moves = &snapshot.RecordedMoves{FailedOver: []string{"billing"}}
	})
	for connector, want := range map[string]bool{flow.SourceConnectorClass: true, flow.CheckpointConnectorClass: false} {
		if text := try(f, RestartStep{connector}).Text; strings.Contains(text, "Groups have failed over") != want {
			t.Errorf("%s: %s", connector, text)
		}
	}
}
