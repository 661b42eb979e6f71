package cutover

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// RecordRollback enters a rollback in the history, if the journal is that of a wave. It returns the wave's name, or "".
//
// A group counts as rolled back if all its offsets in the journal were restored, and it was never seen running on the
// target. Any other has consumed there, and stays moved; cutover status then finds the offsets that it lacks.
func RecordRollback(journalPath string, out *apply.Outcome, now time.Time) (wave string, _ error) {
	store, file := Store{Dir: filepath.Dir(journalPath)}, filepath.Base(journalPath)
	match := journalName.FindStringSubmatch(file)
	if match == nil || store.lacksFile(match[1]+waveSuffix) || out == nil || out.DryRun || !out.ChangesOffsets() {
		return "", nil
	}
	unlock, err := store.lock(match[1])
	if err != nil {
		return match[1], err
	}
	defer unlock()
	w, err := store.read(match[1])
	if err != nil {
		return match[1], err
	}
	at := slices.IndexFunc(w.Moves, func(m *Move) bool { return slices.Contains(m.Journals, file) })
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
