package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var returnFlowCache flow.Cache[tristate.Value]

// IsReturnFlow reports whether the flow only brings records back for a failback. It syncs no group offsets, because
// cutover translates them when the groups move.
func IsReturnFlow(f *flow.Flow) bool {
	return returnFlowCache.PerFlow(f, isReturnFlow) == tristate.Yes
}

// MayBeReturnFlow is also true if the flow is set up like a return flow, and what would confirm that could not be read.
// It is then no fault that the flow syncs no offsets.
func MayBeReturnFlow(f *flow.Flow) bool {
	return returnFlowCache.PerFlow(f, isReturnFlow) != tristate.No
}

func isReturnFlow(f *flow.Flow) tristate.Value {
	if f.IsGroupOffsetSyncOn() == tristate.Yes && !startsWithoutOffsetSync(f) {
		return tristate.No
	}
	if f.Moves != nil {
		return tristate.Of(f.Moves.IsReturnFlow && !f.HasGroupsOfItsOwn())
	}
	if f.HasOnlySourceConnector() {
		opposes := opposesFlowWithCheckpoints(f)
		switch {
		case f.NeverHadCheckpointConnector():
			return opposes
		case f.CheckpointSummary.Unknown() && opposes != tristate.No:
			return tristate.Unknown // a connector that is deployed elsewhere may write checkpoints
		}
	}
	// Dedicated mode creates a checkpoint connector for every flow, so only the settings show a return flow.
	leavesTargetAlone := isSwitchedOff(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled) &&
		isSwitchedOff(f, flow.SourceConnectorClass, mm2.KeySyncTopicConfigs)
	opposite := f.ReverseFlow()
	if opposite == nil || f.RunsOnConnect() || !leavesTargetAlone {
		return tristate.No
	}
	return opposite.IsGroupOffsetSyncOn()
}

// startsWithoutOffsetSync reports whether the file turns off group offset sync for a flow that is stored as disabled.
// Dedicated mode stores such a flow with the settings that all flows share, but never runs it with them.
func startsWithoutOffsetSync(f *flow.Flow) bool {
	inFile := flow.ConnectorConfig(f.Settings().Configured, flow.CheckpointConnectorClass)
	sync := flow.FindConfigEntry(inFile, mm2.KeySyncGroupOffsetsEnabled)
	return activity.IsStoredAsDisabled(f) && sync != nil && sync.Value == "false"
}

// opposesFlowWithCheckpoints reports whether a flow in the opposite direction translates group offsets.
func opposesFlowWithCheckpoints(f *flow.Flow) tristate.Value {
	if opposite := f.ReverseFlow(); opposite != nil {
		return tristate.Of(!opposite.NeverHadCheckpointConnector())
	}
	if f.Src.ConnectionFailure != nil {
		return tristate.Unknown
	}
	// On Connect and Strimzi, each direction is deployed by itself, so the input often has only one.
	return tristate.Of(f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil)
}

func isSwitchedOff(f *flow.Flow, connector, key string) bool {
	isOn, setting, known := f.BoolSetting(connector, key)
	return known && !isOn && !setting.Default
}

// UnconsumedRecordsBeforeStart counts the records that the group has yet to consume, that the flow started after, and
// that the target lacks. If there is only a reason and no count, the target may lack some.
func UnconsumedRecordsBeforeStart(row flow.GroupPartition) (missing *finding.CountRange, why string) {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || Of(row.Flow, row.Group).Home == OnTarget {
		return nil, ""
	}
	passed := offsetbounds.RecordsPassedOver(row, offsetbounds.Of(row, sourceOffset))
	return passed.Missing, passed.Why
}
