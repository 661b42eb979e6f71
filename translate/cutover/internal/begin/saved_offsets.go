package begin

import (
	"context"
	"errors"
	"os"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// saveSource saves what is known of the source when a move begins, in case the source or its offsets are lost later.
func saveSource(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, found *check.Result) error {
	if s.IsSourceLost() {
		return saveFailoverRecord(ctx, in, s, rec)
	}
	state := operations.StateOf(found.Plan, in.Ledgers())
	state.Flow = s.Direction().String() // the plan of a failback names the opposite flow
	state.Facts = statefile.Facts{Deployment: in.Describe(s), Inventory: found.Inventory}
	return rec.Store.SaveState(s.Wave, state)
}

// useSavedOffsets sets s.State to the source offsets that an interrupted cutover has saved, so that a failover can use
// them once the source is lost. If several waves (named sets of groups) were interrupted, it prefers the one being run.
// It does nothing if --state was given, the offsets are already written, or no file was saved.
func useSavedOffsets(in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	isWritten := rec.Move != nil && rec.Move.IsWritten()
	if !s.IsSourceLost() || s.State != nil || isWritten {
		return nil
	}

	var interrupted *history.Wave
	for _, w := range s.History.Waves {
		m := w.LastMove()
		hasSavedOffsets := m.IsPending() && !m.IsProducersOnly() && !m.IsDrill() && m.From.Alias == s.From.Alias
		if hasSavedOffsets && (interrupted == nil || w == s.Wave) {
			interrupted = w
		}
	}

	if interrupted == nil {
		return nil
	}
	path := rec.Store.StatePath(interrupted)
	state, err := rec.Store.ReadState(interrupted)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return problem.Usagef("%s: %v; restore the file, or pass another with --state", path, err)
	}

	s.State = state
	s.Third = in.ThirdClusters(s) // the saved topics show more of them
	if state != nil {
		in.Ledgers().RestoreState(state)
	}
	return nil
}

// useSavedLedgers restores the ledgers, which cache what earlier translations have read, from the state file of an
// interrupted move. The resumed move then need not read the same records again.
func useSavedLedgers(in *read.Reader, s *situation.Situation, rec *record.Recorder) {
	if s.IsSourceLost() || rec.Move == nil || rec.Move.IsWritten() {
		return
	}
	if state, err := rec.Store.ReadState(s.Wave); err == nil { // check.LostOffsets reports an error
		in.Ledgers().RestoreState(state)
	}
}
