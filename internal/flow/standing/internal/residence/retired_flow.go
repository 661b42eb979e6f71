package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Retirement describes a flow that is stopped and no longer needed: its groups have left the source, and no producer
// is seen to write there. cutover asks for that after a failover, and for the return flow after a failback.
type Retirement struct {
	MovedGroups []string // sorted
	// InferredGroups are those of MovedGroups that only the clusters place on the target.
	InferredGroups []string
	// GroupsWithoutOffsets are those of MovedGroups that are on the target only by their declared home.
	GroupsWithoutOffsets []string
	// Unreplicated counts the records that are left on the source. It is nil if that is unknown.
	Unreplicated *finding.CountRange
	// IsAccountedFor is set if no record is left on the source, or they are saved, or the operator has accepted their loss.
	IsAccountedFor bool
	// MayRewindGroups is set if group offset sync still runs for a moved group (KAFKA-19794).
	MayRewindGroups bool
}

// findRetirement returns nil unless the flow is stopped, and all its groups have left the source. move may be nil.
func findRetirement(f *flow.Flow, move *UnrecordedMove) *Retirement {
	if !mayBeStoppedOnPurpose(f) && !isStoppingAfterMove(f, move) {
		return nil
	}
	moved, haveAllLeft := groupsThatLeft(f)
	hasHandedOver := slices.ContainsFunc(f.Src.Topics.OrZero(), func(t snapshot.Topic) bool { return isLeftToReturnFlow(f, t.Name) })
	hasLostGroups := len(moved) > 0 || slices.ContainsFunc(f.Src.Groups().OrZero(), func(g snapshot.Group) bool { return isAssignedElsewhere(f, g.ID) })
	hasLostItsPurpose := hasLostGroups || isReturnFlow(f) || hasHandedOver && len(replicatedPartitions(f)) == 0
	if !haveAllLeft || !hasLostItsPurpose {
		return nil
	}
	partitions := replicatedPartitions(f)
	hasProducers := slices.ContainsFunc(partitions, isBeingProducedTo) ||
		!HasRecordedFailover(f) && move == nil && slices.ContainsFunc(partitions, hasRecordsSinceStop)
	if hasProducers || contradictsMove(f, moved) {
		return nil
	}
	r := &Retirement{MovedGroups: moved, InferredGroups: onlyInferred(f, moved), Unreplicated: countLeftOnSource(f, partitions)}
	if f.Moves == nil { // otherwise the history has the offsets that a move has set, and cutover status compares them
		r.GroupsWithoutOffsets = groupsWithoutOffsets(f, moved)
	}
	// Excluded topics are not counted, and only a planned move has waited for their records.
	wasPlanned := f.Moves != nil && !HasRecordedFailover(f)
	if hasHandedOver && !wasPlanned {
		r.Unreplicated = nil
	}
	isExplainedByFailover := HasRecordedFailover(f) && (!r.Unreplicated.IsPositive() || areLeftRecordsSaved(f))
	r.IsAccountedFor = r.Unreplicated.IsZeroCount() || isExplainedByFailover || f.Ignores(slugs.RecordsLeftOnSource, "", "")
	syncsOffsets := slices.ContainsFunc(f.PerConnector(flow.CheckpointConnectorClass), func(own *flow.Flow) bool {
		isOn, _, _ := own.BoolSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
		return isOn
	})
	isSyncRunning := syncsOffsets && f.RunsOnConnect() && activity.PausedOrStoppedState(f, flow.CheckpointConnectorClass) != snapshot.Stopped
	r.MayRewindGroups = isSyncRunning && slices.ContainsFunc(moved, func(id string) bool {
		return !f.GroupFilterDecision(id).IsExcluded()
	})
	return r
}

// areLeftRecordsSaved reports whether the history has an export of all that the last failover along the flow has left on its source.
func areLeftRecordsSaved(f *flow.Flow) bool {
	for _, left := range slices.Backward(f.Moves.LeftBehind) {
		if left.From == f.Source {
			return left.IsCounted && left.IsSaved()
		}
	}
	return false
}

// groupsWithoutOffsets returns those of the groups that are known to have neither members nor offsets on the target.
func groupsWithoutOffsets(f *flow.Flow, groups []string) []string {
	return slices.DeleteFunc(slices.Clone(groups), func(id string) bool {
		lacksOffset := func(row flow.GroupPartition) bool {
			log := row.SourcePartition().OrZero()
			needsOffset := !log.IsEmpty() && row.SourceOffset().OrZero() >= log.Start.OrZero()
			return row.TargetOffset().Absent() && f.IsReplicatedTopic(row.Topic) && needsOffset
		}
		hasOffsets := len(flow.LookupGroup(f.Dst, id).OrZero().Offsets.OrZero()) > 0
		return hasOffsets || f.Dst.GroupHasMembers(id) || !slices.ContainsFunc(f.SourceRowsOf(id), lacksOffset)
	})
}

// countLeftOnSource counts the records that a stopped flow has not replicated. It returns nil if that is unknown.
func countLeftOnSource(f *flow.Flow, partitions []flow.GroupPartition) *finding.CountRange {
	if f.Src.Topics.Unknown() {
		return nil
	}
	left := sumOver(partitions, recordsLeftOnSource)
	if left == nil || left.IsZeroCount() {
		return left
	}
	// The flow was cut off, so any offset may hold a record.
	return sumOver(partitions, func(row flow.GroupPartition) *finding.CountRange { return activity.Progress(row).Waiting })
}

// sumOver adds up a count of each partition. It returns nil if any is unknown.
func sumOver(partitions []flow.GroupPartition, count func(flow.GroupPartition) *finding.CountRange) *finding.CountRange {
	sum := finding.CountBetween(0, 0)
	for _, row := range partitions {
		own := count(row)
		if own == nil {
			return nil
		}
		sum = sum.Plus(own)
	}
	return sum
}

// mayBeStoppedOnPurpose reports whether the flow is in a state into which an operator puts it. FAILED is not one.
func mayBeStoppedOnPurpose(f *flow.Flow) bool {
	if hasFailedTask(f) {
		return false
	}
	status := activity.StatusOf(f)
	// A failover asks for the stop. A Connect worker that has died with the source has stopped the flow as well.
	isWorkerGone := f.RunsOnConnect() && status.Process != activity.LivenessRunning && status.SignOfStop() != ""
	wasToldToStop := HasRecordedFailover(f) && (status.MayBeRestarting() || isWorkerGone)
	return status.IsHalted() || wasToldToStop || !f.RunsOnConnect() && status.IsDisabled
}

// isStoppingAfterMove covers the first minutes of a stop, in which it looks like a restart. Once consumers and producers have
// moved, nothing depends on which it is. move may be nil.
func isStoppingAfterMove(f *flow.Flow, move *UnrecordedMove) bool {
	isComplete := move != nil && move.IsConfirmed() && move.HasOwnRecords
	return isComplete && activity.StatusOf(f).MayBeRestarting() && !hasFailedTask(f)
}

func hasFailedTask(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool { return t.State == snapshot.Failed })
}

// groupsThatLeft returns the groups that have moved to the target, and whether all others that the flow covers have moved to a
// third cluster.
func groupsThatLeft(f *flow.Flow) (moved []string, areAll bool) {
	ids, isComplete := groupsSeenOnSource(f)
	if !isComplete {
		return nil, false
	}
	for _, id := range ids {
		isCovered := !f.GroupFilterDecision(id).IsExcluded()
		home := Of(f, id).Home
		// A group that has come back may still be in groups.exclude, and needs the flow all the same.
		isBack := home == OnBoth || home == OnSource && flow.LookupGroup(f.Dst, id).Known()
		switch {
		case isAssignedElsewhere(f, id):
		case home == OnTarget:
			moved = append(moved, id)
		case home == HomeUnknown && readsOnlyHandedOverTopics(f, id): // wherever it is, resuming the flow gives it nothing
		case isCovered, isBack:
			return nil, false
		}
	}
	return moved, true
}

// groupsSeenOnSource returns the groups that consume a topic that is or was replicated, sorted. For an unreachable source it returns
// those that have a checkpoint.
func groupsSeenOnSource(f *flow.Flow) (ids []string, isComplete bool) {
	// A group that --group leaves out is still listed, with its state. A move judges the flow for its own groups.
	isPartial := f.SelectedByFlag.Topics || f.Model.IsFromPaste() || f.SelectedByFlag.Groups && scope.Of(f.Model).IsForMove
	if f.Src.ConnectionFailure != nil {
		for _, c := range f.CheckpointSummary.OrZero().Newest {
			ids = append(ids, c.Group)
		}
		return slices.Compact(ids), len(ids) > 0 && !isPartial
	}
	for _, g := range f.Src.Groups().OrZero() {
		hasMoved := f.Moves != nil && f.Moves.IsOnTarget(g.ID)
		mayBeReplicated := func(topic string) bool {
			return hasMoved || !f.SourceTopicFilterDecision(topic).IsExcluded() || isLeftToReturnFlow(f, topic)
		}
		consumes := g.Offsets.Unknown() || f.ConsumesSourceTopic(g.ID, mayBeReplicated)
		if consumes && g.UsesConsumerProtocol() {
			ids = append(ids, g.ID)
		}
	}
	return ids, !isPartial && f.Src.Groups().Known() && f.SourceListGroupsError() == nil && !f.AllSourceGroupsMayBeHidden()
}

// isLeftToReturnFlow reports whether a return flow replicates a topic that f excludes, as it must to prevent a loop.
func isLeftToReturnFlow(f *flow.Flow, topic string) bool {
	back := f.ReverseFlow()
	return back != nil && isReturnFlow(back) && back.IsReplicatedTopic(topic) && f.SourceTopicFilterDecision(topic).IsExcluded()
}

func readsOnlyHandedOverTopics(f *flow.Flow, group string) bool {
	rows := f.SourceRowsOf(group)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(row flow.GroupPartition) bool { return !isLeftToReturnFlow(f, row.Topic) })
}

func replicatedPartitions(f *flow.Flow) (rows []flow.GroupPartition) {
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
func isBeingProducedTo(row flow.GroupPartition) bool {
	previous, exists := row.InPreviousSnapshot()
	return exists && row.SourcePartition().OrZero().End.ValueOr(0) > offsetbounds.SourceEndOrUnbounded(previous)
}

// hasRecordsSinceStop reports whether the partition's oldest unreplicated record is newer than MirrorMaker 2's last sign of life, by
// more than the records that were on their way then.
func hasRecordsSinceStop(row flow.GroupPartition) bool {
	last, hasWritten := activity.LastActivity(row.Flow)
	isNewer := activity.Progress(row).OldestTimestampMs > last.At+activity.SuspectAfterMs
	return hasWritten && isNewer && recordsLeftOnSource(row).IsPositive()
}

// recordsLeftOnSource is the replication lag of a stopped flow, without offsets that may hold no record.
func recordsLeftOnSource(row flow.GroupPartition) *finding.CountRange {
	waiting := activity.Progress(row).Waiting
	if waiting == nil || waiting.Min > 0 {
		return waiting
	}
	// Producers on the target make it grow too, so its size does not show that the records arrived.
	mayHaveProducers := row.TargetTopicName == row.Topic || hasSurplusOnTarget(row)
	if mayHaveProducers && !waiting.IsAtMost(min(activity.Progress(row).Allowance.ForStall, lag.MaxTrailingMarkers)) {
		return waiting
	}
	return finding.CountBetween(0, 0)
}
