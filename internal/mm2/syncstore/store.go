package syncstore

import "github.com/mm2doctor/mm2doctor/internal/mm2"

// DefaultLagMax is the default of offset.lag.max.
const DefaultLagMax = 100

type TranslationStatus uint8

const (
	// NoSync means that the partition has no offset sync, so there is no translation.
	NoSync TranslationStatus = iota
	Translated
	// SourceOffsetUsedAsIs means that there was no offset sync and the source offset was used unchanged, as before 3.3.0 (KAFKA-12635).
	SourceOffsetUsedAsIs
	// BeforeOldestSync means that every retained sync is ahead of the committed offset, so there is no translation.
	BeforeOldestSync
)

// TranslationResult is the translation of one committed offset. Offset is -1 if there is none. Sync and Slot identify the offset sync
// that was used. If all syncs are ahead of the committed offset, they identify the oldest.
type TranslationResult struct {
	Status TranslationStatus
	Offset int64
	Sync   Sync
	Slot   int
}

func (r TranslationResult) HasOffset() bool {
	return r.Status == Translated || r.Status == SourceOffsetUsedAsIs
}

// TranslateSpans returns the downstream offset that the checkpoint task would emit for the committed source offset up.
// spans is the content of the task's OffsetSyncStore, in the run-length encoding of Slots.Spans. spanOf converts one
// element to a SlotSpan, so that the list need not be copied. ok is false if there is no span, the spans are out of
// order, or a slot number is invalid.
func TranslateSpans[S any](gen mm2.TranslationGeneration, spans []S, spanOf func(*S) SlotSpan, up int64) (_ TranslationResult, ok bool) {
	if len(spans) == 0 || spanOf(&spans[0]).Slot != 0 {
		return TranslationResult{}, false
	}
	newest := spanOf(&spans[0])
	found, newer := newest, newest
	for i := 1; i < len(spans); i++ {
		span := spanOf(&spans[i])
		if span.Slot <= newer.Slot || span.Slot >= slotCount || span.Sync.Upstream > newer.Sync.Upstream {
			return TranslationResult{}, false
		}
		if newer = span; found.Sync.Upstream > up {
			found = span
		}
	}
	if gen <= mm2.Gen33 {
		return extrapolate(newest.Sync, up), true
	}
	return resumeAfter(found.Sync, found.Slot, up), true
}

// resumeAfter translates as 3.4.1 and later do (KAFKA-12468), given the newest sync at or below up, or else the oldest.
func resumeAfter(sync Sync, slot int, up int64) TranslationResult {
	r := TranslationResult{Status: Translated, Offset: sync.Downstream, Sync: sync, Slot: slot}
	switch {
	case sync.Upstream > up:
		r.Status, r.Offset, r.Slot = BeforeOldestSync, -1, lastSlot
	case sync.Upstream < up:
		r.Offset++ // the committed offset is past the synced record, so resume just after that record
	}
	return r
}

// extrapolate translates as versions up to 3.4.0 do, by adding the distance from the newest sync to its downstream offset.
func extrapolate(newest Sync, up int64) TranslationResult {
	if newest.Upstream > up {
		return TranslationResult{Status: BeforeOldestSync, Offset: -1, Sync: newest}
	}
	return TranslationResult{Status: Translated, Offset: newest.Downstream + (up - newest.Upstream), Sync: newest}
}
