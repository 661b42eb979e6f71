package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// afterFailback returns the change that turns b->a, which runs, into a->b, which Helm keeps stopped.
func afterFailback() Turnaround {
	mirror := func(source, target, resource string, owner snapshot.ResourceOwner, settings ...snapshot.ConfigEntry) snapshot.Flow {
		return snapshot.Flow{
			Source: source, Target: target, Mode: mm2.ModeStrimzi, File: "/config/mm2.yaml",
			SourceConnector: source + "->" + target + ".MirrorSourceConnector",
			Resource:        &snapshot.StrimziResource{APIVersion: "kafka.strimzi.io/v1", Name: resource, Owner: owner},
			FileConfig:      snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings}),
		}
	}
	flows := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{
		mirror("a", "b", "to-b", snapshot.OwnerHelm, snapshot.ConfigEntry{Key: mm2.KeyTopics, Value: ".*"},
			snapshot.ConfigEntry{Key: mm2.KeyTopicsExclude, Value: "orders"}, snapshot.ConfigEntry{Key: collected.KeyState, Value: "stopped"}),
		mirror("b", "a", "to-b-return", "", snapshot.ConfigEntry{Key: mm2.KeyTopics, Value: "orders"}),
	}}).Flows
	orders := []string{"orders"}
	topics := &ReturnFlow{Flow: flows[0], Opposite: flows[1], Missing: orders, Looping: orders}
	topics.StartOffsets = map[kafka.TopicPartition]int64{{Topic: "orders"}: 100}
	return Turnaround{Topics: topics, Flow: flows[0], Opposite: flows[1], EndsOpposite: true, OppositeConnectors: []string{flow.SourceConnectorClass}}
}

func TestStopOfAStoppedConnectorShowsNoChange(t *testing.T) {
	step := afterFailback().Fix().Steps[1]
	want := []string{"  # to-b, spec.mirrors[0].sourceConnector", "  state: stopped"}
	if step.Text != "keep a->b.MirrorSourceConnector stopped" || !slices.Equal(step.Fragment, want) {
		t.Errorf("%s: %q", step.Text, step.Fragment)
	}
}

func TestEachPatchOfAResourceIsRemembered(t *testing.T) {
	var got []string
	for _, step := range afterFailback().Fix().Steps {
		if step.Unedited != "" {
			got = append(got, step.Text+": "+step.Unedited)
		}
	}
	want := []string{"exclude orders from b->a: the manifest of to-b-return", "stop b->a.MirrorSourceConnector: the manifest of to-b-return"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestTurnaroundSaysWhatIsLeftToDo(t *testing.T) {
	for _, c := range []struct{ needsFollow, endsOpposite bool }{{false, false}, {true, false}, {false, true}} {
		change := afterFailback()
		change.NeedsFollow, change.EndsOpposite = c.needsFollow, c.endsOpposite
		fix := change.Fix()
		left := fix.Afterwards + strings.Join(fix.Reminders, " ")
		asksForRestart, asksForDeletion := strings.Contains(left, "restart"), strings.Contains(left, "The workers of to-b-return keep running")
		if asksForRestart != c.needsFollow || asksForDeletion != c.endsOpposite || fix.WaitSeconds != 0 {
			t.Errorf("%+v: %s; a wait of %d s", c, left, fix.WaitSeconds)
		}
	}
}

func TestPermissionsNoteHoldsInBothDirections(t *testing.T) {
	change := afterFailback()
	for f, want := range map[*flow.Flow]string{
		change.Flow:     "read these topics on a, and to write them on b",
		change.Opposite: "read these topics on b, and to write them on a",
	} {
		if got := (&ReturnFlow{Flow: f}).permissionsNote(); !strings.Contains(got, want) {
			t.Errorf("%s: %s", f.Name(), got)
		}
	}
}

func TestUndoOfDisablingTheReturnFlowEditsNoFilter(t *testing.T) {
	dedicated := func(source, target string, settings ...snapshot.ConfigEntry) snapshot.Flow {
		config := snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings})
		return snapshot.Flow{Source: source, Target: target, Mode: mm2.ModeDedicated, File: "mm2.properties", FileConfig: config}
	}
	flows := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{
		dedicated("a", "b", snapshot.ConfigEntry{Key: mm2.KeyTopics, Value: ".*"}, snapshot.ConfigEntry{Key: mm2.KeyTopicsExclude, Value: "orders"}),
		dedicated("b", "a", snapshot.ConfigEntry{Key: mm2.KeyTopics, Value: "orders"}),
	}}).Flows
	change := afterFailback()
	change.Flow, change.Opposite, change.Topics.Flow, change.Topics.Opposite = flows[0], flows[1], flows[0], flows[1]
	undos := map[string]string{}
	for _, step := range change.Fix().Steps {
		undos[step.Text] = step.Undo
	}
	if undo := undos["disable b->a"]; undo != "remove enabled, remove emit.heartbeats.enabled, and restart MirrorMaker 2" {
		t.Errorf("%q", undos)
	}
}

func TestLoopWarningSaysHowLongItHolds(t *testing.T) {
	const want = "While a->b replicates these topics, reverting this starts an endless loop. " +
		"Keep it in whatever deploys b->a until a later fix of mm2doctor removes it."
	if got := afterFailback().Fix().Steps[0].Warning; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestInclusionOfGroupsRemindsOfTheConnectorFile(t *testing.T) {
	for _, file := range []string{"", "checkpoint.json"} {
		connectors := func(source, target string) snapshot.Flow {
			config := snapshot.KnownFact(snapshot.ConnectorConfigs{
				Enabled:    true,
				Source:     []snapshot.ConfigEntry{{Key: mm2.KeyTopics, Value: "orders"}},
				Checkpoint: []snapshot.ConfigEntry{{Key: mm2.KeyGroupsExclude, Value: "__.*, billing", File: file}},
			})
			return snapshot.Flow{Source: source, Target: target, Mode: mm2.ModeConnect, FileConfig: config}
		}
		flows := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{connectors("a", "b"), connectors("b", "a")}}).Flows
		topics := &ReturnFlow{Flow: flows[0], Opposite: flows[1]}
		fix := Turnaround{Topics: topics, Flow: flows[0], Opposite: flows[1], IncludedGroups: []string{"billing"}}.Fix()
		hasReminder := strings.Contains(strings.Join(fix.Reminders, " "), "the next deployment excludes billing again")
		if len(fix.Steps) == 0 || fix.Steps[0].Unedited != file || hasReminder != (file == "") {
			t.Errorf("with the file %q: %+v", file, fix)
		}
	}
}
