package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func flowWithFilters(mode string) *flow.Flow {
	return flowIn(mode, func(f *snapshot.Flow) {
		topics := snapshot.ConfigEntry{Key: mm2.KeyTopics, Value: "orders"}
		f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{
			Enabled:    true,
			Source:     []snapshot.ConfigEntry{topics},
			Checkpoint: []snapshot.ConfigEntry{{Key: mm2.KeyGroups, Value: "billing"}, topics},
		})
	})
}

func settingFix(f *flow.Flow, connector, key, value string) Fix {
	return Fix{Flow: f, Text: "Set " + value + ".", Steps: []Step{ConfigStep{[]string{connector}, finding.NamedValues{{Name: key, Value: value}}}}}
}

func outline(fix finding.Fix) (lines []string) {
	for _, step := range fix.Steps {
		lines = append(lines, strings.Join(step.Change(), "; "))
		if len(step.Change()) == 0 {
			lines[len(lines)-1] = step.Text
		}
	}
	return lines
}

func TestChangesOfOneFileAreOneEditAndOneRestart(t *testing.T) {
	const source, checkpoint = flow.SourceConnectorClass, flow.CheckpointConnectorClass
	f := flowWithFilters("dedicated")
	withRestart := settingFix(f, source, "producer.override.max.request.size", "4000000")
	withRestart.Steps = append(withRestart.Steps, RestartStep{source})
	all := []Fix{
		settingFix(f, checkpoint, mm2.KeyGroups, "billing, audit"),
		{Flow: f, Text: "Stop it.", Steps: []Step{StopStep{source}}},
		withRestart,
		settingFix(f, checkpoint, mm2.KeyGroups, "billing, fraud"),
	}
	want := []string{"a->b.groups = billing, audit, fraud; a->b.producer.override.max.request.size = 4000000", "restart MirrorMaker 2"}
	for own := range all {
		joint, isJoint := RenderJointFix(all, own, nil)
		if isJoint != (own != 1) || isJoint && !slices.Equal(outline(joint), want) {
			t.Errorf("fix %d: %t, %q", own, isJoint, outline(joint))
		}
	}
}

func TestOnlyChangesOfOneConnectorAreJoinedOnConnect(t *testing.T) {
	f := flowWithFilters("connect")
	all := []Fix{
		settingFix(f, flow.CheckpointConnectorClass, mm2.KeyGroups, "billing, audit"),
		settingFix(f, flow.SourceConnectorClass, mm2.KeyTopics, "orders, clicks"),
		settingFix(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled, "true"),
	}
	joint, _ := RenderJointFix(all, 0, nil)
	if want := []string{`"groups": "billing, audit",; "sync.group.offsets.enabled": "true"`}; !slices.Equal(outline(joint), want) {
		t.Errorf("got %q", outline(joint))
	}
	if _, isJoint := RenderJointFix(all, 1, nil); isJoint {
		t.Error("the fix of the source connector was joined")
	}
}

func TestContradictoryValuesAreNotJoined(t *testing.T) {
	f := flowWithFilters("dedicated")
	all := []Fix{settingFix(f, flow.SourceConnectorClass, mm2.KeyTasksMax, "2"), settingFix(f, flow.SourceConnectorClass, mm2.KeyTasksMax, "4")}
	if joint, isJoint := RenderJointFix(all, 0, nil); isJoint {
		t.Errorf("got %q", outline(joint))
	}
}

func TestMergedListHasBothChanges(t *testing.T) {
	for _, c := range []struct{ present, first, second, want string }{
		{"a", "a, b", "a, c, b", "a, b, c"},
		{"a, b, c", "b, c", "a, c", "c"},
		{"a, b", "b", "a, b, c", "b, c"},
		{"x.*, y", "(?!x1$)(?:x.*), y", "(?!x2$)(?:x.*), y", "(?!x1$)(?!x2$)(?:x.*), y"},
		{"x.*, y", "(?!x1$)(?:x.*), y", "x.*, y, z", "(?!x1$)(?:x.*), y, z"},
		{"x.*, y", "(?!x1$)(?:x.*), y", "y", "y"},
		{"", "a", "b", "a, b"},
	} {
		if got := mergeLists(c.present, c.first, c.second); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
