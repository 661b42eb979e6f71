package history

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Rollback locks a wave (a named set of groups that move together) while the offsets in one of its journals are
// restored, and records the result in the wave's file. The zero value does nothing.
type Rollback struct {
	store   Store
	journal string // the file's name
	wave    string // empty if the journal is not that of a wave
	unlock  func()
	lockErr error // a directory that is not writable prevents only the entry in the history
}

// BeginRollback locks the wave to which a journal belongs, if there is one. Unless it fails, the caller must call End.
//
// It fails if another process is running the wave, because that process would keep asking for consumers to be started
// on offsets that are no longer there.
func BeginRollback(journalPath string) (Rollback, error) {
	r := Rollback{store: Store{Dir: filepath.Dir(journalPath)}, journal: filepath.Base(journalPath)}
	match := journalName.FindStringSubmatch(r.journal)
	if match == nil || r.store.lacksFile(match[1]+waveSuffix) {
		return Rollback{}, nil
	}

	r.wave = match[1]
	r.unlock, r.lockErr = r.store.Lock(r.wave)
	if problem.KindOf(r.lockErr) == problem.WriteRefused {
		return Rollback{}, problem.New(problem.WriteRefused, codes.JournalUnwritable,
			"wave "+r.wave+" cannot be rolled back while another mm2doctor process is running it",
			"stop cutover run with Ctrl+C, then roll back")
	}
	return r, nil
}

// End lets other processes run the wave again.
func (r Rollback) End() {
	if r.unlock != nil {
		r.unlock()
	}
}

// Record enters the rollback in the history, if the journal is that of a wave. It returns the wave's name, or "".
//
// restoredGroups have had all their offsets in the journal restored. One that was seen running on the target has
// consumed there, and stays moved; cutover status then finds the offsets that it lacks.
func (r Rollback) Record(restoredGroups []string, now time.Time) (wave string, _ error) {
	if r.wave == "" {
		return "", nil
	}
	if r.lockErr != nil {
		return r.wave, r.lockErr
	}
	w, err := r.store.Read(r.wave)
	if err != nil {
		return r.wave, err
	}

	at := slices.IndexFunc(w.Moves, func(m *Move) bool { return slices.Contains(m.Journals, r.journal) })
	if at < 0 || !w.Moves[at].IsWritten() {
		return "", nil
	}

	m := w.Moves[at]
	restored := lists.Filter(restoredGroups, func(id string) bool {
		g := m.Group(id)
		return g != nil && !g.HasRun()
	})

	restored = sorted.Set(restored)
	if len(restored) > 0 {
		restored = append(restored, m.unwrittenGroupsIfAllOf(restored)...)
	}
	if m.AddIncident(RolledBackOffsets, now, restored, "") == nil {
		return "", nil
	}
	w.SchemaVersion = WaveFormat
	return w.Name, r.store.Save(w)
}

// unwrittenGroupsIfAllOf returns the groups that count as rolled back although nothing was restored for them: their
// offsets were already correct, and they have not run on the target. It returns nil unless all other groups of the move
// are in restored, which must be sorted.
func (m *Move) unwrittenGroupsIfAllOf(restored []string) (unwritten []string) {
	for _, g := range m.Groups {
		switch {
		case sorted.Contains(restored, g.ID):
		case g.Offsets != nil && g.Offsets.Written == 0 && !g.HasRun():
			unwritten = append(unwritten, g.ID)
		default:
			return nil
		}
	}
	return unwritten
}
