package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// ToRecordComparisons converts the results of comparing records into the form stored in a snapshot. Unverified results keep only their reason.
func ToRecordComparisons(positions []TranslationRequest, answers []TranslationResult) []snapshot.RecordComparison {
	out := make([]snapshot.RecordComparison, len(positions))
	for i, p := range positions {
		t := &answers[i]
		c := snapshot.RecordComparison{
			Group:         p.Group,
			Topic:         p.From.Topic,
			Partition:     p.From.Partition,
			SourceOffset:  p.Offset,
			InexactReason: t.Reason,
			Absent:        t.Absent(*cmp.Or(t.ResumeAt, &p.Offset)),
			Holes:         t.holes().Counted(),
		}
		switch found := t.RecordMatch; {
		case t.Failure != nil:
			c.InexactReason = t.Failure.Reason
		case found == nil:
		case found.Verdict == search.Unverified:
			c.InexactReason = found.Reason
		default:
			c.TargetOffset, c.Exact, c.InexactReason = &found.Offset, found.Verdict == search.Exact, ""
			grade := t.withEpochCheck(found.Safe).Grade()
			names, _ := grade.Assumptions.MarshalText()
			c.EvidenceLevel, c.Assumptions, c.AssumptionsText = string(grade.Level), string(names), plan.FormatAssumptions(grade.Assumptions)
			c.SampleSpacing, c.ResumeAt = grade.SampleSpacing, t.ResumeAt
			if !c.Exact {
				c.InexactReason = string(verdictsOfRecords[found.Verdict]) + ": " + found.Reason
			}
			if t.MayHaveStaleEpoch(p.Offset) {
				c.Exact, c.MayHaveStaleEpoch, c.InexactReason = false, true, DescribeEndedEpoch(p.Offset, *t.ResumeAt)
			}
			if o := found.Obstacle; o != nil && o.Kind == proof.Unaccounted {
				c.TargetOnly = &snapshot.TargetOnlyRecords{Highest: found.High, Beyond: o.Proposed,
					MinSkipped: o.Skipped.Min, MaxSkipped: o.Skipped.Max}
			}
			for _, n := range t.Impacts {
				if n.IsExact && c.Exact {
					c.Impacts = append(c.Impacts, snapshot.ResumeImpact{TargetOffset: n.Offset, Duplicates: n.Duplicates, Skipped: n.Skipped})
				}
			}
		}
		out[i] = c
	}
	return out
}
