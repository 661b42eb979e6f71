package cutover

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// sumOffsets totals the planned offsets of the given groups, over all their partitions: how many are to be committed,
// the duplicates and skipped records that they cause, and their evidence levels and assumptions. A partition without an
// accepted target offset counts only as Unchanged.
func sumOffsets(p *plan.Plan, groups ...plan.Group) *history.Offsets {
	sum := &history.Offsets{IsFromLostSource: isFailoverPlan(p)}
	var assumptions proof.Assumptions
	var unrecorded int64
	for _, g := range groups {
		for i := range g.Rows {
			r := &g.Rows[i]
			if !r.HasAcceptedOffset() {
				sum.Unchanged++
				continue
			}
			if sum.Partitions++; r.Action == plan.ActionCommit {
				sum.Written++
			}
			if r.SourceCommit == nil {
				sum.Initial++
			}
			low, high := r.SkippedRange()
			maxDuplicates := max(r.Duplicates, r.MaxDuplicates)
			sum.Duplicates, sum.MaxDuplicates = sum.Duplicates+r.Duplicates, sum.MaxDuplicates+maxDuplicates
			unrecorded += max(0, r.TargetLogEnd-*r.TargetOffset-maxDuplicates)
			sum.Skipped, sum.MaxSkipped = sum.Skipped+low, sum.MaxSkipped+high+r.DeletedOnTarget
			sum.IsSkippedUnknown = sum.IsSkippedUnknown || r.IsSkippedUnknown()
			sum.Missing = sum.Missing.Plus(r.Absent().Total())
			sum.Evidence.Add(r.Level)
			assumptions |= r.Assumptions
		}
	}
	sum.Assumptions = plan.FormatAssumptions(assumptions)
	if isFailoverPlan(p) && sum.Unchanged == 0 {
		sum.MaxUnrecordedDuplicates = &unrecorded
	}
	return sum
}

func totalOffsets(p *plan.Plan) *history.Offsets {
	sum := sumOffsets(p, p.Groups...)
	sum.Unreplicated = new(replicationLagWait(p).Records)
	for _, e := range p.LogEnds {
		if isFailoverPlan(p) || !e.IsKnown {
			sum.Unreplicated = nil
		}
	}
	return sum
}

// isFailoverPlan reports whether a plan was made without its source.
func isFailoverPlan(p *plan.Plan) bool { return p.From.Lost }

// replicationLagWait returns the topics whose last records the target lacks. The result has no names if there are none.
func replicationLagWait(p *plan.Plan) Wait {
	if isFailoverPlan(p) {
		return Wait{Kind: WaitLag}
	}
	return lagWaitOf(p.LogEnds)
}

func lagWaitOf(ends []plan.LogEnd) Wait {
	w := Wait{Kind: WaitLag}
	for _, e := range ends {
		if e.Unreplicated > 0 {
			w.Names, w.Records = append(w.Names, e.From.Topic), w.Records+e.Unreplicated
		}
	}
	w.Names = sortedSet(w.Names)
	return w
}

// lastKnownLag returns nil unless the source is lost and its lag was recorded.
func lastKnownLag(p *plan.Plan) *history.LastKnownLag {
	lag := &history.LastKnownLag{TotalPartitions: len(p.LogEnds)}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			at, err := time.Parse(time.RFC3339, s.MeasuredAt)
			if c.Kind != plan.CaveatUnknownDataLoss || err != nil || s.Records == nil {
				continue
			}
			if lag.Time.IsZero() || at.Before(lag.Time) {
				lag.Time = at
			}
			lag.Offsets, lag.Partitions = lag.Offsets+*s.Records, lag.Partitions+1
		}
	}
	if lag.Partitions == 0 {
		return nil
	}
	return lag
}
