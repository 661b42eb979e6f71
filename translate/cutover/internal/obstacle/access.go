package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// AccessVerdict is what follows from the ACLs of both clusters.
type AccessVerdict struct {
	Obstacles    []cutover.Obstacle
	Notes        []string
	Missing      access.Gaps // all that the applications have on the source and lack on the target, needed or not
	HasUnchecked bool        // a note says which
}

// OfAccess says whether mm2doctor may commit the groups' offsets, and whether their applications could run on the target.
// facts is nil if the target has no authorizer.
func OfAccess(
	s *situation.Situation, facts *situation.Access, groups []string, p *plan.Plan, view *situation.SourceView,
) (v AccessVerdict) {
	if facts == nil {
		return v
	}
	if err := facts.OwnAccessError; err != nil {
		v.Notes = append(v.Notes, fmt.Sprintf("mm2doctor could not check whether it is allowed to commit offsets on %q: %v",
			facts.Target.Alias, err))
	}
	v.Obstacles = commitDenied(facts.Target, facts.DeniedGroups, facts.DeniedTopics, s.IsReverse)
	if facts.Source == nil {
		v.NoteUnchecked(s.To.Alias, ": no state file has the ACLs of %q", s.From.Alias)
		return v
	}
	v.compareACLs(applications(s, facts, groups, p, view), facts.Source, facts.Target)
	return v
}

// NoteUnchecked records that ACLs on the target were not checked. format continues the note's sentence, and so must begin with a
// space or a punctuation mark.
func (v *AccessVerdict) NoteUnchecked(target, format string, args ...any) {
	v.HasUnchecked = true
	v.Notes = append(v.Notes, fmt.Sprintf("The applications' ACLs on %q were not checked", target)+fmt.Sprintf(format, args...))
}
