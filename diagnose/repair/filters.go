package repair

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IncludeInFilterSteps returns steps that edit the groups or topics filter so that it also matches the given names. It matches
// nothing else new, unless it corrects a glob in groups that was meant to match one of them.
func IncludeInFilterSteps(f *flow.Flow, names []string, decide func(string) flow.FilterDecision) (steps []Step) {
	if f.HasSeveralConnectors() && len(names) > 0 {
		if strings.HasPrefix(decide(names[0]).Entry.Key, mm2.KeyGroups) {
			return includeInClosest(f, flow.CheckpointConnectorClass, names, (*flow.Flow).GroupFilterDecision)
		}
		return append(includeInClosest(f, flow.SourceConnectorClass, names, (*flow.Flow).SourceTopicFilterDecision),
			includeInCheckpoints(f, names)...)
	}
	for _, list := range listsThatInclude(names, decide) {
		steps = append(steps, ConfigStep{f.ConnectorsUsingKey(list.Name), finding.NamedValues{list}})
	}
	return steps
}

// includeInClosest gives each name that no connector of the class has to one of them.
func includeInClosest(f *flow.Flow, class string, names []string, decide func(*flow.Flow, string) flow.FilterDecision) (steps []Step) {
	for _, own := range f.PerConnector(class) {
		added := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			d := decide(f, name)
			return !d.IsExcluded() || f.DecidingConnector(class, d) != own
		})
		if lists := listsThatInclude(added, func(name string) flow.FilterDecision { return decide(own, name) }); len(lists) > 0 {
			steps = append(steps, OnConnector(f, own, ConfigStep{[]string{class}, lists}))
		}
	}
	return steps
}

// includeInCheckpoints gives the topics to every checkpoint connector, since each may have a group that reads them.
func includeInCheckpoints(f *flow.Flow, topics []string) (steps []Step) {
	const class = flow.CheckpointConnectorClass
	for _, own := range f.PerConnector(class) {
		if own.Setting(class, mm2.KeyTopics).Known() {
			for _, step := range includeInClosest(own, class, topics, (*flow.Flow).CheckpointTopicFilterDecision) {
				steps = append(steps, OnConnector(f, own, step))
			}
		}
	}
	return steps
}

// ExcludeTopicsStep adds topics to topics.exclude of the connectors that have them.
func ExcludeTopicsStep(f *flow.Flow, topics []string) Step {
	if !f.HasSeveralConnectors() {
		return filterStep(f, finding.NamedValues{exclusionOf(f, flow.SourceConnectorClass, topics)})
	}
	var steps independentSteps
	for _, class := range flow.SourceAndCheckpointConnectors {
		for _, own := range f.PerConnector(class) {
			if passing := topicsOfConnector(own, class, topics); len(passing) > 0 {
				steps = append(steps, stepOnFlow{own, ExcludeFromConnectorStep(own, class, passing)})
			}
		}
	}
	return steps
}

// ExcludeFromConnectorStep adds topics to topics.exclude of the only connector of a class.
func ExcludeFromConnectorStep(own *flow.Flow, class string, topics []string) Step {
	return ConfigStep{[]string{class}, finding.NamedValues{exclusionOf(own, class, topics)}}
}

func exclusionOf(own *flow.Flow, class string, topics []string) snapshot.NameValue {
	patterns := slices.Concat(filterList(own, class, mm2.KeyTopicsExclude), literalPatterns(topics))
	return snapshot.NameValue{Name: mm2.KeyTopicsExclude, Value: strings.Join(patterns, ", ")}
}

// topicsOfConnector returns those of the topics that may pass the filter of the only connector of a class.
func topicsOfConnector(own *flow.Flow, class string, topics []string) []string {
	decide := own.SourceTopicFilterDecision
	if class == flow.CheckpointConnectorClass {
		decide = own.CheckpointTopicFilterDecision
	}
	exists := own.Setting(class, mm2.KeyTopics).Known()
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !exists || decide(topic).IsExcluded() })
}

// listsThatInclude returns the new value of each list that rejects some of the names.
func listsThatInclude(names []string, decide func(string) flow.FilterDecision) (lists finding.NamedValues) {
	byList := map[string][]string{}
	for _, name := range names {
		key := decide(name).Entry.Key
		byList[key] = append(byList[key], name)
	}
	for _, key := range slices.Sorted(maps.Keys(byList)) {
		d := decide(byList[key][0])
		list := mm2.SplitList(d.Entry.Value)
		if d.Excluded {
			list = withoutExclusionOf(byList[key], list, decide)
		} else {
			list = withInclusionOf(byList[key], list, key == mm2.KeyGroups)
		}
		lists = append(lists, snapshot.NameValue{Name: key, Value: strings.Join(list, ", ")})
	}
	return lists
}

// withInclusionOf returns an include list that matches all of the names. Correcting a glob also covers groups that were not named.
// That is not done for topics, where a wider pattern could replicate much more, or start a loop.
func withInclusionOf(names, list []string, correctsGlobs bool) []string {
	list, names = slices.Clone(list), slices.Clone(names)
	for i, entry := range list {
		if meant, isGlob := mm2.CorrectGlob(entry); correctsGlobs && isGlob && slices.ContainsFunc(names, matcher(meant)) {
			list[i], names = meant, slices.DeleteFunc(names, matcher(meant))
		}
	}
	return append(list, literalPatterns(names)...)
}

// withoutExclusionOf returns an exclude list that matches none of the names. It drops each entry that is one of them,
// and gives every other entry that matches some an exception for those.
func withoutExclusionOf(names, list []string, decide func(string) flow.FilterDecision) (kept []string) {
	for _, entry := range list {
		isEntry := func(name string) bool { return entry == name || entry == LiteralPattern(name) }
		if slices.ContainsFunc(names, isEntry) {
			continue
		}
		var exceptions []string
		matches := matcher(entry) // a decision names only one of the entries that match
		for _, name := range names {
			if decide(name).Pattern == entry || matches(name) {
				exceptions = append(exceptions, LiteralPattern(name))
			}
		}
		if len(exceptions) > 0 {
			entry = "(?!" + strings.Join(exceptions, "$|") + "$)" + grouped(entry)
		}
		kept = append(kept, entry)
	}
	return kept
}

// grouped lets a lookahead before an entry apply to all of its alternatives.
func grouped(entry string) string { return "(?:" + entry + ")" }
