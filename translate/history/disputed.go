package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// A move is disputed if its groups have gone on committing on the cluster that they left. Either it was a drill, or those
// are stragglers. Only the operator can say which.

// MovesToConfirm returns the moves that may yet turn out to have been drills, oldest first.
func (h *History) MovesToConfirm() []Entry {
	return slices.DeleteFunc(slices.Clone(h.Written), func(e Entry) bool {
		return !e.Times.CalledReal.IsZero() || len(h.GuestsOf(e)) == 0
	})
}

// GuestsOf returns the groups for which move e may have been a drill: those that have not moved since. There are none if it
// was a planned failback, or if one of its groups has been moved back, since nobody does either for a drill.
func (h *History) GuestsOf(e Entry) (guests []string) {
	isWayBack := func(later Entry) bool {
		return later.To.Alias == e.From.Alias && later.Times.Written.After(e.Times.Written)
	}
	for _, g := range e.Groups {
		if slices.ContainsFunc(h.arrivals[g.ID], isWayBack) {
			return nil
		}
		isFailback := !e.IsFailover() && h.Origin(g.ID) == e.To.Alias
		if last, _ := h.LastArrival(g.ID); last.Move == e.Move && !isFailback {
			guests = append(guests, g.ID)
		}
	}
	return guests
}

// MovesOfStay returns the moves that were drills if e was one: e itself, and those that it has merely repeated.
func (h *History) MovesOfStay(e Entry) (ids []MoveID) {
	for _, group := range h.GuestsOf(e) {
		for _, arrival := range slices.Backward(h.arrivals[group]) {
			if arrival.To.Alias != e.To.Alias {
				break
			}
			ids = lists.AppendNew(ids, arrival.ID())
		}
	}
	return ids
}

// Unconfirmed describes one of MovesToConfirm, without any evidence against it.
func (h *History) Unconfirmed(e Entry) snapshot.UnconfirmedMove {
	return snapshot.UnconfirmedMove{
		Wave:      e.Wave.Name,
		From:      e.From.Alias,
		To:        e.To.Alias,
		WrittenAt: e.Times.Written.UnixMilli(),
		Groups:    h.GuestsOf(e),
	}
}

// ChangedInState returns, sorted, the groups of move e that a state file has seen with other source offsets after the move.
// That does not date their commits, because the file has the time at which it read an offset. state may be nil.
func (h *History) ChangedInState(e Entry, state *statefile.State) (groups []string) {
	if state == nil || state.Flow != e.Direction().String() {
		return nil
	}
	stored := h.PlanOf(e)
	translated := map[string]groupOffsets{}
	for _, id := range h.GuestsOf(e) {
		translated[id] = sourceOffsetsOf(stored.Group(id))
	}
	for i := range state.Positions {
		saved := &state.Positions[i]
		offsets, isGuest := translated[saved.Group]
		before, wasTranslated := offsets[kafka.TopicPartition{Topic: saved.Topic, Partition: saved.Partition}]
		isFirstCommit := !wasTranslated && saved.Target >= 0
		hasChanged := isFirstCommit || wasTranslated && before != cmp.Or(saved.TruncatedCommit, saved.Offset)
		if isGuest && hasChanged && saved.Time > e.Times.Written.UnixMilli() {
			groups = append(groups, saved.Group)
		}
	}
	return sorted.Set(groups)
}

type groupOffsets map[kafka.TopicPartition]int64

// sourceOffsetsOf returns the offsets that a plan has translated for a group, which may be nil.
func sourceOffsetsOf(planned *plan.Group) groupOffsets {
	offsets := groupOffsets{}
	for _, row := range cmp.Or(planned, &plan.Group{}).Rows {
		if row.SourceCommit != nil {
			offsets[row.SourcePartition()] = row.SourceCommit.Offset
		}
	}
	return offsets
}

// ConfirmMoves records that the moves which a wave has made so far were no drills. It fails if there are none.
func (s Store) ConfirmMoves(wave string, now time.Time) error {
	unlock, err := s.Lock(wave)
	if err != nil {
		return err
	}
	defer unlock()
	w, err := s.Read(wave)
	if err != nil {
		return problem.Usagef("%s: %v; restore the file", s.WavePath(wave), err)
	}
	waves, _ := s.Waves() // without the others, a move that one of them calls a drill counts as made
	if !New(s, append(waves, w), mm2.ParseFlowID(w.Flow)).HasWritten(w) {
		return problem.Errorf(problem.WriteRefused, "wave %s has moved no group, so there is nothing to confirm; "+
			"mm2doctor cutover status shows all waves", wave)
	}
	w.Confirm(now)
	if err := s.Save(w); err != nil {
		return problem.Errorf(problem.WriteRefused, "saving %s: %w; free some space", s.WavePath(wave), err)
	}
	return nil
}

// Confirm is ConfirmMoves for a caller that holds the wave's lock, and saves it.
func (w *Wave) Confirm(now time.Time) {
	w.SchemaVersion = WaveFormat
	for _, m := range w.Moves {
		if m.IsWritten() && !m.IsDrill() && m.Times.CalledReal.IsZero() {
			m.Times.CalledReal = now.UTC()
		}
	}
}
