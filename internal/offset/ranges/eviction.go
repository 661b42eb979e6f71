package ranges

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// runSize is the memory used by a SyncRun with a single Range, in multiples of the size of a Range.
const runSize = 5

// SizeInRanges returns the approximate memory used by the index, in units of one Range (32 bytes).
func (si *SyncIndex) SizeInRanges() int { return si.size }

// Downsample drops every second Range of each SyncRun, which widens bounds but keeps them correct. It reports whether it dropped any.
func (si *SyncIndex) Downsample() bool {
	before := si.size
	for i := range si.runs {
		sr := &si.runs[i]
		if len(sr.ranges) < 3 {
			continue
		}
		had := len(sr.ranges)
		kept := 1
		for j := 2; j < had; j += 2 {
			sr.ranges[kept] = sr.ranges[j]
			kept++
		}
		if had%2 == 0 { // always keep the last range
			sr.ranges[kept] = sr.ranges[had-1]
			kept++
		}
		sr.ranges = slices.Clip(slices.Clone(sr.ranges[:kept]))
		si.size -= had - kept
	}
	return si.size < before
}

// EvictOldestRuns drops the older half of the SyncRuns to save memory.
func (si *SyncIndex) EvictOldestRuns() {
	n := len(si.runs) / 2
	for i := range n {
		si.evicted.add(si.runs[i].Last, si.runs[i+1].First)
		si.size -= runSize + len(si.runs[i].ranges) - 1
	}
	si.runs = slices.Clone(si.runs[n:])
}

func (si *SyncIndex) Evicted() EvictedRuns { return si.evicted }

// IndexFromRanges rebuilds a SyncIndex from its stored Ranges, or fails if they are inconsistent. The rebuilt syncs have Offset -1.
func IndexFromRanges(runs [][]Range, l EvictedRuns) (*SyncIndex, error) {
	if l.Count < 0 || l.MaxUpstream < 0 || l.MaxRecordsAfterLastSync < 0 {
		return nil, fmt.Errorf("the summary of dropped offset syncs has a negative value: %+v", l)
	}
	si := &SyncIndex{evicted: l}
	for i, rs := range runs {
		sr := SyncRun{ranges: slices.Clone(rs)}
		for j, r := range rs {
			end := syncstore.Sync{Upstream: r.Up + r.Span, Downstream: r.Down + r.Span, Offset: -1}
			switch {
			case r.Up < 0 || r.Down < 0 || r.Span < 0 || end.Upstream < 0 || end.Downstream < 0 || r.Gap < 0 || r.Gap > r.Span || (r.Gap == 0) != (r.Span == 0):
				return nil, fmt.Errorf("offset sync series %d: the range %+v is invalid", i, r)
			case j > 0 && !follows(sr.Last, syncstore.Sync{Upstream: r.Up, Downstream: r.Down}):
				return nil, fmt.Errorf("offset sync series %d: %+v does not follow the range before it", i, r)
			}
			sr.Last = end
		}
		if len(rs) == 0 {
			return nil, fmt.Errorf("offset sync series %d is empty", i)
		}
		sr.First = syncstore.Sync{Upstream: rs[0].Up, Downstream: rs[0].Down, Offset: -1}
		if i > 0 && (follows(si.runs[i-1].Last, sr.First) || sameOffsets(si.runs[i-1].Last, sr.First)) {
			return nil, fmt.Errorf("offset sync series %d continues the previous one without a rewind", i)
		}
		si.runs = append(si.runs, sr)
		si.size += runSize + len(rs) - 1
	}
	return si, nil
}
