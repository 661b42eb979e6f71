package cutover

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// waveOfJournal returns the wave that wrote a journal, or "".
func waveOfJournal(path string) (store Store, wave string) {
	store = Store{Dir: filepath.Dir(path)}
	match := journalName.FindStringSubmatch(filepath.Base(path))
	if match == nil || store.lacksFile(match[1]+waveSuffix) {
		return store, ""
	}
	return store, match[1]
}

// CheckRollback refuses to roll back the journal of a wave that another process is running. That process would go on
// asking for consumers to be started, on offsets that are no longer there.
func CheckRollback(journalPath string) error {
	store, wave := waveOfJournal(journalPath)
	if wave == "" {
		return nil
	}
	switch unlock, err := store.lock(wave); {
	case err == nil:
		unlock()
	case problem.KindOf(err) == problem.WriteRefused: // a directory that is not writable must not prevent a rollback
		return problem.Errorf(problem.WriteRefused, "cutover run is still running wave %s, so nothing was changed; stop it with "+
			"Ctrl+C, then roll back", wave)
	}
	return nil
}

// RecordRollback enters a rollback in the history, if the journal is that of a wave. It returns the wave's name, or "".
//
// A group counts as rolled back if all its offsets in the journal were restored, and it was never seen running on the
// target. Any other has consumed there, and stays moved; cutover status then finds the offsets that it lacks.
func RecordRollback(journalPath string, out *apply.Outcome, now time.Time) (wave string, _ error) {
	store, wave := waveOfJournal(journalPath)
	if wave == "" || out == nil || out.DryRun || !out.ChangesOffsets() {
		return "", nil
	}
	unlock, err := store.lock(wave)
	if err != nil {
		return wave, err
	}
	defer unlock()
	w, err := store.read(wave)
	if err != nil {
		return wave, err
	}
	at := slices.IndexFunc(w.Moves, func(m *Move) bool { return slices.Contains(m.Journals, filepath.Base(journalPath)) })
	if at < 0 || !w.Moves[at].IsWritten() {
		return "", nil
	}
	m := w.Moves[at]
	var restored []string
	for _, g := range out.Groups {
		i, found := m.findGroup(g.Group)
		if found && !m.Groups[i].HasRun() && !slices.ContainsFunc(g.Partitions, isNotRestored) {
			restored = append(restored, g.Group)
		}
	}
	if restored = sortedSet(restored); len(restored) > 0 {
		restored = append(restored, m.unwrittenGroupsIfAllOf(restored)...)
	}
	if m.addIncident(RolledBackOffsets, now, restored, "") == nil {
		return "", nil
	}
	w.SchemaVersion = WaveFormat
	return w.Name, store.save(w)
}

// unwrittenGroupsIfAllOf returns the groups whose offsets were correct already, and so are in no journal, if all other
// groups of the move are among the sorted ones given. They go back with the rest of their wave.
func (m *Move) unwrittenGroupsIfAllOf(restored []string) (unwritten []string) {
	for _, g := range m.Groups {
		switch {
		case sortedContains(restored, g.ID):
		case g.Offsets != nil && g.Offsets.Written == 0 && !g.HasRun():
			unwritten = append(unwritten, g.ID)
		default:
			return nil
		}
	}
	return unwritten
}

func isNotRestored(p apply.PartitionOutcome) bool {
	return p.State != apply.StateWritten && p.State != apply.StateOffsetDeleted && p.State != apply.StateAlreadyCorrect
}
