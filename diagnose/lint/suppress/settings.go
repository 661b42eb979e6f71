package suppress

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ProjectConfig is the content of .mm2doctor.yaml.
type ProjectConfig struct {
	File              string
	Ignore            []IgnoreEntry
	SeverityOverrides map[FindingSelector]finding.Severity
	MinSeverity       finding.Severity // less severe findings are not shown; 0 if unset
	Expect            Expectations
	Homes             snapshot.DeclaredHomes
	StateFile         string // relative to the directory of File; empty if unset
	Deployment        DeploymentSettings
	// Warnings describes content of the `expect` section that was ignored. For backward compatibility, that is not an error.
	Warnings []string
}

// Expectations is the `expect` section: the groups and topics that must be replicated, and the alias of the cluster where consumers run.
type Expectations struct {
	Groups, Topics []string
	ActiveCluster  string
}

// IgnoreEntry is an entry of the "ignore" list. Path, Key and Flow are glob patterns; an empty pattern matches everything.
type IgnoreEntry struct {
	Rules           []FindingSelector
	Path, Key, Flow string
	Reason          string
	Expires         string // last valid day as YYYY-MM-DD; empty means never
	File            string
	Line, Column    int
}

// ParseProjectConfig parses .mm2doctor.yaml. Unknown or invalid content is an error, because skipping it could suppress the wrong findings.
func ParseProjectConfig(name string, b []byte) (*ProjectConfig, error) {
	docs, err := confdoc.ParseYAML(name, b)
	if err != nil {
		return nil, err
	}
	s := &ProjectConfig{File: name, SeverityOverrides: map[FindingSelector]finding.Severity{}}
	p, seen := settingsParser{name}, map[string]bool{}
	for _, d := range docs {
		if !d.Root.IsKind(confdoc.MapNode) {
			return nil, p.fail(d.Root, "the file is not a map", "use ignore:, severity: or minSeverity: at the top level")
		}
		if err := p.refuseRepeatedDeploymentKeys(d.Root, seen); err != nil {
			return nil, err
		}
		for _, f := range d.Root.EffectiveFields() {
			var err error
			switch f.Key {
			case "ignore":
				err = p.parseIgnore(s, f.Value)
			case "severity":
				err = p.parseSeverities(s, f.Value)
			case "minSeverity":
				if s.MinSeverity = severityOf(f.Value.ScalarText()); s.MinSeverity == 0 {
					err = p.fail(f.Value, fmt.Sprintf("%q is not a severity", f.Value.ScalarText()),
						"use error, warning or info")
				}
			case "state":
				if s.StateFile = f.Value.ScalarText(); s.StateFile == "" {
					err = p.failAt(f.Line, f.Column, "state names no file", "use the path of the state file")
				}
			case "homes":
				err = p.parseHomes(s, f.Value)
			case "inputs", "clients", "waves", "namespace", "context":
				err = p.parseDeploymentKey(&s.Deployment, f)
			case "expect":
				p.parseExpect(s, f.Value)
			default:
				err = p.failAt(f.Line, f.Column, fmt.Sprintf("unknown setting %q", f.Key), adviceForUnknownKey(f.Key))
			}
			if err != nil {
				return nil, err
			}
		}
	}
	if err := p.checkDeployment(s.Deployment); err != nil {
		return nil, err
	}
	return s, nil
}

func adviceForUnknownKey(typed string) string {
	keys := []string{"inputs", "clients", "waves", "namespace", "context", "state", "homes", "expect", "ignore", "severity", "minSeverity"}
	if near := finding.SimilarNames(keys, typed); len(near) > 0 {
		return "did you mean " + near[0] + "?"
	}
	return "use one of " + strings.Join(keys, ", ")
}

func (p settingsParser) parseExpect(s *ProjectConfig, n *confdoc.Node) {
	unread := func(line int, what string) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s:%d: %s has no effect; expect is a map of groups, topics and activeSide", p.name, line, what))
	}
	if n.IsScalar() || n.IsKind(confdoc.ListNode) {
		unread(n.Line, "this")
	}
	for _, f := range n.EffectiveFields() {
		switch f.Key {
		case "groups":
			s.Expect.Groups = stringList(f.Value)
		case "topics":
			s.Expect.Topics = stringList(f.Value)
		case "activeSide":
			s.Expect.ActiveCluster = f.Value.ScalarText()
		default:
			unread(f.Line, strconv.Quote(f.Key))
		}
	}
}

func (p settingsParser) parseHomes(s *ProjectConfig, n *confdoc.Node) error {
	const example = "use lines such as nightly: east, or edge-*: [east, west]"
	if !n.IsKind(confdoc.MapNode) && !n.IsKind(confdoc.NullNode) {
		return p.fail(n, "homes is not a map", example)
	}
	for _, f := range n.EffectiveFields() {
		matches, err := flow.CompileNameMatcher([]string{f.Key})
		if err != nil {
			return p.failAt(f.Line, f.Column, err.Error(), "use a name, a glob, or /java regex/")
		}
		clusters := mm2.SplitList(strings.Join(stringList(f.Value), ","))
		if len(clusters) == 0 {
			return p.failAt(f.Line, f.Column, fmt.Sprintf("the home of %q names no cluster", f.Key), example)
		}
		s.Homes = append(s.Homes, snapshot.DeclaredHome{Pattern: f.Key, Matches: matches, Clusters: clusters})
	}
	return nil
}

// stringList returns the non-empty items of a list, treating a scalar as a list of one.
func stringList(n *confdoc.Node) (out []string) {
	items := n.ListItems()
	if n.IsScalar() {
		items = []*confdoc.Node{n}
	}
	for _, item := range items {
		if item.ScalarText() != "" {
			out = append(out, item.ScalarText())
		}
	}
	return out
}

type settingsParser struct{ name string }

func (p settingsParser) fail(n *confdoc.Node, why, next string) error {
	if n == nil {
		return p.failAt(1, 1, why, next)
	}
	return p.failAt(n.Line, n.Column, why, next)
}

func (p settingsParser) failAt(line, column int, why, next string) error {
	return &confdoc.SyntaxError{File: p.name, Line: line, Column: column, Summary: "invalid settings", Reason: why,
		Fix: next}
}

func (p settingsParser) parseIgnore(s *ProjectConfig, n *confdoc.Node) error {
	if !n.IsKind(confdoc.ListNode) && !n.IsKind(confdoc.NullNode) {
		return p.fail(n, "ignore is not a list", "begin each entry with a dash")
	}
	for _, item := range n.ListItems() {
		if !item.IsKind(confdoc.MapNode) {
			return p.fail(item, "an ignore entry is not a map", "add rules: and reason:")
		}
		e := IgnoreEntry{File: p.name, Line: item.Line, Column: item.Column}
		for _, f := range item.EffectiveFields() {
			text := strings.TrimSpace(f.Value.ScalarText())
			switch f.Key {
			case "rules", "rule":
				names := f.Value.ListItems()
				if f.Value.IsScalar() {
					names = []*confdoc.Node{f.Value}
				}
				for _, n := range names {
					if why := FindingSelector(n.ScalarText()).invalidReason(); why != "" {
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
			case "reason":
				e.Reason = text
			case "expires":
				if _, err := time.Parse(time.DateOnly, text); err != nil {
					return p.fail(f.Value, fmt.Sprintf("%q is not a date", text), "use the format 2027-03-31")
				}
				e.Expires = text
			default:
				return p.failAt(f.Line, f.Column, fmt.Sprintf("unknown field %q in an ignore entry", f.Key),
					"use rules, path, key, flow, reason or expires")
			}
		}
		switch {
		case len(e.Rules) == 0:
			return p.fail(item, "the entry has no rules", "add rules: with a code or slug")
		case e.Reason == "":
			return p.fail(item, "the entry has no reason", "add reason: to explain why this is accepted")
		}
		s.Ignore = append(s.Ignore, e)
	}
	return nil
}

func (p settingsParser) parseSeverities(s *ProjectConfig, n *confdoc.Node) error {
	if !n.IsKind(confdoc.MapNode) && !n.IsKind(confdoc.NullNode) {
		return p.fail(n, "severity is not a map", "use lines such as MM2D-402: info")
	}
	for _, f := range n.EffectiveFields() {
		if why := FindingSelector(f.Key).invalidReason(); why != "" {
			return p.failAt(f.Line, f.Column, why, "correct the name")
		}
		v := severityOf(f.Value.ScalarText())
		if v == 0 {
			return p.fail(f.Value, fmt.Sprintf("%q is not a severity", f.Value.ScalarText()),
				"use error, warning or info; to suppress a rule, add an entry with a reason under ignore")
		}
		s.SeverityOverrides[FindingSelector(f.Key)] = v
	}
	return nil
}

func severityOf(text string) finding.Severity {
	for _, s := range []finding.Severity{finding.Info, finding.Warning, finding.Error} {
		if s.String() == text {
			return s
		}
	}
	return 0
}

// severity returns the user's severity override for f, or 0. The most specific one wins: slug, then code with bug ID, then code.
func (s *ProjectConfig) severity(f *finding.Finding) finding.Severity {
	if s == nil {
		return 0
	}
	best, weight := finding.Severity(0), 0
	for n, sev := range s.SeverityOverrides {
		w := 0
		switch {
		case !n.matches(f):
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
