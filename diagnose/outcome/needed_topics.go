package outcome

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// NeedsReplica reports whether a group that has an offset in the partition still consumes its topic, and can get that on the
// target only through this flow. It asks neither what the filters pass nor whether the group is to move, so translate can use
// it for any group.
func NeedsReplica(row flow.GroupPartition) bool {
	f := row.Flow
	isConsumed := !row.SourcePartition().Absent() && !isUnsubscribed(row) && !isNoLongerRead(row) && !isDrained(row)
	comesAnotherWay := activity.MayBeReplicatedBack(f, row.Topic) || arrivesByOtherFlow(row)
	return isConsumed && !f.IsKafkaOrMM2InternalTopic(row.Topic) && !comesAnotherWay
}

// MayHaveLeftTopic reports whether nothing shows that an idle group still reads the partition's topic: its commit has no
// known time, and no record waits for it. Only the operator knows whether it is a nightly job or a leftover.
func MayHaveLeftTopic(row flow.GroupPartition) bool {
	f := row.Flow
	end, hasEnd := row.SourcePartition().OrZero().End.Value()
	isCaughtUp := hasEnd && row.SourceOffset().OrZero() >= end
	isAskedFor := f.SelectedByFlag.Topics || flow.AnyMatch(f.Model.ExpectedTopics, row.Topic)
	isUndated := sourceCommitTime(row) == 0 && !isCommittedRecently(row) && !isSeenToCommit(row)
	return row.IsIdleOnSource() && isCaughtUp && isUndated && !isAskedFor
}

// isNoLongerRead is isUnsubscribed for a group whose subscription is unknown, such as a nightly job. It has gone on committing in
// other topics for longer than such a job pauses, or retention has passed its offset.
func isNoLongerRead(row flow.GroupPartition) bool {
	f := row.Flow
	group := f.Src.Group(row.Group)
	if group == nil || len(group.Subscriptions) > 0 || f.SelectedByFlag.Topics || flow.AnyMatch(f.Model.ExpectedTopics, row.Topic) {
		return false
	}
	if _, hasChanged := row.PreviousSourceOffset(); hasChanged {
		return false
	}
	if committed := sourceCommitTime(row); committed > 0 {
		return slices.ContainsFunc(group.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
			return o.Topic != row.Topic && o.Time > committed+recentCommitMs
		})
	}
	return row.IsIdleOnSource() && row.SourceOffset().OrZero() < row.SourcePartition().OrZero().Start.OrZero()
}

// arrivesByOtherFlow reports whether the target gets the topic's records without this flow: another flow of the deployment
// replicates them there, or the group has an offset in a replica that this flow has never written.
func arrivesByOtherFlow(row flow.GroupPartition) bool {
	f := row.Flow
	delivers := func(other *flow.Flow) bool {
		original, isReplica := other.SourceTopicOf(row.Topic)
		isFromSameSource := other.Source == f.Source && other.IsReplicatedTopic(row.Topic)
		// Where names are kept, the producers may have moved with the group, and their records reach no former home.
		hasLeftOrigin := original == row.Topic && standing.GroupOf(other, row.Group).Elsewhere.HasLeft()
		// --flow leaves the origin unread, but a prefix names it.
		isOnOrigin := other.Src.Topic(original) != nil || original != row.Topic && other.Src.LookupTopic(original).Unknown()
		isFromOrigin := other.Source != f.Source && isReplica && isOnOrigin && other.IsReplicatedTopic(original)
		return other.Whole() != f.Whole() && (isFromSameSource || isFromOrigin && !hasLeftOrigin)
	}
	isServedElsewhere := row.SyncSummary().Absent() && row.TargetOffset().ValueOr(0) > 0
	return isServedElsewhere || slices.ContainsFunc(f.Model.FlowsInto(f.Target), delivers)
}

// isDrained reports whether the group has consumed all of a replica that a retired cluster has left behind, such as old.orders. The
// target has that topic from the same cluster, so the group's subscription works there, and no offset in it can skip a record.
func isDrained(row flow.GroupPartition) bool {
	f, policy := row.Flow, row.Flow.EffectiveReplicationPolicy()
	origin, isReplica, _ := policy.TopicSource(row.Topic)
	isOfFormerCluster := policy.PrefixesNames() && isReplica && !slices.Contains(f.Model.ClusterAliases(), origin)
	isOnTarget := isOfFormerCluster && f.Dst.Topic(row.Topic) != nil
	return isOnTarget && !f.IsReplicatedTopic(row.Topic) && offsetbounds.HasConsumedAll(row, row.SourceOffset().ValueOr(-1))
}
