package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// defaultExcludedGroups holds example group names for each pattern of the default groups.exclude.
var defaultExcludedGroups = []struct {
	prefix string
	names  []string
	what   string
}{
	{"console-consumer-", []string{"console-consumer-12345", "console-consumer-77"},
		"console-consumer-… groups of console consumers"},
	{"connect-", []string{"connect-sink", "connect-orders-sink"}, "connect-… groups of sink connectors"},
	{"__", []string{"__canary", "__internal-group"}, "groups that begin with __"},
}

// checkLostDefaultExcludes reports groups that are no longer excluded because a custom groups.exclude replaces the default. Topics need no such check:
// __* topics and MirrorMaker 2's internal topics are never replicated.
func (l *linter) checkLostDefaultExcludes(f *flow) {
	if !f.runs() || !f.HasComponent(conf.CheckpointConnector) {
		return
	}
	lists := f.GroupFilterSettings()
	if lists.Exclude.IsDefault() || !l.isValid(lists.Exclude) || !l.isValid(lists.Include) {
		return
	}
	filter, err := l.groupFilter(f)
	if err != nil || filter == nil {
		return
	}
	var gone []string
	sev := finding.Info
	for _, s := range defaultExcludedGroups {
		isExpected := slices.ContainsFunc(l.opts.Expect.Groups, func(group string) bool { return strings.HasPrefix(group, s.prefix) })
		if isExpected || strings.Contains(lists.Include.Value, s.prefix) && s.prefix != "__" {
			continue // the user wants these groups replicated: the groups setting or the `expect` section names them
		}
		if slices.ContainsFunc(s.names, func(n string) bool { return !filter.Decide(n).Passes() }) {
			continue
		}
		gone = append(gone, s.what)
		if s.prefix != "__" {
			sev = finding.Warning
		}
	}
	if len(gone) == 0 {
		return
	}
	at := f.locate(conf.CheckpointConnector, lists.Exclude, "groups.exclude")
	own := mm2.SplitList(lists.Exclude.Value)
	all := slices.DeleteFunc(mm2.SplitList(mm2.DefaultGroupsExclude), func(p string) bool { return slices.Contains(own, p) })
	whole := strings.Join(append(all, slices.DeleteFunc(own, func(p string) bool { return p == "" })...), ", ")
	l.add(draft{slug: slugs.DefaultExcludeLost, severity: sev, at: at, flow: f.Name(),
		cause:       fmt.Sprintf("This list replaces the default (%s) instead of extending it, so %s are now synced too.", mm2.DefaultGroupsExclude, strings.Join(gone, ", ")),
		consequence: "Unrelated groups appear on the target, and their offsets are committed there.", fixes: f.setup.changeValueFix(at, whole)})
}

type compiledFilter struct {
	filter *mm2.Filter
	err    error
}

type filterKey struct {
	f      *flow
	r      conf.Component
	groups bool
}

func (l *linter) groupFilter(f *flow) (*mm2.Filter, error) {
	return l.cachedFilter(filterKey{f, conf.CheckpointConnector, true}, func() (*mm2.Filter, error) { return f.GroupFilter() })
}

// topicFilter returns a connector's topic filter, compiling it on first use. In dedicated mode both connectors share one.
func (l *linter) topicFilter(f *flow, component conf.Component) (*mm2.Filter, error) {
	if f.setup.mode == mm2.ModeDedicated {
		component = conf.SourceConnector
	}
	return l.cachedFilter(filterKey{f, component, false}, func() (*mm2.Filter, error) { return f.TopicFilter(component) })
}

func (l *linter) cachedFilter(k filterKey, compile func() (*mm2.Filter, error)) (*mm2.Filter, error) {
	c, ok := l.filters[k]
	if !ok {
		c.filter, c.err = compile()
		l.filters[k] = c
	}
	return c.filter, c.err
}

var literalName = lazy.MustCompile(`^[A-Za-z0-9_-]+(?:\\?\.[A-Za-z0-9_-]+)*$`)

var topicName = lazy.MustCompile(`^[A-Za-z0-9._-]+$`)

// lastWithWideInternalNames is a release that still treats every name ending in ".internal" or "-internal" as internal (KIP-1074, 4.0.0).
var lastWithWideInternalNames = mm2.V(3, 9, 1)

func (f *flow) isInternalTopic(topic string, v mm2.Version) bool {
	yes, known := f.Policy().IsInternal(topic, v)
	return yes && known
}

// isKafkasOwnTopic reports whether a topic is internal in every release. Not even a custom policy is meant to replicate such a topic.
func (f *flow) isKafkasOwnTopic(topic string) bool {
	yes, _ := f.Policy().IsInternal(topic, mm2.Version{})
	return yes
}

// checkListedInternalTopics reports topics that the topics setting names, but that the replication policy treats as internal. The policy is
// asked after the filters, so no topics.exclude lets them through.
func (l *linter) checkListedInternalTopics(f *flow) {
	include := f.TopicFilterSettings(conf.SourceConnector).Include
	if !f.runs() || !l.isValid(include) {
		return
	}
	var never, upTo39 []string
	for _, pattern := range mm2.SplitList(strings.ReplaceAll(include.Value, "|", ",")) {
		topic := exampleName.Replace(pattern)
		switch {
		case strings.ContainsAny(pattern, "*+") || !topicName.MatchString(topic):
		case f.isKafkasOwnTopic(topic):
			never = append(never, topic)
		case f.isInternalTopic(topic, cmp.Or(f.setup.version, lastWithWideInternalNames)):
			upTo39 = append(upTo39, topic)
		}
	}
	report := draft{slug: slugs.GroupTopicFilteredOut, severity: finding.Warning, at: f.locate(conf.SourceConnector, include, "topics"), flow: f.Name()}
	switch {
	case len(upTo39) > 0:
		report.cause = fmt.Sprintf("The list names %s, but up to 3.9 MirrorMaker 2 treats a topic whose name ends in \"internal\" as its own "+
			"and never replicates it, regardless of the filters (KIP-1074).", printable(strings.Join(upTo39, ", ")))
		report.consequence = "With such a version, neither its records nor its offsets reach " + f.Target + "."
		report.fixes = f.setup.textOnlyFix("Run MirrorMaker 2 4.0 or later, with a topics.exclude that does not match the topic, or use another topic name.")
	case len(never) > 0:
		names := printable(strings.Join(never, ", "))
		report.cause = fmt.Sprintf("The list names %s, but MirrorMaker 2 never replicates internal topics, regardless of the filters. "+
			"Group offsets are replicated through checkpoints.", names)
		report.fixes = f.setup.textOnlyFix("Remove %s from the list.", names)
	default:
		return
	}
	l.add(report)
}

// checkAllGroupsExcluded reports group offset sync that no group can reach. With several flows, that is a way to sync in only some of them.
func (l *linter) checkAllGroupsExcluded(f *flow) {
	sync, _, known := l.boolValue(f, conf.CheckpointConnector, keySyncGroupOffsets)
	if !f.runs() || !known || !sync || !l.excludesAllGroups(f) {
		return
	}
	if slices.ContainsFunc(slices.Concat(f.setup.flows, l.reverseFlows(f)), func(o *flow) bool { return o.runs() && !l.excludesAllGroups(o) }) {
		return
	}
	at := f.locate(conf.CheckpointConnector, f.GroupFilterSettings().Exclude, "groups.exclude")
	l.add(draft{slug: slugs.GroupFilteredOut, severity: finding.Warning, at: at, flow: f.Name(),
		cause:       "Group offset sync is enabled, but this list excludes every group, and exclusions take precedence.",
		consequence: "No group offsets are replicated.", fixes: f.setup.changeValueFix(at, mm2.DefaultGroupsExclude)})
}

func (l *linter) excludesAllGroups(f *flow) bool {
	filter, err := l.groupFilter(f)
	return err == nil && filter != nil && slices.ContainsFunc(filter.ExcludePatterns(), func(pattern string) bool {
		return slices.Contains([]string{".*", ".+"}, strings.Trim(pattern, "^$()"))
	})
}

// checkIncludesNotExcluded reports names and patterns in an include list that the exclude list cancels.
func (l *linter) checkIncludesNotExcluded(f *flow) {
	if !f.runs() {
		return
	}
	if lists := f.GroupFilterSettings(); f.HasComponent(conf.CheckpointConnector) && !lists.Include.IsDefault() {
		if filter, err := l.groupFilter(f); err == nil && filter != nil {
			l.checkExcludedPatterns(f, conf.CheckpointConnector, filter, lists, slugs.GroupFilteredOut, "group", "groups.exclude")
		}
	}
	if lists := f.TopicFilterSettings(conf.SourceConnector); f.HasComponent(conf.SourceConnector) && !lists.Include.IsDefault() {
		if filter, err := l.topicFilter(f, conf.SourceConnector); err == nil && filter != nil {
			l.checkExcludedPatterns(f, conf.SourceConnector, filter, lists, slugs.GroupTopicFilteredOut, "topic", "topics.exclude")
		}
	}
	if lists := f.GroupFilterSettings(); f.HasComponent(conf.CheckpointConnector) && hasLiteralName(lists.Include.Value) {
		if filter, err := l.groupFilter(f); err == nil && filter != nil {
			l.checkExcludedNames(f, conf.CheckpointConnector, filter, lists, slugs.GroupFilteredOut, "group", "groups.exclude")
		}
	}
	for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
		if lists := f.TopicFilterSettings(component); f.HasComponent(component) && hasLiteralName(lists.Include.Value) {
			if filter, err := l.topicFilter(f, component); err == nil && filter != nil {
				l.checkExcludedNames(f, component, filter, lists, slugs.GroupTopicFilteredOut, "topic", "topics.exclude")
			}
		}
	}
}

func (l *linter) checkExcludedPatterns(f *flow, component conf.Component, filter *mm2.Filter, lists conf.FilterSettings, slug finding.Slug, what, key string) {
	if !l.isValid(lists.Include) || !l.isValid(lists.Exclude) {
		return
	}
	for _, p := range filter.IncludePatterns() {
		if literalName.MatchString(p) || strings.ContainsAny(p, "()|") || p == ".*" ||
			!isFullyExcluded(p, literalPrefix(p), filter.ExcludePatterns()) {
			continue
		}
		by := key + " = " + printable(lists.Exclude.Value)
		if lists.Exclude.IsDefault() {
			by = "the default " + key
		}
		at := f.locate(component, lists.Include, what+"s")
		l.add(draft{slug: slug, severity: finding.Warning, at: at, flow: f.Name(),
			cause: fmt.Sprintf("The pattern %s matches only %ss that %s excludes, and exclusions take precedence.",
				printable(p), what, by), consequence: "Their offsets are not replicated to the target.",
			fixes: f.setup.textOnlyFix("Set %s to a list that does not match the names selected by %s.", key, printable(p))})
		return
	}
}

func hasLiteralName(list string) bool {
	return slices.ContainsFunc(mm2.SplitList(strings.ReplaceAll(list, "|", ",")), literalName.MatchString)
}

func (l *linter) checkExcludedNames(f *flow, component conf.Component, filter *mm2.Filter, lists conf.FilterSettings, slug finding.Slug, what, key string) {
	if !l.isValid(lists.Include) || !l.isValid(lists.Exclude) {
		return
	}
	for _, p := range mm2.SplitList(strings.ReplaceAll(lists.Include.Value, "|", ",")) {
		if !literalName.MatchString(p) {
			continue
		}
		n := strings.ReplaceAll(p, `\`, "")
		d := filter.Decide(n)
		if d.Verdict != mm2.Excluded || what == "topic" && (f.isKafkasOwnTopic(n) || f.isInternalTopic(n, f.setup.version)) {
			continue
		}
		by := key + " = " + printable(lists.Exclude.Value)
		if d.Default {
			by = "the default " + key + " (" + printable(d.Pattern) + ")"
		}
		at := f.locate(component, lists.Include, what+"s")
		l.add(draft{slug: slug, severity: finding.Warning, at: at, flow: f.Name(),
			cause: fmt.Sprintf("The %s %s is listed by name, but %s excludes it, and exclusions take precedence.", what,
				n, by), consequence: "Its offsets are not replicated to the target.",
			fixes: f.setup.textOnlyFix("Set %s to a list that does not match %s.", key, n)})
		return
	}
}

// filtersOverlap reports whether two topic or group filters may accept the same name. It returns false only if they clearly cannot: one
// lists plain names that the other rejects, or their patterns start differently, as "orders.*" and "audit.*" do.
func filtersOverlap(a, b *mm2.Filter) bool {
	if a == nil || b == nil {
		return true
	}
	for _, x := range [][2]*mm2.Filter{{a, b}, {b, a}} {
		if names, all := includedNames(x[0]); all {
			return slices.ContainsFunc(names, func(n string) bool {
				return x[0].Decide(n).Passes() && (x[1].Decide(n).Passes() || x[1].Decide(n).Verdict == mm2.Unknown)
			})
		}
	}
	for _, p := range includePrefixes(a, b.ExcludePatterns()) {
		for _, q := range includePrefixes(b, a.ExcludePatterns()) {
			if strings.HasPrefix(p, q) || strings.HasPrefix(q, p) {
				return true
			}
		}
	}
	return false
}

// includedNames returns the literal names in a filter's include list, and false if the list contains patterns.
func includedNames(f *mm2.Filter) ([]string, bool) {
	var out []string
	for _, p := range f.IncludePatterns() {
		for part := range strings.SplitSeq(p, "|") {
			if !literalName.MatchString(part) {
				return nil, false
			}
			out = append(out, strings.ReplaceAll(part, `\`, ""))
		}
	}
	return out, true
}

// includePrefixes returns the literal prefix of each include pattern, such as "orders" for "orders.*". It skips fully excluded patterns.
func includePrefixes(f *mm2.Filter, excluded []string) []string {
	var out []string
	for _, p := range f.IncludePatterns() {
		if slices.Contains(excluded, p) {
			continue
		}
		if strings.ContainsAny(p, "()") && strings.Contains(p, "|") {
			return []string{""}
		}
		for part := range strings.SplitSeq(p, "|") {
			if begin := literalPrefix(part); !isFullyExcluded(part, begin, excluded) {
				out = append(out, begin)
			}
		}
	}
	return out
}

func literalPrefix(part string) string {
	part = strings.TrimPrefix(part, "^")
	n := 0
	for n < len(part) && (part[n] == '-' || part[n] == '_' || part[n] >= '0' && part[n] <= '9' ||
		part[n]|0x20 >= 'a' && part[n]|0x20 <= 'z') {
		n++
	}
	if n < len(part) && n > 0 && strings.IndexByte("*?{", part[n]) >= 0 {
		n--
	}
	return part[:n]
}

// isFullyExcluded reports whether an exclude pattern cancels the include pattern `part`, whose literal prefix is `begin`. It recognizes
// only two cases: an identical pattern, and a prefix followed by ".*". For example, excluding "ord.*" cancels "orders-[0-9]+".
func isFullyExcluded(part, begin string, excluded []string) bool {
	for _, e := range excluded {
		if stem, open := strings.CutSuffix(e, ".*"); e == part ||
			open && stem == literalPrefix(stem) && strings.HasPrefix(begin, stem) {
			return true
		}
	}
	return false
}
