package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type rowID struct {
	group, topic string
	part         int32
}

var recordComparisonsCache flow.Cache[map[rowID]*snapshot.RecordComparison]

// RecordComparison returns the target offset that was found by comparing source and target records, or nil if there is none.
func RecordComparison(row flow.GroupPartition) *snapshot.RecordComparison {
	if len(row.Flow.RecordComparisons) == 0 {
		return nil
	}
	byRow := recordComparisonsCache.PerFlow(row.Flow, func(f *flow.Flow) map[rowID]*snapshot.RecordComparison {
		out := map[rowID]*snapshot.RecordComparison{}
		for i, c := range f.RecordComparisons {
			out[rowID{c.Group, c.Topic, c.Partition}] = &f.RecordComparisons[i]
		}
		return out
	})
	return byRow[rowID{row.Group, row.Topic, row.Part}]
}

// applyRecordComparison updates the bounds with the target offset found by comparing records. That offset is capped at end, the target's
// log end offset, which was read before the comparison.
func (b *Bounds) applyRecordComparison(c *snapshot.RecordComparison, end int64) {
	if c == nil || c.TargetOffset == nil || c.SourceOffset != b.SourceOffset {
		return
	}
	why := boundEvidence{what: "the records of both clusters"}
	if c.AssumptionsText != "" {
		why = boundEvidence{what: "the records of both clusters, if " + c.AssumptionsText}
	}
	at := min(*c.TargetOffset, end)
	b.comparedImpacts = c.Impacts
	if c.Exact {
		b.Low, b.High, b.lowKnown, b.basis = at, at, true, why
		b.mayBeEmptyAbove = false // the group's next record was read there
	}
	if c.ResumeAt != nil { // the source has deleted the record at the committed offset, so the earlier lower bound does not apply
		b.Low, b.lowKnown, b.basis = at, true, why
	}
	b.raiseLow(at, why)
	b.High, b.ProvenHigh = max(b.High, at), max(b.ProvenHigh, at)
}

// comparedImpactAt returns the effect of resuming at target offset at, if comparing records has counted it.
func (b *Bounds) comparedImpactAt(at int64) (snapshot.ResumeImpact, bool) {
	i := slices.IndexFunc(b.comparedImpacts, func(c snapshot.ResumeImpact) bool { return c.TargetOffset == at })
	if i < 0 {
		return snapshot.ResumeImpact{}, false
	}
	return b.comparedImpacts[i], true
}
