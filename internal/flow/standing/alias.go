package standing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// FeedersOfTarget returns the aliases that have a checkpoints topic on the target.
func FeedersOfTarget(f *flow.Flow) (aliases []string) {
	suffix := mm2.CheckpointsTopic("", f.Policy.InternalSeparator)
	for _, t := range f.Dst.Topics.OrZero() {
		if alias, isCheckpoints := strings.CutSuffix(t.Name, suffix); isCheckpoints {
			aliases = append(aliases, alias)
		}
	}
	return aliases
}

// UnknownFeedersOf returns those of them that are no cluster of the deployment.
func UnknownFeedersOf(f *flow.Flow) []string {
	return slices.DeleteFunc(FeedersOfTarget(f), func(alias string) bool {
		return alias == f.Source || alias == f.Target || f.Model.Clusters[alias] != nil
	})
}

var laterAliasCache flow.Cache[string]

// LaterAliasOf returns the source alias under which the flow goes on, or "" if its own is still in use. An offset-syncs topic on
// the source is named after the target alone, so it outlasts a change of the alias, and then describes the new flow's replicas.
func LaterAliasOf(f *flow.Flow) string { return laterAliasCache.PerFlow(f, findLaterAlias) }

func findLaterAlias(f *flow.Flow) string {
	policy, lastTrace := f.EffectiveReplicationPolicy(), LastTraceOnTarget(f)
	if !policy.PrefixesNames() || lastTrace == 0 || f.OffsetSyncsCluster() != f.Src {
		return ""
	}
	var later []string
	for _, alias := range UnknownFeedersOf(f) {
		isOfAlias := func(p snapshot.PartitionSyncs) bool {
			return f.Dst.Topic(policy.TargetTopicName(alias, p.Topic)) != nil && areSyncsOfOtherFlow(f, p, lastTrace)
		}
		if slices.ContainsFunc(f.Syncs.OrZero().Partitions, isOfAlias) {
			later = append(later, alias)
		}
	}
	// Of several aliases, the one that still has workers is the likeliest.
	hasWorkers := func(alias string) bool {
		return slices.ContainsFunc(f.Dst.ConnectGroups(), func(g *snapshot.Group) bool {
			return g.ID == mm2.WorkerGroupID.DedicatedDefault(alias) && g.State.OrZero().Active()
		})
	}
	return cmp.Or(lists.FindOrZero(later, hasWorkers), lists.FindOrZero(later, func(string) bool { return true }))
}

// LastTraceOnTarget returns the time of the flow's newest write that bears its source alias, or 0.
func LastTraceOnTarget(f *flow.Flow) int64 {
	return max(f.LastCheckpointTime(), f.LastStoredOffsetTime(), f.Model.WriteTime(max(f.LastHeartbeat.OrZero(), activity.LastStartTime(f))))
}

// areSyncsOfOtherFlow reports whether a partition's offset syncs have gone on without the flow. After a target topic was recreated,
// they also go backwards, but the flow's replica then does so too.
func areSyncsOfOtherFlow(f *flow.Flow, p snapshot.PartitionSyncs, lastTrace int64) bool {
	end, isEndKnown := f.ResolveGroupPartition("", p.Topic, p.Partition).TargetLogEndOffset()
	if r := p.LastRewind; r != nil && r.After.Downstream < r.Before.Downstream && end > r.Before.Downstream && f.Model.WriteTime(r.After.Time) > lastTrace {
		return true
	}
	// Compaction removes the rewind. A source task that writes offset syncs also stores its offsets.
	isLongAfter := f.Model.WriteTime(p.Newest.Time)-lastTrace > f.OffsetFlushDeadlineMs()
	return isLongAfter && (f.LastStoredOffsetTime() > 0 || isEndKnown && p.Newest.Downstream >= end)
}
