package wire

import (
	"errors"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// stalledReads remembers the reads that have timed out on a broker that may answer all others. A failover reads the same
// topics several times while consumers are down, and gives such a read its whole timeout only once.
type stalledReads struct{ reads sync.Map }

type brokerRead struct {
	addr    string
	key     int16
	topic   string // for requests that may stall for some topics only
	topicID [16]byte
}

// readsIn returns none for a write.
func readsIn(addr string, req kmsg.Request) (reads []brokerRead) {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		for _, t := range req.Topics {
			reads = append(reads, brokerRead{addr, req.Key(), t.Topic, t.TopicID})
		}
	case *kmsg.ListOffsetsRequest:
		for _, t := range req.Topics {
			reads = append(reads, brokerRead{addr: addr, key: req.Key(), topic: t.Topic})
		}
	default:
		if !isWriteRequest(req) {
			reads = append(reads, brokerRead{addr: addr, key: req.Key()})
		}
	}
	return reads
}

func (s *stalledReads) hasAny(reads []brokerRead) bool {
	return slices.ContainsFunc(reads, func(read brokerRead) bool {
		_, hasStalled := s.reads.Load(read)
		return hasStalled
	})
}

func (s *stalledReads) record(reads []brokerRead, outcome error) {
	for _, read := range reads {
		switch {
		case outcome == nil:
			s.reads.Delete(read)
		case errors.Is(outcome, errNoProgress):
			s.reads.Store(read, true)
		}
	}
}
