package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// ToRecordComparisons converts the results of comparing records into the form stored in a snapshot. answers[i] must be
// the result of requests[i].
func ToRecordComparisons(requests []TranslationRequest, answers []TranslationResult) []snapshot.RecordComparison {
	comparisons := make([]snapshot.RecordComparison, len(requests))
	for i, request := range requests {
		comparisons[i] = recordComparisonOf(request, &answers[i])
	}
	return comparisons
}

// recordComparisonOf converts one result. If a read has failed or no match was verified, the comparison has no target
// offset, and InexactReason says why.
func recordComparisonOf(request TranslationRequest, t *TranslationResult) snapshot.RecordComparison {
	c := snapshot.RecordComparison{
		Group:        request.Group,
		Topic:        request.From.Topic,
		Partition:    request.From.Partition,
		SourceOffset: request.Offset,
		Absent:       t.Absent(*cmp.Or(t.ResumeAt, &request.Offset)),
		Holes:        t.holes().Counted(),
	}
	switch {
	case t.Failure != nil:
		c.InexactReason = t.Failure.Reason
	case t.RecordMatch == nil:
		c.InexactReason = t.Reason
	case t.RecordMatch.Verdict == search.Unverified:
		c.InexactReason = t.RecordMatch.Reason
	default:
		setMatch(&c, t)
		setGrade(&c, t.withEpochCheck(t.RecordMatch.Safe).Grade())
	}
	return c
}

// setMatch copies the matched target offset into c, with its record counts if it is exact, or else the reason why it is
// not. If the offset was lowered to avoid skipping target-only records, c describes those records too.
func setMatch(c *snapshot.RecordComparison, t *TranslationResult) {
	found := t.RecordMatch
	c.TargetOffset, c.ResumeAt = &found.Offset, t.ResumeAt
	switch {
	case t.MayHaveStaleEpoch(c.SourceOffset):
		c.MayHaveStaleEpoch = true
		c.InexactReason = DescribeEndedEpoch(c.SourceOffset, *t.ResumeAt)
	case found.Verdict != search.Exact:
		c.InexactReason = string(verdictsOfRecords[found.Verdict]) + ": " + found.Reason
	default:
		c.Exact, c.Impacts = true, exactImpacts(t.Impacts)
	}

	if o := found.Obstacle; o != nil && o.Kind == proof.Unaccounted {
		c.TargetOnly = &snapshot.TargetOnlyRecords{
			Highest:    found.High,
			Beyond:     o.Proposed,
			MinSkipped: o.Skipped.Min,
			MaxSkipped: o.Skipped.Max,
		}
	}
}

// setGrade copies into c how certain it is that the offset skips no record: the evidence level and its assumptions.
func setGrade(c *snapshot.RecordComparison, grade proof.Grade) {
	names, _ := grade.Assumptions.MarshalText() // it does not fail
	c.EvidenceLevel, c.SampleSpacing = string(grade.Level), grade.SampleSpacing
	c.Assumptions = string(names)
	c.AssumptionsText = plan.FormatAssumptions(grade.Assumptions)
}

// exactImpacts converts the counts of duplicates and skipped records that are exact, and drops the estimates.
func exactImpacts(impacts []plan.OffsetImpact) (exact []snapshot.ResumeImpact) {
	for _, at := range impacts {
		if at.IsExact {
			exact = append(exact, snapshot.ResumeImpact{TargetOffset: at.Offset, Duplicates: at.Duplicates, Skipped: at.Skipped})
		}
	}
	return exact
}
