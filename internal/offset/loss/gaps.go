package loss

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Gap is a hole that lacks records, or may if Missing.Min is 0. Unlike the counts for a group, it stays a loss after
// the source has deleted them: the consumers of the target never got them.
type Gap struct {
	Hole
	Missing Count
	// IsAtEnd is set if no offset sync follows it yet. It may then still grow, and its Time is 0.
	IsAtEnd bool
}

// Gaps accounts for all source offsets of a partition that replication has passed, and that have no replica.
type Gaps struct {
	Lost []Gap // in the order of the target log
	// Unsettled are the holes that were not counted, and that neither transactions nor compaction fit.
	Unsettled []Gap
	// Excused counts the offsets in holes that Evidence.Excuse may explain, and LeftBehind those that a failover does.
	Excused, LeftBehind int64
	// BeforeSyncs counts the offsets below the oldest offset sync. They may precede the start of replication.
	BeforeSyncs int64
}

// FindGaps returns the gaps after the oldest offset sync, and before it if the logs begin with the same record. It leaves out
// those that lie below the target's log start offset, since the target would have deleted their records by now.
//
// The source's log start offset must have been read after the target's log end offset. Every replica of a deleted record
// then lies below that end, which shows that retention has overtaken a connector that is still stopped.
func FindGaps(e Evidence) (gaps Gaps) {
	if len(e.Syncs) == 0 {
		return gaps
	}
	oldest, synced, logStart := e.Syncs[0], e.Syncs, e.Source.Start
	if e.SharesFirstRecord {
		oldest = syncstore.Sync{}
	}
	if oldest.Downstream >= e.Target.Start {
		gaps.BeforeSyncs = max(0, oldest.Upstream-oldest.Downstream)
	}
	e.Syncs = WithReached(e.Syncs, syncstore.Sync{Upstream: e.Source.Start, Downstream: e.Target.End})
	// Find would omit the holes that the source has deleted, and all of a partition that is both compacted and transformed.
	e.Source.Start = oldest.Upstream
	if e.Excuse == Unrelated {
		e.Excuse = Transform
	}
	holes := Find(e)
	for _, h := range holes.All {
		if h.Target.End < e.Target.Start {
			continue
		}
		missing, left := h.MissingFrom(h.Source.Start, e.Excuse), holes.LeftBehind.OffsetsIn(h)
		gaps.LeftBehind += left
		missing = Count{Min: missing.Min - left, Max: max(0, missing.Max-left)}
		if e.Excuse == Markers && !h.wasRead() { // each lost record may have had a marker of its own
			missing.Min = (missing.Min + 1) / 2
		}
		gap := Gap{Hole: h, Missing: Count{max(0, missing.Min), missing.Max}, IsAtEnd: h.Target.End == e.Target.End}
		if gap.Time = 0; !gap.IsAtEnd {
			gap.Time = timeOf(h, e.Tracked, synced)
		}
		switch open := holes.openOffsets(h); {
		case missing.Min > 0 && e.Excuse.ExpectsEveryRecord():
			gaps.Lost = append(gaps.Lost, gap)
		case open > 0 && e.Excuse.leavesDoubt() && !holes.fitsHarmlessCause(h, open, logStart):
			gaps.Unsettled = append(gaps.Unsettled, gap)
		default:
			gaps.Excused += missing.Max
		}
	}
	return gaps
}

// timeOf dates a hole by the offset sync that ends it, or else by the next one that is known. Without one, it returns 0:
// a date that is too early would let the acceptance of an older gap cover this one.
func timeOf(h Hole, tracked []Hole, syncs []syncstore.Sync) (ms int64) {
	if i := slices.IndexFunc(tracked, func(t Hole) bool { return t.end() == h.end() }); i >= 0 && tracked[i].Time > 0 {
		return tracked[i].Time
	}
	for _, s := range syncs {
		if ms = max(ms, s.Time); s.Time > 0 && s.Downstream >= h.Target.End {
			return ms
		}
	}
	return 0
}

// ReachEnd reports whether the newest gap is at the end of the log.
func (g Gaps) ReachEnd() bool { return len(g.Lost) > 0 && g.Lost[len(g.Lost)-1].IsAtEnd }

// Missing counts the records of all gaps.
func (g Gaps) Missing() (sum Count) {
	for _, gap := range g.Lost {
		sum = sum.Plus(gap.Missing)
	}
	return sum
}
