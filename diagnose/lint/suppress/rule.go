package suppress

import (
	"path"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
)

// rule is a suppression, from either a comment or an entry of .mm2doctor.yaml.
type rule struct {
	names              []settingsfile.FindingSelector
	reason             string
	location           finding.Subject
	comment            *comment
	entry              *settingsfile.IgnoreEntry
	matchCounts        []int // matchCounts[i] is the number of findings that names[i] matched
	matchedAfterExpiry bool  // the rule matched a finding, but has expired
}

func ruleOfEntry(e *settingsfile.IgnoreEntry) *rule {
	at := finding.Subject{File: e.File, Line: e.Line, Column: e.Column}
	return &rule{names: e.Rules, reason: e.Reason, location: at, entry: e, matchCounts: make([]int, len(e.Rules))}
}

func (c *comment) rule() *rule {
	at := finding.Subject{File: c.file, Line: c.line, Column: c.column}
	return &rule{names: c.names, reason: c.reason, location: at, comment: c, matchCounts: make([]int, len(c.names))}
}

func (r *rule) expired(today string) bool {
	return r.entry != nil && r.entry.Expires != "" && today > r.entry.Expires
}

// covers reports whether the rule suppresses f at the given location, and counts the match.
func (r *rule) covers(f *finding.Finding, at finding.Subject, o Options) bool {
	if r.comment != nil {
		if at.File != r.comment.file || at.Line < r.comment.from || at.Line > r.comment.to {
			return false
		}
	} else if !entryCovers(r.entry, f, at, o) {
		return false
	}
	hit := false
	for i, s := range r.names {
		if s.Matches(f) || s.MatchesFormerly(f) {
			hit = true
			r.matchCounts[i]++
		}
	}
	if hit && r.expired(o.Today) {
		r.matchedAfterExpiry = true
		return false
	}
	return hit
}

func entryCovers(e *settingsfile.IgnoreEntry, f *finding.Finding, at finding.Subject, o Options) bool {
	if e.Path != "" && (at.File == "" || !matchGlob(e.Path, pathOf(at.File, o), true)) {
		return false
	}
	if e.Key != "" && !matchGlob(e.Key, at.Key, false) {
		return false
	}
	if isEarlierEvent := 0 < f.OccurredMs && f.OccurredMs < e.BeforeMs; e.BeforeMs > 0 && !isEarlierEvent {
		return false
	}
	return e.Flow == "" || matchGlob(normalizeFlow(e.Flow), normalizeFlow(f.Flow), false)
}

// isGlobal reports whether the entry applies to every file and key.
func isGlobal(e *settingsfile.IgnoreEntry) bool { return e.Path == "" && e.Key == "" }

// normalizeFlow converts the flow name a:b to a->b.
func normalizeFlow(flow string) string {
	if a, b, ok := strings.Cut(flow, ":"); ok && !strings.Contains(flow, "->") {
		return a + "->" + b
	}
	return flow
}

func pathOf(file string, o Options) string {
	for _, s := range o.Sources {
		if s.Name == file && s.Path != "" {
			return s.Path
		}
	}
	return path.Clean(strings.ReplaceAll(file, "\\", "/"))
}

// matchGlob reports whether all of text matches a glob pattern with "?" and "*". In a path, neither matches a slash, "**" matches any number of
// directories, and a pattern without a slash is matched against the base name.
func matchGlob(pattern, text string, isPath bool) bool {
	if isPath {
		pattern = strings.TrimPrefix(pattern, "./")
		if !strings.Contains(pattern, "/") {
			return matchWildcards(pattern, path.Base(text))
		}
		return matchSegments(strings.Split(strings.TrimPrefix(pattern, "/"), "/"), strings.Split(text, "/"))
	}
	return matchWildcards(pattern, text)
}

func matchSegments(pattern, text []string) bool {
	switch {
	case len(pattern) == 0:
		return len(text) == 0
	case pattern[0] == "**":
		for i := range len(text) + 1 {
			if matchSegments(pattern[1:], text[i:]) {
				return true
			}
		}
		return false
	}
	return len(text) > 0 && matchWildcards(pattern[0], text[0]) && matchSegments(pattern[1:], text[1:])
}

// matchWildcards matches a glob pattern in O(len(pattern) * len(text)) time by backtracking only to the last star.
func matchWildcards(pattern, text string) bool {
	p, t := []rune(pattern), []rune(text)
	i, j, star, from := 0, 0, -1, 0
	for j < len(t) {
		switch {
		case i < len(p) && p[i] == '*':
			star, from = i, j
			i++
		case i < len(p) && (p[i] == '?' || p[i] == t[j]):
			i, j = i+1, j+1
		case star >= 0:
			from++
			i, j = star+1, from
		default:
			return false
		}
	}
	for i < len(p) && p[i] == '*' {
		i++
	}
	return i == len(p)
}
