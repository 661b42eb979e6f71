package syncstore

import "math/bits"

// slotUpdate is a working copy of the OffsetSyncStore's slots, used to add a batch of syncs. It moves one-byte indexes, not syncs.
type slotUpdate struct {
	policy    EvictionPolicy
	front     int
	syncIndex [slotCount]uint8
	previous  [slotCount]uint8 // scratch copy of the slots for fillTwoPointer
	upstream  [256]int64       // upstream offset by sync index: existing syncs first, then the new ones
}

// maxBatch limits the batch size so that every sync index fits in a byte.
const maxBatch = 256 - slotCount

// apply inserts count new offset syncs, starting at s.upstream[fresh]. As in MirrorMaker 2, each new sync takes slot 0. The following
// slots are then refilled until one is found whose sync is still recent enough to stay.
func (s *slotUpdate) apply(fresh uint8, count int) (reset bool) {
	for ; count > 0; fresh, count = fresh+1, count-1 {
		if s.upstream[fresh] < s.upstream[fresh-1] {
			reset, s.front, s.syncIndex[lastSlot] = true, lastSlot, fresh
			continue
		}
		front := s.lastSlotForNewSync(fresh)
		for ; s.front > front; s.front-- {
			s.syncIndex[s.front-1] = fresh - 1
		}
		if s.policy == TwoPointerEviction {
			s.fillTwoPointer(front, fresh)
		} else {
			s.fillGreedy(front, fresh)
		}
		s.front, s.syncIndex[front] = front, fresh
	}
	return reset
}

// lastSlotForNewSync returns the highest slot that the new sync must fill itself, because even the previous sync is too
// old for the slots up to that one.
func (s *slotUpdate) lastSlotForNewSync(fresh uint8) int {
	distance := s.upstream[fresh] - s.upstream[fresh-1]
	if boundsMayBeNegative := s.upstream[s.syncIndex[lastSlot]] < 0 || s.upstream[fresh] >= 1<<61; boundsMayBeNegative || distance == 0 {
		return 0
	}
	return bits.Len64(uint64(distance - 1))
}

// fillGreedy refills the later slots as 3.4.1-3.5.1 do: each takes either the previous slot's evicted sync or its current one.
func (s *slotUpdate) fillGreedy(slot int, fill uint8) {
	displaced, up := s.syncIndex[slot], s.upstream[fill]
	for ; slot < lastSlot && !nearEnough(up, s.upstream[s.syncIndex[slot+1]], slot); slot++ {
		if offer := s.upstream[displaced]; nearEnough(up, offer, slot) && farEnough(up, offer, slot) && s.leavesRoom(displaced, slot+1) {
			fill, up = displaced, offer
		}
		displaced, s.syncIndex[slot+1] = s.syncIndex[slot+1], fill
	}
}

// fillTwoPointer refills the later slots as 3.5.2+ does: each may take a sync evicted from any earlier slot, if it is suitably spaced.
func (s *slotUpdate) fillTwoPointer(slot int, fill uint8) {
	from := s.front
	for i := from; i <= slot; i++ {
		s.previous[i] = s.syncIndex[i]
	}
	for ; slot < lastSlot && !nearEnough(s.upstream[fill], s.upstream[s.syncIndex[slot+1]], slot); slot++ {
		for up := s.upstream[fill]; from <= slot; from++ {
			offer := s.previous[from]
			if repeats := from < slot && offer == s.previous[from+1]; repeats || offer != fill && !farEnough(up, s.upstream[offer], slot) {
				continue
			}
			if nearEnough(up, s.upstream[offer], slot) && s.leavesRoom(offer, slot+1) {
				fill = offer
				from++
			}
			break
		}
		s.previous[slot+1], s.syncIndex[slot+1] = s.syncIndex[slot+1], fill
	}
}

// leavesRoom reports whether putting the sync in the given slot keeps the minimum distance to the sync in the next slot.
func (s *slotUpdate) leavesRoom(sync uint8, slot int) bool {
	return slot == lastSlot || sync == s.syncIndex[slot+1] || farEnough(s.upstream[sync], s.upstream[s.syncIndex[slot+1]], slot)
}

// nearEnough reports whether upstream offset newer is at most 2^slot above older, as OffsetSyncStore requires. Overflow yields true.
func nearEnough(newer, older int64, slot int) bool {
	bound := older + 1<<(slot&lastSlot)
	return newer <= bound || bound < 0
}

// farEnough reports whether upstream offset newer is at least 2^(slot-2) above older, as OffsetSyncStore requires of distinct syncs.
func farEnough(newer, older int64, slot int) bool {
	bound := older + 1<<(max(slot-2, 0)&lastSlot)
	return bound >= 0 && newer >= bound
}
