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
)

func misspeltClusters(p *confdoc.Properties) (confdoc.PropertyEntry, bool) {
	entries := p.EffectiveEntries()
	i := slices.IndexFunc(entries, func(e confdoc.PropertyEntry) bool {
		return e.Key != "clusters" && (strings.EqualFold(e.Key, "clusters") || normalizeKey(e.Key) == "cluster" ||
			suggestName(e.Key, []string{"clusters"}) != "")
	})
	if i < 0 {
		return confdoc.PropertyEntry{}, false
	}
	return entries[i], true
}

func aliasesWithBootstrap(p *confdoc.Properties) []string {
	var out []string
	for _, e := range p.EffectiveEntries() {
		a, ok := strings.CutSuffix(e.Key, ".bootstrap.servers")
		if ok && !strings.Contains(a, "->") && a != "source.cluster" && a != "target.cluster" {
			out = append(out, a)
		}
	}
	return out
}

// inferClusters infers a missing "clusters" value from the other keys, so that the rest of the file can still be checked. It returns "" if
// the key is present or cannot be inferred.
func inferClusters(p *confdoc.Properties) string {
	if _, ok := p.Lookup("clusters"); ok {
		return ""
	}
	aliases := aliasesWithBootstrap(p)
	if e, ok := misspeltClusters(p); ok && len(mm2.SplitList(e.Value)) > 1 {
		aliases = mm2.SplitList(e.Value)
	}
	if len(aliases) < 2 || slices.ContainsFunc(aliases, isUnresolved) {
		return ""
	}
	return strings.Join(aliases, ", ")
}

// checkClustersKey reports a missing or empty "clusters" key, which stops connect-mirror-maker from starting. If the key is missing, it
// returns the finding's location, so that the caller does not report a misspelled "clusters" there a second time.
func (l *linter) checkClustersKey(s *setup) (meantAt location, found bool) {
	e, ok := s.props.Lookup("clusters")
	ok = ok && !s.clustersInferred
	if ok && len(mm2.SplitList(e.Value)) > 0 || len(s.props.Entries) == 0 && len(l.findings) > 0 {
		return location{}, false
	}
	at := location{file: s.file, line: 1, col: 1, key: "clusters"}
	if all := s.props.EffectiveEntries(); len(all) > 0 {
		at.line, at.col = all[0].Line, all[0].Column
	}
	why := "The clusters setting is missing; connect-mirror-maker does not start without it."
	meant := strings.Join(aliasesWithBootstrap(s.props), ", ")
	if !strings.Contains(meant, ",") {
		meant = "SOURCE, TARGET"
	}
	if x, marked := s.props.Lookup(conf.ByteOrderMarkAsLatin1 + "clusters"); marked && !ok {
		// Drop the generic finding about the byte order mark; the one below is more specific.
		l.findings = slices.DeleteFunc(l.findings, func(f finding.Finding) bool {
			return f.Slug == slugs.MalformedLine && f.Subject.File == s.file && f.Subject.Line == x.Line
		})
		l.add(draft{slug: slugs.ClustersMissing, severity: finding.Error, at: at, consequence: "MirrorMaker 2 does not start.",
			cause: "The file begins with a byte order mark, which Java treats as part of the first key, " +
				"so it does not find the clusters setting.",
			fixes: s.textOnlyFix("Save the file without the byte order mark.")})
		return at, true
	}
	if ok {
		at = location{s.file, e.Line, e.Column, e.Key}
		why = "The clusters setting is empty, so there are no flows."
	} else if x, misspelt := misspeltClusters(s.props); misspelt {
		at = location{s.file, x.Line, x.Column, x.Key}
		why += fmt.Sprintf(" %s is not a setting; did you mean clusters?", x.Key)
		meant = strings.TrimSpace(x.Value)
	}
	l.add(draft{slug: slugs.ClustersMissing, severity: finding.Error, at: at, cause: why,
		consequence: "MirrorMaker 2 does not start.",
		fixes: []finding.Fix{{Mode: mm2.ModeDedicated, Text: "Set clusters = " + meant,
			Steps: []finding.FixStep{{Text: "add to " + s.file, Properties: props("clusters", meant), File: s.file}}}}})
	if len(aliasesWithBootstrap(s.props)) == 0 && !s.partial[s.file] {
		l.add(draft{slug: slugs.BootstrapServersMissing, severity: finding.Error,
			at:          location{s.file, at.line, at.col, "bootstrap.servers"},
			cause:       "ALIAS.bootstrap.servers is not set for any cluster, so MirrorMaker 2 cannot connect to any of them.",
			consequence: "MirrorMaker 2 does not start.",
			fixes:       s.textOnlyFix("Set ALIAS.bootstrap.servers = HOST:9092 for each cluster.")})
	}
	return at, !ok
}

// misreadNoBreakSpace is a no-break space in UTF-8, read as ISO 8859-1.
const misreadNoBreakSpace = "Â\u00a0"

// correctedAliases returns the corrected "clusters" value if it uses separators other than commas, else "".
func correctedAliases(p *confdoc.Properties, value string) string {
	for _, a := range mm2.SplitList(value) {
		if !strings.ContainsAny(a, " \t;[]()") && !strings.Contains(a, misreadNoBreakSpace) || p.Value(a+".bootstrap.servers") != "" {
			continue
		}
		value = strings.ReplaceAll(value, misreadNoBreakSpace, " ")
		return strings.Join(strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" \t,;[]()", r) }), ", ")
	}
	return ""
}
