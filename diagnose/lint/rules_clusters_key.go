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

// findMissingClustersKey reports a missing or empty "clusters" key, which stops connect-mirror-maker from starting.
func findMissingClustersKey(s *setup) (p missingClusters, ok bool) {
	entry, exists := s.props.Lookup("clusters")
	exists = exists && !s.clustersInferred
	if exists && len(mm2.SplitList(entry.Value)) > 0 {
		return p, false
	}
	p = missingClusters{setup: s, at: location{file: s.file, line: 1, col: 1, key: "clusters"}, isEmpty: exists}
	if all := s.props.EffectiveEntries(); len(all) > 0 {
		p.at.line, p.at.col = all[0].Line, all[0].Column
	}
	if exists {
		p.at = s.entryLocation(entry)
	} else if _, p.isBehindByteOrderMark = clustersBehindByteOrderMark(s); !p.isBehindByteOrderMark {
		if p.misspelt = findMisspeltClustersKey(s.props); p.misspelt != nil {
			p.at = s.entryLocation(*p.misspelt)
		}
	}
	return p, true
}

// clustersBehindByteOrderMark returns the "clusters" line if a byte order mark precedes it. Java reads the mark as part
// of the key, and so does not find the setting.
func clustersBehindByteOrderMark(s *setup) (confdoc.PropertyEntry, bool) {
	if _, exists := s.props.Lookup("clusters"); exists && !s.clustersInferred {
		return confdoc.PropertyEntry{}, false
	}
	return s.props.Lookup(conf.ByteOrderMarkAsLatin1 + "clusters")
}

func findMisspeltClustersKey(p *confdoc.Properties) *confdoc.PropertyEntry {
	for _, e := range p.EffectiveEntries() {
		if e.Key == "clusters" {
			continue
		}
		isVariant := strings.EqualFold(e.Key, "clusters") || normalizeKey(e.Key) == "cluster"
		if isVariant || suggestName(e.Key, []string{"clusters"}) != "" {
			return &e
		}
	}
	return nil
}

func aliasesWithBootstrap(p *confdoc.Properties) (aliases []string) {
	for _, e := range p.EffectiveEntries() {
		prefix, ok := strings.CutSuffix(e.Key, ".bootstrap.servers")
		isOfConnector := strings.Contains(prefix, "->") || prefix == "source.cluster" || prefix == "target.cluster"
		if ok && !isOfConnector {
			aliases = append(aliases, prefix)
		}
	}
	return aliases
}

// inferClusters infers a missing "clusters" value from the other keys, so that the rest of the file can still be checked.
// It returns "" if the key is present or cannot be inferred.
func inferClusters(p *confdoc.Properties) string {
	if _, ok := p.Lookup("clusters"); ok {
		return ""
	}
	aliases := aliasesWithBootstrap(p)
	if e := findMisspeltClustersKey(p); e != nil && len(mm2.SplitList(e.Value)) > 1 {
		aliases = mm2.SplitList(e.Value)
	}
	if len(aliases) < 2 || slices.ContainsFunc(aliases, isUnresolved) {
		return ""
	}
	return strings.Join(aliases, ", ")
}

// misreadNoBreakSpace is a no-break space in UTF-8, read as ISO 8859-1.
const misreadNoBreakSpace = "Â\u00a0"

// correctedAliases returns the corrected "clusters" value if it has quotes, or separators other than commas, else "".
func correctedAliases(p *confdoc.Properties, value string) string {
	const wrongSeparators = " \t;[]()\"'"
	isSeveralAliases := func(alias string) bool {
		hasSeparator := strings.ContainsAny(alias, wrongSeparators) || strings.Contains(alias, misreadNoBreakSpace)
		return hasSeparator && p.Value(alias+".bootstrap.servers") == ""
	}
	if !slices.ContainsFunc(mm2.SplitList(value), isSeveralAliases) {
		return ""
	}
	isSeparator := func(r rune) bool { return r == ',' || strings.ContainsRune(wrongSeparators, r) }
	return strings.Join(strings.FieldsFunc(strings.ReplaceAll(value, misreadNoBreakSpace, " "), isSeparator), ", ")
}

type missingClusters struct {
	setup                 *setup
	at                    location
	isEmpty               bool
	isBehindByteOrderMark bool
	misspelt              *confdoc.PropertyEntry
}

func (p missingClusters) describe() draft {
	s := p.setup
	d := draft{
		slug:        slugs.ClustersMissing,
		severity:    finding.Error,
		at:          p.at,
		cause:       "The clusters setting is missing; connect-mirror-maker does not start without it.",
		consequence: "MirrorMaker 2 does not start.",
	}
	named := aliasesWithBootstrap(s.props)
	if len(named) < 2 {
		named = sorted.ByFirstOccurrence(append(s.aliasesInFlowPrefixes(), named...))
	}
	aliases := strings.Join(named, ", ")
	if !strings.Contains(aliases, ",") {
		aliases = "SOURCE, TARGET"
	}
	switch {
	case p.isBehindByteOrderMark:
		d.cause = "The file begins with a byte order mark, which Java treats as part of the first key, so it does not " +
			"find the clusters setting."
		d.fixes = s.textOnlyFix("Save the file without the byte order mark.")
		return d
	case p.isEmpty:
		d.cause = "The clusters setting is empty, so there are no flows."
	case p.misspelt != nil:
		d.cause += fmt.Sprintf(" %s is not a setting; did you mean clusters?", p.misspelt.Key)
		d.fixes = s.renameFix(s.entryLocation(*p.misspelt), "clusters")
		return d
	}
	d.fixes = s.addLineFix("clusters", aliases)
	return d
}

// noBootstrapServers is a file that names neither clusters nor addresses.
type noBootstrapServers struct{ at location }

func (p noBootstrapServers) describe() draft {
	return draft{
		slug:        slugs.BootstrapServersMissing,
		severity:    finding.Error,
		at:          p.at.withKey("bootstrap.servers"),
		cause:       "ALIAS.bootstrap.servers is not set for any cluster, so MirrorMaker 2 cannot connect to any of them.",
		consequence: "MirrorMaker 2 does not start.",
		fixes:       textFix(mm2.ModeDedicated, "Set ALIAS.bootstrap.servers = HOST:9092 for each cluster."),
	}
}
