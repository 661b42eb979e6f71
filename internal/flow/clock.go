package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// MaxClockSkewMs is the tolerated difference between two clocks. It allows for NTP error and the time taken to read a
// snapshot.
const MaxClockSkewMs = 5_000

// minCorrectedSkewMs is the smallest clock difference that is corrected. A record's timestamp is set before it is sent,
// so a smaller difference may be only the producer's delay.
const minCorrectedSkewMs = 30_000

// clockCorrectionMs returns what must be added to this host's clock to get MirrorMaker 2's, or 0 if nothing shows that
// they differ. Every deadline is counted from a timestamp of MirrorMaker 2, so a wrong clock here would hide a stall or
// invent one.
func clockCorrectionMs(s *snapshot.Snapshot) int64 {
	if s.PastedInputs.IsOffline() { // the time of pasted output is a guess
		return 0
	}
	if hasPunctualHeartbeats(s) { // any record from the future is then a stray one
		return 0
	}
	newest := newestWriteTime(s)
	if aheadMs := newest - s.TakenAt; aheadMs > minCorrectedSkewMs && isLeadConfirmed(s) && !hasPunctualNewWrite(s) {
		return aheadMs
	}
	if s.Previous == nil {
		return 0
	}
	// A record that the previous snapshot did not have was written after that snapshot began.
	before := newestWriteTime(s.Previous)
	isNewRecord := before > 0 && newest > before && sawSameTopics(s, s.Previous)
	if behindMs := s.Previous.StartedAt - newest; isNewRecord && behindMs > minCorrectedSkewMs {
		return -behindMs
	}
	return 0
}

// isLeadConfirmed reports whether more than a stray record says that MirrorMaker 2's clock is ahead. A heartbeat does,
// because the next one would replace it within seconds. Any other record needs a second one from the future.
func isLeadConfirmed(s *snapshot.Snapshot) bool {
	isPast := func(at int64) bool { return at <= s.TakenAt+minCorrectedSkewMs }
	times := writeTimes(s)
	if s.Previous != nil && newestWriteTime(s.Previous) != newestWriteTime(s) {
		times = append(times, newestWriteTime(s.Previous))
	}
	for i := range s.Flows {
		if !isPast(s.Flows[i].LastHeartbeat.OrZero()) {
			return true
		}
		for _, stored := range s.Flows[i].ConnectorOffsets.OrZero() {
			times = append(times, stored.Time)
		}
	}
	return len(slices.DeleteFunc(times, isPast)) > 1
}

// hasPunctualHeartbeats reports whether the newest heartbeat is dated about now by this host's clock.
func hasPunctualHeartbeats(s *snapshot.Snapshot) bool {
	var newest int64
	for i := range s.Flows {
		newest = max(newest, s.Flows[i].LastHeartbeat.OrZero())
	}
	return isAboutBetween(newest, s.StartedAt, s.TakenAt)
}

// hasPunctualNewWrite reports whether MirrorMaker 2 wrote a record between two snapshots, and dated it between them too.
func hasPunctualNewWrite(s *snapshot.Snapshot) bool {
	if s.Previous == nil || !sawSameTopics(s, s.Previous) {
		return false
	}
	before := writeTimes(s.Previous)
	for i, at := range writeTimes(s) {
		if at != before[i] && isAboutBetween(at, s.Previous.StartedAt, s.TakenAt) {
			return true
		}
	}
	return false
}

func isAboutBetween(at, from, to int64) bool {
	return at >= from-minCorrectedSkewMs && at <= to+minCorrectedSkewMs
}

// writeTimes returns the timestamps of each flow's last heartbeat, offset sync and checkpoint; 0 where there is none.
func writeTimes(s *snapshot.Snapshot) (times []int64) {
	for i := range s.Flows {
		f := &s.Flows[i]
		times = append(times, f.LastHeartbeat.OrZero(), f.Syncs.OrZero().LastRecordTime,
			f.CheckpointSummary.OrZero().LastRecordTime)
	}
	return times
}

func newestWriteTime(s *snapshot.Snapshot) int64 { return slices.Max(append(writeTimes(s), 0)) }

// sawSameTopics reports whether both snapshots could read the same internal topics. Otherwise an old record may look new.
func sawSameTopics(s, previous *snapshot.Snapshot) bool {
	if len(s.Flows) != len(previous.Flows) {
		return false
	}
	for i := range s.Flows {
		now, before := &s.Flows[i], &previous.Flows[i]
		isSame := now.LastHeartbeat.Unknown() == before.LastHeartbeat.Unknown() &&
			now.Syncs.Unknown() == before.Syncs.Unknown() &&
			now.CheckpointSummary.Unknown() == before.CheckpointSummary.Unknown()
		if !isSame {
			return false
		}
	}
	return true
}
