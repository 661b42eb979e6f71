package follow

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// NoSuchName is the code of a name on the command line that nothing matches.
const NoSuchName finding.Code = 217

// opening is said once, of the plan about all groups.
func (f *Follower) opening(p *plan.Plan) []Standing {
	out := []Standing{{Because: f.mirror.note}, {Because: "groups: " + p.Scope.Rule}}
	for _, l := range p.Scope.Left {
		example := l.Some[0]
		if g := f.groups[example]; g != nil && g.standing.State != "" {
			example += ", whose other topics are followed"
		}
		out = append(out, Standing{Because: fmt.Sprintf("not followed: %s (%d, such as %s)", l.Reason, l.Count, example)})
	}
	for _, x := range p.Findings {
		if x.Code == NoSuchName {
			out = append(out, noteOf(x))
		}
	}
	return out
}

// warnings are those of a plan about copies that were not said within the last day.
func (f *Follower) warnings(p *plan.Plan, now time.Time) (out []Standing) {
	const repeatAfter, most = 24 * time.Hour, 1000
	maps.DeleteFunc(f.warned, func(_ string, at time.Time) bool { return now.Sub(at) > repeatAfter })
	for _, x := range p.Findings {
		isOfCopies := slices.Contains([]string{"target-goes-on", "no-copy", "foreign-records", plan.RecordsMissing}, x.Slug)
		about, _, _ := strings.Cut(x.Because, " (") // counts change from round to round
		if isOfCopies && f.warned[about].IsZero() && len(f.warned) < most {
			f.warned[about] = now
			out = append(out, noteOf(x))
		}
	}
	return out
}

func noteOf(x finding.Finding) Standing {
	return Standing{Code: x.Code, Because: x.Because, Next: nextOf(x)}
}
