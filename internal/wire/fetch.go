package wire

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// partitionData is one partition of a Fetch response. records aliases the response buffer.
type partitionData struct {
	code                                            int16
	highWatermark, lastStableOffset, logStartOffset int64
	aborted                                         []abortedTxn
	records                                         []byte
}

func (p *partitionData) endsBefore(offset int64) bool {
	return p.highWatermark >= 0 && offset >= p.highWatermark
}

// abortedTxn is an aborted transaction. It extends from offset first to the producer's next abort marker.
type abortedTxn struct{ producer, first int64 }

func fetchRequest(topic string, partition int32, offset int64, maxBytes int32, committed bool) *kmsg.FetchRequest {
	return multiFetchRequest([]PageQuery{{
		Topic:         topic,
		Partition:     partition,
		From:          offset,
		MaxBytes:      maxBytes,
		ReadCommitted: committed,
	}}, []int{0}, 500)
}

// multiFetchRequest builds a Fetch for the queries indexed by part, which must have distinct partitions and the same isolation level. wait
// is the broker's maximum wait time in ms.
func multiFetchRequest(qs []PageQuery, part []int, wait int32) *kmsg.FetchRequest {
	f := kmsg.NewPtrFetchRequest()
	f.ReplicaID, f.MaxWaitMillis, f.MinBytes, f.SessionEpoch = -1, wait, 1, -1
	if qs[part[0]].ReadCommitted {
		f.IsolationLevel = 1
	}
	topics := map[string]int{}
	total := int64(0)
	for _, i := range part {
		q := qs[i]
		at, ok := topics[q.Topic]
		if !ok {
			at = len(f.Topics)
			topics[q.Topic] = at
			t := kmsg.NewFetchRequestTopic()
			t.Topic = q.Topic
			f.Topics = append(f.Topics, t)
		}
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes, p.CurrentLeaderEpoch = q.Partition, q.From, q.MaxBytes, -1
		f.Topics[at].Partitions = append(f.Topics[at].Partitions, p)
		total += int64(q.MaxBytes)
	}
	f.MaxBytes = int32(min(total, 1<<30))
	return f
}

// sendFetch sends a Fetch and returns the response's body, for which buf is reused.
func (c *Client) sendFetch(ctx context.Context, n node, req *kmsg.FetchRequest, buf []byte) (body []byte, _ fetchCost, err error) {
	s := versionRangeOf(req.Key())
	if err = c.negotiateVersion(ctx, n, req, s.lo, s.hi); err == nil {
		body, err = c.send(ctx, n, req, nil, buf)
	}
	return body, fetchCost{bytes: int64(len(body)), throttle: throttleTimeOf(body, req.Version)}, err
}

// throttleTimeOf returns how long a Fetch response tells the client to wait (KIP-219, 2.0), or 0 if it is malformed.
func throttleTimeOf(body []byte, version int16) time.Duration {
	if r := (kbin.Reader{Src: body}); r.Int32() <= 0 {
		return 0
	}
	ms, _, err := walkFetch(body, version, func([]byte, int32, partitionData) error { return nil })
	if err != nil {
		return 0
	}
	return time.Duration(ms) * time.Millisecond
}

// parseFetch parses a Fetch response for a single partition. throttled means that a quota withheld the data (KIP-219).
func parseFetch(b []byte, version int16, topic string, partition int32) (f partitionData, throttled bool, err error) {
	found := false
	throttle, code, err := walkFetch(b, version, func(t []byte, p int32, one partitionData) error {
		if string(t) != topic {
			return missingEntryError("topic " + topic)
		}
		if p != partition || found {
			return missingEntryError("the partition")
		}
		f, found = one, true
		return nil
	})
	switch {
	case err != nil:
		return partitionData{logStartOffset: -1}, false, malformedError{err}
	case code != 0:
		return partitionData{code: code, logStartOffset: -1}, false, nil
	case !found && throttle > 0:
		return partitionData{logStartOffset: -1}, true, nil
	case !found:
		return partitionData{logStartOffset: -1}, false, missingEntryError("topic " + topic)
	}
	return f, false, nil
}

// walkFetch calls each for every partition of a Fetch response (versions 4 to 11) without copying records. code is the top-level error
// code. A throttled response (throttle is in ms) may contain no partitions (KIP-219).
func walkFetch(b []byte, version int16, each func(topic []byte, partition int32, p partitionData) error) (throttle int32, code int16, err error) {
	r := kbin.Reader{Src: b}
	throttle = r.Int32()
	if version >= 7 {
		code = r.Int16() // returned only if the rest parses, because a corrupt response must be retried whatever its code
		r.Int32()        // skip the fetch session ID
	}
	for ts := r.Int32(); ts > 0 && r.Ok(); ts-- {
		topic := r.Span(int(r.Int16()))
		for ps := r.Int32(); ps > 0 && r.Ok(); ps-- {
			partition, p := readPartition(&r, version)
			if !r.Ok() {
				break
			}
			if err := each(topic, partition, p); err != nil {
				return throttle, 0, err
			}
		}
	}
	if !r.Ok() {
		return throttle, 0, errTruncatedResponse
	}
	if len(r.Src) != 0 {
		return throttle, 0, errors.New("the response contains more than was requested")
	}
	return throttle, code, nil
}

func readPartition(r *kbin.Reader, version int16) (partition int32, p partitionData) {
	p.logStartOffset = -1
	partition = r.Int32()
	p.code = r.Int16()
	p.highWatermark, p.lastStableOffset = r.Int64(), r.Int64()
	if version >= 5 {
		p.logStartOffset = r.Int64()
	}
	for n := r.Int32(); n > 0 && r.Ok(); n-- {
		p.aborted = append(p.aborted, abortedTxn{r.Int64(), r.Int64()})
	}
	if version >= 11 {
		r.Int32() // skip the preferred read replica
	}
	if l := r.Int32(); l > 0 {
		p.records = r.Span(int(l))
	}
	return partition, p
}

var errTruncatedResponse = errors.New("the response is truncated")
