package read

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// SessionFor returns a session that reads only these groups. The caller closes it.
func (r *Reader) SessionFor(groups []string) *session.Session {
	fork := r.session.Fork()
	fork.Request.GroupFilter = func(id string) bool { return sorted.Contains(groups, id) }
	fork.Request.NamedGroups = slices.Clip(groups)
	fork.Request.Scope.Groups = nameset.QuotePatterns(groups)
	return fork
}

// keepOnlyFlow makes a session read one flow, and reports whether it has that flow.
func keepOnlyFlow(s *session.Session, name string) bool {
	others := nameset.Filter(s.Request.Flows, func(f snapshot.Flow) bool { return f.Name() != name })
	s.Request.UnselectedFlows = slices.Concat(s.Request.UnselectedFlows, others)
	s.Request.Flows = nameset.Filter(s.Request.Flows, func(f snapshot.Flow) bool { return f.Name() == name })
	return len(s.Request.Flows) > 0
}

// selectOwnFlow makes a session read only the flow in the direction of the move, and reports whether there is one. In a
// failback, --flow names the opposite flow, so the session has not selected this one.
func selectOwnFlow(s *situation.Situation, fork *session.Session) bool {
	name := s.Direction().String()
	if keepOnlyFlow(fork, name) {
		return true
	}
	fork.Request.Flows = slices.DeleteFunc(s.EnabledFlows(), func(f snapshot.Flow) bool { return f.Name() != name })
	fork.Request.UnselectedFlows = slices.DeleteFunc(fork.Request.UnselectedFlows, func(f snapshot.Flow) bool {
		return f.Name() == name
	})
	return len(fork.Request.Flows) > 0
}
