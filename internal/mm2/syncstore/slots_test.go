package syncstore

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func applied(k EvictionPolicy, ups ...int64) Slots {
	s := NewSlots(k)
	for _, up := range ups {
		s.AddSyncs(Sync{Upstream: up, Downstream: up})
	}
	return s
}

func sameSpan(s *SlotSpan) SlotSpan { return *s }

func TestTranslateSpans(t *testing.T) {
	var ups []int64
	for up := int64(0); up < 75000; up += 150 {
		ups = append(ups, up)
	}
	for k, gen := range map[EvictionPolicy]mm2.TranslationGeneration{GreedyEviction: mm2.Gen341, TwoPointerEviction: mm2.Gen371} {
		slots := applied(k, ups...)
		for up := int64(-1); up < 80000; up += 37 {
			for _, gen := range []mm2.TranslationGeneration{gen, mm2.Gen33} {
				got, ok := TranslateSpans(gen, slots.Spans(), sameSpan, up)
				if want := FromSlots(gen, slots).Translate(up); !ok || got != want {
					t.Fatalf("%s: TranslateSpans(%d) = %+v, %v, want %+v", gen, up, got, ok, want)
				}
			}
		}
		if g1 := FromSlots(mm2.Gen24, slots).Translate(74851); g1.Offset != 74851 || g1.Sync.Upstream != 74850 {
			t.Errorf("newest only: %+v", g1)
		}
	}
	for _, bad := range [][]SlotSpan{
		{{Slot: 1}}, {{Slot: 0}, {Slot: 0}}, {{Slot: 0}, {Slot: 64}}, {{Slot: 0}, {Slot: 2, Sync: Sync{Upstream: 1}}}, {{Slot: -1}}, {},
	} {
		if _, ok := TranslateSpans(mm2.Gen341, bad, sameSpan, 0); ok {
			t.Errorf("%v was accepted", bad)
		}
	}
}

func TestSlotAt(t *testing.T) {
	s := NewSlots(TwoPointerEviction)
	if _, ok := s.At(0); ok {
		t.Error("an empty store has no sync")
	}
	for _, x := range []Sync{{}, {Upstream: 1, Downstream: 1}, {Upstream: 3, Downstream: 3}} {
		s.AddSyncs(x)
	}
	for slot, want := range map[int]int64{0: 3, 1: 3, 2: 1, 63: 0} {
		if got, ok := s.At(slot); !ok || got.Upstream != want {
			t.Errorf("slot %d: %+v %v, want %d", slot, got, ok, want)
		}
	}
	if _, ok := s.At(64); ok {
		t.Error("there is no slot 64")
	}
}

func BenchmarkApply(b *testing.B) {
	for name, k := range map[string]EvictionPolicy{"greedy": GreedyEviction, "two-pointer": TwoPointerEviction} {
		b.Run(name, func(b *testing.B) {
			s := NewSlots(k)
			b.ReportAllocs()
			some := make([]Sync, 0, 32) // batched, as OffsetSyncSummarizer does
			for i := range int64(b.N) {
				if some = append(some, Sync{Upstream: i * 101, Downstream: i * 101}); len(some) == cap(some) {
					s.AddSyncs(some...)
					some = some[:0]
				}
			}
		})
	}
}
