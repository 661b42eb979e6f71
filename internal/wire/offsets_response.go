package wire

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// groupOffsets is one group of an OffsetFetch response. In its offsets, Err is still a bare kafka.ErrorCode, not a *RequestError.
type groupOffsets struct {
	id      string
	code    int16
	offsets []CommittedOffset
}

func errorFromCode(code int16) error {
	if code == 0 {
		return nil
	}
	return kafka.ErrorCode(code)
}

// parseOffsetFetch parses an OffsetFetch response of version 8 or 9 (KIP-709). It bypasses kmsg's structs for speed, because the follow command
// polls every partition of every group every few seconds.
func parseOffsetFetch(b []byte) (groups []groupOffsets, err error) {
	r := offsetsReader{Reader: kbin.Reader{Src: b}, topics: map[string]string{}}
	r.Int32() // skip the throttle time
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		groups = append(groups, r.group())
	}
	switch skipTags(&r.Reader); {
	case !r.Ok():
		return nil, malformedError{errTruncatedResponse}
	case len(r.Src) > 0:
		return nil, malformedError{errors.New("the response has trailing bytes")}
	}
	return groups, nil
}

type offsetsReader struct {
	kbin.Reader
	topics   map[string]string // interned topic names
	entries  []offsetEntry     // partitions of the current topic
	metadata []string          // commit metadata strings, which entries refer to by index
}

// offsetEntry is one partition of an OffsetFetch response. It holds no pointers, so sorting is cheap.
type offsetEntry struct {
	offset           int64
	partition, epoch int32
	metadataIndex    int32 // 1-based index into offsetsReader.metadata; 0 for none
	code             int16
}

func (r *offsetsReader) group() groupOffsets {
	g := groupOffsets{id: r.CompactString()}
	for topics := r.CompactArrayLen(); topics > 0 && r.Ok(); topics-- {
		topic, first := r.topic(), len(g.offsets)
		r.readEntries()
		g.offsets = append(g.offsets, make([]CommittedOffset, len(r.entries))...)
		for i, e := range r.entries {
			o := &g.offsets[first+i]
			o.Topic, o.Partition, o.Offset, o.Epoch = topic, e.partition, e.offset, e.epoch
			if e.metadataIndex > 0 {
				o.Metadata = r.metadata[e.metadataIndex-1]
			}
			if e.code != 0 {
				o.Err = errorFromCode(e.code)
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
	r.metadata = r.metadata[:0]
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		e := offsetEntry{partition: r.Int32(), offset: r.Int64(), epoch: r.Int32()}
		if text := r.CompactNullableBytes(); len(text) > 0 {
			r.metadata = append(r.metadata, string(text))
			e.metadataIndex = int32(len(r.metadata))
		}
		e.code = r.Int16()
		skipTags(&r.Reader)
		entries = append(entries, e)
	}
	presortByPartition(entries)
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

// presortByPartition moves each entry to the index equal to its partition number, if that is in range. Brokers respond in hash order; for a
// group that consumes a whole topic, this sorts the entries in linear time.
func presortByPartition(es []offsetEntry) {
	for i := range es {
		for to := es[i].partition; to >= 0 && int(to) < len(es) && es[to].partition != to; to = es[i].partition {
			es[i], es[to] = es[to], es[i]
		}
	}
}
