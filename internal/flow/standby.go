package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// This file decides along which flow a group is judged: the one that leads away from its home.

// leadsHome reports whether the flow's source is only the group's standby, so that its offsets there need no translation.
// A group that has merely followed its topics to the target is still judged here, until this flow stops syncing it.
func (f *Flow) leadsHome(group string) bool {
	if !f.IsTwoWay() || f.ResidenceOf(group) != residence.OnTarget {
		return false
	}
	if f.Src.GroupHasConsumed(group) && f.DeclaredHome(group) != residence.OnTarget && f.ignoresRemoteTopic(group) {
		return false
	}
	rows := f.sourceRowsOf(group)
	isSynced := len(rows) > 0 && f.IsGroupOffsetSyncOn() != tristate.No && !f.GroupFilterDecision(group).IsExcluded()
	// With one name on both clusters, the opposite flow judges only the topics that it replicates.
	isHandedOver := !isSynced && f.EffectiveReplicationPolicy().Kind == mm2.PolicyDefault
	return isHandedOver || f.DeclaredHome(group) == residence.OnTarget || f.readsTopicOfTarget(group)
}

// readsTopicOfTarget reports whether the group has an offset on the target in a topic that the opposite flow replicates.
func (f *Flow) readsTopicOfTarget(group string) bool {
	opposite := f.ReverseFlow()
	return slices.ContainsFunc(LookupGroup(f.Dst, group).OrZero().Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		if opposite != nil {
			return opposite.IsReplicatedTopic(o.Topic)
		}
		replica, _ := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Target, o.Topic)
		return f.Src.Topic(replica) != nil
	})
}

// mayFailOverToOrigin reports whether the group's offsets in topics that came from the target need a counterpart there.
func (f *Flow) mayFailOverToOrigin(group string) bool {
	if f.MayBeReturnFlow() || f.GroupFilterDecision(group).IsExcluded() {
		return false
	}
	if home := f.ResidenceOf(group); home != residence.HomeUnknown {
		return home == residence.OnSource
	}
	// The opposite flow's group offset sync commits only in the topics that came from the target.
	return f.Src.GroupHasConsumed(group) || len(f.sourceRowsOf(group)) > 0
}

// HasUnclearHome reports whether a stopped group has run on both clusters of an active/active pair, and nothing shows
// which is its home.
func (f *Flow) HasUnclearHome(group string) bool {
	if !f.IsTwoWay() || f.ResidenceOf(group) != residence.HomeUnknown {
		return false
	}
	isStopped := LookupGroup(f.Src, group).OrZero().State.Known() && LookupGroup(f.Dst, group).OrZero().State.Known()
	hasRunOnBoth := f.Src.GroupHasConsumed(group) && f.Dst.GroupHasConsumed(group)
	return isStopped && hasRunOnBoth && len(f.PartitionsOfGroup(group)) > 0 && f.readsTopicOfTarget(group)
}

// SyncedTowardsHome takes a group that lives on the target. It returns a partition that the group may read there, and for
// which the flow has a checkpoint that group offset sync would commit.
func (f *Flow) SyncedTowardsHome(group string) (GroupPartition, bool) {
	subscriptions := LookupGroup(f.Dst, group).OrZero().Subscriptions
	for _, row := range f.sourceRowsOf(group) {
		mayBeRead := len(subscriptions) == 0 || slices.Contains(subscriptions, row.TargetTopicName)
		if mayBeRead && row.Checkpoint().Known() && row.KnownToPassCheckpointFilters() {
			return row, true
		}
	}
	return GroupPartition{}, false
}

// GroupsWithoutStandby returns the selected groups of the source that read a topic which was replicated once, and is
// excluded now. A failback under IdentityReplicationPolicy ends so.
func (f *Flow) GroupsWithoutStandby() (ids []string) {
	if f.IsReturnFlow() || f.Retirement != nil {
		return nil
	}
	isCutOff := map[string]bool{}
	for _, synced := range f.Syncs.OrZero().Partitions {
		topic := synced.Topic
		if _, isDecided := isCutOff[topic]; !isDecided {
			reachesStandby := func(other *Flow) bool { return other.Source == f.Source && other.IsReplicatedTopic(topic) }
			isCutOff[topic] = f.SourceTopicFilterDecision(topic).IsExcluded() && !f.IsKafkaOrMM2InternalTopic(topic) &&
				!slices.ContainsFunc(f.OtherFlows(), reachesStandby)
		}
	}
	for _, g := range f.Src.Groups().OrZero() {
		readsOne := slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return isCutOff[o.Topic] })
		if readsOne && f.IsGroupSelected(g.ID) && f.ResidenceOf(g.ID) != residence.OnTarget {
			ids = append(ids, g.ID)
		}
	}
	return ids
}
