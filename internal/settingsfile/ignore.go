package settingsfile

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

// IgnoreEntry is an entry of the "ignore" list. Path, Key, Flow, Group and Topic are glob patterns; an empty pattern matches
// everything.
type IgnoreEntry struct {
	Rules           []FindingSelector // empty in an entry that leaves whole groups out of the verdict
	Path, Key, Flow string
	Group, Topic    string // Topic is the name on the flow's source
	Reason          string
	Expires         string // last valid day as YYYY-MM-DD; empty means never
	// BeforeMs limits the entry to events before that time (Unix ms), such as gaps. 0 means no limit.
	BeforeMs     int64
	File         string
	Line, Column int
}

// maxClockSkew is how far the clock of MirrorMaker 2, which dates a gap, may be ahead of this machine's.
const maxClockSkew = 24 * time.Hour

// RefuseFutureTimes returns an error for an entry whose `before` would accept losses that have yet to happen.
func (s *Settings) RefuseFutureTimes(now time.Time) error {
	for _, e := range s.Ignore {
		if before := time.UnixMilli(e.BeforeMs).UTC(); before.After(now.Add(maxClockSkew)) {
			why := fmt.Sprintf("before: %s lies in the future, and would accept losses that have yet to happen", before.Format(time.RFC3339))
			return parser{e.File}.failAt(e.Line, e.Column, why, "use the time that the finding prints, or correct this machine's clock")
		}
	}
	return nil
}

func (p parser) parseIgnore(s *Settings, n *confdoc.Node) error {
	if !n.IsKind(confdoc.ListNode) && !n.IsKind(confdoc.NullNode) {
		return p.fail(n, "ignore is not a list", "begin each entry with a dash")
	}
	for _, item := range n.ListItems() {
		if !item.IsKind(confdoc.MapNode) {
			return p.fail(item, "an ignore entry is not a map", "add rules: and reason:")
		}
		e := IgnoreEntry{File: p.name, Line: item.Line, Column: item.Column}
		if err := p.refuseUnclearScope(item); err != nil {
			return err
		}
		for _, f := range item.EffectiveFields() {
			text := strings.TrimSpace(f.Value.ScalarText())
			switch f.Key {
			case "rules", "rule":
				names := f.Value.ListItems()
				if f.Value.IsScalar() {
					names = []*confdoc.Node{f.Value}
				}
				for _, n := range names {
					if why := FindingSelector(n.ScalarText()).InvalidReason(); why != "" {
						return p.fail(n, why, "correct the name")
					}
					e.Rules = append(e.Rules, FindingSelector(n.ScalarText()))
				}
			case "path":
				e.Path = text
			case "key":
				e.Key = text
			case "flow":
				e.Flow = text
			case "group":
				e.Group = text
			case "topic":
				e.Topic = text
			case "reason":
				e.Reason = text
			case "expires":
				if _, err := time.Parse(time.DateOnly, text); err != nil {
					return p.fail(f.Value, fmt.Sprintf("%q is not a date", text), "use the format 2027-03-31")
				}
				e.Expires = text
			case "before":
				before, err := time.Parse(time.RFC3339, text)
				if err != nil || before.UnixMilli() <= 0 {
					return p.fail(f.Value, fmt.Sprintf("%q is not a time", text), "use the format 2027-03-31T12:00:00Z")
				}
				e.BeforeMs = before.UnixMilli()
			default:
				return p.failAt(f.Line, f.Column, fmt.Sprintf("unknown field %q in an ignore entry", f.Key),
					"use rules, path, key, flow, group, topic, before, reason or expires")
			}
		}
		switch {
		case len(e.Rules) == 0 && e.Group == "":
			return p.fail(item, "the entry has no rules", "add rules: with a code or slug, or group: to leave groups out of the verdict")
		case len(e.Rules) == 0 && (e.Path != "" || e.Key != "" || e.Topic != "" || e.BeforeMs > 0):
			return p.fail(item, "an entry without rules leaves out whole groups", "add rules:, or keep only group, flow, reason and expires")
		case len(e.Rules) == 0 && strings.Trim(e.Group, "*?") == "":
			return p.fail(item, fmt.Sprintf("group: %q without rules would leave every group out of the verdict", e.Group),
				"name the groups, as in ci-*; for a flow whose groups need no offsets, set purpose: records")
		case e.Reason == "":
			return p.fail(item, "the entry has no reason", "add reason: to explain why this is accepted")
		}
		for _, pattern := range []string{e.Group, e.Topic} {
			if len(pattern) > 2 && strings.HasPrefix(pattern, "/") && strings.HasSuffix(pattern, "/") {
				s.Warnings = append(s.Warnings, fmt.Sprintf("%s:%d: %s is not read as a regular expression; ignore takes the wildcards * and ?",
					p.name, item.Line, pattern))
			}
		}
		s.Ignore = append(s.Ignore, e)
	}
	return nil
}

// refuseUnclearScope keeps an entry from silencing more, or something else, than it appears to name. A list or an empty value
// would match everything, and of a repeated field only the last would count.
func (p parser) refuseUnclearScope(entry *confdoc.Node) error {
	for _, f := range entry.Fields {
		isPattern := slices.Contains([]string{"path", "key", "flow", "group", "topic"}, f.Key)
		switch {
		case f.Duplicate && (isPattern || f.Key == "before"):
			return p.failAt(f.Line, f.Column, fmt.Sprintf("%q is set twice", f.Key), "keep one, and write another entry for the other")
		case isPattern && strings.TrimSpace(f.Value.ScalarText()) == "":
			return p.failAt(f.Line, f.Column, f.Key+" is not one name or pattern", "write one entry for each "+f.Key+", or use * and ?")
		}
	}
	return nil
}
