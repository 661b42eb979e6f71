package cmd

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func (o *diagnoseOptions) scope(l *loaded) snapshot.Scope {
	return snapshot.Scope{Flows: l.flows, Groups: o.Groups, Topics: o.Topics, MaxReread: o.MaxReread}
}

// narrow applies the scope flags to a bundle.
func (o *diagnoseOptions) narrow(l *loaded) (*snapshot.Snapshot, error) {
	s := *l.snapshot
	if len(o.Groups) > 0 {
		s.Scope.Groups = o.Groups
	}
	if len(o.Topics) > 0 {
		s.Scope.Topics = o.Topics
	}
	if o.MaxReread > 0 {
		s.Scope.MaxReread = o.MaxReread
	}
	if l.claimed != "" {
		s.MM2Version, s.MM2VersionFrom = l.claimed, ""
	}
	if len(l.flows) > 0 {
		s.Scope.Flows = l.flows
		var all []string
		for i := range s.Flows {
			all = append(all, s.Flows[i].Name())
		}
		for _, name := range l.flows {
			if !slices.Contains(all, name) {
				return nil, noSuchFlow(name, l.file, all)
			}
		}
		s.Flows = slices.DeleteFunc(slices.Clone(s.Flows), func(f snapshot.Flow) bool { return !slices.Contains(l.flows, f.Name()) })
	}
	return &s, nil
}

func literals(patterns []string) []string {
	var out []string
	for _, p := range patterns {
		if flow.Literal(p) {
			out = append(out, p)
		}
	}
	return out
}

func wanted(flag string, patterns []string) (func(string) bool, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	if slices.Contains(patterns, "") {
		return nil, usage("%s: an empty value matches nothing; give a name, a glob, or /java regex/", flag)
	}
	m, err := flow.Matcher(patterns)
	if err != nil {
		return nil, usage("%s: %v; give a name, a glob, or /java regex/", flag, err)
	}
	return m, nil
}
