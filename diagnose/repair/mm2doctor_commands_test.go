package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// flowBack returns b->a of a run over mm2.properties, in which each cluster has got the client file with its name.
func flowBack(flags string, selected ...string) *flow.Flow {
	return flow.NewModel(&snapshot.Snapshot{
		Inputs:   &snapshot.RunInputs{HasConfiguration: true, Files: []string{"mm2.properties"}, Flags: strings.Fields(flags)},
		Scope:    snapshot.SelectionFlags{Flows: selected},
		Clusters: []snapshot.Cluster{{Alias: "a", CommandConfig: "a.conf"}, {Alias: "b", CommandConfig: "b.conf"}},
		Flows:    []snapshot.Flow{{Source: "b", Target: "a"}},
	}).Flows[0]
}

func TestServiceCommandReachesTheSameClusters(t *testing.T) {
	for _, c := range []struct {
		flow *flow.Flow
		want string
	}{
		{flowBack(""), "mm2.properties"},
		{flowBack("", "b->a"), "mm2.properties"},
		{flowBack("--source b:9092", "b->a"), "mm2.properties --source b:9092 --flow b:a"},
		{flowBack("--source-config a.conf --target-config b.conf"), "mm2.properties --source-config a.conf --target-config b.conf"},
		{flowBack("--source-config b.conf", "b->a"), "mm2.properties --source-config b.conf --target-config a.conf --flow b:a"},
	} {
		for command, tail := range map[string]string{"watch": "", "follow": " --yes"} {
			want := "mm2doctor " + command + " " + c.want + " --state-out state.json" + tail
			if got := KeepStateFix(c.flow, command, "", "").Steps[0].(ManualStep).Command; got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	}
}

func TestCommandOverAllFlowsKeepsTheClientFilesInPlace(t *testing.T) {
	const flags = "--source-config a.conf --target-config b.conf"
	if got, want := MM2DoctorFlowArgs(flowBack(flags)), "mm2.properties "+flags; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
