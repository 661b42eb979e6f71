package fetch

import (
	"encoding/binary"
	"hash/maphash"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// page is one fetch from a partition: every record in [from, next) in offset order, including transaction markers and aborted records.
type page struct {
	from, next      int64
	recs            []search.Record
	size            int   // bytes requested
	bytes           int64 // compressed bytes received
	batch           int   // bytes of the largest record batch
	truncated       int64 // those of the bytes that belong to an incomplete batch
	hasTransactions bool
	// hasOpenTransactions is set if it has transactions, and the fetch did not say which of them are aborted.
	hasOpenTransactions bool
	lastUsed            uint64
}

func (p *page) slice(from, to int64) []search.Record {
	i := indexOfOffset(p.recs, from)
	if to >= p.next {
		return p.recs[i:len(p.recs):len(p.recs)]
	}
	j := i + indexOfOffset(p.recs[i:], to)
	return p.recs[i:j:j]
}

func (p *page) trim(from, next int64) {
	p.recs = p.slice(from, next)
	p.from, p.next = max(p.from, from), min(p.next, next)
}

// keepAround frees all but limit records, most of them from offset on.
func (p *page) keepAround(offset int64, limit int) {
	if len(p.recs) <= limit {
		return
	}
	first := max(0, indexOfOffset(p.recs, offset)-limit/4)
	end := min(first+limit, len(p.recs))
	if first > 0 {
		p.from = p.recs[first].Offset
	}
	if end < len(p.recs) {
		p.next = p.recs[end].Offset
	}
	p.recs = slices.Clone(p.recs[first:end])
}

func indexOfOffset(rs []search.Record, offset int64) int {
	if len(rs) > 0 { // fast path: most pages have no offset gaps
		if i := offset - rs[0].Offset; i >= 0 && i < int64(len(rs)) && rs[i].Offset == offset {
			return int(i)
		}
	}
	i, _ := slices.BinarySearchFunc(rs, offset, func(r search.Record, o int64) int {
		switch {
		case r.Offset < o:
			return -1
		case r.Offset > o:
			return 1
		}
		return 0
	})
	return i
}

// seed is random for each process, so that hash collisions cannot be crafted. An accidental collision of the 64-bit hashes is negligible (1
// in 2*10^13 per million records), and the search also compares the neighboring records.
var seed = maphash.MakeSeed()

// fingerprint hashes a record for comparison. Flags distinguish a null key or value from an empty one.
func fingerprint(r *kafka.Record, flags search.RecordFlags) search.Record {
	if r.Key == nil {
		flags |= search.NullKey
	}
	if r.Value == nil {
		flags |= search.NullValue
	}
	return search.Record{
		Offset:  r.Offset,
		Time:    r.Timestamp,
		Key:     maphash.Bytes(seed, r.Key),
		Value:   maphash.Bytes(seed, r.Value),
		Headers: hashHeaders(r.Headers),
		Flags:   flags,
	}
}

// ignoredHeaders lists header keys excluded from fingerprints. It is empty except in test builds with the labtruth tag.
var ignoredHeaders []string

// hashHeaders hashes all headers in order, which MirrorMaker 2 preserves. Keys and values are length-prefixed so that different lists never
// produce the same hash input.
func hashHeaders(hs []kafka.Header) uint64 {
	if len(hs) == 0 {
		return 0
	}
	var h maphash.Hash
	h.SetSeed(seed)
	var b [8]byte
	part := func(n int) {
		binary.LittleEndian.PutUint64(b[:], uint64(n))
		h.Write(b[:])
	}
	seen := false
	for _, x := range hs {
		if slices.Contains(ignoredHeaders, x.Key) {
			continue
		}
		seen = true
		part(len(x.Key))
		h.WriteString(x.Key)
		if x.Value == nil {
			part(-1)
			continue
		}
		part(len(x.Value))
		h.Write(x.Value)
	}
	if !seen {
		return 0
	}
	return h.Sum64()
}
