package search

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// OffsetImpact counts duplicates and skipped records for a consumer starting at Offset. Unless IsExact, they are upper bounds.
type OffsetImpact struct {
	Offset int64
	// Duplicates counts consumed records that the consumer would get again, and Skipped unconsumed ones that it would
	// never get.
	Duplicates int64
	Skipped    int64
	// IsExact is set if Duplicates and Skipped are exact counts, and not upper bounds.
	IsExact bool
}

// ImpactOfResumingAt counts the duplicates and skipped records for a consumer that starts at offset, given the translation a.
func (l *Locator) ImpactOfResumingAt(a Translation, offset int64) (OffsetImpact, error) {
	log := l.counter.side.Bounds()
	between := proof.Range{Start: log.Clamp(min(offset, a.Offset)), End: log.Clamp(max(offset, a.Offset))}
	n, err := between.Len(), error(nil)
	isCheap := between.Len() <= cmp.Or(l.shortWidth(), nearSync)
	switch {
	case !isCheap && l.account != nil && l.account.IsDense(between):
	case !isCheap && offset < a.Offset && !l.mayCount(between.Len()):
		return OffsetImpact{Offset: offset, Duplicates: a.MaxDuplicates + n}, nil // the distance is an upper bound
	default:
		n, err = l.counter.count(between.Start, between.End)
	}
	c := OffsetImpact{Offset: offset, Duplicates: a.MaxDuplicates, IsExact: a.MaxDuplicates == 0}
	if offset < a.Offset {
		c.Duplicates += n
	} else if c.Skipped = n; n > 0 {
		// If the replicator restarted, these n records may occur again later in the log. Skipped is then only an upper bound.
		c.IsExact = c.IsExact && !l.hasRestartAfter(a.Offset)
	}
	return c, err
}

// mayCount reports whether so many offsets may be read just for a figure. Large records would take the budget of the proofs.
func (l *Locator) mayCount(offsets int64) bool {
	const shortWidths = 100 // about 2.5 MB
	if width := l.shortWidth(); width > 0 && offsets > shortWidths*width {
		return false
	}
	return l.options.MayCompare == nil || l.options.MayCompare(0, offsets)
}

// hasRestartAfter reports whether the offset syncs show that the replicator went back in the source log, somewhere
// above a target offset. It is always false in a failback.
func (l *Locator) hasRestartAfter(offset int64) bool {
	syncs := l.partition.Syncs
	for i := 1; i < len(syncs) && !l.options.Reverse; i++ {
		if syncs[i].Target > offset && syncs[i].Source <= syncs[i-1].Source {
			return true
		}
	}
	return false
}

// counter counts the committed records in offset ranges of a partition. It caches their offsets, since ranges often overlap.
type counter struct {
	side     PartitionReader
	from, to int64
	offsets  []int64 // cached offsets of the records in [from, to)
}

// maxCounted limits the cached offsets to 32 MB.
const maxCounted = 4 << 20

// count returns how many records a read_committed consumer gets from the offsets [from, to). It reads only the part
// that is not cached.
func (c *counter) count(from, to int64) (int64, error) {
	if from >= to {
		return 0, nil
	}
	// Discard the cache if it is full, or if extending it to the requested range would mean reading the offsets in between.
	if len(c.offsets) > maxCounted || from > c.to || to < c.from {
		c.from, c.to, c.offsets = from, from, nil
	}
	before, err := c.appendOffsets(nil, from, c.from)
	if err != nil {
		return 0, err
	}
	offsets, err := c.appendOffsets(c.offsets, c.to, to)
	if err != nil {
		return 0, err
	}
	c.from, c.to, c.offsets = min(from, c.from), max(to, c.to), slices.Insert(offsets, 0, before...)
	i, _ := slices.BinarySearch(c.offsets, from)
	j, _ := slices.BinarySearch(c.offsets, to)
	return int64(j - i), nil
}

// appendOffsets reads [from, to), and appends the offsets of the records that a read_committed consumer gets.
func (c *counter) appendOffsets(offsets []int64, from, to int64) ([]int64, error) {
	err := scan(c.side, from, to, func(r Record) {
		if committed(r) {
			offsets = append(offsets, r.Offset)
		}
	})
	return offsets, err
}
