package topiccache

import (
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// recordRange holds all committed records of a partition with from <= offset < end. It drops the oldest to stay within maxBytes.
type recordRange struct {
	partition int32
	from, end int64
	maxBytes  int
	closed    []chunk
	open      chunkWriter

	mayHaveTombstone bool
}

// openChunkShare is the part of maxBytes that the open chunk takes. A chunk spells out each of its keys, so large ones
// need less for each record.
const openChunkShare = 8

func (rr *recordRange) emptyAt(offset int64) *recordRange {
	return &recordRange{partition: rr.partition, from: offset, end: offset, maxBytes: rr.maxBytes}
}

func (rr *recordRange) add(r *kafka.Record) {
	rr.open.add(r)
	rr.end = r.Offset + 1
	rr.mayHaveTombstone = rr.mayHaveTombstone || r.Value == nil
	if rr.open.size() >= rr.maxBytes/openChunkShare {
		rr.closeChunk()
		rr.evict()
	}
}

func (rr *recordRange) closeChunk() {
	if rr.open.size() > 0 {
		rr.closed, rr.open = append(rr.closed, rr.open.compressed()), chunkWriter{}
	}
}

// prepend takes over a range that ends where this one begins.
func (rr *recordRange) prepend(older *recordRange) {
	older.closeChunk()
	rr.mayHaveTombstone = rr.mayHaveTombstone || older.mayHaveTombstone
	rr.from, rr.closed = older.from, append(older.closed, rr.closed...)
	rr.evict()
}

func (rr *recordRange) evict() {
	size := rr.maxBytes / openChunkShare
	for _, c := range slices.Backward(rr.closed) {
		if size += len(c.data); size > rr.maxBytes {
			rr.dropBelow(c.end)
			return
		}
	}
}

func (rr *recordRange) dropBelow(offset int64) {
	rr.from = max(rr.from, offset)
	rr.closed = slices.DeleteFunc(rr.closed, func(c chunk) bool { return c.end <= offset })
}

// since returns the records from an offset on. Later changes of the range do not affect the result.
func (rr *recordRange) since(offset int64) iter.Seq[*kafka.Record] {
	chunks := append(slices.Clone(rr.closed), rr.open.chunk)
	offset = max(offset, rr.from)
	return func(yield func(*kafka.Record) bool) {
		for _, c := range chunks {
			if c.end <= offset {
				continue
			}
			for reader := c.newReader(rr.partition); reader.hasNext(); {
				if r := reader.next(); r.Offset >= offset && !yield(r) {
					return
				}
			}
		}
	}
}
