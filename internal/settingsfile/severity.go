package settingsfile

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func (p parser) parseSeverities(s *Settings, n *confdoc.Node) error {
	if !n.IsKind(confdoc.MapNode) && !n.IsKind(confdoc.NullNode) {
		return p.fail(n, "severity is not a map", "use lines such as MM2D-402: info")
	}
	for _, f := range n.EffectiveFields() {
		if why := FindingSelector(f.Key).InvalidReason(); why != "" {
			return p.failAt(f.Line, f.Column, why, "correct the name")
		}
		v := finding.SeverityNamed(f.Value.ScalarText())
		if v == 0 {
			return p.fail(f.Value, fmt.Sprintf("%q is not a severity", f.Value.ScalarText()),
				"use error, warning or info; to suppress a rule, add an entry with a reason under ignore")
		}
		s.SeverityOverrides[FindingSelector(f.Key)] = v
	}
	return nil
}

// SeverityOverride returns the severity that the user has given f, or 0. The most specific selector wins: slug, then
// code with bug ID, then code. s may be nil.
func (s *Settings) SeverityOverride(f *finding.Finding) finding.Severity {
	if s == nil {
		return 0
	}
	best, weight := finding.Severity(0), 0
	for n, sev := range s.SeverityOverrides {
		w := 0
		switch {
		case !n.Matches(f):
		case finding.Slug(n) == f.Slug:
			w = 3
		case strings.Contains(string(n), "/"):
			w = 2
		default:
			w = 1
		}
		if w > weight {
			best, weight = sev, w
		}
	}
	return best
}
