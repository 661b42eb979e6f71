package proof

import "math"

// Writer tells producers apart by the headers of their record batches (KIP-98).
type Writer uint32

const (
	// Anonymous stands for all producers without an id, such as MirrorMaker 2 with its default settings.
	Anonymous Writer = iota
	// Transactional stands for all transactional producers. Their ids show nothing: with exactly-once support
	// (KIP-618), a partition can move between MirrorMaker 2's tasks and back, and each task keeps its id.
	Transactional
	// Idempotent and all higher values each stand for one producer id.
	Idempotent
)

// WriterOf takes the producer id of a batch, which is negative if there is none.
func WriterOf(producerID int64, isTransactional bool) Writer {
	switch {
	case isTransactional:
		return Transactional
	case producerID < 0:
		return Anonymous
	}
	return Idempotent + Writer(producerID%math.MaxInt32)
}

// Kind returns Anonymous, Transactional or Idempotent. It follows from a producer's settings, so it outlasts a restart.
func (w Writer) Kind() Writer { return min(w, Idempotent) }
