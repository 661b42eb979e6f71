package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// UnrecordedMove is what the clusters show of a move that no history records: groups of the source consume on the target, and
// nothing new is seen on the source. A standby that has crashed while a test consumer runs can look the same.
type UnrecordedMove struct {
	Groups []string // those that have arrived on the target, sorted
	// HasOwnRecords is set if producers appear to write the flow's topics on the target. A test consumer does not.
	HasOwnRecords bool
	// Unreplicated counts the records that are left on the source. It is nil if that is unknown.
	Unreplicated *finding.CountRange
	// IsOrderly is set if the stop is no fault: an operator has switched the flow off, no record waits, and producers have moved too.
	IsOrderly bool
	// InferredGroups are those of Groups that the operator has not placed on either cluster.
	InferredGroups []string
	// IsContradicted is set if something speaks against the move that outranks a guess: see contradictsMove.
	IsContradicted bool
	// HasNewerRecords is set if records wait that were produced after MirrorMaker 2 had stopped.
	HasNewerRecords bool
}

// IsConfirmed reports whether the operator has declared the target as the home of all groups, or has taken them out of the flow.
func (m *UnrecordedMove) IsConfirmed() bool { return len(m.InferredGroups) == 0 && !m.IsContradicted }

// findUnrecordedMove returns nil unless production appears to have left the flow's source.
func findUnrecordedMove(f *flow.Flow) *UnrecordedMove {
	// Where each cluster is the other's standby, or records are brought back, groups on the target are at home.
	if HasRecordedFailover(f) || mayBeReturnFlow(f) || IsTwoWay(f) {
		return nil
	}
	isStopped := activity.StatusOf(f).MayBeStopped() || MayHaveLostSource(f)
	// A flow that runs is in question only if the source still lists a group's members, as it does just after its return.
	hasMembersOnBoth := func(g snapshot.Group) bool { return f.Src.GroupHasMembers(g.ID) && f.Dst.GroupHasMembers(g.ID) }
	if !isStopped && !slices.ContainsFunc(f.Src.Groups().OrZero(), hasMembersOnBoth) {
		return nil
	}
	ids, _ := groupsSeenOnSource(f)
	m := &UnrecordedMove{Groups: sorted.Set(slices.DeleteFunc(ids, func(id string) bool { return !hasArrived(f, id) }))}
	partitions := replicatedPartitions(f)
	if len(m.Groups) == 0 || slices.ContainsFunc(partitions, isBeingProducedTo) {
		return nil
	}
	m.HasOwnRecords, m.Unreplicated = hasOwnRecordsOnTarget(f, partitions, m.Groups), countLeftOnSource(f, partitions)
	m.HasNewerRecords = slices.ContainsFunc(partitions, hasRecordsSinceStop)
	if m.HasNewerRecords && !m.HasOwnRecords { // the producers have stayed, wherever the consumers are
		return nil
	}
	m.InferredGroups, m.IsContradicted = onlyInferred(f, m.Groups), contradictsMove(f, m.Groups)
	if m.IsContradicted {
		m.InferredGroups = nil
	}
	isSwitchedOff := mayBeStoppedOnPurpose(f) && activity.StatusOf(f).IsSwitchedOff()
	m.IsOrderly = isSwitchedOff && m.HasOwnRecords && m.Unreplicated.IsZeroCount() && !m.IsContradicted && !scope.Of(f.Model).IsForMove
	// After an orderly stop, the groups that have yet to move may go on until they have consumed what the source has.
	showsUse := func(g snapshot.Group) bool {
		mayDrain := m.IsOrderly && !sorted.Contains(m.Groups, g.ID)
		return !mayDrain && hasNewCommitOnSource(f, g.ID)
	}
	if slices.ContainsFunc(f.Src.Groups().OrZero(), showsUse) || !isStopped && !m.HasOwnRecords {
		return nil
	}
	return m
}

// contradictsMove takes groups that appear to have moved. They have not if one is declared on the source, or still runs there. Nor
// does a guess explain the stop of a flow that is declared for records, or count against members that may only seem dead.
func contradictsMove(f *flow.Flow, groups []string) bool {
	isOnSource := func(group string) bool {
		return assignmentOf(f, group) == Assignment{OnSource, Declaration} || f.Src.GroupHasMembers(group)
	}
	declared := f.Model.Snap.Scope.Purposes.Of(f.Name())
	outranksGuess := declared != nil && *declared == mm2.RecordsOnly || scope.Of(f.Model).DisregardsMembers
	return slices.ContainsFunc(groups, isOnSource) || outranksGuess && len(onlyInferred(f, groups)) > 0
}

// hasArrived reports whether a group's consumers work on the target, or did so last. A declared home does not count against
// that, since nobody edits it during an outage, and the advice must still allow for a failover.
func hasArrived(f *flow.Flow, group string) bool {
	if f.Drills.Of(group).IsUnderWay() {
		return false
	}
	return f.Dst.GroupHasMembers(group) || Of(f, group).Home == OnTarget || slices.ContainsFunc(f.SourceRowsOf(group), mayHaveConsumedLastOnTarget)
}

// mayHaveConsumedLastOnTarget takes a later checkpoint for a sign that the group has gone on on the source, as after a drill.
func mayHaveConsumedLastOnTarget(row flow.GroupPartition) bool {
	committed := row.TargetCommit().OrZero().Time
	return mayBeUsedOnTarget(row) && (committed == 0 || committed > row.CheckpointTime())
}

func hasNewCommitOnSource(f *flow.Flow, group string) bool {
	hasAdvanced := func(row flow.GroupPartition) bool {
		_, hasChanged := row.PreviousSourceOffset()
		return hasChanged && f.IsReplicatedTopic(row.Topic)
	}
	return f.InPreviousSnapshot() != nil && slices.ContainsFunc(f.SourceRowsOf(group), hasAdvanced)
}

// hasOwnRecordsOnTarget reports whether a replicated topic has records on the target that did not come from the source.
func hasOwnRecordsOnTarget(f *flow.Flow, partitions []flow.GroupPartition, groups []string) bool {
	return slices.ContainsFunc(partitions, func(row flow.GroupPartition) bool {
		if hasSurplus := hasSurplusOnTarget(row); hasSurplus || row.TargetTopicName == row.Topic {
			return hasSurplus
		}
		// An old topic of the same name shows nothing, so a group must have consumed from it.
		return slices.ContainsFunc(groups, func(group string) bool {
			return f.Dst.CommittedOffset(group, row.Topic, row.Part).OrZero().Offset > 0
		})
	})
}

// hasSurplusOnTarget reports whether the target's log has grown by more than replication explains: beyond the source's since the
// newest offset sync, or at all while replication is down. Exactly-once adds transaction markers (KIP-618).
func hasSurplusOnTarget(row flow.GroupPartition) bool {
	targetEnd, isKnown := row.TargetLogEndOffset()
	if earlier, exists := row.InPreviousSnapshot(); exists && isKnown && activity.StatusOf(earlier.Flow).IsReplicationDown() {
		if before, wasKnown := earlier.TargetLogEndOffset(); wasKnown && targetEnd > before {
			return true
		}
	}
	syncs := row.SyncSummary().OrZero()
	sourceEnd, hasSourceEnd := row.SourcePartition().OrZero().End.Value()
	if syncs == nil || !isKnown || !hasSourceEnd {
		return false
	}
	sinceSync := sourceEnd - syncs.Newest.Upstream
	if row.Flow.MayUseExactlyOnce() {
		sinceSync *= 2 // at most one marker follows each record
	}
	return targetEnd-syncs.Newest.Downstream > sinceSync
}
