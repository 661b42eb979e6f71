package causes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// StallClues may explain the first group partition that shows no progress, and has no finding yet.
type StallClues struct {
	Suspect   string
	Recurring []finding.LogClue
}

// explainFirstStall asks the flows in turn, until one has clues.
func (p *Problems) explainFirstStall(flows []Flow) (clues StallClues, amendments []amendment) {
	for _, f := range flows {
		at := slices.IndexFunc(f.Rows, Row.isStalledWithoutFinding)
		if at < 0 {
			continue
		}
		own, added := p.explainStall(f.Rows[at])
		if amendments = append(amendments, added...); own.Suspect != "" || own.Recurring != nil {
			return own, amendments
		}
	}
	return StallClues{}, amendments
}

func (r Row) isStalledWithoutFinding() bool {
	isStalled := r.IsLate() || r.Result.Resume.Stalled
	isCommitInDoubt := r.Stage == finding.StageCommit && r.Result.Disposition == finding.DispositionUnknown
	return isStalled && r.Result.Disposition != finding.DispositionFaulty || isCommitInDoubt
}

// explainStall ranks the explanations of a group partition that shows no progress. If the winner has a finding, that is no longer
// an aside. The other explanations are its clues.
func (p *Problems) explainStall(stuck Row) (_ StallClues, amendments []amendment) {
	s := symptomOfStall(stuck)
	ranked := slices.Concat(p.explanationsInLog(s), p.explanationsInSettings(s), explanationsInDrift(s), explanationsInWalk(needsOf(s)),
		explanationsInQuotas(s), explanationsInOtherGroups(s))
	winner := rank(ranked)
	if c := winner.origin; c != nil && !c.finding.HasGivenSeverity && stuck.Result.Resume.Stalled && !stuck.IsLate() {
		amendments = append(amendments, amendment{of: c, severity: finding.Warning})
	}
	for _, c := range p.logFindings {
		if c == winner.origin {
			amendments = append(amendments, amendment{of: c, explainsStall: true})
		} else if c.subject.Flow == s.flow && winner.origin == nil && winner.text != "" { // c may lead, and hide the summary
			text := fmt.Sprintf("for %s-%d, %s", s.row.Topic, s.row.Part, winner.text)
			amendments = append(amendments, amendment{of: c, clues: []explanation{{strength: suspectFact, text: text}}})
		}
	}
	return StallClues{cmp.Or(firstSuspect(ranked), winner.text), logClues(ranked, maxLogClues)}, amendments
}
