package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// LeftRange is a range of a source log with records that had not been replicated when the groups failed over.
type LeftRange struct {
	Source proof.Range `json:"source"`
	// TargetEnd is the target offset at which their replicas would have begun.
	TargetEnd int64 `json:"targetEnd"`
	Records   Count `json:"records"`
	// IsLocated is set if no record in Source was replicated. Otherwise the records lie somewhere in it.
	IsLocated bool `json:"located,omitempty"`
	// IsReplayed is set if the operator has said that the records were produced again.
	IsReplayed bool `json:"-"`
}

// From counts the records at or after a source offset.
func (r LeftRange) From(offset int64) Count {
	passed := min(max(0, offset-r.Source.Start), r.Source.Len())
	return Count{Min: max(0, r.Records.Min-passed), Max: min(r.Records.Max, r.Source.Len()-passed)}
}

// hole returns the hole that the range leaves once replication goes on above it. isKnown is false unless its ends and its
// number of records are certain.
func (r LeftRange) hole() (_ Hole, isKnown bool) {
	h := Hole{Source: r.Source, Target: proof.Range{Start: r.TargetEnd, End: r.TargetEnd}, Counted: r.Source, Records: r.Records.Min}
	return h, r.IsLocated && r.Records.Min == r.Records.Max
}

// offsetsIn returns how many offsets of a hole the range can explain.
func (r LeftRange) offsetsIn(h Hole) int64 {
	if spansFailover := h.Target.Start <= r.TargetEnd && r.TargetEnd <= h.Target.End; !spansFailover {
		return 0
	}
	return min(h.Size(), h.Source.Intersect(r.Source).Len())
}

// LeftBehind has the ranges of one partition, one for each failover.
type LeftBehind []LeftRange

// From counts the records at or after a source offset.
func (l LeftBehind) From(offset int64) (sum Count) {
	for _, r := range l {
		sum = sum.Plus(r.From(offset))
	}
	return sum
}

// OffsetsIn returns how many offsets of a hole the ranges can explain.
func (l LeftBehind) OffsetsIn(h Hole) (offsets int64) {
	offsets = lists.Sum(l, func(r LeftRange) int64 { return r.offsetsIn(h) })
	return min(offsets, h.Size())
}

// Explain returns how many of the missing records from a source offset on the ranges account for. If 20 are missing, and the
// ranges have 17 from there on, the other 3 need another cause.
func (l LeftBehind) Explain(missing Count, offset int64) int64 {
	return min(missing.Min, l.From(offset).Max)
}

// NotReplayed returns the ranges whose records are still lost to a group on the target.
func (l LeftBehind) NotReplayed() LeftBehind {
	return slices.DeleteFunc(slices.Clone(l), func(r LeftRange) bool { return r.IsReplayed })
}

// WithoutReplayed takes the count of the missing records from a source offset on, and withdraws the claim that the replayed
// ones are lost. They stay possibly missing, since only the operator's word says that the target has them now.
func (l LeftBehind) WithoutReplayed(missing Count, offset int64) Count {
	replayed := slices.DeleteFunc(slices.Clone(l), func(r LeftRange) bool { return !r.IsReplayed })
	missing.Min -= replayed.Explain(missing, offset)
	return missing
}

func (l LeftBehind) knownHoles() (holes []Hole) {
	for _, r := range l {
		if h, isKnown := r.hole(); isKnown {
			holes = append(holes, h)
		}
	}
	return holes
}

// within leaves out the ranges that lie in no hole, as when the partition was replicated again.
func (l LeftBehind) within(holes []Hole) LeftBehind {
	return lists.Filter(l, func(r LeftRange) bool {
		return slices.ContainsFunc(holes, func(h Hole) bool { return r.offsetsIn(h) > 0 })
	})
}
