package plan

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// Safety is the one word that screens have for a translated offset. JSON has the evidence level and the verdict instead.
type Safety string

const (
	SafetyExact      Safety = "exact"      // skips nothing, and points to the first record that the group has not consumed
	SafetySafe       Safety = "safe"       // skips nothing, but may repeat records
	SafetyAssumed    Safety = "assumed"    // skips nothing if an assumption holds
	SafetyUnverified Safety = "unverified" // rests on the operator's word
	SafetyRefused    Safety = "refused"
)

// SafetyOf returns the word for an accepted offset. isPrecise says whether it is the one right place, with no duplicates counted.
func SafetyOf(level proof.Level, isPrecise bool) Safety {
	switch {
	case level == proof.Proved && isPrecise:
		return SafetyExact
	case level == proof.Proved, level == proof.Bounded:
		return SafetySafe
	case level == proof.Assumed:
		return SafetyAssumed
	}
	return SafetyUnverified
}

func (r *Row) Safety() Safety {
	if !r.HasAcceptedOffset() {
		return SafetyRefused
	}
	isAtFirstUnconsumed := r.Verdict.FoundFirstUnconsumed() || r.Verdict == exactness.ExactOnComparedFields
	return SafetyOf(r.Level, isAtFirstUnconsumed && r.MaxDuplicates == 0)
}

// SafetyCounts counts accepted offsets by their Safety.
type SafetyCounts map[Safety]int

// Safeties is for totals that are stored without their rows. If the offsets may cause duplicates, nothing says which of them do,
// so none is called exact.
func (e EvidenceCounts) Safeties(mayRepeat bool) SafetyCounts {
	exact := e.Proved
	if mayRepeat {
		exact = 0
	}
	return SafetyCounts{SafetyExact: exact, SafetySafe: e.Proved + e.Bounded - exact, SafetyAssumed: e.Assumed, SafetyUnverified: e.Unverified}
}

// String returns text such as "12 offsets exact, 1 assumed".
func (c SafetyCounts) String() string {
	var parts []string
	for _, word := range []Safety{SafetyExact, SafetySafe, SafetyAssumed, SafetyUnverified} {
		switch n := c[word]; {
		case n == 0:
		case len(parts) == 0:
			parts = append(parts, finding.CountWithNoun(n, "offset")+" "+string(word))
		default:
			parts = append(parts, finding.FormatCount(n)+" "+string(word))
		}
	}
	return strings.Join(parts, ", ")
}

// Safeties counts the plan's accepted offsets.
func (p *Plan) Safeties() SafetyCounts {
	counts := SafetyCounts{}
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() {
			counts[r.Safety()]++
		}
	}
	return counts
}
