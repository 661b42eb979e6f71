package ledger

import (
	"cmp"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Scan is a range of the target log that was read, and whose committed records all have the same writer.
type Scan struct {
	proof.Range
	Writer proof.Writer
	// IsEmpty is set if the range has no committed record, and so no writer.
	IsEmpty bool
}

// Scans is a list of ascending ranges that do not overlap.
type Scans []Scan

// ScansOf divides a range of a log, as far as it was read, at each change of the writer.
func ScansOf(log *proof.Log, r proof.Range) (scans Scans) {
	for _, part := range log.ReadFrom(r.Start) {
		if part.From >= r.End {
			break
		}
		scan := Scan{Range: r.Intersect(proof.Range{Start: part.From, End: part.To}), IsEmpty: true}
		for _, record := range part.Between(r) {
			if record.Kind != proof.Committed {
				continue
			}
			if !scan.IsEmpty && record.Writer != scan.Writer {
				scans = append(scans, Scan{Range: proof.Range{Start: scan.Start, End: record.Offset}, Writer: scan.Writer})
				scan.Start = record.Offset
			}
			scan.Writer, scan.IsEmpty = record.Writer, false
		}
		if scan.Len() > 0 {
			scans = append(scans, scan)
		}
	}
	return scans
}

// Union returns the ranges of both lists, joined where the writer stays the same.
func (s Scans) Union(other Scans) (all Scans) {
	sorted := slices.Concat(s, other)
	slices.SortStableFunc(sorted, func(a, b Scan) int { return cmp.Compare(a.Start, b.Start) })
	for _, scan := range sorted {
		if len(all) == 0 || all[len(all)-1].End < scan.Start {
			all = append(all, scan)
			continue
		}
		switch last := &all[len(all)-1]; {
		case scan.End <= last.End:
		case scan.IsEmpty, !last.IsEmpty && scan.Writer == last.Writer:
			last.End = scan.End
		default:
			scan.Start = last.End
			all = append(all, scan)
		}
	}
	return all
}

// Within returns the parts that lie in r.
func (s Scans) Within(r proof.Range) (parts Scans) {
	for _, scan := range s[sort.Search(len(s), func(i int) bool { return s[i].End > r.Start }):] {
		if scan.Range = scan.Intersect(r); scan.Len() == 0 {
			break
		}
		parts = append(parts, scan)
	}
	return parts
}

// Missing returns the parts of r that no scan covers.
func (s Scans) Missing(r proof.Range) (parts []proof.Range) {
	for _, scan := range s.Within(r) {
		if scan.Start > r.Start {
			parts = append(parts, proof.Range{Start: r.Start, End: scan.Start})
		}
		r.Start = scan.End
	}
	if r.Len() > 0 {
		parts = append(parts, r)
	}
	return parts
}
