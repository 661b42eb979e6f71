package ofplan

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// SumOffsets totals the planned offsets of the given groups, over all their partitions: how many are to be committed,
// the duplicates and skipped records that they cause, and their evidence levels and assumptions. A partition without an
// accepted target offset counts only as Unchanged.
func SumOffsets(p *plan.Plan, groups ...plan.Group) *history.Offsets {
	sum := &history.Offsets{IsFromLostSource: IsMadeWithoutSource(p)}
	var assumptions proof.Assumptions
	var unrecorded int64
	for _, g := range groups {
		sum.DroppedTopics = append(sum.DroppedTopics, g.DroppedTopics...)
		for i := range g.Rows {
			r := &g.Rows[i]
			if !r.HasAcceptedOffset() {
				sum.Unchanged++
				continue
			}

			sum.Partitions++
			if r.Action == plan.ActionCommit {
				sum.Written++
			}
			if r.SourceCommit == nil {
				sum.Initial++
			}

			low, high := r.SkippedRange()
			maxDuplicates := max(r.Duplicates, r.MaxDuplicates)
			sum.Duplicates = sum.Duplicates + r.Duplicates
			sum.MaxDuplicates = sum.MaxDuplicates + maxDuplicates
			// The group may have consumed further on a lost source than was recorded, at worst all that the target has.
			// With target offset 100, log end 150 and 10 duplicates already counted, that is 40 more.
			unrecorded += max(0, r.TargetLogEnd-*r.TargetOffset-maxDuplicates)
			sum.Skipped, sum.MaxSkipped = sum.Skipped+low, sum.MaxSkipped+high+r.DeletedOnTarget
			sum.IsSkippedUnknown = sum.IsSkippedUnknown || r.IsSkippedUnknown()
			sum.Missing = sum.Missing.Plus(r.Absent().Total())
			sum.Evidence.Add(r.Level)
			assumptions |= r.Assumptions &^ proof.AssumeLeftBehindNotNeeded // those records count as skipped
			if left := r.LeftBehind; left != nil && left.IsPassed {
				sum.Passed.Add(g.Group, r)
			}
			sum.Kept.Add(r)
			sum.DuplicateParts.Add(r)
			if r.Verdict == exactness.ExactMayRepeat {
				sum.PossibleRepeats += maxDuplicates - r.Duplicates
			}
		}
	}

	sum.DroppedTopics = sorted.Set(sum.DroppedTopics)
	sum.IsSkippedUnknown = sum.IsSkippedUnknown || len(sum.DroppedTopics) > 0
	sum.Assumptions, sum.SkipConditions = plan.FormatAssumptions(assumptions), plan.SkipConditions(assumptions)
	if IsMadeWithoutSource(p) && sum.Unchanged == 0 {
		sum.MaxUnrecordedDuplicates = &unrecorded
	}
	return sum
}

// TotalOffsets returns SumOffsets for all groups of a plan, with the replication lag in Unreplicated. That field is nil
// if the lag of any partition is unknown, as it is in a failover.
func TotalOffsets(p *plan.Plan) *history.Offsets {
	sum := SumOffsets(p, p.Groups...)
	sum.Unreplicated = new(LagWait(p).Records)
	if c := FindCaveat(p, plan.CaveatStateAge); c != nil {
		sum.SavedAt = c.SavedAt
	}
	for _, e := range p.LogEnds {
		if IsMadeWithoutSource(p) || !e.IsKnown {
			sum.Unreplicated = nil
		}
	}
	return sum
}
