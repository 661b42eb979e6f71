// Package ledger keeps what is known about the origins of a target partition's records, so that no range is read
// twice. The knowledge belongs to the partition: it serves every group and command, and a state file can store it. Its
// size does not depend on the length of the logs. Package account adds to it, and package proof takes it as true.
package ledger

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Partition is the ledger of one target partition. It is valid while neither topic is recreated and neither log is
// truncated, which its owner must check. The zero value knows nothing. Methods replace the slices and never modify
// them, so a copy of the struct stays as it is.
type Partition struct {
	// Fields identifies the record fields that were compared.
	Fields uint8
	// Entries are the ranges whose origins are known, ascending. Their reason is Paired, Compared or Empty.
	Entries []proof.Entry
	// TargetOnly has offsets of records that the source does not have, ascending. There may be more after each.
	TargetOnly []int64
	// Unexplained has the ranges for which no explanation held, although their origins had not been removed. Each of
	// their records holds groups back until it is gone or its counterpart is found.
	Unexplained Ranges
	// Scans are the ranges that were read as a stream, whether or not the source still had their origins.
	Scans Scans
	// Holes are the ranges in which the source has more offsets than the target, and whose source records were counted.
	Holes []loss.Hole
}

// maxItems limits each list of a condensed ledger. A range whose entry is dropped is only assumed.
const maxItems = 96

// WithOffset adds an offset to Partition.TargetOnly. The lowest are kept, since they hold groups back.
func WithOffset(offsets []int64, offset int64) []int64 {
	if i, isKnown := slices.BinarySearch(offsets, offset); !isKnown && i < maxItems {
		offsets = slices.Insert(slices.Clone(offsets), i, offset)
	}
	return offsets[:min(len(offsets), maxItems)]
}

// Doubts returns the offsets that are target-only or unexplained.
func (p *Partition) Doubts() Ranges { return p.Unexplained.With(RangesAt(p.TargetOnly...)...) }

// WithoutProofs returns what remains of a ledger whose validity is in doubt.
func (p *Partition) WithoutProofs() Partition {
	losses := slices.DeleteFunc(slices.Clone(p.Holes), func(h loss.Hole) bool { return !h.IsConfirmed() })
	return Partition{Fields: p.Fields, TargetOnly: p.TargetOnly, Unexplained: p.Unexplained, Holes: losses}
}

// AddScans notes ranges that were read as a stream. Each restart of an idempotent replicator begins a scan, so the oldest
// of those are joined if there are too many.
func (p *Partition) AddScans(scans Scans) {
	all := p.Scans.Union(scans)
	for i := 1; i < len(all) && len(all) > maxItems; {
		if before := all[i-1]; before.End == all[i].Start && before.Writer.Kind() == all[i].Writer.Kind() {
			all[i].Start = before.Start
			all = slices.Delete(all, i-1, i)
		} else {
			i++
		}
	}
	p.Scans = all[:min(len(all), maxItems)]
}

// UseFields says which record fields are compared from now on. If some were not compared before, only the doubts remain.
func (p *Partition) UseFields(fields uint8) {
	if fields&^p.Fields != 0 {
		p.Entries, p.Scans = nil, nil
	}
	if p.Fields&^fields != 0 { // the records may have differed only in a field that no longer counts
		p.Unexplained, p.TargetOnly = p.Doubts(), nil
	}
	p.Fields = fields
}

// Restrict forgets the records that lie outside a range of the target log, or come from sourceEnd or above. Call it
// when retention has moved the target's log start, or with the offset at which a log was truncated.
func (p *Partition) Restrict(target proof.Range, sourceEnd int64) {
	var kept []proof.Entry
	intact := target
	for _, e := range proof.EntriesFrom(p.Entries, target.Start) {
		if e.Target.End <= target.End && e.Source.End <= sourceEnd {
			kept = append(kept, e)
			continue
		}
		intact.End = min(target.End, e.Target.Start)
		if n := min(e.Target.Len(), target.End-e.Target.Start, sourceEnd-e.Source.Start); e.Reason == proof.Paired && n > 0 {
			e.Target.End, e.Source.End = e.Target.Start+n, e.Source.Start+n
			kept = append(kept, e)
		}
		break
	}
	p.Entries, p.Scans = kept, p.Scans.Within(intact)
	isGone := func(offset int64) bool { return !target.Contains(offset) }
	p.TargetOnly = slices.DeleteFunc(slices.Clone(p.TargetOnly), isGone)
	p.Unexplained = p.Unexplained.Within(target)
	// Retention on the target brings back none of a hole's records, so only the log ends count.
	isTruncated := func(h loss.Hole) bool { return h.Target.End >= target.End || h.Source.End >= sourceEnd }
	p.Holes = slices.DeleteFunc(slices.Clone(p.Holes), isTruncated)
}

// Reach returns the source and target offsets below which all that the ledger knows lies.
func (p *Partition) Reach() (reach proof.OffsetPair) {
	for _, e := range p.Entries {
		reach = proof.OffsetPair{Source: max(reach.Source, e.Source.End), Target: e.Target.End}
	}
	for _, scan := range p.Scans {
		reach.Target = max(reach.Target, scan.End)
	}
	for _, doubt := range p.Doubts() {
		reach.Target = max(reach.Target, doubt.End)
	}
	return reach
}
