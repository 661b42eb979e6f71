package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Retirement describes a flow that is stopped and no longer needed: its groups have left the source, and no producer
// is seen to write there. cutover asks for that after a failover, and for the return flow after a failback.
type Retirement struct {
	MovedGroups []string // sorted
	// Unreplicated counts the records that are left on the source. It is nil if that is unknown.
	Unreplicated *finding.CountRange
	// IsAccountedFor is set if no record is left on the source, or the history has a failover that explains them.
	IsAccountedFor bool
	// MayRewindGroups is set if group offset sync still runs for a moved group (KAFKA-19794).
	MayRewindGroups bool
}

// RetireStoppedFlows sets Retirement on each retired flow, and deselects its group partitions: their offsets on the
// source no longer matter. Call it after SelectScope.
func (model *Model) RetireStoppedFlows() {
	for _, f := range model.Flows {
		if f.Retirement = f.findRetirement(); f.Retirement != nil {
			f.GroupPartitions, f.ReturnedPartitions, model.subjects = nil, nil, nil
		}
	}
}

func (f *Flow) findRetirement() *Retirement {
	if !f.mayBeStoppedOnPurpose() {
		return nil
	}
	moved, haveAllLeft := f.groupsThatLeft()
	if !haveAllLeft || len(moved) == 0 && !f.IsReturnFlow() {
		return nil
	}
	partitions := f.replicatedPartitions()
	if slices.ContainsFunc(partitions, GroupPartition.isBeingProducedTo) {
		return nil
	}
	r := &Retirement{MovedGroups: moved, Unreplicated: finding.CountBetween(0, 0)}
	for _, row := range partitions {
		left := row.recordsLeftOnSource()
		if left == nil {
			r.Unreplicated = nil
			break
		}
		r.Unreplicated = r.Unreplicated.Plus(left)
	}
	if f.Src.Topics.Unknown() {
		r.Unreplicated = nil
	}
	r.IsAccountedFor = r.Unreplicated.IsZeroCount() || f.HasRecordedFailover()
	syncsOffsets := slices.ContainsFunc(f.PerConnector(CheckpointConnectorClass), func(own *Flow) bool {
		isOn, _, _ := own.BoolSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
		return isOn
	})
	isSyncRunning := syncsOffsets && f.RunsOnConnect() && f.PausedOrStoppedState(CheckpointConnectorClass) != "STOPPED"
	r.MayRewindGroups = isSyncRunning && slices.ContainsFunc(moved, func(id string) bool {
		return !f.GroupFilterDecision(id).IsExcluded()
	})
	return r
}

// mayBeStoppedOnPurpose reports whether the flow is in a state into which an operator puts it. FAILED is not one.
func (f *Flow) mayBeStoppedOnPurpose() bool {
	if slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool { return t.State == "FAILED" }) {
		return false
	}
	if f.PausedOrStoppedState(SourceConnectorClass) != "" {
		return true
	}
	if f.RunsOnConnect() {
		return false
	}
	enabled := FindConfigEntry(ConnectorConfig(f.Settings().Running, SourceConnectorClass), "enabled")
	isDisabled := enabled != nil && enabled.Value == "false" && !f.IsBeingEnabled()
	liveness, _ := f.Liveness()
	return isDisabled || liveness == LivenessDown
}

// groupsThatLeft returns the groups that have moved to the target, and whether those are all that the flow covers.
func (f *Flow) groupsThatLeft() (moved []string, areAll bool) {
	ids, isComplete := f.groupsSeenOnSource()
	if !isComplete {
		return nil, false
	}
	for _, id := range ids {
		isCovered := !f.GroupFilterDecision(id).IsExcluded()
		home := f.ResidenceOf(id)
		// A group that has come back may still be in groups.exclude, and needs the flow all the same.
		isBack := home == residence.OnBoth || home == residence.OnSource && LookupGroup(f.Dst, id).Known()
		switch {
		case home == residence.OnTarget:
			moved = append(moved, id)
		case isCovered, isBack:
			return nil, false
		}
	}
	return moved, true
}

// groupsSeenOnSource returns the groups that consume a replicated topic, sorted. For an unreachable source it returns
// those that have a checkpoint.
func (f *Flow) groupsSeenOnSource() (ids []string, isComplete bool) {
	if f.SelectedByFlag.Groups || f.SelectedByFlag.Topics || f.Model.IsFromPaste() {
		return nil, false
	}
	if f.Src.ConnectionFailure != nil {
		for _, c := range f.CheckpointSummary.OrZero().Newest {
			ids = append(ids, c.Group)
		}
		return slices.Compact(ids), len(ids) > 0
	}
	mayBeReplicated := func(row GroupPartition) bool { return !f.SourceTopicFilterDecision(row.Topic).IsExcluded() }
	for _, g := range f.Src.Groups().OrZero() {
		consumes := g.Offsets.Unknown() || slices.ContainsFunc(f.sourceRowsOf(g.ID), mayBeReplicated)
		if consumes && g.UsesConsumerProtocol() {
			ids = append(ids, g.ID)
		}
	}
	return ids, f.Src.Groups().Known() && f.SourceListGroupsError() == nil && !f.AllSourceGroupsMayBeHidden()
}

func (f *Flow) replicatedPartitions() (rows []GroupPartition) {
	for _, t := range f.Src.Topics.OrZero() {
		if f.IsReplicatedTopic(t.Name) {
			for _, p := range t.Partitions {
				rows = append(rows, f.ResolveGroupPartition("", t.Name, p.ID))
			}
		}
	}
	return rows
}

// isBeingProducedTo reports whether the source partition has grown between two snapshots.
func (row GroupPartition) isBeingProducedTo() bool {
	previous, exists := row.InPreviousSnapshot()
	return exists && row.SourcePartition().OrZero().End.ValueOr(0) > previous.SourceEndOrUnbounded()
}

// recordsLeftOnSource is the replication lag of a stopped flow, without offsets that may hold no record.
func (row GroupPartition) recordsLeftOnSource() *finding.CountRange {
	waiting := row.Progress().Waiting
	if waiting == nil || waiting.Min > 0 {
		return waiting
	}
	// Under one name, producers on the target make it grow too, so its size does not show that the records arrived.
	if row.TargetTopicName == row.Topic && !waiting.IsAtMost(min(row.Progress().Allowance.ForStall, lag.MaxTrailingMarkers)) {
		return waiting
	}
	return finding.CountBetween(0, 0)
}

// producerRecheckMs is how long to wait before looking again for producers on the source of a retired flow.
const producerRecheckMs = 5000

// RechecksForProducers requests a second snapshot if a retired flow has unreplicated records. One snapshot does not
// show whether more are arriving.
func (model *Model) RechecksForProducers() []RecheckRequest {
	for _, f := range model.Flows {
		r := f.Retirement
		if r != nil && !r.Unreplicated.IsZeroCount() && f.Src.IsListed() && f.InPreviousSnapshot() == nil {
			return []RecheckRequest{{Groups: []string{"*"}, AfterMs: producerRecheckMs}}
		}
	}
	return nil
}
