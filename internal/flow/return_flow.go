package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var returnFlowCache Cache[tristate.Value]

// IsReturnFlow reports whether the flow only brings records back for a failback. It syncs no group offsets, because
// cutover translates them when the groups move.
func (f *Flow) IsReturnFlow() bool {
	return returnFlowCache.PerFlow(f, isReturnFlow) == tristate.Yes
}

// MayBeReturnFlow is also true if the flow is set up like a return flow, and what would confirm that could not be read.
// It is then no fault that the flow syncs no offsets.
func (f *Flow) MayBeReturnFlow() bool {
	return returnFlowCache.PerFlow(f, isReturnFlow) != tristate.No
}

func isReturnFlow(f *Flow) tristate.Value {
	if f.IsGroupOffsetSyncOn() == tristate.Yes {
		return tristate.No
	}
	if f.Moves != nil {
		return tristate.Of(f.Moves.IsReturnFlow && !f.hasGroupsOfItsOwn())
	}
	if f.hasOnlySourceConnector() {
		opposes := f.opposesFlowWithCheckpoints()
		switch {
		case f.ReplicatesOnlyRecords():
			return opposes
		case f.CheckpointSummary.Unknown() && opposes != tristate.No:
			return tristate.Unknown // a connector that is deployed elsewhere may write checkpoints
		}
	}
	// Dedicated mode creates a checkpoint connector for every flow, so only the settings show a return flow.
	leavesTargetAlone := f.isSwitchedOff(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled) &&
		f.isSwitchedOff(SourceConnectorClass, mm2.KeySyncTopicConfigs)
	opposite := f.ReverseFlow()
	if opposite == nil || f.RunsOnConnect() || !leavesTargetAlone {
		return tristate.No
	}
	return opposite.IsGroupOffsetSyncOn()
}

// opposesFlowWithCheckpoints reports whether a flow in the opposite direction translates group offsets.
func (f *Flow) opposesFlowWithCheckpoints() tristate.Value {
	if opposite := f.ReverseFlow(); opposite != nil {
		return tristate.Of(!opposite.ReplicatesOnlyRecords())
	}
	if f.Src.ConnectionFailure != nil {
		return tristate.Unknown
	}
	// On Connect and Strimzi, each direction is deployed by itself, so the input often has only one.
	return tristate.Of(f.Src.Topic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator)) != nil)
}

func (f *Flow) isSwitchedOff(connector, key string) bool {
	isOn, setting, known := f.BoolSetting(connector, key)
	return known && !isOn && !setting.Default
}

// HasRecordsFromTarget reports whether the source has a remote topic of the target, which only an opposite flow
// creates.
func (f *Flow) HasRecordsFromTarget() bool {
	return slices.ContainsFunc(f.Src.Topics.OrZero(), func(t snapshot.Topic) bool {
		return f.IsReplicatedFromTarget(t.Name) && !f.IsKafkaOrMM2InternalTopic(t.Name)
	})
}

// UnconsumedRecordsBeforeStart counts the records that the group has yet to consume, that the flow started after, and
// that the target lacks. If there is only a reason and no count, the target may lack some.
func (row GroupPartition) UnconsumedRecordsBeforeStart() (missing *finding.CountRange, why string) {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || row.Flow.ResidenceOf(row.Group) == residence.OnTarget {
		return nil, ""
	}
	passed := row.RecordsPassedOver(row.OffsetBounds(sourceOffset))
	return passed.Missing, passed.Why
}

// hasGroupsOfItsOwn reports whether the flow writes checkpoints for a group that no recorded move has brought to its
// source. It is then one half of an active/active pair, whichever way the first move went.
func (f *Flow) hasGroupsOfItsOwn() bool {
	for group := range f.checkpointsByGroup {
		hasMoved := f.Moves.HasReturned(group) || f.Moves.IsOnTarget(group)
		if !hasMoved && f.Src.GroupHasRun(group) && !f.Dst.GroupHasRun(group) {
			return true
		}
	}
	return false
}
