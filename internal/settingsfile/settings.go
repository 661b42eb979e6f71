// Package settingsfile parses .mm2doctor.yaml, which names a deployment, says what is expected of it, and lists the
// findings that the user has accepted. The caller reads the file and applies the settings.
package settingsfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Settings is the content of .mm2doctor.yaml.
type Settings struct {
	File              string
	Ignore            []IgnoreEntry
	SeverityOverrides map[FindingSelector]finding.Severity
	MinSeverity       finding.Severity // less severe findings are not shown; 0 if unset
	Expect            Expectations
	Homes             snapshot.DeclaredHomes
	Purposes          mm2.DeclaredPurposes
	StateFile         string // relative to the directory of File; empty if unset
	Deployment        Deployment
	// Warnings describes content that was ignored, such as of the `expect` section. For backward compatibility, that is not an error.
	Warnings []string
}

// Expectations is the `expect` section: the groups and topics that must be replicated, and the alias of the cluster where consumers run.
type Expectations struct {
	Groups, Topics []string
	ActiveCluster  string
}

// Parse parses .mm2doctor.yaml. Unknown or invalid content is an error, because skipping it could suppress the wrong findings.
func Parse(name string, b []byte) (*Settings, error) {
	docs, err := confdoc.ParseYAML(name, b)
	if err != nil {
		return nil, err
	}
	s := &Settings{File: name, SeverityOverrides: map[FindingSelector]finding.Severity{}}
	p, seen := parser{name}, map[string]bool{}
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
				if s.MinSeverity = finding.SeverityNamed(f.Value.ScalarText()); s.MinSeverity == 0 {
					err = p.fail(f.Value, fmt.Sprintf("%q is not a severity", f.Value.ScalarText()),
						"use error, warning or info")
				}
			case "state":
				if s.StateFile = f.Value.ScalarText(); s.StateFile == "" {
					err = p.failAt(f.Line, f.Column, "state names no file", "use the path of the state file")
				}
			case "homes":
				err = p.parseHomes(s, f.Value)
			case "purpose":
				err = p.parsePurposes(s, f)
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
		if err := p.mergeRepeatedKeys(s, d.Root); err != nil {
			return nil, err
		}
	}
	if err := p.checkDeployment(s.Deployment); err != nil {
		return nil, err
	}
	return s, nil
}

// mergeRepeatedKeys adds what a later key of the same name would replace. Reports print these keys whole, to be pasted, so
// a file may well have several. The later homes keep their precedence.
func (p parser) mergeRepeatedKeys(s *Settings, root *confdoc.Node) error {
	for _, f := range slices.Backward(root.Fields) {
		if !f.Duplicate {
			continue
		}
		var earlier Settings
		var err error
		switch f.Key {
		case "purpose":
			if err := p.parsePurposes(s, f); err != nil {
				return err
			}
		case "ignore":
			err = p.parseIgnore(&earlier, f.Value)
		case "homes":
			err = p.parseHomes(&earlier, f.Value)
		}
		if err != nil { // for backward compatibility, a mistake under the earlier key is no error
			s.Warnings = append(s.Warnings, fmt.Sprintf("%s:%d: this %s has no effect: %v", p.name, f.Line, f.Key, err))
			continue
		}
		s.Ignore, s.Homes = append(s.Ignore, earlier.Ignore...), append(s.Homes, earlier.Homes...)
	}
	return nil
}

func adviceForUnknownKey(typed string) string {
	keys := []string{"inputs", "clients", "waves", "namespace", "context", "state", "purpose", "homes", "expect", "ignore", "severity", "minSeverity"}
	if near := finding.SimilarNames(keys, typed); len(near) > 0 {
		return "did you mean " + near[0] + "?"
	}
	return "use one of " + strings.Join(keys, ", ")
}

func (p parser) parseExpect(s *Settings, n *confdoc.Node) {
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

func (p parser) parseHomes(s *Settings, n *confdoc.Node) error {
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

type parser struct{ name string }

func (p parser) fail(n *confdoc.Node, why, next string) error {
	if n == nil {
		return p.failAt(1, 1, why, next)
	}
	return p.failAt(n.Line, n.Column, why, next)
}

func (p parser) failAt(line, column int, why, next string) error {
	return &confdoc.SyntaxError{File: p.name, Line: line, Column: column, Summary: "invalid settings", Reason: shorten(why),
		Fix: next}
}

// shorten removes the middle of a reason that quotes a huge value.
func shorten(why string) string {
	const kept = 100 // at each end
	runes := []rune(why)
	if len(runes) <= 3*kept {
		return why
	}
	return string(runes[:kept]) + "..." + string(runes[len(runes)-kept:])
}
