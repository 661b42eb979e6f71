package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	alreadyCorrect = "already correct"
	alreadySet     = "already set"
	leftByMM2      = "as MirrorMaker 2 left them"
)

// KeptLabel says what the offsets are that need no commit, to follow their number.
func KeptLabel(kept plan.KeptOffsets) string {
	switch kept.Total() {
	case kept.Correct:
		return alreadyCorrect
	case kept.LeftByMM2:
		if kept.LeftByMM2 == 1 {
			return "as MirrorMaker 2 left it"
		}
		return leftByMM2
	}
	if kept.LeftByMM2 > 0 {
		return fmt.Sprintf("%s (%s %s)", alreadySet, finding.FormatCount(kept.LeftByMM2), KeptLabel(plan.KeptOffsets{LeftByMM2: kept.LeftByMM2}))
	}
	return alreadySet
}

// keptSentence returns text such as "3 offsets are already correct".
func keptSentence(p *plan.Plan) string {
	return offsetsAre(p.Summary.AlreadyCorrect) + " " + KeptLabel(p.KeptOffsets())
}

// keptLabelOfRow is the action of a partition whose offset needs no commit.
func keptLabelOfRow(r *plan.Row) string {
	var kept plan.KeptOffsets
	kept.Add(r)
	if kept.LeftByMM2 > 0 {
		return "left by MM2"
	}
	return KeptLabel(kept)
}

// keptLabelOfOutcome is KeptLabel for the offsets that an apply found in place. Those may be more than the plan had.
func (t *printer) keptLabelOfOutcome(found int) string {
	if t.plan == nil {
		return alreadyCorrect
	}
	if kept := t.plan.KeptOffsets(); kept.Total() == found {
		return KeptLabel(kept)
	}
	for _, r := range t.plan.Rows() {
		if r.HasAcceptedOffset() && r.IsLowerBound() {
			return alreadySet
		}
	}
	return alreadyCorrect
}
