package syncstore

import "github.com/mm2doctor/mm2doctor/internal/mm2"

// This store walks the slots one by one, as MirrorMaker 2 does. The tests check TranslateSpans against it.

// OffsetSyncStore is a checkpoint task's state for one source partition after it has read the offset-syncs topic.
type OffsetSyncStore struct {
	gen   mm2.TranslationGeneration
	slots *Slots
}

// FromSlots returns a store that translates with the algorithm gen. It shares memory with slots, whose EvictionPolicy must match gen. The
// algorithms up to 3.4.0 use only the newest offset sync.
func FromSlots(gen mm2.TranslationGeneration, slots Slots) OffsetSyncStore {
	return OffsetSyncStore{gen, &slots}
}

// Translate returns the downstream offset that the checkpoint task would emit for the committed source offset up.
func (s OffsetSyncStore) Translate(up int64) TranslationResult {
	newest, some := s.slots.Newest()
	switch {
	case !some && s.gen == mm2.Gen24:
		return TranslationResult{Status: SourceOffsetUsedAsIs, Offset: up}
	case !some:
		return TranslationResult{Status: NoSync, Offset: -1}
	case s.gen <= mm2.Gen33:
		return extrapolate(newest, up)
	}
	sync, slot := s.slots.lookup(up)
	return resumeAfter(sync, slot, up)
}

// lookup returns the newest sync at or below the upstream offset up. If there is none, it returns the oldest sync.
func (s *Slots) lookup(up int64) (sync Sync, slot int) {
	for ; slot < slotCount; slot = max(slot, s.front) + 1 {
		if sync = s.syncs[s.indexAt(slot)]; sync.Upstream <= up {
			return sync, slot
		}
	}
	return sync, lastSlot
}
