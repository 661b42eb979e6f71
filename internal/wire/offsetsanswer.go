package wire

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// groupOffsets is one group of an OffsetFetch answer. The errors of its offsets are bare codes.
type groupOffsets struct {
	id      string
	code    int16
	offsets []Committed
}

func bareError(code int16) error {
	if code == 0 {
		return nil
	}
	return kafka.ErrorCode(code)
}

// parseOffsets reads an OffsetFetch answer of version 8 or 9 (KIP-709). It has an entry for each partition of each group, and follow asks
// for all of them every few seconds: this spares the way through kmsg's structs, and the copy from there.
func parseOffsets(b []byte) (groups []groupOffsets, err error) {
	r := offsetsReader{Reader: kbin.Reader{Src: b}, topics: map[string]string{}}
	r.Int32() // throttle
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		groups = append(groups, r.group())
	}
	switch skipTags(&r.Reader); {
	case !r.Ok():
		return nil, garbled{errCutAnswer}
	case len(r.Src) > 0:
		return nil, garbled{errors.New("the answer goes on behind its end")}
	}
	return groups, nil
}

type offsetsReader struct {
	kbin.Reader
	topics  map[string]string // one string for all groups
	entries []offsetEntry     // of the topic in hand
	texts   []string          // their metadata, where they have any
}

// offsetEntry holds no pointer, which makes it cheap to move.
type offsetEntry struct {
	offset           int64
	partition, epoch int32
	text             int32 // counted from 1; 0 without
	code             int16
}

func (r *offsetsReader) group() groupOffsets {
	g := groupOffsets{id: r.CompactString()}
	for topics := r.CompactArrayLen(); topics > 0 && r.Ok(); topics-- {
		topic, first := r.topic(), len(g.offsets)
		r.readEntries()
		g.offsets = append(g.offsets, make([]Committed, len(r.entries))...)
		for i, e := range r.entries {
			o := &g.offsets[first+i]
			o.Topic, o.Partition, o.Offset, o.Epoch = topic, e.partition, e.offset, e.epoch
			if e.text > 0 {
				o.Metadata = r.texts[e.text-1]
			}
			if e.code != 0 {
				o.Err = bareError(e.code)
			}
		}
		skipTags(&r.Reader)
	}
	g.code = r.Int16()
	skipTags(&r.Reader)
	return g
}

func (r *offsetsReader) readEntries() {
	entries := r.entries[:0]
	r.texts = r.texts[:0]
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		e := offsetEntry{partition: r.Int32(), offset: r.Int64(), epoch: r.Int32()}
		if text := r.CompactNullableBytes(); len(text) > 0 {
			r.texts = append(r.texts, string(text))
			e.text = int32(len(r.texts))
		}
		e.code = r.Int16()
		skipTags(&r.Reader)
		entries = append(entries, e)
	}
	toTheirPlaces(entries)
	r.entries = entries
}

func (r *offsetsReader) topic() string {
	name := r.Span(int(r.Uvarint()) - 1)
	topic, isKnown := r.topics[string(name)]
	if !isKnown {
		topic = string(name)
		r.topics[topic] = topic
	}
	return topic
}

// toTheirPlaces puts each partition of a topic at the index of its number, where there is one. Brokers answer in the order of a hash
// table; of a group that reads a whole topic this leaves nothing to sort.
func toTheirPlaces(es []offsetEntry) {
	for i := range es {
		for to := es[i].partition; to >= 0 && int(to) < len(es) && es[to].partition != to; to = es[i].partition {
			es[i], es[to] = es[to], es[i]
		}
	}
}
