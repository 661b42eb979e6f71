package topiccache

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// chunk holds consecutive records without loss. It never leaves the process. A record is stored as varints:
//
//   - its offset, its timestamp and the number of its key, each as the difference to the record before;
//   - the key, if the chunk has not had it yet;
//   - the value, or advancedOffsets and the two differences to the key's previous value.
//
// A key or value is stored as its length or nullLength, and its bytes.
type chunk struct {
	data      []byte
	plainSize int   // of data before it was compressed; 0 if it is not compressed
	end       int64 // the offset after the last record
}

const (
	nullLength      = -1
	advancedOffsets = -2
)

// offsetPairSize is the size of the upstream and the downstream offset. They are the whole value of an offset sync, and
// follow a version of two bytes in that of a checkpoint.
const offsetPairSize = 16

// splitValue cuts a value of at least offsetPairSize bytes where those two offsets would be.
func splitValue(value []byte) (before, upstream, downstream, after []byte) {
	at := min(2, len(value)-offsetPairSize)
	return value[:at], value[at : at+8], value[at+8 : at+offsetPairSize], value[at+offsetPairSize:]
}

func int64At(b []byte) int64 { return int64(binary.BigEndian.Uint64(b)) }

// offsetAdvance returns how far the two offsets have moved, if the values differ in nothing else.
func offsetAdvance(old, value []byte) (upstream, downstream int64, ok bool) {
	if len(value) < offsetPairSize || len(value) != len(old) {
		return 0, 0, false
	}
	oldBefore, oldUp, oldDown, oldAfter := splitValue(old)
	before, up, down, after := splitValue(value)
	isRestEqual := bytes.Equal(before, oldBefore) && bytes.Equal(after, oldAfter)
	return int64At(up) - int64At(oldUp), int64At(down) - int64At(oldDown), isRestEqual
}

// chunkWriter only appends to its chunk, so a copy of that stays valid.
type chunkWriter struct {
	chunk
	timestamp, keyNumber int64 // of the last record
	keyNumbers           map[string]int64
	lastValues           [][]byte // by key number
	tableBytes           int
}

// bytesPerKey estimates the overhead of an entry in keyNumbers and lastValues.
const bytesPerKey = 64

func (w *chunkWriter) size() int { return len(w.data) + w.tableBytes }

func (w *chunkWriter) add(r *kafka.Record) {
	number, isKnown := w.keyNumbers[string(r.Key)]
	if !isKnown {
		number = w.addKey(r)
	}
	w.writeInts(r.Offset-w.end, r.Timestamp-w.timestamp, number-w.keyNumber)
	w.end, w.timestamp, w.keyNumber = r.Offset+1, r.Timestamp, number
	if !isKnown {
		w.writeBytes(r.Key)
	}
	if upstream, downstream, ok := offsetAdvance(w.lastValues[number], r.Value); ok {
		w.writeInts(advancedOffsets, upstream, downstream-upstream)
	} else {
		w.writeBytes(r.Value)
	}
	w.lastValues[number] = append(w.lastValues[number][:0], r.Value...)
}

func (w *chunkWriter) addKey(r *kafka.Record) int64 {
	if w.keyNumbers == nil {
		w.keyNumbers = map[string]int64{}
	}
	number := int64(len(w.lastValues))
	if len(r.Key) > 0 { // the map cannot tell a null key from an empty one
		w.keyNumbers[string(r.Key)] = number
	}
	w.lastValues = append(w.lastValues, nil)
	w.tableBytes += bytesPerKey + len(r.Key) + len(r.Value)
	return number
}

func (w *chunkWriter) writeInts(numbers ...int64) {
	for _, n := range numbers {
		w.data = binary.AppendVarint(w.data, n)
	}
}

func (w *chunkWriter) writeBytes(b []byte) {
	if b == nil {
		w.writeInts(nullLength)
		return
	}
	w.writeInts(int64(len(b)))
	w.data = append(w.data, b...)
}

func (w *chunkWriter) compressed() chunk {
	var out bytes.Buffer
	// The level is valid, and a bytes.Buffer does not fail.
	compressor, _ := flate.NewWriter(&out, flate.BestSpeed)
	_, _ = compressor.Write(w.data)
	_ = compressor.Close()
	return chunk{data: bytes.Clone(out.Bytes()), plainSize: len(w.data), end: w.end}
}

type chunkReader struct {
	unread           []byte
	record           kafka.Record
	keyNumber        int64
	keys, lastValues [][]byte // by key number
}

func (c chunk) newReader(partition int32) *chunkReader {
	r := &chunkReader{unread: c.data, record: kafka.Record{Partition: partition, Offset: -1}}
	if c.plainSize > 0 {
		r.unread = make([]byte, c.plainSize)
		if _, err := io.ReadFull(flate.NewReader(bytes.NewReader(c.data)), r.unread); err != nil {
			panic(err) // this process has compressed the data
		}
	}
	return r
}

func (r *chunkReader) hasNext() bool { return len(r.unread) > 0 }

// next returns a record that is valid until the next call.
func (r *chunkReader) next() *kafka.Record {
	r.record.Offset += 1 + r.readInt()
	r.record.Timestamp += r.readInt()
	r.keyNumber += r.readInt()
	if isNewKey := r.keyNumber == int64(len(r.keys)); isNewKey {
		r.keys, r.lastValues = append(r.keys, r.readBytes(r.readInt())), append(r.lastValues, nil)
	}
	r.record.Key, r.record.Value = r.keys[r.keyNumber], r.readValue()
	return &r.record
}

func (r *chunkReader) readValue() []byte {
	last := r.lastValues[r.keyNumber]
	if length := r.readInt(); length != advancedOffsets {
		value := r.readBytes(length)
		r.lastValues[r.keyNumber] = append(last[:0], value...)
		return value
	}
	_, upstream, downstream, _ := splitValue(last)
	advance := r.readInt()
	binary.BigEndian.PutUint64(upstream, uint64(int64At(upstream)+advance))
	binary.BigEndian.PutUint64(downstream, uint64(int64At(downstream)+advance+r.readInt()))
	return last
}

func (r *chunkReader) readInt() int64 {
	n, size := binary.Varint(r.unread)
	r.unread = r.unread[size:]
	return n
}

func (r *chunkReader) readBytes(length int64) []byte {
	if length == nullLength {
		return nil
	}
	b := r.unread[:length:length]
	r.unread = r.unread[length:]
	return b
}
