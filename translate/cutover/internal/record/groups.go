package record

import (
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// Awaits reports whether the group has yet to be seen on the target, and no later move has taken it elsewhere.
func (r *Recorder) Awaits(s *situation.Situation, g *history.GroupMove) bool {
	return !g.HasRun() && !r.hasMovedOn(s, g)
}

// LacksProgress reports whether the group has yet to consume a record on the target, and no later move has taken it
// elsewhere.
func (r *Recorder) LacksProgress(s *situation.Situation, g *history.GroupMove) bool {
	return (g.Resumed.IsZero() || g.HadNoRecords) && !r.hasMovedOn(s, g)
}

// hasMovedOn reports whether a later move than r.Move has written offsets for the group.
func (r *Recorder) hasMovedOn(s *situation.Situation, g *history.GroupMove) bool {
	last, hasMoved := s.History.LastArrival(g.ID)
	return hasMoved && r.Move.IsWritten() && last.Times.Written.After(r.Move.Times.Written)
}

// MarkJoined records the current time as when the group was first seen on the target, unless it was seen before.
func (r *Recorder) MarkJoined(g *history.GroupMove) {
	if !g.HasRun() {
		r.ResumedAt = r.Now()
		g.Joined = r.ResumedAt.UTC()
	}
}

// MarkResumed records that the group has consumed on the target. It counts as resumed from the time it joined.
func (r *Recorder) MarkResumed(g *history.GroupMove) {
	r.MarkJoined(g)
	g.Resumed, g.HadNoRecords = g.Joined, false
}
