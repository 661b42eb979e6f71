package follow

import "slices"

// The judge of TestWaiting. It knows which record lies at each offset, and uses nothing of the product.

type trueRecord struct {
	id, key   int
	isRemoved bool
}

// trueLog has every record that was ever written to a partition, by offset.
type trueLog struct {
	topic            string
	records          []trueRecord
	start, lastBatch int64
}

func (l *trueLog) end() int64 { return int64(len(l.records)) }

func (l *trueLog) remainingFrom(offset int64) []trueRecord {
	return slices.DeleteFunc(slices.Clone(l.records[offset:]), func(r trueRecord) bool { return r.isRemoved })
}

func (l *trueLog) deleteBelow(offset int64) {
	for ; l.start < offset; l.start++ {
		l.records[l.start].isRemoved = true
	}
}

// compact leaves the last batch alone, as the embedded broker does.
func (l *trueLog) compact() {
	hasNewer := map[int]bool{}
	for offset, r := range slices.Backward(l.records[:l.lastBatch]) {
		l.records[offset].isRemoved = r.isRemoved || hasNewer[r.key]
		hasNewer[r.key] = true
	}
}

func idsOf(records []trueRecord) map[int]bool {
	ids := map[int]bool{}
	for _, r := range records {
		ids[r.id] = true
	}
	return ids
}

// trueStream is one sequence of records, on the group's home cluster and on its standby.
type trueStream struct {
	home, standby *trueLog
	// targetOnly has the ids of another producer's records that follow has had the chance to find.
	targetOnly map[int]bool
}

// skipped returns the standby's offsets below resumeAt whose records a group with this commit at home would never get.
func (s *trueStream) skipped(commit, resumeAt int64) (offsets []int) {
	consumed, unconsumed := idsOf(s.home.records[:commit]), idsOf(s.home.remainingFrom(commit))
	comesAgain := idsOf(s.standby.remainingFrom(resumeAt))
	for offset, r := range s.standby.records[:resumeAt] {
		isNeeded := unconsumed[r.id] && !consumed[r.id] || s.targetOnly[r.id]
		if isNeeded && !r.isRemoved && !comesAgain[r.id] {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}
