package status

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// progressNotes returns a note for each unfinished move whose groups have joined on the target, but made no progress.
func progressNotes(h *history.History) (notes []string) {
	for _, w := range h.Waves {
		var stalled []string
		m := w.LastMove()
		for _, g := range m.Groups {
			if last, _ := h.LastArrival(g.ID); last.Move == m && g.HasRun() && g.IsAwaited() {
				stalled = append(stalled, g.ID)
			}
		}
		if len(stalled) > 0 && !m.IsFinished() {
			notes = append(notes, fmt.Sprintf("Wave %s saw these groups join on %q, but make no progress: %s.",
				w.Name, m.To.Alias, flow.JoinTruncated(stalled, 8)))
		}
	}
	return notes
}

// resumingFlowNotesOfHistory returns the warning of note.ResumingFlow if the last recorded move was a failover. If the
// lost cluster is reachable again and its flow is running, it warns that the flow has already resumed. way may be nil.
func resumingFlowNotesOfHistory(s *situation.Situation, seen sighting.Pair, way *cutover.WayBack) []string {
	n := len(s.History.Written)
	if n == 0 || !s.History.Written[n-1].IsFailover() {
		return nil
	}
	lost := s.History.Written[n-1].From.Alias
	f := s.Flows[lost]
	if f != nil && f.RunsOnConnect() && seen[lost].IsRead() {
		if state := activity.StatusOf(f).Process; state == activity.LivenessRunning && !activity.StatusOf(f).IsHalted() {
			return []string{fmt.Sprintf("%s runs again after the failover. It appends old records after new ones on %q, "+
				"and groups that had consumed them get them twice.", f.Name(), f.Target)}
		}
	}
	if way != nil { // its steps say when the worker may start
		return nil
	}
	return note.ResumingFlow(f)
}

// laterStateNotes warns if the state file has read a lost source after the move e, and has found other offsets there.
func laterStateNotes(in *read.Reader, s *situation.Situation, e history.Entry) []string {
	path, saved := in.KeptState(s)
	changed := s.History.ChangedInState(e, saved.Find(e.Direction().String()))
	if len(changed) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s has other offsets for %s than wave %s moved. If that move was a drill, the offsets on %q "+
		"skip records: fail over with --accept %s.", path, flow.JoinTruncated(changed, 5), e.Wave.Name, e.To.Alias, cutover.AcceptWasDrill)}
}
