package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// checkEntries checks each line of an mm2.properties by itself: its syntax, its key and its value.
func checkEntries(s *setup) (found problems) {
	var reportedAsClusters location
	if p, isMissing := findMissingClustersKey(s); isMissing {
		found = append(found, p)
		if !p.isBehindByteOrderMark && len(aliasesWithBootstrap(s.props)) == 0 && !s.isPartial() {
			found = append(found, noBootstrapServers{p.at})
		}
		if !p.isEmpty {
			reportedAsClusters = p.at
		}
	}

	earlier := map[string]confdoc.PropertyEntry{}
	brokenValueEnd := 0 // the last line so far of a value whose continuation was cut off; 0 if there is none
	listEnd := 0        // the index behind a list that was reported as a whole
	for i, e := range s.props.Entries {
		at := s.entryLocation(e)
		switch {
		case loader.IsTemplateEntry(e), s.clustersInferred && e.Key == "clusters", i < listEnd:
			continue
		case loader.FindPlaceholder(e.Key) != "":
			found = append(found, placeholder{at: at})
			continue
		case strings.HasPrefix(e.Key, conf.ByteOrderMarkAsLatin1):
			continue // the byte order mark is reported separately
		case brokenValueEnd > 0 && e.Line == brokenValueEnd+1 && !hasSeparator(e):
			brokenValueEnd = e.EndLine
			continue // it was meant as a continuation, and the whitespace after the backslash is already reported
		}
		if fault := findLineFault(e); fault != wellFormedLine {
			found = append(found, malformedLine{setup: s, entry: e, fault: fault})
			if fault == spaceAfterBackslash {
				brokenValueEnd = e.EndLine
			}
			continue
		}
		if at == reportedAsClusters {
			continue
		}
		if list, isBroken := findBrokenList(s, s.props.Entries[i:]); isBroken {
			found, listEnd, s.files.invalid[at] = append(found, list), i+len(list.lines), true
			continue
		}

		first, isRepeated := earlier[e.Key]
		if isRepeated && s.files.templateOf(s.file).InExclusiveBranches(first.Line, e.Line) {
			s.files.invalid[at] = first.Value != e.Value // the value is unknown if the template's branches disagree
		} else if isRepeated {
			found = append(found, repeatedEntry{setup: s, first: first, again: e})
		}
		earlier[e.Key] = e
		if !e.Duplicate { // otherwise a later line overrides it
			found = append(found, checkEntry(s, e)...)
		}
	}
	return found
}

func checkEntry(s *setup, e confdoc.PropertyEntry) problems {
	written := writtenValue{setup: s, at: s.entryLocation(e), raw: e.Value, entry: &e}
	if _, rest, isOfFlow := strings.Cut(e.Key, "->"); isOfFlow && s.Deployment == nil {
		// Flows cannot be resolved without the "clusters" key, so only the value can be judged.
		_, key, ok := strings.Cut(rest, ".")
		if !ok {
			return nil
		}
		found, _ := checkValue(written, classifyConnectorKey(key, s.contextFor(e, "")))
		return found
	}
	verdict, unknownAlias := classifyEntry(s, e)
	if unknownAlias != nil {
		return problems{unknownAlias}
	}
	if verdict.slug() == slugs.UnknownKey {
		if meant := s.withArrow(e); meant != "" {
			verdict = untypedKey(e.Key).withReplacement(mistypedArrow, meant)
		}
	}
	if verdict.isTyped || verdict.name != "" && verdict.takesEffect() {
		return checkKeyAndValue(written, verdict)
	}
	return verdict.problems(written)
}

// repeatedEntry is a key that occurs twice. java.util.Properties silently keeps the last value.
type repeatedEntry struct {
	setup        *setup
	first, again confdoc.PropertyEntry
}

func (p repeatedEntry) describe() draft {
	s, key := p.setup, printable(p.again.Key)
	d := draft{
		slug:           slugs.DuplicateKey,
		severity:       finding.Warning,
		at:             s.entryLocation(p.again),
		otherLocations: []location{s.entryLocation(p.first)},
		about:          key,
		cause:          fmt.Sprintf(" is already set to a different value on line %d. The last value silently takes precedence.", p.first.Line),
		fixes:          s.textOnlyFix("Remove the line that you do not want: %d or %d.", p.first.Line, p.again.Line),
	}
	if strings.TrimSpace(p.first.Value) == strings.TrimSpace(p.again.Value) {
		d.severity = finding.Info
		d.cause = fmt.Sprintf(" is already set to the same value on line %d.", p.first.Line)
	}
	if strings.TrimSpace(p.first.Value) == strings.TrimSpace(s.props.Value(p.first.Key)) {
		d.fixes[0].changes = []change{{kind: removeRepeat, at: s.entryLocation(p.first), isCertain: true}}
	}
	return d
}
