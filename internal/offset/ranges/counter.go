package ranges

import (
	"math"
	"sort"
)

// RecordCounter counts the records of a target partition. Batch headers are enough, except where a range ends inside a compacted batch.
type RecordCounter interface {
	// Count returns the number of data records in [from, to), excluding transaction markers and aborted records. The result is in [0,
	// to-from] and never decreases as the range grows.
	Count(from, to int64) (int64, error)
	// Plain reports whether [from, to) is not empty and has no transaction markers or transactional batches. This also works after
	// compaction, because the remaining batches still show whether MirrorMaker 2 used transactions.
	Plain(from, to int64) (bool, error)
}

// NarrowByCount narrows the bounds by counting target records. It relies on one rule: between an offset sync and the translated offset, the
// target has at most one record per source offset. If the syncs on both sides have the same offset delta (downstream minus upstream) and
// MirrorMaker 2 used no transactions, it interpolates, which is exact even after compaction.
//
// Unlike b.Low, the result is safe only if the rule holds. Other producers on the target break it, and so do duplicates from a restart
// whose offset sync was lost in a burst. NarrowByCount notices only if the target has more records between the two syncs than the source
// has offsets. It then returns b unchanged, and ok is false.
//
// With an offset sync on only one side, the bounds narrow less. They stay unchanged if IsReplicatedAgain is set.
func (b TargetOffsetBounds) NarrowByCount(sourceOffset int64, c RecordCounter) (out TargetOffsetBounds, ok bool, err error) {
	if b.IsExact() || b.IsReplicatedAgain || b.High == math.MaxInt64 {
		return b, true, nil
	}
	if interpolated, ok := b.Interpolated(); ok {
		if plain, err := c.Plain(b.Low-1, b.High+1); err != nil { // widened to include the records of SyncBelow and SyncAbove
			return b, false, err
		} else if plain {
			b.Low, b.High = interpolated, interpolated
			return b, true, nil
		}
	}
	if b.SyncBelow == nil {
		return b, true, nil
	}
	n, err := c.Count(b.Low, b.High)
	if err != nil {
		return b, false, err
	}
	if b.SyncAbove != nil && n > b.SyncAbove.Upstream-b.SyncBelow.Upstream-1 {
		return b, false, nil
	}
	out = b
	if b.SyncAbove != nil {
		if i := n - (b.SyncAbove.Upstream - sourceOffset); i >= 0 {
			if out.Low, err = offsetOfNthRecord(c, b, n, i); err != nil {
				return b, false, err
			}
		}
	}
	if out.High, err = offsetOfNthRecord(c, b, n, sourceOffset-b.SyncBelow.Upstream-1); err != nil {
		return b, false, err
	}
	if out.Low < out.High {
		left, err := c.Count(out.Low, out.High)
		if err != nil {
			return b, false, err
		}
		if left == 0 { // no record lies between Low and High, so a consumer reads the same from either
			out.High = out.Low
		}
	}
	return out, true, nil
}

// offsetOfNthRecord returns the target offset of record number i (0-based) between b.Low and b.High. If i >= n, the record count, it returns b.High.
func offsetOfNthRecord(c RecordCounter, b TargetOffsetBounds, n, i int64) (int64, error) {
	if i >= n {
		return b.High, nil
	}
	var failed error
	d := sort.Search(int(b.High-b.Low), func(d int) bool {
		have, err := c.Count(b.Low, b.Low+int64(d)+1)
		if err != nil {
			failed = err
		}
		return have > i
	})
	return b.Low + int64(d), failed
}
