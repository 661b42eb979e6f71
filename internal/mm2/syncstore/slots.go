package syncstore

import (
	"slices"
)

// Since 3.4.1 (KAFKA-14666) the store has 64 slots per partition. Slot 0 holds the newest sync and slot 63 the oldest retained one.
const (
	slotCount = 64
	lastSlot  = slotCount - 1
)

// Sync is one offset sync: the source and target offset of the same record. Offset and Time (ms) only locate it in the offset-syncs topic.
type Sync struct {
	Upstream   int64
	Downstream int64
	Offset     int64
	Time       int64
}

// SlotSpan is an offset sync that fills consecutive slots of the OffsetSyncStore, from Slot until the next SlotSpan begins.
type SlotSpan struct {
	Slot int
	Sync Sync
}

// EvictionPolicy determines which older offset syncs the OffsetSyncStore drops when a new one arrives.
type EvictionPolicy uint8

const (
	// GreedyEviction is the policy of 3.4.1 - 3.5.1.
	GreedyEviction EvictionPolicy = iota
	// TwoPointerEviction is the policy of 3.5.2 and later (KAFKA-15202).
	TwoPointerEviction
)

// Slots holds the 64 offset syncs that MirrorMaker 2 retains for one source partition. The zero value is empty and uses GreedyEviction.
// It is not safe for concurrent use.
type Slots struct {
	policy EvictionPolicy
	front  int // slots 0 to front all hold the newest sync; syncIndex is not maintained below front
	// syncIndex maps each slot to an index in syncs. Comparing indexes mimics Java's object identity: two records with equal offsets are
	// still different syncs.
	syncIndex [slotCount]uint8
	syncs     []Sync // oldest first
}

func NewSlots(k EvictionPolicy) Slots { return Slots{policy: k} }

func (s *Slots) Empty() bool { return len(s.syncs) == 0 }

// Spans returns the distinct syncs, newest first, each with the first slot that it occupies.
func (s *Slots) Spans() []SlotSpan {
	out := slices.Grow([]SlotSpan(nil), len(s.syncs))
	for slot := range slotCount {
		if !s.Empty() && (slot == 0 || s.indexAt(slot) != s.indexAt(slot-1)) {
			out = append(out, SlotSpan{slot, s.syncs[s.indexAt(slot)]})
		}
	}
	return out
}

func (s *Slots) indexAt(slot int) uint8 { return s.syncIndex[max(slot, s.front)] }

func (s *Slots) Newest() (Sync, bool) { return s.At(0) }

func (s *Slots) At(slot int) (Sync, bool) {
	if s.Empty() || slot < 0 || slot >= slotCount {
		return Sync{}, false
	}
	return s.syncs[s.indexAt(slot)], true
}

// FillWith discards all stored syncs and puts n into every slot.
func (s *Slots) FillWith(n Sync) {
	s.front, s.syncIndex, s.syncs = 0, [slotCount]uint8{}, append(s.syncs[:0], n)
}

// AddSyncs adds syncs in order. The first sync, or one with a lower upstream offset than its predecessor, overwrites all slots. reset reports
// whether older syncs were discarded that way.
func (s *Slots) AddSyncs(syncs ...Sync) (reset bool) {
	if s.Empty() && len(syncs) > 0 {
		s.FillWith(syncs[0])
		syncs = syncs[1:]
	}
	for some := range slices.Chunk(syncs, maxBatch) {
		r := slotUpdate{policy: s.policy, front: s.front, syncIndex: s.syncIndex}
		for i := range s.syncs {
			r.upstream[i] = s.syncs[i].Upstream
		}
		for i := range some {
			r.upstream[len(s.syncs)+i] = some[i].Upstream
		}
		reset = r.apply(uint8(len(s.syncs)), len(some)) || reset
		s.commit(&r, some)
	}
	return reset
}

// commit applies an update that added the syncs in fresh, and drops the syncs that no slot refers to any more.
func (s *Slots) commit(r *slotUpdate, fresh []Sync) {
	old := s.syncs
	s.front, s.syncs = r.front, s.syncs[:0]
	for slot, last := lastSlot, -1; slot >= r.front; slot-- {
		switch i := int(r.syncIndex[slot]); {
		case i == last:
		case i < len(old):
			s.syncs, last = append(s.syncs, old[i]), i
		default:
			s.syncs, last = append(s.syncs, fresh[i-len(old)]), i
		}
		s.syncIndex[slot] = uint8(len(s.syncs) - 1)
	}
}
