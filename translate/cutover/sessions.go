package cutover

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// sessionFor returns a session that reads only these groups. The caller closes it.
func (r *route) sessionFor(groups []string) *session.Session {
	s := r.Session.Fork()
	s.Request.GroupFilter = func(id string) bool { return sorted.Contains(groups, id) }
	s.Request.NamedGroups = slices.Clip(groups)
	s.Request.Scope.Groups = quotePatterns(groups)
	return s
}

// keepOnlyFlow makes a session read one flow, and reports whether it has that flow.
func keepOnlyFlow(s *session.Session, name string) bool {
	others := filter(s.Request.Flows, func(f snapshot.Flow) bool { return f.Name() != name })
	s.Request.UnselectedFlows = slices.Concat(s.Request.UnselectedFlows, others)
	s.Request.Flows = filter(s.Request.Flows, func(f snapshot.Flow) bool { return f.Name() == name })
	return len(s.Request.Flows) > 0
}

// selectOwnFlow makes a session read only the flow in the direction of the move, and reports whether there is one. In a
// failback, --flow names the opposite flow, so the session has not selected this one.
func (r *route) selectOwnFlow(s *session.Session) bool {
	name := r.direction().String()
	if keepOnlyFlow(s, name) {
		return true
	}
	s.Request.Flows = slices.DeleteFunc(r.enabledFlows(), func(f snapshot.Flow) bool { return f.Name() != name })
	s.Request.UnselectedFlows = slices.DeleteFunc(s.Request.UnselectedFlows, func(f snapshot.Flow) bool {
		return f.Name() == name
	})
	return len(s.Request.Flows) > 0
}

// quotePatterns returns patterns that each match exactly one of the names.
func quotePatterns(names []string) []string {
	out := make([]string, len(names))
	for i, name := range names {
		out[i] = flow.QuotePattern(name)
	}
	return out
}
