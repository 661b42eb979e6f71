package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

var (
	castagnoli         = crc32.MakeTable(crc32.Castagnoli)
	errTruncatedRecord = errors.New("a record is truncated")
)

// Byte positions and attribute bits in the header of a record batch, format 2 (KIP-98).
const (
	atLength     = 8
	atEpoch      = 12
	atMagic      = 16
	atCRC        = 17
	atAttributes = 21
	atLastDelta  = 23
	atFirstTime  = 27
	atMaxTime    = 35
	atProducer   = 43
	atSequence   = 53
	atCount      = 57
	headerSize   = 61

	attrCodec         = 0x07
	attrLogAppendTime = 0x08
	attrTransactional = 0x10
	attrControl       = 0x20
)

// batch is one batch's header and its records, still compressed.
type batch struct {
	base, last int64
	epoch      int32
	attr       uint16
	firstTime  int64
	maxTime    int64
	producer   int64
	sequence   int32
	count      int
	records    []byte
}

// nextBatch parses the first record batch in b. ok is false if b holds only a partial batch: brokers truncate the last one at the fetch
// size. The checksum is not verified for batches that end before offset from.
func nextBatch(b []byte, from int64) (bt batch, rest []byte, ok bool, err error) {
	if len(b) < atMagic+1 {
		return bt, nil, false, nil
	}
	n := int64(int32(binary.BigEndian.Uint32(b[atLength:]))) + 12
	bt.base = int64(binary.BigEndian.Uint64(b))
	if m := b[atMagic]; m != 2 {
		if m < 2 {
			return bt, nil, false, oldFormatError{offset: bt.base, format: m}
		}
		return bt, nil, false, fmt.Errorf("the batch at offset %d has unknown record format %d", bt.base, m)
	}
	if n < headerSize {
		return bt, nil, false, fmt.Errorf("the batch at offset %d has length %d, shorter than its header", bt.base, n)
	}
	if n > int64(len(b)) {
		return bt, nil, false, nil
	}
	raw := b[:n]
	delta := int32(binary.BigEndian.Uint32(raw[atLastDelta:]))
	bt.last = bt.base + int64(delta)
	bt.epoch = int32(binary.BigEndian.Uint32(raw[atEpoch:]))
	bt.attr = binary.BigEndian.Uint16(raw[atAttributes:])
	bt.firstTime = int64(binary.BigEndian.Uint64(raw[atFirstTime:]))
	bt.maxTime = int64(binary.BigEndian.Uint64(raw[atMaxTime:]))
	bt.producer = int64(binary.BigEndian.Uint64(raw[atProducer:]))
	bt.sequence = int32(binary.BigEndian.Uint32(raw[atSequence:]))
	bt.count = int(int32(binary.BigEndian.Uint32(raw[atCount:])))
	bt.records = raw[headerSize:]
	if delta < 0 || bt.base < 0 || bt.last < bt.base || bt.count < 0 {
		return bt, nil, false, fmt.Errorf("the batch at offset %d has an invalid header (last offset delta %d, %d records)", bt.base, delta, bt.count)
	}
	if bt.last >= from && crc32.Checksum(raw[atAttributes:], castagnoli) != binary.BigEndian.Uint32(raw[atCRC:]) {
		return bt, nil, false, fmt.Errorf("the batch at offset %d has an invalid checksum: it was corrupted on the broker's disk or in transit", bt.base)
	}
	return bt, b[n:], true, nil
}

type recordDecoder struct {
	decompressor
	rec  PageRecord
	keys map[string]string // interned header keys; records tend to repeat the same few
}

// isAbortMarker reports whether a control batch is a transaction abort marker. ok is false if it holds no control record key.
func (d *recordDecoder) isAbortMarker(bt batch) (abort, ok bool, err error) {
	err = d.eachRecord(bt, func(_ int64, key []byte) error {
		// A control record's key is two int16s: version and type. Type 0 is an abort marker, 1 a commit marker.
		if len(key) >= 4 && !ok {
			abort, ok = binary.BigEndian.Uint16(key[2:]) == 0, true
		}
		return nil
	})
	return abort, ok, err
}

func (d *recordDecoder) eachRecord(bt batch, fn func(off int64, key []byte) error) error {
	if bt.count == 0 && len(bt.records) == 0 { // compaction can remove all records of a batch but keep its header
		return nil
	}
	r, err := d.decompress(int(bt.attr&attrCodec), bt.records)
	if err != nil {
		return fmt.Errorf("the batch at offset %d cannot be decompressed: %w", bt.base, err)
	}
	for i := 0; i < bt.count; i++ {
		l, s := varint(r, 0)
		if s <= 0 || l < 1 || l > int64(len(r)-s) {
			return fmt.Errorf("the batch at offset %d: %w", bt.base, errTruncatedRecord)
		}
		body := r[s : s+int(l)]
		r = r[s+int(l):]
		off, err := d.decodeRecord(&bt, body)
		if err != nil {
			return fmt.Errorf("the batch at offset %d: %w", bt.base, err)
		}
		if err := fn(off, d.rec.Key); err != nil {
			return err
		}
	}
	if len(r) != 0 {
		return fmt.Errorf("the batch at offset %d has extra bytes after its %d records", bt.base, bt.count)
	}
	return nil
}

func (d *recordDecoder) decodeRecord(bt *batch, b []byte) (int64, error) {
	td, at := varint(b, 1) // skip the unused attributes byte
	od, at := varint(b, at)
	if od < 0 || od > bt.last-bt.base {
		return 0, fmt.Errorf("a record has offset delta %d, outside its batch", od)
	}
	n, at := varint(b, at)
	d.rec.Key, at = takeBytes(b, at, n)
	n, at = varint(b, at)
	d.rec.Value, at = takeBytes(b, at, n)
	n, at = varint(b, at)
	if d.rec.Headers = d.rec.Headers[:0]; n != 0 {
		at = d.decodeHeaders(b, at, n)
	}
	if at == truncatedPos {
		return 0, errTruncatedRecord
	}
	if at != len(b) {
		return 0, errors.New("a record has extra bytes after its fields")
	}
	d.rec.Sequence = bt.sequence + int32(od)
	r := &d.rec.Record
	r.Offset, r.LeaderEpoch, r.ProducerID = bt.base+od, bt.epoch, bt.producer
	if r.Timestamp = bt.firstTime + td; bt.attr&attrLogAppendTime != 0 {
		r.Timestamp = bt.maxTime // with LogAppendTime, the broker stores its time only in the batch header (KIP-32)
	}
	return r.Offset, nil
}

func (d *recordDecoder) decodeHeaders(b []byte, at int, count int64) (next int) {
	if count < 0 {
		return truncatedPos
	}
	for range count {
		n, i := varint(b, at)
		key, i := takeBytes(b, i, n)
		n, i = varint(b, i)
		value, i := takeBytes(b, i, n)
		if key == nil || i == truncatedPos {
			return truncatedPos
		}
		d.rec.Headers, at = append(d.rec.Headers, kafka.Header{Key: d.headerKey(key), Value: value}), i
	}
	return at
}

func (d *recordDecoder) headerKey(k []byte) string {
	if s, ok := d.keys[string(k)]; ok {
		return s
	}
	s := string(k)
	if len(d.keys) < 256 && len(k) < 256 {
		if d.keys == nil {
			d.keys = map[string]string{}
		}
		d.keys[s] = s
	}
	return s
}

// truncatedPos is the position that varint and takeBytes return for a truncated field. Given this position, they return it again, so the caller
// needs only one check, at the end of the record.
const truncatedPos = -1

// takeBytes returns the n bytes at position at and the next position. A negative length means null.
func takeBytes(b []byte, at int, n int64) (field []byte, next int) {
	if n < 0 {
		return nil, at
	}
	if at < 0 || n > int64(len(b)-at) {
		return nil, truncatedPos
	}
	next = at + int(n)
	return b[at:next:next], next
}

// varint decodes the zigzag varint at b[at:] and returns the position after it. It is kept small so that the compiler inlines it.
func varint(b []byte, at int) (n int64, next int) {
	for u, shift := uint64(0), 0; uint(at) < uint(len(b)); shift += 7 {
		c := b[at]
		if at++; shift == 63 && c > 1 {
			break
		}
		if u |= uint64(c&0x7f) << (shift & 63); c < 0x80 {
			return int64(u>>1) ^ -int64(u&1), at
		}
	}
	return 0, truncatedPos
}

// measureBatches returns the size of the complete batches in a fetch, and that of the largest batch whose length it includes.
func measureBatches(records []byte) (whole, largest int64) {
	const lengthAt, lengthEnd = 8, 12
	for len(records) >= lengthEnd {
		size := lengthEnd + int64(binary.BigEndian.Uint32(records[lengthAt:]))
		if largest = max(largest, size); size > int64(len(records)) {
			break
		}
		whole, records = whole+size, records[size:]
	}
	return whole, largest
}
