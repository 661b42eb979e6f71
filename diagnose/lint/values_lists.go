package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/javaregex"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

var patternKeys = []string{"topics", "topics.exclude", "topics.blacklist", "groups", "groups.exclude",
	"groups.blacklist",
	"config.properties.exclude", "config.properties.blacklist"}

func (v valueChecker) checkList() bool {
	switch {
	case v.hasEmptyElement() && v.rejectsEmptyElements():
		return v.reportEmptyElement()
	case v.hasDuplicateElement() && v.rejectsDuplicates():
		return v.reportDuplicateElement()
	case slices.Contains(patternKeys, v.verdict.name):
		return v.checkPatterns()
	case v.verdict.name == "metric.names.formats":
		for _, e := range append(mm2.SplitList(v.value), "")[:max(len(mm2.SplitList(v.value)), 1)] {
			one := v
			if one.value = e; one.checkEnum() {
				return true
			}
		}
	case v.verdict.name == "transforms" || v.verdict.name == "predicates":
		if v.hasDuplicateElement() {
			return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("List each entry of %s only once.", v.verdict.name),
				"%s has a duplicate entry, so Connect rejects the connector.", v.verdict.name)
		}
	case v.verdict.name == "bootstrap.controllers" && v.value != "":
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Remove the line."),
			"The admin client rejects bootstrap.controllers together with the bootstrap.servers that MirrorMaker 2 passes to it.")
	case v.verdict.name == "bootstrap.servers":
		return v.checkAddresses()
	case v.verdict.name == "clusters" && v.setup.props != nil:
		if meant := correctedAliases(v.setup.props, v.value); meant != "" {
			if strings.Contains(v.value, misreadNoBreakSpace) {
				return v.report(slugs.MalformedValue, finding.Error, v.setup.changeValueFix(v.at, meant),
					"The value contains a no-break space, which looks like a space but becomes part of an alias.")
			}
			return v.report(slugs.MalformedValue, finding.Error, v.setup.changeValueFix(v.at, meant),
				"Only commas separate cluster aliases, so the value is read as %s.", quotedList(mm2.SplitList(v.value)))
		}
	}
	return false
}

// noEmptyElementKeys are the list settings that reject empty elements since 4.2.0 (KIP-1161). Verified on 4.1.1, 4.2.0 and 4.3.1.
var noEmptyElementKeys = []string{"clusters", "bootstrap.servers", "source.cluster.bootstrap.servers",
	"target.cluster.bootstrap.servers",
	"topics", "topics.exclude", "groups", "groups.exclude", "config.properties.exclude", "config.providers",
	"metric.reporters",
	"interceptor.classes", "partition.assignment.strategy", "ssl.cipher.suites", "ssl.enabled.protocols",
	"sasl.oauthbearer.expected.audience"}

func (v valueChecker) hasEmptyElement() bool {
	isEmpty := func(e string) bool { return strings.TrimSpace(e) == "" }
	return len(mm2.SplitList(v.value)) > 0 && slices.ContainsFunc(strings.Split(v.value, ","), isEmpty)
}

// rejectsEmptyElements reports whether Kafka rejects an empty element in this list. Every release rejects one in "clusters", because it
// takes the empty string for a cluster alias without bootstrap servers.
func (v valueChecker) rejectsEmptyElements() bool {
	return slices.Contains(noEmptyElementKeys, v.verdict.name) && (v.verdict.name == "clusters" || v.setup.atLeast(4, 2, 0))
}

func (v valueChecker) distinctElements() []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(mm2.SplitList(v.value), func(e string) bool {
		again := seen[e]
		seen[e] = true
		return again
	})
}

func (v valueChecker) hasDuplicateElement() bool {
	return len(v.distinctElements()) < len(mm2.SplitList(v.value))
}

// rejectsDuplicates reports whether a duplicate element is an error. Clients only warn, but connector validation fails since 4.2.0 (KIP-1161).
func (v valueChecker) rejectsDuplicates() bool {
	return slices.Contains(patternKeys, v.verdict.name) && slices.Contains(noEmptyElementKeys, v.verdict.name) && v.setup.atLeast(4, 2, 0)
}

func (v valueChecker) reportDuplicateElement() bool {
	sev := finding.Error
	if v.setup.version.IsZero() {
		sev = finding.Warning
	}
	return v.report(slugs.MalformedValue, sev, v.setup.changeValueFix(v.at, strings.Join(v.distinctElements(), ",")),
		"%s has a duplicate entry. From 4.2 on, Connect rejects the connector for this (KIP-1161).", v.verdict.name)
}

func (v valueChecker) reportEmptyElement() bool {
	sev := finding.Error
	if v.setup.version.IsZero() && v.verdict.name != "clusters" {
		sev = finding.Warning
	}
	full := slices.DeleteFunc(mm2.SplitList(v.value), func(e string) bool { return e == "" })
	return v.report(slugs.MalformedValue, sev, v.setup.changeValueFix(v.at, strings.Join(full, ",")),
		"An extra comma leaves an empty entry in %s. From 4.2 on, Kafka rejects this (KIP-1161).", v.verdict.name)
}

var (
	// hostPort is the host:port pattern from Kafka's ClientUtils.
	hostPort = lazy.MustCompile(`^.*?\[?([0-9a-zA-Z\-%._:]*)\]?:([0-9]+)$`)
	// upperCasePlaceholder matches a search-and-replace placeholder such as SOURCE_BROKERS; real host names have no underscores.
	upperCasePlaceholder = lazy.MustCompile(`^[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+$`)
	anglePlaceholder     = lazy.MustCompile(`<[A-Za-z][\w .-]*>`)
)

func (v valueChecker) checkAddresses() bool {
	for _, a := range mm2.SplitList(v.value) {
		m := hostPort.FindStringSubmatch(a)
		isAddress := m != nil && m[1] != "" && !strings.ContainsAny(a, " \t;")
		switch {
		case anglePlaceholder.MatchString(a):
			v.recordPlaceholder(v.at)
		case a == "" || isAddress && isValidPort(m[2]):
		case isAddress:
			return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Use HOST:PORT with a port from 1 to 65535."),
				"%q has an invalid port.", printable(a))
		case upperCasePlaceholder.MatchString(a):
			v.recordPlaceholder(v.at)
			return false
		case !strings.ContainsAny(a, ": \t;/"):
			return v.report(slugs.BootstrapPortMissing, finding.Error,
				v.setup.textOnlyFix("Use %s:9092, or the port of the listener.", a),
				"%q has no port; Kafka clients do not start with it.", printable(a))
		default:
			return v.report(slugs.MalformedValue, finding.Error,
				v.setup.textOnlyFix("Separate addresses with commas, each as HOST:PORT."),
				"%q is not in the form HOST:PORT.", printable(a))
		}
	}
	return false
}

func isValidPort(digits string) bool {
	port, err := strconv.Atoi(digits)
	return err == nil && port > 0 && port < 65536
}

// checkPatterns checks a list of Java regular expressions as MirrorMaker 2's filters compile it: split at commas and joined with |.
func (v valueChecker) checkPatterns() bool {
	list := mm2.SplitList(v.value)
	what, _, _ := strings.Cut(v.verdict.name, ".")
	include := what == v.verdict.name
	if len(list) == 0 {
		if include && !v.setup.inDisabledFlow(v.at.key) {
			return v.report(slugs.FilterTooNarrow, finding.Warning, v.setup.changeValueFix(v.at, ".*"),
				"An empty list of %s matches nothing.", what)
		}
		return false
	}
	if _, err := javaregex.Compile(strings.Join(list, "|")); err != nil {
		return v.reportInvalidRegex(list, err)
	}
	if strings.Contains(v.value, ",") && hasCommaInBrackets(v.value) {
		v.add(draft{slug: slugs.RegexComma, severity: finding.Info, at: v.at,
			fixes: v.setup.textOnlyFix("Separate alternatives with |."),
			cause: fmt.Sprintf("A comma always separates patterns, even inside brackets. The list is read as %s and joined with |, "+
				"which only happens to form a valid pattern here.", quotedList(list))})
	}
	for _, p := range list {
		if v.checkPattern(p, what) {
			return true
		}
		if include && wordOnlyPattern.MatchString(p) {
			v.add(draft{slug: slugs.FilterTooNarrow, severity: finding.Info, at: v.at,
				fixes: v.setup.textOnlyFix("Use .* to match all %s.", what),
				cause: fmt.Sprintf("%s does not match names that contain a dot or a hyphen: the whole name must match.",
					printable(p))})
		}
	}
	return false
}

var (
	repetitionRange = lazy.MustCompile(`\{\d+\s*,\s*\d*\}`)
	globLikePattern = lazy.MustCompile(`^[A-Za-z0-9._-]*[A-Za-z0-9_-]\*$`)
	wordOnlyPattern = lazy.MustCompile(`^\^?\[?\\w\]?[*+]\$?$`)
)

func (v valueChecker) reportInvalidRegex(list []string, err error) bool {
	_, uncut := javaregex.Compile(v.value)
	cutByComma := repetitionRange.MatchString(v.value) || strings.Contains(v.value, ",") && uncut == nil
	if cutByComma {
		return v.report(slugs.RegexComma, finding.Error,
			v.setup.textOnlyFix("Write the pattern without a comma: {1,3} as x{1}x?x? or [0-9]+, alternatives with |."),
			"A comma always separates patterns, even inside braces: the list is read as %s, which Java rejects (%s).",
			quotedList(list), regexErrorReason(err))
	}
	fix := v.setup.textOnlyFix("Correct the pattern.")
	better := slices.Clone(list)
	for i, p := range list {
		if strings.HasPrefix(p, "*") {
			better[i] = "." + p
			fix = v.setup.changeValueFix(v.at, strings.Join(better, ","))
		}
	}
	return v.report(slugs.MalformedValue, finding.Error, fix, "Java rejects the pattern: %s. The connector does not start.",
		regexErrorReason(err))
}

func (v valueChecker) checkPattern(p, what string) bool {
	names := what == "topics" || what == "groups"
	odd := unmatchableChar(p, what == "topics")
	switch {
	case strings.HasPrefix(p, "#"):
		return v.report(slugs.CommentAfterValue, finding.Error,
			v.setup.textOnlyFix("Move the comment to its own line, before the setting and outside its continuation lines."),
			"In a properties file a continuation line is part of the value and cannot hold a comment: %s is read as a pattern.", printable(p))
	case odd != "" && names:
		return v.report(slugs.FilterTooNarrow, finding.Warning,
			v.setup.textOnlyFix("Separate patterns with commas, and alternatives with | and no spaces."),
			"No %s name contains %s, so the pattern %s matches nothing.", strings.TrimSuffix(what, "s"), odd,
			printable(p))
	case len(p) > 1 && (p[0] == '"' || p[0] == '\''):
		return v.report(slugs.QuotedValue, finding.Warning,
			v.setup.changeValueFix(v.at, strings.NewReplacer(`"`, "", `'`, "").Replace(v.value)),
			"The quotes are part of the pattern %s, so it matches nothing.", printable(p))
	case globLikePattern.MatchString(p) && !strings.HasSuffix(p, ".*"):
		stem := strings.TrimSuffix(p, "*")
		return v.report(slugs.FilterTooNarrow, finding.Warning, v.setup.changeValueFix(v.at, strings.Replace(v.value, p, stem+".*", 1)),
			"Patterns are regular expressions that must match the whole name: %s does not match every name that begins with %s.", p, stem)
	}
	return false
}

// unmatchableChar names a literal character that keeps a topic or group pattern from matching, such as "a semicolon", or returns "". A
// group ID may contain anything, so for groups it names only likely separator mistakes, as in "a;b" or "a | b".
func unmatchableChar(pattern string, topic bool) string {
	escapes := strings.ContainsAny(pattern, "\\[\"'") || strings.HasPrefix(pattern, "(?") && strings.Contains(pattern,
		"x)")
	if escapes || strings.Contains(pattern, "#") && !topic {
		return "" // too complex to judge: a semicolon or space may be regex syntax here, as in [^; ]
	}
	if strings.Contains(pattern, ";") {
		return "a semicolon"
	}
	if topic && strings.ContainsAny(pattern, " \t") || strings.Contains(pattern, " |") ||
		strings.Contains(pattern, "| ") {
		return "a space"
	}
	if i := strings.IndexAny(pattern, "/="); topic && i >= 0 && !strings.Contains(pattern, "(?=") {
		return pattern[i : i+1]
	}
	return ""
}

func (s *setup) inDisabledFlow(key string) bool {
	return slices.ContainsFunc(s.flows, func(f *flow) bool {
		e, _ := f.SettingOrDefault(conf.SourceConnector, "enabled")
		saysFalse := !e.IsDefault() && strings.EqualFold(strings.TrimSpace(e.Value), "false")
		return !f.Enabled && saysFalse && strings.HasPrefix(key, f.Name()+".")
	})
}

func regexErrorReason(err error) string {
	if e, ok := err.(*javaregex.SyntaxError); ok {
		return e.Reason
	}
	return err.Error()
}

func quotedList(list []string) string {
	var out []string
	for _, p := range list {
		out = append(out, "`"+printable(p)+"`")
	}
	return strings.Join(out, " and ")
}

func hasCommaInBrackets(s string) bool {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		case ',':
			if depth > 0 {
				return true
			}
		}
	}
	return false
}

var escapeSequence = lazy.MustCompile(`\\(.)`)

// checkBackslashes reports single backslashes in a pattern or path, which must be doubled in a properties file.
func (v valueChecker) checkBackslashes() {
	pattern := slices.Contains(patternKeys, v.verdict.name)
	if v.entry == nil || !pattern && !strings.HasSuffix(v.verdict.name, ".location") {
		return
	}
	gone := lostEscapes(v.entry)
	if len(gone) == 0 {
		return
	}
	sev, consequence := finding.Info, "so \\. in a pattern matches any character"
	if !pattern || slices.ContainsFunc(gone, func(e string) bool { return strings.ContainsAny(e[1:], "dwsbDWSBtnfr") }) {
		sev, consequence = finding.Warning, "so \\d becomes the letter d, and \\t a tab"
	}
	v.add(draft{slug: slugs.BackslashLost, severity: sev, at: v.at,
		fixes: v.setup.textOnlyFix("Double the backslash: \\%s", gone[0]),
		cause: fmt.Sprintf("Java's properties parser removes the backslash from %s (%s). The value is %q.",
			gone[0], consequence, printable(v.raw))})
}

// lostEscapes returns the escapes in a value that Java's properties parser consumes, although they were meant for a regex or path.
func lostEscapes(e *confdoc.PropertyEntry) []string {
	value := strings.NewReplacer("\\\r\n", "", "\\\n", "").Replace(e.Raw[max(strings.IndexAny(e.Raw, "=:"), 0):])
	var out []string
	for _, m := range escapeSequence.FindAllStringSubmatch(value, -1) {
		if !strings.ContainsAny(m[1], `\ :=#!`) {
			out = append(out, m[0])
		}
	}
	return out
}
