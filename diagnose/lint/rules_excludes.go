package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// defaultExclude is one pattern of the default groups.exclude.
type defaultExclude struct {
	prefix      string
	examples    []string
	description string
	isRare      bool // few clusters have such groups
}

func (d defaultExclude) pattern() string { return d.prefix + ".*" }

// sinkGroupPrefix begins the name of the consumer group that Connect gives to a sink connector.
const sinkGroupPrefix = "connect-"

var defaultExcludes = []defaultExclude{
	{
		prefix:      "console-consumer-",
		examples:    []string{"console-consumer-12345", "console-consumer-77"},
		description: "console-consumer-… groups of console consumers",
	},
	{
		prefix:      sinkGroupPrefix,
		examples:    []string{"connect-sink", "connect-orders-sink"},
		description: "connect-… groups of sink connectors",
	},
	{
		prefix:      "__",
		examples:    []string{"__canary", "__internal-group"},
		description: "groups that begin with __",
		isRare:      true,
	},
}

// findLostDefaultExcludes reports groups that are synced because a custom groups.exclude replaces the default. Topics need
// no such rule: __* topics and MirrorMaker 2's internal topics are never replicated.
func findLostDefaultExcludes(f *flow) problems {
	filter := f.groupFilter()
	if !f.HasComponent(conf.CheckpointConnector) || filter.exclude.IsDefault() || !filter.isKnown() {
		return nil
	}
	p := lostDefaultExcludes{exclude: filter.exclude}
	for _, d := range defaultExcludes {
		isExpected := slices.ContainsFunc(f.setup.files.opts.Expect.Groups, func(group string) bool { return strings.HasPrefix(group, d.prefix) })
		isIncludedByName := !d.isRare && strings.Contains(filter.include.Value, d.prefix)
		isStillFiltered := slices.ContainsFunc(d.examples, func(group string) bool { return !filter.Decide(group).Passes() })
		if !isExpected && !isIncludedByName && !isStillFiltered {
			p.lost = append(p.lost, d)
		}
		p.isDeliberate = p.isDeliberate || !d.isRare && isFullyExcluded(d.pattern(), filter.ExcludePatterns())
	}
	if len(p.lost) == 0 {
		return nil
	}
	return problems{p}
}

type lostDefaultExcludes struct {
	exclude setting
	lost    []defaultExclude
	// isDeliberate is true if the list repeats a part of the default, so that its author chose to drop the rest. Sink
	// connectors can fail over only in this way.
	isDeliberate bool
}

func (p lostDefaultExcludes) describe() draft {
	severity, descriptions := finding.Info, []string{}
	for _, d := range p.lost {
		descriptions = append(descriptions, d.description)
		if !d.isRare && !p.isDeliberate {
			severity = finding.Warning
		}
	}
	return draft{
		slug:             slugs.DefaultExcludeLost,
		severity:         severity,
		harmsOnlyOffsets: true,
		at:               p.exclude.location(),
		flow:             p.exclude.flow.Name(),
		cause: fmt.Sprintf("This list replaces the default (%s) instead of extending it, so %s are now synced too.",
			mm2.DefaultGroupsExclude, strings.Join(descriptions, ", ")),
		consequence: "Unrelated groups appear on the target, and their offsets are committed there.",
		fixes:       p.fixes(),
	}
}

// fixes restores only the lost patterns. The others may match groups that the user has asked for by name.
func (p lostDefaultExcludes) fixes() []remedy {
	var missing []string
	for _, d := range p.lost {
		missing = append(missing, d.pattern())
	}
	if p.isDeliberate {
		return p.exclude.flow.setup.textOnlyFix("Keep the list if these groups have to fail over; otherwise add %s "+
			"to it.", strings.Join(missing, ", "))
	}
	own := slices.DeleteFunc(mm2.SplitList(p.exclude.Value), func(pattern string) bool { return pattern == "" })
	fixes := p.exclude.changeFix(strings.Join(slices.Concat(missing, own), ", "))
	if sinks := sinkGroupPrefix + ".*"; slices.Contains(missing, sinks) {
		fixes[0].text = "If sink connectors have to fail over, omit " + sinks + " from this list. " + fixes[0].text
	}
	return fixes
}

// findAllGroupsExcluded reports a flow that enables group offset sync, but whose groups.exclude matches every group. It
// reports nothing if another flow lets groups through, because excluding all groups is then a way to sync offsets in
// only some flows.
func findAllGroupsExcluded(f *flow) problems {
	if !f.groupOffsetSync().isOn() || !f.excludesAllGroups() {
		return nil
	}
	passesGroups := func(other *flow) bool { return other.runs() && !other.excludesAllGroups() }
	if slices.ContainsFunc(slices.Concat(f.setup.flows, f.reverseFlows()), passesGroups) {
		return nil
	}
	return problems{allGroupsExcluded{f.groupFilter().exclude}}
}

func (f *flow) excludesAllGroups() bool { return f.groupFilter().excludesAll() }

func (n nameFilter) excludesAll() bool {
	return n.isCompiled() && slices.ContainsFunc(n.ExcludePatterns(), func(pattern string) bool {
		return slices.Contains([]string{".*", ".+"}, strings.Trim(pattern, "^$()"))
	})
}

type allGroupsExcluded struct{ exclude setting }

func (p allGroupsExcluded) describe() draft {
	return draft{
		slug:     slugs.GroupFilteredOut,
		severity: finding.Warning,
		at:       p.exclude.location(),
		flow:     p.exclude.flow.Name(),
		cause: "Group offset sync is enabled, but this list excludes every group. An excluded group is not " +
			"synced, even if the groups setting names it.",
		consequence: "No group offsets are replicated.",
		fixes:       p.exclude.changeFix(mm2.DefaultGroupsExclude),
	}
}

// findCancelledIncludes reports names and patterns in an include list that the exclude list cancels.
func findCancelledIncludes(f *flow) (found problems) {
	for _, filter := range []nameFilter{f.groupFilter(), f.topicFilter(conf.SourceConnector)} {
		if filter.hasExplicitIncludeList() {
			found = slices.Concat(found, findCancelledPattern(filter), findCancelledName(filter))
		}
	}
	if filter := f.topicFilter(conf.CheckpointConnector); filter.hasExplicitIncludeList() {
		found = append(found, findCancelledName(filter)...)
	}
	return found
}

// hasExplicitIncludeList reports whether the filter's connector exists and has a known include list of its own.
func (n nameFilter) hasExplicitIncludeList() bool {
	return n.include.flow.HasComponent(n.include.component) && !n.include.IsDefault() && n.isKnown()
}

func findCancelledPattern(filter nameFilter) problems {
	for _, pattern := range filter.IncludePatterns() {
		isSimplePattern := !literalName.MatchString(pattern) && !strings.ContainsAny(pattern, "()|")
		isCancelled := isSimplePattern && pattern != ".*" && isFullyExcluded(pattern, filter.ExcludePatterns())
		if isCancelled && !filter.preventsLoop(pattern) {
			return problems{cancelledPattern{filter, pattern}}
		}
	}
	return nil
}

func findCancelledName(filter nameFilter) problems {
	f := filter.include.flow
	for _, pattern := range alternativesOf(filter.include.Value) {
		if !literalName.MatchString(pattern) {
			continue
		}
		name := strings.ReplaceAll(pattern, `\`, "")
		if filter.kind == topicNames && (f.isAlwaysInternal(name) || f.isInternalIn(name, f.setup.version)) {
			continue // findListedInternalTopics reports it
		}
		if decision := filter.Decide(name); decision.Verdict == mm2.Excluded && !filter.preventsLoop(pattern) {
			return problems{cancelledName{filter, name, decision}}
		}
	}
	return nil
}

// preventsLoop reports whether the opposite flow replicates topics that match the pattern under the same name. Their
// exclusion is then deliberate, as during a failback: MirrorMaker 2 recognizes replicated topics only by their prefix.
func (n nameFilter) preventsLoop(pattern string) bool {
	if n.kind != topicNames {
		return false
	}
	var listed nameFilter
	listed.Filter, listed.err = mm2.NewFilter(pattern, "", false)
	return slices.ContainsFunc(n.include.flow.reverseFlows(), func(reverse *flow) bool {
		back := reverse.topicFilter(conf.SourceConnector)
		return reverse.runs() && reverse.keepsTopicNames() && back.isKnown() && mayOverlap(listed, back)
	})
}

// removeExclusionFix advises to stop excluding the given names. Unless the flow prefixes topic names, it first warns of
// a loop, because an opposite flow may be defined in a file that was not provided.
func (n nameFilter) removeExclusionFix(names string) []remedy {
	f := n.include.flow
	if n.kind != topicNames || f.Policy().PrefixesNames() {
		return f.setup.textOnlyFix("Set %s to a list that does not match %s.", n.exclude.writtenKey(), names)
	}
	return f.setup.textOnlyFix("Keep the exclusion if any flow replicates %s from %s to %s under the same name, as "+
		"during a failback: removing it would start an endless replication loop. Otherwise set %s to a list that does "+
		"not match %[1]s.", names, f.Target, f.Source, n.exclude.writtenKey())
}

type cancelledPattern struct {
	filter  nameFilter
	pattern string
}

func (p cancelledPattern) describe() draft {
	f, exclude, pattern := p.filter.include.flow, p.filter.exclude, printable(p.pattern)
	by := exclude.key + " = " + printable(exclude.Value)
	if exclude.IsDefault() {
		by = "the default " + exclude.key
	}
	return draft{
		slug:        p.filter.kind.filteredOutSlug(),
		severity:    finding.Warning,
		at:          p.filter.include.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The pattern %s matches only %ss that %s excludes, and exclusions take precedence.", pattern, p.filter.kind, by),
		consequence: "Their offsets are not replicated to the target.",
		fixes:       p.filter.removeExclusionFix("the names selected by " + pattern),
	}
}

type cancelledName struct {
	filter   nameFilter
	name     string
	decision mm2.FilterDecision
}

func (p cancelledName) describe() draft {
	f, exclude := p.filter.include.flow, p.filter.exclude
	by := exclude.key + " = " + printable(exclude.Value)
	if p.decision.Default {
		by = "the default " + exclude.key + " (" + printable(p.decision.Pattern) + ")"
	}
	return draft{
		slug:        p.filter.kind.filteredOutSlug(),
		severity:    finding.Warning,
		at:          p.filter.include.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The %s %s is listed by name, but %s excludes it, and exclusions take precedence.", p.filter.kind, p.name, by),
		consequence: "Its offsets are not replicated to the target.",
		fixes:       p.filter.removeExclusionFix(p.name),
	}
}
