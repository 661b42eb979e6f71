package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// MirrorMaker 2 replaces the commits of a consumer that uses assign(), so only the older records of a key show that consumer.
// They stay in __consumer_offsets until their segment is closed and compacted.

// commitHistory summarizes consecutive records of one key. Two summaries can be joined, since the topic is read backwards.
type commitHistory struct {
	newest wire.OffsetCommitRecord
	// oldest is the first record as a series of one. Only its predecessor shows whether it has lowered the offset.
	oldest snapshot.CommitSeries
	series openSeries
}

func historyOf(c wire.OffsetCommitRecord) commitHistory {
	only := snapshot.CommitSeries{Count: 1, First: c.Time, Last: c.Time, Offset: c.Offset, HasEpoch: c.LeaderEpoch >= 0}
	switch {
	case c.Tombstone:
		return commitHistory{newest: c, series: openSeries{hasStart: true}}
	case only.HasEpoch:
		return commitHistory{newest: c, oldest: only, series: openSeries{CommitSeries: only}}
	}
	return commitHistory{newest: c, oldest: only}
}

// followedBy joins the summary of the records that come next.
func (h commitHistory) followedBy(next commitHistory) commitHistory {
	if first := next.oldest; first.Count > 0 && !first.HasEpoch && !h.newest.Tombstone && first.Offset < h.newest.Offset {
		h.series = h.series.followedBy(openSeries{CommitSeries: first})
	}
	h.newest, h.series = next.newest, h.series.followedBy(next.series)
	return h
}

// recentSeries returns nil if there is none, or if it had ended long before the newest commit.
func (h commitHistory) recentSeries() *snapshot.CommitSeries {
	if h.series.Count == 0 || h.newest.Time-h.series.Last > 2*snapshot.MaxCommitPauseMs {
		return nil
	}
	return new(h.series.CommitSeries)
}

// openSeries is the last series in a range of records. It may have begun before that range, unless hasStart is set.
type openSeries struct {
	snapshot.CommitSeries
	hasStart bool
}

func (s openSeries) followedBy(next openSeries) openSeries {
	switch {
	case next.hasStart:
		return next
	case next.Count == 0:
		return s
	case s.Count == 0:
		next.hasStart = s.hasStart
	case s.HasEpoch != next.HasEpoch, next.First-s.Last > snapshot.MaxCommitPauseMs:
		next.hasStart = true
	default:
		next.Count, next.First, next.hasStart = s.Count+next.Count, s.First, s.hasStart
	}
	return next
}
