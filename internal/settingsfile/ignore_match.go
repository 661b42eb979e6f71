package settingsfile

import (
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Fault is one case of a finding on the clusters. A name is empty if the fault is not about one flow, group or topic.
type Fault struct {
	Code               finding.Code
	Flow, Group, Topic string
	OccurredMs         int64 // Unix ms; 0 if the fault is a state, or if its time is unknown
}

// Covers reports whether the entry accepts the fault at the given time. A fault on the clusters has no file and no key, so an entry that
// is limited to either accepts none.
func (e *IgnoreEntry) Covers(f Fault, now time.Time) bool {
	code := finding.LookupCode(f.Code)
	selects := func(s FindingSelector) bool {
		return s.Matches(&finding.Finding{Code: f.Code, ID: f.Code.String(), Slug: code.Slug})
	}
	isAboutFiles := e.Path != "" || e.Key != ""
	return slices.ContainsFunc(e.Rules, selects) && !isAboutFiles && !e.HasExpired(now.UTC().Format(time.DateOnly)) &&
		e.CoversTime(f.OccurredMs) && e.CoversNames(f.Flow, f.Group, f.Topic)
}

// ReasonToIgnoreGroup returns the reason of the first entry without rules that names a group of a flow, or "". today is YYYY-MM-DD.
func (s *Settings) ReasonToIgnoreGroup(flow, group, today string) string {
	entry, _ := lists.Find(s.Ignore, func(e IgnoreEntry) bool {
		return len(e.Rules) == 0 && !e.HasExpired(today) && e.CoversNames(flow, group, "")
	})
	return entry.Reason
}

// CoversNames reports whether the entry's flow, group and topic match. An entry that names a group or a topic, even by "*", does not cover
// what has none. An entry with `before` accepts past gaps, but covers a group that has yet to consume them only if it names that group.
func (e *IgnoreEntry) CoversNames(flow, group, topic string) bool {
	if e.BeforeMs > 0 && e.Group == "" && group != "" {
		return false
	}
	coversFlow := e.Flow == "" || MatchWildcards(normalizeFlow(e.Flow), normalizeFlow(flow))
	return coversFlow && coversName(e.Group, group) && coversName(e.Topic, topic)
}

func coversName(pattern, name string) bool {
	return pattern == "" || name != "" && MatchWildcards(pattern, name)
}

// CoversTime reports whether the entry's `before` admits an event at occurredMs (Unix ms; 0 if unknown).
func (e *IgnoreEntry) CoversTime(occurredMs int64) bool {
	return e.BeforeMs == 0 || 0 < occurredMs && occurredMs < e.BeforeMs
}

// HasExpired reports whether today, as YYYY-MM-DD, is after the entry's last day.
func (e *IgnoreEntry) HasExpired(today string) bool { return e.Expires != "" && today > e.Expires }

// normalizeFlow converts the flow name a:b to a->b.
func normalizeFlow(flow string) string {
	if a, b, ok := strings.Cut(flow, ":"); ok && !strings.Contains(flow, "->") {
		return a + "->" + b
	}
	return flow
}

// MatchWildcards reports whether all of text matches a pattern with "?" and "*". It takes O(len(pattern) * len(text)) time, because it
// backtracks only to the last star.
func MatchWildcards(pattern, text string) bool {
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
