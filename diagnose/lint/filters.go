package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// nameKind is what a filter selects.
type nameKind string

const (
	topicNames nameKind = "topic"
	groupNames nameKind = "group"
)

func (k nameKind) filteredOutSlug() finding.Slug {
	if k == groupNames {
		return slugs.GroupFilteredOut
	}
	return slugs.GroupTopicFilteredOut
}

// nameFilter holds a connector's include and exclude lists for topics or groups, and the filter compiled from them.
type nameFilter struct {
	compiledFilter
	kind             nameKind
	include, exclude setting
}

type compiledFilter struct {
	*mm2.Filter // nil if the lists cannot be compiled, or a custom class does the filtering
	err         error
}

type filterKey struct {
	component conf.Component
	kind      nameKind
}

func (f *flow) groupFilter() nameFilter {
	return f.newFilter(conf.CheckpointConnector, groupNames, f.GroupFilterSettings(), f.GroupFilter)
}

func (f *flow) topicFilter(component conf.Component) nameFilter {
	compile := func() (*mm2.Filter, error) { return f.TopicFilter(component) }
	return f.newFilter(component, topicNames, f.TopicFilterSettings(component), compile)
}

// newFilter returns a connector's topic or group filter. It caches the result of compile, because the rules that
// compare flows ask for the same filter many times.
func (f *flow) newFilter(
	component conf.Component, kind nameKind, lists conf.FilterSettings, compile func() (*mm2.Filter, error),
) nameFilter {
	key := filterKey{component, kind}
	if kind == topicNames && f.setup.mode == mm2.ModeDedicated {
		key.component = conf.SourceConnector // both connectors get the same lists
	}
	compiled, ok := f.filters[key]
	if !ok {
		compiled.Filter, compiled.err = compile()
		if f.filters == nil {
			f.filters = map[filterKey]compiledFilter{}
		}
		f.filters[key] = compiled
	}
	return nameFilter{
		compiledFilter: compiled,
		kind:           kind,
		include:        f.newSetting(component, string(kind)+"s", lists.Include),
		exclude:        f.newSetting(component, string(kind)+"s.exclude", lists.Exclude),
	}
}

func (c compiledFilter) isCompiled() bool { return c.err == nil && c.Filter != nil }

// isKnown reports whether the filter can be applied to a name, and neither list has a placeholder or a reported mistake.
func (n nameFilter) isKnown() bool { return n.isCompiled() && n.include.isValid && n.exclude.isValid }

// mayShareTopics reports whether some topic may pass the filters of both flows. It is false if a filter is invalid.
func mayShareTopics(a, b *flow) bool {
	return mayOverlap(a.topicFilter(conf.SourceConnector), b.topicFilter(conf.SourceConnector))
}

func mayShareGroups(a, b *flow) bool { return mayOverlap(a.groupFilter(), b.groupFilter()) }

// mayOverlap reports whether some name may pass both filters. It is false if a filter is invalid, if one lists plain
// names that the other rejects, or if their patterns start or end differently, as "orders.*" and "audit.*" do.
func mayOverlap(a, b nameFilter) bool {
	if a.err != nil || b.err != nil {
		return false
	}
	if a.Filter == nil || b.Filter == nil {
		return true
	}
	if names, isPlain := includedNames(a.Filter); isPlain {
		return mayPassBoth(names, a.Filter, b.Filter)
	}
	if names, isPlain := includedNames(b.Filter); isPlain {
		return mayPassBoth(names, b.Filter, a.Filter)
	}
	return mayMatchAlike(includeAffixes(a.Filter, b.ExcludePatterns()), includeAffixes(b.Filter, a.ExcludePatterns()))
}

// topicAffixes returns affixes of which each topic that the flow replicates fits one.
func (f *flow) topicAffixes() []affixes {
	if filter := f.topicFilter(conf.SourceConnector); filter.isCompiled() {
		return includeAffixes(filter.Filter, nil)
	}
	return []affixes{{}}
}

func mayPassBoth(names []string, own, other *mm2.Filter) bool {
	return slices.ContainsFunc(names, func(name string) bool { return own.Decide(name).Passes() && !isRejected(other, name) })
}

// isRejected reports whether the filter is known to reject the name. It is false if that cannot be decided.
func isRejected(filter *mm2.Filter, name string) bool {
	decision := filter.Decide(name)
	return !decision.Passes() && decision.Verdict != mm2.Unknown
}

var (
	// literalName matches a pattern that stands for one name.
	literalName    = lazy.MustCompile(`^[A-Za-z0-9_-]+(?:\\?\.[A-Za-z0-9_-]+)*$`)
	legalTopicName = lazy.MustCompile(`^[A-Za-z0-9._-]+$`)
)

// exampleName turns a simple pattern into a name that it probably matches.
var exampleName = strings.NewReplacer(
	`\.`, ".", "[.]", ".", `\-`, "-", ".*", "example", ".+", "example", `\d+`, "1", "[0-9]+", "1", "^", "", "$", "")

// alternativesOf splits a list of patterns at commas and at |, which MirrorMaker 2 treats alike.
func alternativesOf(list string) []string { return mm2.SplitList(strings.ReplaceAll(list, "|", ",")) }

// includedNames returns the literal names in a filter's include list, and false if the list contains patterns.
func includedNames(filter *mm2.Filter) (names []string, isPlain bool) {
	for _, pattern := range filter.IncludePatterns() {
		for part := range strings.SplitSeq(pattern, "|") {
			if !literalName.MatchString(part) {
				return nil, false
			}
			names = append(names, strings.ReplaceAll(part, `\`, ""))
		}
	}
	return names, true
}
