package recordscmd

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// seenNames collects the groups or the topics of the records, to tell a misspelt name from an empty topic.
type seenNames struct{ names map[string]bool }

// match reports whether a name passes a filter, which may be nil, and remembers the name.
func (s *seenNames) match(filter func(string) bool, name string) bool {
	if filter == nil {
		return true
	}
	if s.names == nil {
		s.names = map[string]bool{}
	}
	if name != "" { // an undecodable record has none
		s.names[name] = true
	}
	return filter(name)
}

// reportUnmatched prints a line for each pattern that matches no name. kind is "group" or "topic".
func (s *seenNames) reportUnmatched(w io.Writer, kind string, patterns []string) {
	names := slices.Sorted(maps.Keys(s.names))
	for _, pattern := range patterns {
		matches, err := session.CompileNameFilter("--"+kind, []string{pattern})
		if err == nil && !slices.ContainsFunc(names, matches) {
			fmt.Fprintf(w, "mm2doctor: there is no %s %q in these records. %s\n", kind, pattern, cmdline.SuggestName(kind, names, pattern))
		}
	}
}
