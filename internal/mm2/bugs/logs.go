package bugs

import (
	"regexp/syntax"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

type LogMatch struct {
	ID      string
	Pattern LogPattern
	// CauseMatches says whether the stack trace has the exception and frame that Pattern requires; Unknown if the trace is missing.
	CauseMatches tristate.Value
}

// IsConclusive reports whether the match proves the bug, rather than being a hint or normal behaviour.
func (logMatch LogMatch) IsConclusive() bool {
	return logMatch.Pattern.Conclusive && !logMatch.Pattern.Benign && logMatch.CauseMatches == tristate.Yes
}

// MatchLog returns the bugs whose patterns match one log event, in catalogue order. text is a log4j line or a bare message, optionally
// followed by a stack trace. If it includes a log level, only patterns of that level match.
func MatchLog(text string) []LogMatch {
	first, trace, hasTrace := strings.Cut(text, "\n")
	level, message := parseLine(strings.TrimRight(first, "\r"))
	hasTrace = hasTrace && strings.TrimSpace(trace) != ""
	var out []LogMatch
	all := catalogue()
	for i := range all {
		b := &all[i]
		for _, p := range b.Logs {
			if level != "" && p.Level != "REST" && p.Level != level {
				continue
			}
			if !strings.Contains(message, p.literal()) || !p.Match.MatchString(message) {
				continue
			}
			cause := tristate.Of(strings.Contains(text, p.Cause) && strings.Contains(text, p.Frame))
			if cause == tristate.No && !hasTrace {
				cause = tristate.Unknown
			}
			// If the stack trace is missing, reject patterns that require a Frame or are too short to be distinctive.
			if cause == tristate.No || cause == tristate.Unknown && (p.Frame != "" || len(p.literal()) < minLiteral) {
				continue
			}
			out = append(out, LogMatch{ID: b.ID, Pattern: p, CauseMatches: cause})
		}
	}
	return out
}

// displayText returns the pattern for display, without escapes and with "…" for wildcards.
func (p LogPattern) displayText() string {
	return strings.NewReplacer(`\d+`, "N", `\S+`, "…", `\..*`, "…", ".*", "…", `\`, "").Replace(p.Match.String())
}

// LogMatchFromBugID reconstructs a conclusive log match from a bug ID, for callers that did not keep the log line. ok is false if the bug has no
// conclusive log pattern.
func LogMatchFromBugID(id string) (logMatch LogMatch, ok bool) {
	b, ok := Lookup(id)
	if !ok {
		return LogMatch{}, false
	}
	for _, p := range b.Logs {
		if p.Conclusive && !p.Benign {
			return LogMatch{ID: b.ID, Pattern: p, CauseMatches: tristate.Yes}, true
		}
	}
	return LogMatch{}, false
}

// minLiteral is the length of literal text that a pattern needs to be distinctive without a stack trace.
const minLiteral = 12

var (
	levelWord = lazy.MustCompile(`\b(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\b`)
	loggerEnd = lazy.MustCompile(`^ \([A-Za-z_][\w.$]*(:\d+)?\)( \[[^\]]*\])?$`)
)

// parseLine splits a log line into level and message. The level is "" if the start of the line has none.
func parseLine(line string) (level, message string) {
	if at := strings.LastIndex(line, " ("); at >= 0 && loggerEnd.MatchString(line[at:]) {
		line = line[:at]
	}
	if at := levelWord.FindStringIndex(line[:min(len(line), 80)]); at != nil {
		return line[at[0]:at[1]], line[at[1]:]
	}
	return "", line
}

// longestLiteral returns the longest substring that every match of pattern contains, for use as a cheap pre-check.
func longestLiteral(pattern string) string {
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return ""
	}
	longest := ""
	var walk func(*syntax.Regexp)
	walk = func(r *syntax.Regexp) {
		switch r.Op {
		case syntax.OpLiteral:
			if r.Flags&syntax.FoldCase == 0 && len(string(r.Rune)) > len(longest) {
				longest = string(r.Rune)
			}
		case syntax.OpConcat, syntax.OpCapture:
			for _, s := range r.Sub {
				walk(s)
			}
		}
	}
	walk(tree)
	return longest
}
