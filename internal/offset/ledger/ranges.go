package ledger

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Ranges is a set of target offsets, as ascending ranges that do not touch. Its methods do not modify it.
type Ranges []proof.Range

// RangesAt returns the set of the given offsets.
func RangesAt(offsets ...int64) Ranges {
	single := lists.Map(offsets, func(offset int64) proof.Range { return proof.Range{Start: offset, End: offset + 1} })
	return Ranges{}.With(single...)
}

// With adds ranges. If there are too many, the highest are joined, so that no offset is forgotten.
func (rs Ranges) With(more ...proof.Range) (all Ranges) {
	sorted := slices.Concat(rs, more)
	slices.SortFunc(sorted, func(a, b proof.Range) int { return cmp.Compare(a.Start, b.Start) })
	for _, r := range sorted {
		switch n := len(all); {
		case r.Len() == 0:
		case n == maxItems, n > 0 && r.Start <= all[n-1].End:
			all[n-1].End = max(all[n-1].End, r.End)
		default:
			all = append(all, r)
		}
	}
	return all
}

// Without removes ranges, which must ascend.
func (rs Ranges) Without(removed ...proof.Range) Ranges {
	var rest []proof.Range
	for _, r := range rs {
		for _, cut := range removed {
			if r.Intersect(cut).Len() > 0 {
				rest = append(rest, proof.Range{Start: r.Start, End: cut.Start})
				r.Start = cut.End
			}
		}
		rest = append(rest, r)
	}
	return Ranges{}.With(rest...)
}

// Contains reports whether an offset is in the set.
func (rs Ranges) Contains(offset int64) bool {
	return slices.ContainsFunc(rs, func(r proof.Range) bool { return r.Contains(offset) })
}

// Within returns the parts that lie in bounds.
func (rs Ranges) Within(bounds proof.Range) (parts Ranges) {
	for _, r := range rs {
		if r = r.Intersect(bounds); r.Len() > 0 {
			parts = append(parts, r)
		}
	}
	return parts
}

// Edges returns the first and the last offset of each range. The last still concerns a group that has consumed a part.
func (rs Ranges) Edges() (offsets []int64) {
	for _, r := range rs {
		offsets = append(offsets, r.Start, r.End-1)
	}
	return slices.Compact(offsets)
}
