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
// names that the other rejects, or if their patterns start differently, as "orders.*" and "audit.*" do.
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
	return mayStartAlike(includePrefixes(a.Filter, b.ExcludePatterns()), includePrefixes(b.Filter, a.ExcludePatterns()))
}

// mayStartAlike reports whether some name can begin with a prefix from each list.
func mayStartAlike(a, b []string) bool {
	for _, p := range a {
		for _, q := range b {
			if strings.HasPrefix(p, q) || strings.HasPrefix(q, p) {
				return true
			}
		}
	}
	return false
}

// topicPrefixes returns prefixes of which each topic that the flow replicates has one.
func (f *flow) topicPrefixes() []string {
	if filter := f.topicFilter(conf.SourceConnector); filter.isCompiled() {
		return includePrefixes(filter.Filter, nil)
	}
	return []string{""}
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

// includePrefixes returns the literal prefix of each include pattern, such as "orders" for "orders.*". It skips fully
// excluded patterns.
func includePrefixes(filter *mm2.Filter, excluded []string) (prefixes []string) {
	for _, pattern := range filter.IncludePatterns() {
		if slices.Contains(excluded, pattern) {
			continue
		}
		if strings.ContainsAny(pattern, "()") && strings.Contains(pattern, "|") {
			return []string{""} // alternatives inside a group cannot be split at |
		}
		for part := range strings.SplitSeq(pattern, "|") {
			if !isFullyExcluded(part, excluded) {
				prefixes = append(prefixes, literalPrefix(part))
			}
		}
	}
	return prefixes
}

// literalPrefix returns the text with which every match of the pattern begins.
func literalPrefix(pattern string) string {
	const literalChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	pattern = strings.TrimPrefix(pattern, "^")
	rest := strings.TrimLeft(pattern, literalChars)
	for strings.HasPrefix(rest, `\.`) {
		rest = strings.TrimLeft(rest[len(`\.`):], literalChars)
	}
	prefix := unescapeDots(pattern[:len(pattern)-len(rest)])
	if prefix != "" && hasAnyPrefix(rest, "*", "?", "{") {
		return prefix[:len(prefix)-1] // the quantifier makes the last character optional
	}
	return prefix
}

func unescapeDots(pattern string) string { return strings.ReplaceAll(pattern, `\.`, ".") }

// isFullyExcluded reports whether an exclude pattern cancels an include pattern. It recognizes only an identical pattern,
// and a prefix followed by ".*". For example, excluding "ord.*" cancels "orders-[0-9]+".
func isFullyExcluded(pattern string, excluded []string) bool {
	return slices.ContainsFunc(excluded, func(exclude string) bool {
		stem, isOpen := strings.CutSuffix(exclude, ".*")
		isPrefixPattern := isOpen && unescapeDots(stem) == literalPrefix(stem)
		return exclude == pattern || isPrefixPattern && strings.HasPrefix(literalPrefix(pattern), literalPrefix(stem))
	})
}
