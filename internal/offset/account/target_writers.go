package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// judgeWriters says who wrote the records that were read in a range whose last record is MirrorMaker 2's.
func (p *targetProbe) judgeWriters(witnessed proof.Range) {
	records := p.committedIn(witnessed)
	if len(records) == 0 {
		return
	}
	replicator := records[len(records)-1].Writer
	firstOfOthers := firstRecordsOfOtherWriters(records)
	p.others = rangesWhere(records, func(w proof.Writer) bool { return firstOfOthers[w] != nil })
	p.isFirstLocated = true
	for _, first := range firstOfOthers {
		beginsSequence := first.Writer.Kind() == proof.Idempotent && first.Sequence == 0
		hasUnreadBelow := len(p.unread.Within(proof.Range{Start: witnessed.Start, End: first.Offset})) > 0
		p.isFirstLocated = p.isFirstLocated && (beginsSequence || !hasUnreadBelow)
	}

	// If MirrorMaker 2 is idempotent, any other id may be its own from before a restart.
	isUnlike := func(w proof.Writer) bool {
		return replicator.Kind() != proof.Idempotent && w != proof.Anonymous && w != replicator
	}
	p.unlike, p.unlikeRecords = rangesWhere(records, isUnlike), 0
	for _, listed := range p.Producers {
		if isUnlike(listed.Writer) && listed.LastTime <= p.lastWitness().Time {
			p.unlikeRecords += listed.Records
		}
	}
}

// firstRecordsOfOtherWriters returns the first record of each writer that interrupts MirrorMaker 2. It leaves out one that
// shares a record with another writer: after a rebalance, an old task may still be sending what the new one replicates again.
func firstRecordsOfOtherWriters(records []proof.Record) map[proof.Writer]*proof.Record {
	var scans ledger.Scans
	firstOf, writerOf, repeats := map[proof.Writer]*proof.Record{}, map[uint64]proof.Writer{}, map[proof.Writer]bool{}
	for i, r := range records {
		if i == 0 || records[i-1].Writer != r.Writer {
			scans = append(scans, ledger.Scan{Range: proof.Range{Start: r.Offset, End: r.Offset + 1}, Writer: r.Writer})
		}
		if firstOf[r.Writer] == nil {
			firstOf[r.Writer] = &records[i]
		}
		if earlier, isSeen := writerOf[r.Fingerprint]; isSeen && earlier != r.Writer {
			repeats[earlier], repeats[r.Writer] = true, true
		}
		writerOf[r.Fingerprint] = r.Writer
	}

	others := map[proof.Writer]*proof.Record{}
	for {
		offset, isFound := firstOfOtherWriter(scans)
		if !isFound {
			return others
		}
		other := scans.Within(proof.Range{Start: offset, End: offset + 1})[0].Writer
		if isRestart := repeats[other] && other.Kind() == scans[len(scans)-1].Writer.Kind(); !isRestart {
			others[other] = firstOf[other]
		}
		scans = slices.DeleteFunc(scans, func(scan ledger.Scan) bool { return scan.Writer == other })
	}
}

func rangesWhere(records []proof.Record, matches func(proof.Writer) bool) ledger.Ranges {
	var offsets []int64
	for _, r := range records {
		if matches(r.Writer) {
			offsets = append(offsets, r.Offset)
		}
	}
	return ledger.RangesAt(offsets...)
}
