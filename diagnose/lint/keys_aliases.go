package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// reservedPrefixes are prefixes of settings that must not be taken for a cluster alias.
var reservedPrefixes = []string{
	"consumer.", "producer.", "admin.", "source.consumer.", "source.producer.", "source.admin.", "target.",
	sourceSide, "transforms.", "predicates.",
}

// cutLikelyAlias splits a key that looks like a cluster alias followed by a cluster's setting.
func cutLikelyAlias(key string) (alias, rest string, ok bool) {
	if hasAnyPrefix(key, reservedPrefixes...) && !strings.HasSuffix(key, "bootstrap.servers") {
		return "", "", false
	}
	for i := 1; i < len(key); i++ {
		if key[i] == '.' && isLikelyClusterKey(key[:i], key[i+1:]) {
			return key[:i], key[i+1:], true
		}
	}
	return "", "", false
}

func isLikelyClusterKey(alias, key string) bool {
	k, isKnown := conf.LookupKafkaKey(key)
	switch {
	case !isKnown || !strings.Contains(key, "."):
		return false
	case key == "bootstrap.servers":
		return alias != "source.cluster" && alias != "target.cluster"
	}
	return conf.IsClusterConnectionKey(key, mm2.Version{}) || k.ReadBy == conf.ForWorker && key != "offset.storage.topic"
}

// unknownAlias is a cluster's setting whose alias is not listed in "clusters". connect-mirror-maker ignores it.
type unknownAlias struct {
	setup  *setup
	at     location
	alias  string
	listed []string
	meant  string // the key without the words before a listed alias; empty if it has no such words
}

// withoutWordsBeforeAlias returns a.bootstrap.servers for a key such as cluster.a.bootstrap.servers, if a is a listed
// alias. It returns "" for other keys, and if the file sets the shorter key too.
func (s *setup) withoutWordsBeforeAlias(key string) string {
	alias, rest, ok := cutLikelyAlias(key)
	isListed := func(name string) bool { return s.cluster(name).Alias != "" }
	for ok && !isListed(alias) {
		_, alias, ok = strings.Cut(alias, ".")
	}
	if _, isSet := s.props.Lookup(alias + "." + rest); !ok || isSet {
		return ""
	}
	return alias + "." + rest
}

func (p unknownAlias) describe() draft {
	slug, fixes := slugs.UnknownAliasInFlow, p.setup.textOnlyFix("Use %s as the alias, or add %s to clusters.", strings.Join(p.listed, " or "), p.alias)
	if p.meant != "" {
		slug, fixes = slugs.WrongPrefix, p.setup.renameFix(p.at, p.meant)
	} else if key := p.keyInListedCase(); key != "" {
		fixes = p.setup.plainFix(newName(p.at, key), "Use %s instead of %s.", printable(key), printable(p.at.key))
	}
	if listing := p.setup.listAliasesFix(p.alias); listing != nil && p.meant == "" {
		fixes = listing
	}
	return draft{
		slug:     slug,
		severity: finding.Warning,
		at:       p.at,
		cause: fmt.Sprintf("%q is not listed in clusters (%s), so the line is ignored%s.",
			p.alias, strings.Join(p.listed, ", "), aliasHint(p.alias, p.listed)),
		consequence: "The setting has no effect.",
		fixes:       fixes,
	}
}

// keyInListedCase returns b.bootstrap.servers for B.bootstrap.servers if b is listed, and otherwise "".
func (p unknownAlias) keyInListedCase() string {
	for _, alias := range p.listed {
		if strings.EqualFold(alias, p.alias) {
			return alias + strings.TrimPrefix(p.at.key, p.alias)
		}
	}
	return ""
}

func aliasHint(alias string, listed []string) string {
	for _, other := range listed {
		if strings.EqualFold(alias, other) && alias != other {
			return "; aliases are case-sensitive: " + other + " is not " + alias
		}
	}
	if similar := suggestName(alias, listed); similar != "" {
		return "; you may have meant " + similar
	}
	return ""
}

// unknownFlow is a flow's setting whose prefix does not name two different listed clusters.
type unknownFlow struct {
	setup            *setup
	at               location
	source, target   string
	listed, unlisted []string
	// likelyFlow is the only enabled flow, if there is one. key is the setting after the prefix.
	likelyFlow, key string
	isUnknownKey    bool
	isTaken         bool // likelyFlow has its own line for key, which a renamed line would replace
	value           string
}

func newUnknownFlow(s *setup, e confdoc.PropertyEntry, aliases []string) unknownFlow {
	source, rest, _ := strings.Cut(e.Key, "->")
	target, key, hasKey := strings.Cut(rest, ".")
	p := unknownFlow{setup: s, at: s.entryLocation(e), source: source, target: target, listed: aliases, key: key, value: e.Value}
	if !slices.Contains(aliases, source) {
		p.unlisted = append(p.unlisted, source)
	}
	if longestAliasPrefix(rest, aliases) == "" {
		p.unlisted = append(p.unlisted, target)
	}
	if name := s.soleEnabledFlowName(); name != "" && hasKey {
		p.likelyFlow = name
		_, p.isTaken = s.props.Lookup(name + "." + key)
		p.isUnknownKey = classifyConnectorKey(key, s.contextFor(e, name)).slug() == slugs.UnknownKey
	}
	return p
}

func (p unknownFlow) describe() draft {
	d := draft{
		slug:        slugs.UnknownAliasInFlow,
		severity:    finding.Warning,
		at:          p.at,
		cause:       fmt.Sprintf("%s and %[1]s are the same cluster; a flow needs two.", p.source),
		consequence: "The setting has no effect.",
		fixes:       p.setup.textOnlyFix("Name two different clusters in the prefix, or remove the line."),
	}
	if p.setup.disablesIdleFlow(p.at.key, p.key, p.value) {
		d.severity = finding.Info
	} else if strings.HasSuffix(p.at.key, ".enabled") {
		d.severity = finding.Error
	}
	if len(p.unlisted) > 0 {
		d.cause = fmt.Sprintf("The clusters setting lists %s but not %s, so the line is ignored%s.",
			strings.Join(p.listed, ", "), strings.Join(p.unlisted, " and "), aliasHint(p.unlisted[0], p.listed))
	}
	switch listing, respelt := p.setup.listAliasesFix(p.unlisted...), p.respeltKey(); {
	case p.isUnknownKey:
		d.fixes = p.setup.fixBy(removal(p.at), "Remove the line: %s is not a flow setting.", printable(p.key))
	case listing != nil:
		d.fixes = listing
	case respelt != "":
		d.fixes = p.setup.fixBy(newName(p.at, respelt), "If you meant %s, use %s.", strings.TrimSuffix(respelt, "."+p.key), respelt)
		d.fixes[0].isGuess = true
	case p.likelyFlow != "" && !p.isTaken:
		d.fixes = p.setup.fixBy(newName(p.at, p.likelyFlow+"."+p.key), "If you meant %s, use %[1]s.%s.", p.likelyFlow, p.key)
		d.fixes[0].isGuess = true
	case p.flowInListedAliases() != "":
		name := p.flowInListedAliases()
		d.fixes = p.setup.fixBy(newName(p.at, name+"."+p.key), "If you meant %s, use %[1]s.%s. The direction is a guess.", name, p.key)
		d.fixes[0].isGuess = true
	case len(p.unlisted) > 0:
		d.fixes = p.setup.textOnlyFix("Add %s to clusters, with its bootstrap.servers, or remove the line.", strings.Join(p.unlisted, " and "))
	}
	return d
}

// flowInListedAliases guesses the flow in a file that lists two clusters, and calls them by two other names in all its flow
// prefixes, as after copying an example. It returns "" for other files.
func (p unknownFlow) flowInListedAliases() string {
	if len(p.listed) != 2 || len(p.unlisted) != 2 || p.source == p.target || p.key == "" {
		return ""
	}
	written, guess := p.setup.aliasesInFlowPrefixes(), p.setup.guessedFlow()
	switch {
	case len(written) != 2 || guess == nil:
		return ""
	case p.source == written[0]:
		return guess.Name()
	}
	return guess.Target + "->" + guess.Source
}

// respeltKey returns the key with the listed aliases that its own resemble, or "" if there are none or that key is set.
func (p unknownFlow) respeltKey() string {
	source, target := listedLike(p.source, p.listed), listedLike(p.target, p.listed)
	key := source + "->" + target + "." + p.key
	if _, isSet := p.setup.props.Lookup(key); source == "" || target == "" || source == target || p.key == "" || isSet {
		return ""
	}
	return key
}

// meantAlias returns the cluster that an alias in a key likely stands for, or "" if that is unknown. An alias with an address of
// its own is another cluster, even if it resembles a listed one.
func (s *setup) meantAlias(alias string, listed []string) string {
	similar := listedLike(alias, listed)
	if _, hasAddress := s.props.Lookup(alias + ".bootstrap.servers"); hasAddress && !strings.EqualFold(alias, similar) {
		return alias
	}
	return similar
}

func (s *setup) listedAliases() (aliases []string) {
	if s.Deployment != nil {
		for _, c := range s.Clusters {
			aliases = append(aliases, c.Alias)
		}
	}
	return aliases
}

func listedLike(alias string, listed []string) string {
	if slices.Contains(listed, alias) {
		return alias
	}
	if i := slices.IndexFunc(listed, func(other string) bool { return strings.EqualFold(alias, other) }); i >= 0 {
		return listed[i]
	}
	return suggestName(alias, listed)
}

// listAliasesFix returns the advice to correct "clusters", if the file gives each of the unlisted aliases an address and
// a flow. It returns nil otherwise. The new list is the same for all such lines, and drops an alias that no line uses.
func (s *setup) listAliasesFix(unlisted ...string) []remedy {
	entry, isListed := s.props.Lookup("clusters")
	if !isListed || s.clustersInferred || len(unlisted) == 0 {
		return nil
	}
	inFlows := s.aliasesInFlowPrefixes()
	isUnused := func(alias string) bool {
		return !slices.Contains(inFlows, alias) && len(s.props.EntriesWithPrefix(alias+".")) == 0
	}
	aliases := slices.DeleteFunc(mm2.SplitList(entry.Value), isUnused)
	for _, alias := range aliasesWithBootstrap(s.props) {
		if slices.Contains(inFlows, alias) && !slices.Contains(aliases, alias) {
			aliases = append(aliases, alias)
		}
	}
	if slices.ContainsFunc(unlisted, func(alias string) bool { return !slices.Contains(aliases, alias) }) {
		return nil
	}
	fix := s.changeValueFix(s.entryLocation(entry), strings.Join(aliases, ", "))
	if slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Enabled }) {
		fix[0].text += ", or remove the line if its cluster is no longer in use."
		fix[0].isGuess = true
	}
	return fix
}

// aliasesInFlowPrefixes returns each alias once, in the order of the file.
func (s *setup) aliasesInFlowPrefixes() (aliases []string) {
	for _, e := range s.props.EffectiveEntries() {
		if source, rest, isOfFlow := strings.Cut(e.Key, "->"); isOfFlow {
			target, _, _ := strings.Cut(rest, ".")
			aliases = append(aliases, source, target)
		}
	}
	return slices.DeleteFunc(sorted.ByFirstOccurrence(aliases), func(alias string) bool { return alias == "" })
}
