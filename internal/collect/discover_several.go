package collect

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
)

// This file decides which flows two addresses mean. The target cannot tell: other regions have topics of the same names, and a
// retired flow leaves its topics behind. Only an offset-syncs topic on the source shows that a flow reads this very cluster.

// maxLiveSyncAge is the age up to which an offset sync shows that its flow is live.
const maxLiveSyncAge = 10 * time.Minute

// chooseFlows keeps several flows only if each is live and has an offset-syncs topic of its own. Otherwise it asks. It adds the
// unconfirmed flows that meet the same test.
func (d *DiscoveryResult) chooseFlows(unconfirmed []snapshot.Flow, isLive func(snapshot.Flow) bool) {
	all := slices.Concat(d.Flows, unconfirmed)
	isOwnAndLive := func(f snapshot.Flow) bool {
		isAmbiguous := func(other snapshot.Flow) bool {
			return other.Source != f.Source && (other.SyncsTopic == f.SyncsTopic || other.Source == f.Target || other.Target == f.Source)
		}
		return !slices.ContainsFunc(all, isAmbiguous) && isLive(f)
	}
	d.Flows = append(d.Flows, lists.Filter(unconfirmed, isOwnAndLive)...)
	if len(d.Flows) > 1 && len(lists.Filter(d.Flows, isOwnAndLive)) < len(d.Flows) {
		d.Flows, d.Problems = nil, append(d.Problems, severalSourcesProblem(d.Flows))
	}
}

func severalSourcesProblem(flows []snapshot.Flow) snapshot.UnresolvedFlow {
	aliases := lists.Map(flows, func(f snapshot.Flow) string { return f.Source })
	return snapshot.UnresolvedFlow{
		Code:     int(codes.FlowNotFound),
		Slug:     slugs.FlowNotFound,
		Cause:    "the target has topics from several sources, and the addresses do not show which one you specified: " + commaList(aliases),
		Fix:      "Specify the source: --source " + aliases[0] + "=HOST:PORT",
		Observed: []snapshot.NameValue{{Name: snapshot.PossibleSources, Value: strings.Join(aliases, ", ")}},
	}
}

// unconfirmedSourceAliases returns the further aliases on the target that prefix no topic, as with the identity policy. It returns
// none unless the source has an offset-syncs topic to spare for them.
func unconfirmedSourceAliases(src, dst topicIndex, candidates []string) []string {
	if len(candidates) == 0 || len(src.syncs) <= len(candidates) {
		return nil
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(dst.checkpoints)), func(alias string) bool {
		return slices.Contains(candidates, alias) || dst.hasRemoteTopics(alias, dst.checkpoints[alias])
	})
}

// writesSyncsOnSource reports whether the flow's offset-syncs topic is on the source, and has a recent record. A failed read shows none.
func writesSyncsOnSource(ctx context.Context, p ClusterPair, src topicIndex, f snapshot.Flow) (isLive bool) {
	if f.Target == "" || f.SyncsCluster != f.Source || !src.topics[f.SyncsTopic] {
		return false
	}
	topic, err := topiccache.FirstPartitionOf(ctx, p.Source, f.SyncsTopic)
	if err != nil {
		return false
	}
	logs, err := topic.ListOffsets(ctx)
	if err != nil || logs[0].Start >= logs[0].End {
		return false
	}
	_, err = p.InternalTopics.Records.Read(ctx, topic, logs.LastOffsets(1), func(r *kafka.Record) {
		isLive = p.Now.Sub(time.UnixMilli(r.Timestamp)) <= maxLiveSyncAge
	})
	return isLive && err == nil
}
