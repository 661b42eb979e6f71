package assemble

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// inferAliases infers the source and target aliases when there is no configuration, and creates the flow between them.
func inferAliases(s *snapshot.Snapshot, all []*toolOutput, texts []LabeledFile) error {
	var topics, flows []string
	for _, o := range all {
		topics = append(topics, o.topicNames()...)
		for _, sync := range o.Syncs {
			topics = append(topics, sync.Topic)
		}
		for _, row := range o.InspectorRows {
			flows = append(flows, row.Flow)
		}
	}
	for _, t := range texts {
		if t.Log != nil && len(t.Log.ActiveFlows) > 0 {
			flows = append(flows, t.Log.ActiveFlows...)
		} else if t.Log != nil && len(t.Log.Flows) == 1 {
			flows = append(flows, t.Log.Flows...)
		}
	}
	topics = sorted.Set(topics)
	sources, targets := collect.AliasesFromTopics(topics)
	if prefixes := remoteTopicPrefixes(topics); len(prefixes) == 1 && (len(sources) == 0 || slices.Contains(sources, prefixes[0])) {
		sources = prefixes
	}
	for _, name := range flows {
		if from, to, ok := strings.Cut(name, "->"); ok {
			sources, targets = append(sources, from), append(targets, to)
		}
	}
	source, target := &s.Clusters[0], &s.Clusters[1]
	if sources = sorted.Set(sources); source.Alias == "" && len(sources) > 1 {
		return fmt.Errorf("the pasted output shows flows from %s; also pass the MirrorMaker 2 configuration, or specify one flow: --flow %s:%s",
			strings.Join(sources, " and "), sources[0], sources[1])
	}
	source.Alias = cmp.Or(source.Alias, soleName(sources), "source")
	for _, t := range texts {
		if t.ClusterLabel != "" && t.ClusterLabel != "source" && t.ClusterLabel != "target" {
			targets = append(targets, t.ClusterLabel)
		}
	}
	targets = slices.DeleteFunc(targets, func(alias string) bool { return alias == source.Alias })
	if target.Alias = cmp.Or(target.Alias, soleName(targets), "target"); target.Alias == source.Alias {
		return fmt.Errorf("source and target both have the alias %s; specify the flow: --flow SOURCE:TARGET", source.Alias)
	}
	s.Flows = []snapshot.Flow{collect.FlowFromTopics(source.Alias, target.Alias, nil, nil)}
	return nil
}

// remoteTopicPrefixes returns each prefix "a" for which topics, a sorted list, contains both "orders" and "a.orders".
func remoteTopicPrefixes(topics []string) (out []string) {
	for _, name := range topics {
		prefix, rest, _ := strings.Cut(name, ".")
		if _, both := slices.BinarySearch(topics, rest); both {
			out = append(out, prefix)
		}
	}
	return sorted.Set(out)
}

// topicNames returns the topics that exist on the cluster according to this command output, including those named in checkpoints.
func (o *toolOutput) topicNames() []string {
	names := map[string]bool{}
	for name, t := range o.Topics {
		names[name] = !t.Absent
	}
	for _, g := range o.Groups {
		for tp := range g.Committed {
			names[tp.Topic] = true
		}
	}
	for _, c := range o.Checkpoints {
		names[c.Topic] = true
	}
	if o.Tool == paste.ToolConsoleConsumer && o.Option("topic") != "" {
		names[o.Option("topic")] = true
	}
	maps.DeleteFunc(names, func(_ string, onTarget bool) bool { return !onTarget })
	return slices.Sorted(maps.Keys(names))
}

// soleName returns the only distinct name in names, or "" if there is none or more than one.
func soleName(names []string) string {
	if names = sorted.Set(names); len(names) == 1 {
		return names[0]
	}
	return ""
}
