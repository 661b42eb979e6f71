package align

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Extend grows a verified range, that is, a range of source offsets whose exact translations are known. source and
// target hold the records of the offsets that Gap has returned. The range then reaches the end of the target log, or
// merges with the next range. If there is no next range, source may end before the source's log end.
//
// If the records are not the same sequence, or too alike to tell, Extend forgets all ranges and returns false. The
// replicator may have replicated records again, which would affect the other ranges too.
func (v *Ranges) Extend(p *PartitionPair, source, target proof.RecordRange) bool {
	ok := v.extend(p, source, target)
	if !ok {
		v.Clear()
	}
	return ok
}

// extend does the work of Extend. If it returns false, the ranges may be half updated, and the caller must clear them.
func (v *Ranges) extend(p *PartitionPair, source, target proof.RecordRange) bool {
	from, to, hasRange := v.Gap(p, source.From)
	if !hasRange || from != (proof.OffsetPair{Source: source.From, Target: target.From}) || target.To != to.Target || source.To > to.Source {
		return false
	}
	i := v.indexAtOrBelow(source.From)
	r, isLast := &v.ranges[i], i+1 == len(v.ranges)
	// A replicator that may not keep the order could have taken an identical record from anywhere in the unread part of the source.
	if isComplete := source.To == to.Source; !isComplete && !(isLast && p.isOrdered()) {
		return false
	}
	originals, isCertain := replicatedRecords(source, p.Isolation)
	replicas := visible(target.Records)
	if !isCertain || !hasEveryOffset(target) || len(replicas) > len(originals) || !r.areDistinct(originals) || !r.pair(originals, replicas) {
		return false
	}
	r.to, r.sourceEnd = proof.OffsetPair{Source: source.To, Target: target.To}, p.Source.End
	r.hasSourceGaps = r.hasSourceGaps || len(originals) < len(source.Records)
	unreplicated := originals[len(replicas):]
	r.setUnreplicated(unreplicated)
	if slices.ContainsFunc(p.Syncs, func(s Sync) bool { return s.Target >= target.From && r.isRefutedBy(s) }) {
		return false
	}
	if !isLast {
		r.merge(&v.ranges[i+1])
		v.ranges = slices.Delete(v.ranges, i+1, i+2)
	}
	if excess := len(r.runs) - maxRunsPerRange; excess > 0 {
		r.runs = slices.Delete(r.runs, 0, excess)
		r.from = r.runs[0].OffsetPair
	}
	return isLast || len(unreplicated) == 0
}

// replicatedRecords returns the source records that the replicator reads. They are uncertain if compaction has removed some, or if there
// are aborted records and the replicator's isolation level is unknown.
func replicatedRecords(source proof.RecordRange, isolation Isolation) (_ []proof.Record, isCertain bool) {
	records := without(source.Records, func(r proof.Record) bool {
		return r.Kind == proof.TransactionMarker || r.Kind == proof.Aborted && isolation == ReadCommitted
	})
	isUndecided := isolation == IsolationUnknown && slices.ContainsFunc(records, func(r proof.Record) bool { return r.Kind == proof.Aborted })
	return records, hasEveryOffset(source) && !isUndecided
}

// hasEveryOffset reports whether w has a record or transaction marker at every offset, so that compaction has removed
// nothing.
func hasEveryOffset(w proof.RecordRange) bool { return int64(len(w.Records)) == w.To-w.From }

// areDistinct reports whether the records all differ from each other, and from the last records of the range.
func (r *verifiedRange) areDistinct(records []proof.Record) bool {
	all := append(make([]uint64, 0, 2*fewRecords), r.recent...)
	for _, x := range records {
		all = append(all, x.Fingerprint)
	}
	slices.Sort(all)
	return len(slices.Compact(all)) == len(r.recent)+len(records)
}

// pair extends the range by the target records in replicas, pairing each with the source record at the same index of
// originals. It stops and returns false at the first two that differ.
func (r *verifiedRange) pair(originals, replicas []proof.Record) bool {
	for n, replica := range replicas {
		if replica.Fingerprint != originals[n].Fingerprint {
			return false
		}
		r.addRun(run{proof.OffsetPair{Source: originals[n].Offset, Target: replica.Offset}, 1})
	}
	r.remember(originals[:len(replicas)])
	return true
}

// addRun appends consecutive matched records to the range. If they continue the last run in both logs, it lengthens
// that run instead.
func (r *verifiedRange) addRun(next run) {
	if n := len(r.runs); n > 0 {
		if last := &r.runs[n-1]; next.OffsetPair == (proof.OffsetPair{Source: last.Source + last.length, Target: last.Target + last.length}) {
			last.length += next.length
			return
		}
	}
	r.runs = append(r.runs, next)
}

// setUnreplicated ends the range before the source records that have no replica yet, and notes how many of them are consecutive.
func (r *verifiedRange) setUnreplicated(records []proof.Record) {
	if len(records) > 0 {
		r.to.Source = records[0].Offset
	}
	r.unreplicatedTo = r.to.Source
	for _, x := range records {
		if x.Offset == r.unreplicatedTo {
			r.unreplicatedTo++
		}
	}
}

// merge extends r over next, the verified range that begins where r ends.
func (r *verifiedRange) merge(next *verifiedRange) {
	for _, x := range next.runs {
		r.addRun(x)
	}
	r.to, r.unreplicatedTo, r.sourceEnd, r.recent = next.to, next.unreplicatedTo, next.sourceEnd, next.recent
	r.hasSourceGaps, r.lastUsed = r.hasSourceGaps || next.hasSourceGaps, max(r.lastUsed, next.lastUsed)
}
