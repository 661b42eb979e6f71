package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// This file decides along which flow a group is judged: the one that leads away from its home.

// LeadsHome reports whether the flow's source is only the group's standby, so that its offsets there need no translation.
// A group that has merely followed its topics to the target is still judged here, until this flow stops syncing it.
func LeadsHome(f *flow.Flow, group string) bool {
	if !IsTwoWay(f) || Of(f, group).Home != OnTarget {
		return false
	}
	if f.Src.GroupHasConsumed(group) && declaredHome(f, group) != OnTarget && ignoresRemoteTopic(f, group) {
		return false
	}
	rows := f.SourceRowsOf(group)
	isSynced := len(rows) > 0 && f.IsGroupOffsetSyncOn() != tristate.No && !f.GroupFilterDecision(group).IsExcluded()
	// With one name on both clusters, the opposite flow judges only the topics that it replicates.
	isHandedOver := !isSynced && f.EffectiveReplicationPolicy().Kind == mm2.PolicyDefault
	return isHandedOver || declaredHome(f, group) == OnTarget || readsTopicOfTarget(f, group)
}

// readsTopicOfTarget reports whether the group has an offset on the target in a topic that the opposite flow replicates.
func readsTopicOfTarget(f *flow.Flow, group string) bool {
	opposite := f.ReverseFlow()
	return slices.ContainsFunc(flow.LookupGroup(f.Dst, group).OrZero().Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		if opposite != nil {
			return opposite.IsReplicatedTopic(o.Topic)
		}
		replica, _ := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Target, o.Topic)
		return f.Src.Topic(replica) != nil
	})
}

// MayFailOverToOrigin reports whether the group's offsets in topics that came from the target need a counterpart there.
func MayFailOverToOrigin(f *flow.Flow, group string) bool {
	if mayBeReturnFlow(f) || f.GroupFilterDecision(group).IsExcluded() {
		return false
	}
	if home := Of(f, group).Home; home != HomeUnknown {
		return home == OnSource
	}
	// The opposite flow's group offset sync commits only in the topics that came from the target.
	return f.Src.GroupHasConsumed(group) || len(f.SourceRowsOf(group)) > 0
}

// HasUnclearHome reports whether a stopped group has run on both clusters of an active/active pair, and nothing shows
// which is its home.
func HasUnclearHome(f *flow.Flow, group string) bool {
	if !IsTwoWay(f) || Of(f, group).Home != HomeUnknown {
		return false
	}
	isStopped := flow.LookupGroup(f.Src, group).OrZero().State.Known() && flow.LookupGroup(f.Dst, group).OrZero().State.Known()
	hasRunOnBoth := f.Src.GroupHasConsumed(group) && f.Dst.GroupHasConsumed(group)
	return isStopped && hasRunOnBoth && len(f.PartitionsOfGroup(group)) > 0 && readsTopicOfTarget(f, group)
}

// GroupsWithoutStandby returns the selected groups of the source that read a topic which was replicated once, and is
// excluded now. A failback under IdentityReplicationPolicy ends so.
func GroupsWithoutStandby(f *flow.Flow) (ids []string) {
	if !JudgesOffsets(f) || isRetired(f) {
		return nil
	}
	isCutOff := map[string]bool{}
	for _, synced := range f.Syncs.OrZero().Partitions {
		topic := synced.Topic
		if _, isDecided := isCutOff[topic]; !isDecided {
			reachesStandby := func(other *flow.Flow) bool { return other != f && other.IsReplicatedTopic(topic) }
			isCutOff[topic] = f.SourceTopicFilterDecision(topic).IsExcluded() && !f.IsKafkaOrMM2InternalTopic(topic) &&
				!slices.ContainsFunc(f.Model.FlowsFrom(f.Source), reachesStandby)
		}
	}
	for _, g := range f.Src.Groups().OrZero() {
		readsOne := slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return isCutOff[o.Topic] })
		if readsOne && f.IsGroupSelected(g.ID) && MayLiveOnSource(f, g.ID) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// isOnlySyncedByOppositeFlow reports whether nothing shows a consumer of the group on the source, while the opposite flow commits there.
func isOnlySyncedByOppositeFlow(f *flow.Flow, group string) bool {
	isSynced := func(o snapshot.CommittedOffset) bool { return mayHaveSynced(f.ReverseFlow(), group, o) }
	offsets := offsetsOn(f.Src, group)
	return Of(f, group).Home == HomeUnknown && len(offsets) > 0 && len(slices.DeleteFunc(slices.Clone(offsets), isSynced)) == 0
}

// MayLiveOnSource reports whether the group may need an offset on the target. An offset that only the opposite flow has committed on
// the source is no home.
func MayLiveOnSource(f *flow.Flow, group string) bool {
	return Of(f, group).Home != OnTarget && !isOnlySyncedByOppositeFlow(f, group)
}
