package topiccache

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

func describe(r *kafka.Record) string {
	return fmt.Sprintf("%d@%d %d %#v %#v", r.Partition, r.Offset, r.Timestamp, r.Key, r.Value)
}

func FuzzChunksLoseNothing(f *testing.F) {
	f.Add(int64(1), []byte("0123456789abcdef"), bytes.Repeat([]byte{0xff}, 16))
	f.Add(int64(2), []byte("v00123456789abcdef.."), []byte("v0fedcba9876543210.."))
	f.Add(int64(3), []byte("v00123456789abcdef.."), []byte("v0fedcba9876543210.!"))
	f.Add(int64(4), []byte("a0123456789abcdef"), []byte("b0123456789abcdef"))
	f.Fuzz(func(t *testing.T, seed int64, a, b []byte) {
		random, choices := rand.New(rand.NewSource(seed)), [][]byte{nil, {}, a, b, a, b}
		records := recordRange{partition: 3, maxBytes: 1 << 30}
		var want, got []string
		for i := range 200 {
			r := &kafka.Record{Partition: 3, Offset: records.end + random.Int63n(3), Timestamp: int64(random.Uint64())}
			r.Key, r.Value = choices[random.Intn(len(choices))], choices[random.Intn(len(choices))]
			records.add(r)
			if want = append(want, describe(r)); i == 100 {
				records.closeChunk()
			}
		}
		for r := range records.since(0) {
			got = append(got, describe(r))
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestAnOffsetSyncTakesAFewBytes(t *testing.T) {
	random, offsets := rand.New(rand.NewSource(1)), make([]uint64, 3000)
	records, r := recordRange{maxBytes: maxTopicBytes}, kafka.Record{}
	for ; len(records.closed) == 0; r.Offset++ {
		p := random.Intn(len(offsets))
		offsets[p] += 101
		r.Timestamp += random.Int63n(20)
		r.Key = fmt.Append(r.Key[:0], "payments.authorized-", p)
		r.Value = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(r.Value[:0], offsets[p]+1e9), offsets[p])
		records.add(&r)
	}
	size := float64(len(records.closed[0].data)) / float64(r.Offset)
	if t.Logf("%.1f bytes for each record", size); size > 4.5 {
		t.Fail()
	}
}
