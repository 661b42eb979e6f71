package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
)

// LeftoverMembersMs is how long a restarted coordinator lists members that died with its cluster. It loads them from
// __consumer_offsets, and gives each one session.timeout.ms, which is 45 s by default since 3.0 (KIP-735).
const LeftoverMembersMs = 45_000 + flow.DeadlineMarginMs

// GroupsWithLeftoverMembers returns the groups that have failed over, or appear to have, and whose members on the returned
// source may be dead. readableSince is when a command that keeps polling began to reach the source (Unix ms), or 0.
//
// Only a diagnosis may disregard those members. The broker still rejects commits for their groups.
func GroupsWithLeftoverMembers(f *flow.Flow, readableSince int64) (ids []string) {
	var departed []string
	if HasRecordedFailover(f) {
		departed = f.Moves.FailedOver
	} else if move := DepartureOf(f).Move; move != nil && !scope.Of(f.Model).IsForMove && mayHaveHadOutage(f, move) {
		departed = move.Groups
	}
	inView := msOfSourceInView(f, readableSince)
	mayBeConsumed := func(row flow.GroupPartition) bool { return !mayHaveLeftSource(row) }
	for _, group := range departed {
		listedFor := int64(LeftoverMembersMs)
		if readableSince > 0 { // a single run would end before a longer timeout, and so disregard live members
			listedFor = max(listedFor, flow.LookupGroup(f.Src, group).OrZero().SessionTimeoutMs+flow.DeadlineMarginMs)
		}
		if !f.Src.GroupHasMembers(group) || inView >= listedFor {
			continue
		}
		if rows := f.SourceRowsOf(group); len(rows) > 0 && !slices.ContainsFunc(rows, mayBeConsumed) {
			ids = append(ids, group)
		}
	}
	return ids
}

// mayHaveHadOutage is false if only a deliberate stop and consumers on the target suggest a move. Without its members on the
// source, the group of a test would then look as if it had moved.
func mayHaveHadOutage(f *flow.Flow, move *UnrecordedMove) bool {
	return move.HasOwnRecords || !activity.StatusOf(f).IsSwitchedOff()
}

// msOfSourceInView is a lower bound for how long the source has been back. No API reports when a broker started.
func msOfSourceInView(f *flow.Flow, readableSince int64) int64 {
	switch previous := f.InPreviousSnapshot(); {
	case previous == nil || !previous.Src.IsListed():
		return 0
	case readableSince > 0:
		return f.Model.Snap.StartedAt - readableSince
	}
	return f.MsSincePreviousSnapshot()
}

// mayHaveLeftSource reports whether the group is not seen to commit on the source, and something suggests that it has
// stopped there: it runs on the target or has consumed there last, or the partition has had a new leader since. A broker that
// is also the only controller returns with the same leader epoch.
func mayHaveLeftSource(row flow.GroupPartition) bool {
	commit := row.SourceCommit().OrZero()
	_, hasAdvanced := row.PreviousSourceOffset()
	hasCommitted := hasAdvanced || commit.Time > row.Flow.Model.SnapshotStartMs-LeftoverMembersMs
	hasNewLeader := row.SourcePartition().OrZero().LeaderEpoch.OrZero() > max(0, commit.LeaderEpoch)
	// After a recorded failover, members beside stopped consumers on the target are what disputes it.
	hasStoppedOnTarget := !HasRecordedFailover(row.Flow) && wasConsumedOnTarget(row) && mayHaveConsumedLastOnTarget(row)
	return !hasCommitted && (hasNewLeader || row.ActiveOnTarget() || hasStoppedOnTarget)
}
