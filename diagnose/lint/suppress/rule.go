package suppress

import (
	"path"
	"slices"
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
	return r.entry != nil && r.entry.HasExpired(today)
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
		if s.Matches(f) {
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

// entryCovers requires an entry with a group or topic to match every subject of the finding, so that it silences no other.
func entryCovers(e *settingsfile.IgnoreEntry, f *finding.Finding, at finding.Subject, o Options) bool {
	if e.Path != "" && (at.File == "" || !matchPath(e.Path, pathOf(at.File, o))) {
		return false
	}
	if e.Key != "" && !settingsfile.MatchWildcards(e.Key, at.Key) {
		return false
	}
	isNotNamed := func(s finding.Subject) bool { return !e.CoversNames(f.Flow, s.Group, s.Topic) }
	return e.CoversTime(f.OccurredMs) && !isNotNamed(at) && !slices.ContainsFunc(f.Subjects, isNotNamed)
}

// isGlobal reports whether the entry applies to every file and key.
func isGlobal(e *settingsfile.IgnoreEntry) bool { return e.Path == "" && e.Key == "" }

func pathOf(file string, o Options) string {
	for _, s := range o.Sources {
		if s.Name == file && s.Path != "" {
			return s.Path
		}
	}
	return path.Clean(strings.ReplaceAll(file, "\\", "/"))
}

// matchPath reports whether a whole path matches a glob pattern. Neither "?" nor "*" matches a slash, "**" matches any number of
// directories, and a pattern without a slash is matched against the base name.
func matchPath(pattern, text string) bool {
	pattern = strings.TrimPrefix(pattern, "./")
	if !strings.Contains(pattern, "/") {
		return settingsfile.MatchWildcards(pattern, path.Base(text))
	}
	return matchSegments(strings.Split(strings.TrimPrefix(pattern, "/"), "/"), strings.Split(text, "/"))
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
	return len(text) > 0 && settingsfile.MatchWildcards(pattern[0], text[0]) && matchSegments(pattern[1:], text[1:])
}
