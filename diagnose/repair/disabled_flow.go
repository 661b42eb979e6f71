package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// SwitchOffDisabledFlowFixes keeps the stored tasks of the disabled opposite flow from running, by leaving it without a worker.
func SwitchOffDisabledFlowFixes(f *flow.Flow) []Fix {
	disabled := loops.OppositeName(f)
	if f.PossibleReleases().Version.Lacks(mm2.FlowWithoutWorker) {
		return MM2Fix("Upgrade MirrorMaker 2 before you start it. Before 2.7.1, every flow gets a worker (KAFKA-10710).", 0)
	}
	switchOff := ManualStep{
		Text:       "switch off the heartbeats of " + disabled,
		File:       PropertiesFilePath(f),
		Properties: finding.NamedValues{{Name: disabled + "." + mm2.KeyEmitHeartbeatsEnabled, Value: "false"}},
		Undo:       "remove the setting",
		Effects: []gate.Effect{{
			Action: gate.Set, Object: gate.Connector(disabled, flow.HeartbeatConnectorClass), Field: mm2.KeyEmitHeartbeatsEnabled, Value: "false",
		}},
	}
	if activity.TasksOfDisabledFlow(f) == activity.DisabledTasksRun {
		text := "The file disables " + disabled + ", but its worker still runs its tasks. Switch off that worker on every node."
		return MM2Fix(text, f.OffsetFlushDeadlineMs(), switchOff, RestartStep{flow.SourceConnectorClass})
	}
	return MM2Fix("Before MirrorMaker 2 next starts, switch off that worker on every node.", 0, switchOff)
}
