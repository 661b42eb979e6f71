package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var returnFlowCache flow.Cache[tristate.Value]

// isReturnFlow reports whether the flow is set up to bring only records back for a failback. It syncs no group offsets, because
// cutover translates them when the groups move. Without a history, that is a guess, which must clear no fault: see IsForFailback.
func isReturnFlow(f *flow.Flow) bool { return ReturnFlow(f) == tristate.Yes }

func mayBeReturnFlow(f *flow.Flow) bool { return ReturnFlow(f) != tristate.No }

// ReturnFlow is unknown if the flow is set up like a return flow, and what would confirm that could not be read. It is then no
// fault that the flow syncs no offsets.
func ReturnFlow(f *flow.Flow) tristate.Value { return returnFlowCache.PerFlow(f, decideReturnFlow) }

func decideReturnFlow(f *flow.Flow) tristate.Value {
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
	if mayHaveOnlySourceConnector(f) && opposesFlowWithCheckpoints(f) != tristate.No {
		return tristate.Unknown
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

// mayHaveOnlySourceConnector reports whether the worker's list of connectors could not be read, and nothing else shows a checkpoint
// connector.
func mayHaveOnlySourceConnector(f *flow.Flow) bool {
	isInFile := len(flow.ConnectorConfig(f.Settings().Configured, flow.CheckpointConnectorClass)) > 0
	return f.RunsOnConnect() && f.RunningConfig.Reason().IsRequestFailure() && !isInFile && !f.CheckpointSummary.Known()
}

// isKnownReturnFlow takes the word of the history, or of the move that is being made. Only a declaration that names this very flow
// outranks that, since one for all flows was written before the move.
func isKnownReturnFlow(f *flow.Flow) bool {
	kind, isDeclared := f.Model.Snap.Scope.Purposes[f.Name()]
	isKeptAsStandby := isDeclared && kind == mm2.Standby
	isAskedByMove := scope.Of(f.Model).IsForMove || !scope.Of(f.Model).IsWholeDiagnosis
	return isReturnFlow(f) && (isAskedByMove || f.Moves != nil && !isKeptAsStandby)
}

// groupsOnSource returns the groups that may consume one of the flow's topics and live on its source, whichever are selected.
func groupsOnSource(f *flow.Flow) (ids []string) {
	for _, g := range f.Src.Groups().OrZero() {
		mayConsume := g.Offsets.Unknown() || f.ConsumesSourceTopic(g.ID, f.IsReplicatedTopic)
		mayNeedOffsets := g.State.Unknown() || mayConsume && MayLiveOnSource(f, g.ID)
		if g.UsesConsumerProtocol() && mayNeedOffsets && !f.GroupFilterDecision(g.ID).IsExcluded() {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// hasNativeGroups reports whether a group lives on the source that the target has never known. No failback would take it there.
func hasNativeGroups(f *flow.Flow) bool {
	return slices.ContainsFunc(groupsOnSource(f), func(id string) bool { return flow.LookupGroup(f.Dst, id).Absent() })
}

// GroupsAwaitingPurpose returns the groups that would need offsets along a flow that only looks like a return flow.
func GroupsAwaitingPurpose(f *flow.Flow) []string {
	if !IsForFailback(f) || isKnownReturnFlow(f) || LeadsToLostSource(f) {
		return nil
	}
	return groupsOnSource(f)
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
