package replication

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var aliasLoop = check.Check{Code: codes.FailbackReinjects, Granularity: finding.PerFlow, SkipReason: topicsUnread, Run: findAliasLoop, Fixes: nameEachCluster}

func topicsUnread(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, c := range []*flow.Cluster{s.Flow.Src, s.Flow.Dst} {
		if c.Topics().Unknown() && findNestedPrefixes(s.Flow) == nil {
			return cmp.Or(c.Topics().Reason(), &snapshot.UnknownReason{Code: "not-asked", Cluster: c.Alias, API: "Metadata", Why: "the topic list was not requested"})
		}
	}
	return nil
}

// findAliasLoop reports topics that were replicated back to the cluster they came from. MirrorMaker 2 detects a cycle by finding the
// target's alias in a topic name. That fails if two deployments each call their own cluster "target" and the other one "source".
func findAliasLoop(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var names []string
	for _, t := range f.Src.Topics().ValueOr(nil) {
		there := f.TargetTopicName(t.Name)
		back := f.TargetTopicName(there)
		ofUsers := !f.IsKafkaOrMM2InternalTopic(t.Name) && !strings.HasSuffix(t.Name, mm2.HeartbeatsTopic)
		if ofUsers && there != t.Name && f.Dst.Topic(there) != nil && f.Src.Topic(back) != nil {
			names = append(names, back)
		}
	}
	if len(names) == 0 {
		return findNestedPrefixes(f)
	}
	slices.SortFunc(names, func(a, b string) int { return len(a) - len(b) })
	back, deepest := names[0], names[len(names)-1]
	return &finding.Finding{Slug: slugs.AliasLoop, Detail: back,
		Observed:        finding.NamedValues{{Name: "came back to " + f.Source, Value: back}, {Name: "topics that came back", Value: len(names)}, {Name: "longest so far", Value: deepest}},
		Cause:           fmt.Sprintf("%s on %s was replicated back to its origin: another MirrorMaker 2 replicates into this cluster and also uses the alias %s for the other cluster, so neither detects the cycle", back, f.Source, f.Source),
		Consequence:     "Replicated topics are replicated again endlessly: topics, traffic and storage grow on both clusters until they are full.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Src, "names that begin with "+f.Source+" twice"), repair.ListTopicsCommand(f.Dst, "the same")},
	}
}

const kindNested = "nested prefixes"

// findNestedPrefixes reports a topic whose name begins with the source's alias three times, from the list of either cluster alone. Twice
// is not enough: an application may name its topics after its cluster.
func findNestedPrefixes(f *flow.Flow) *finding.Finding {
	prefix := strings.TrimSuffix(f.TargetTopicName("x"), "x")
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		topics := c.Topics().ValueOr(nil)
		i := slices.IndexFunc(topics, func(t snapshot.Topic) bool {
			return prefix != "" && strings.HasPrefix(t.Name, strings.Repeat(prefix, 3)) && c.Topic(t.Name[len(prefix):]) != nil
		})
		if i < 0 {
			continue
		}
		return &finding.Finding{Slug: slugs.AliasLoop, Severity: finding.Warning, Kind: kindNested, Observed: finding.NamedValues{{Name: "topic on " + c.Alias, Value: topics[i].Name}},
			Cause: fmt.Sprintf("%s has been replicated from %s again and again. Unless that was a chain of clusters, MirrorMaker 2 reads, or once read, what it writes: its worker is attached to the source (MM2D-211), "+
				"both addresses lead to one cluster (MM2D-122), or another MirrorMaker 2 replicates back under the same alias", topics[i].Name, f.Source),
			Consequence:     "While this lasts, topics are replicated again endlessly, and the intended target may get nothing.",
			ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Src, "names that begin with "+f.Source), repair.ListTopicsCommand(f.Dst, "the same")}}
	}
	return nil
}

// nameEachCluster returns a fix that gives each cluster a unique alias, used at both sites.
func nameEachCluster(x check.MergedFinding) []repair.Fix {
	if x.Finding.Kind == kindNested {
		return repair.MM2Fix("If longer names still appear, stop MirrorMaker 2, attach its worker to the target (the worker's bootstrap.servers; on Strimzi, connectCluster), check that the "+
			"two addresses lead to different clusters, and give each cluster one alias of its own. Then delete the nested topics on both clusters once nothing consumes them.", 0)
	}
	back, _ := x.Finding.Detail.(string)
	return repair.MM2Fix("Give each cluster a unique alias and use it in the configuration of both sites (such as east and west, not source and target). Until then, stop one of the two directions.", 0,
		repair.WrapInStopAndStart(flow.SourceAndCheckpointConnectors,
			repair.ManualStep{Text: "change the two aliases, here and in the configuration of the other site, to names that refer to the same cluster in both"},
			repair.ManualStep{Text: "delete the re-replicated topics on both clusters once nothing consumes them", Command: repair.DeleteTopicCommand(x.Flow.Src, back), Destructive: true, Undo: "none; the records remain in the original topic"})...)
}
