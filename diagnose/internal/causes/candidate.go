package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// candidateIndex finds findings by code, group and topic without a linear scan, which is slow on clusters with many groups.
type candidateIndex struct {
	byCode    map[finding.Code][]*candidate
	bySubject map[finding.Code]map[check.Key][]*candidate
}

// covering returns the findings with code c that are about the same group, topic and partition as f, or about something that includes them,
// such as the whole flow.
func (i candidateIndex) covering(c finding.Code, f *finding.Finding) []*candidate {
	return check.Covering(i.bySubject[c], check.KeyOf(f.Flow, f.Subject))
}

// candidate is a finding as a check returned it, before root causes are linked and similar findings are merged.
type candidate struct {
	problem check.Problem // nil for a finding of package lint, which has its fixes already
	finding *finding.Finding
	subject flow.CheckSubject
	check   *check.Check
	cause   *candidate
	effects []*candidate
	// explanations are those that were proposed while the findings were gathered.
	explanations   []explanation
	logged         *mm2log.ErrorGroup // set if the finding only reports a logged error
	explainsStall  bool               // that error is the best explanation of a stall that has no finding yet
	isUnmetNeed    bool
	mayBeHarmless  bool // no record or offset is known to wait for that need
	stopsFirstStep bool // of the steps that fail
	// acceptReason is the user's reason for ignoring this finding and its consequences.
	acceptReason   string
	isStartupError bool // it is an error in the configuration of a connector that has never worked
}

func candidateOf(found detect.Found) *candidate {
	return &candidate{problem: found.Problem, finding: found.Finding, subject: found.Subject, check: found.Check}
}

// describedFinding returns a copy of the finding, with the text that a check.Describer adds. Appending to its lists does not touch
// those of the candidate.
func (c *candidate) describedFinding() finding.Finding {
	f := *c.finding
	f.Subjects, f.Observed, f.ConfirmCommands = slices.Clip(f.Subjects), slices.Clip(f.Observed), slices.Clip(f.ConfirmCommands)
	f.Bugs, f.CausedBy, f.Consequences = slices.Clip(f.Bugs), slices.Clip(f.CausedBy), slices.Clone(f.Consequences)
	if d, isDescriber := c.problem.(check.Describer); isDescriber {
		d.Describe(&f)
	}
	return f
}

func (c *candidate) rootCause() *candidate {
	for c.cause != nil {
		c = c.cause
	}
	return c
}

func indexCandidates(candidates []*candidate) candidateIndex {
	i := candidateIndex{map[finding.Code][]*candidate{}, map[finding.Code]map[check.Key][]*candidate{}}
	for _, r := range candidates {
		c := r.finding.Code
		i.byCode[c] = append(i.byCode[c], r)
		if i.bySubject[c] == nil {
			i.bySubject[c] = map[check.Key][]*candidate{}
		}
		p := check.KeyOf(r.finding.Flow, r.finding.Subject)
		i.bySubject[c][p] = append(i.bySubject[c][p], r)
	}
	return i
}
