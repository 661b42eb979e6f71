package history

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// The files of a move are named WAVE.NUMBER.SUFFIX, such as billing.2.plan.json for the plan of the second move.
const (
	planSuffix  = "plan.json"
	stateSuffix = "state.json"
)

// movePath returns the path of a file that belongs to the wave's last move.
func (s Store) movePath(w *Wave, suffix string) string {
	return s.Path(moveFileName(w, len(w.Moves), suffix))
}

func moveFileName(w *Wave, number int, suffix string) string {
	return fmt.Sprintf("%s.%d.%s", w.Name, number, suffix)
}

// readPlan returns the plan that a move has applied. Moves are numbered from 1. It fails if the plan's digest is not
// the one that the move has recorded.
func (s Store) readPlan(w *Wave, number int) (*plan.Plan, error) {
	path := s.Path(moveFileName(w, number, planSuffix))
	p, err := readFile(path, plan.Read)
	if err == nil && p.Digest != w.Moves[number-1].PlanDigest {
		err = errors.New("this is not the plan that was applied")
	}
	if err != nil {
		return nil, problem.Usagef("%s: %v; restore the file: the offsets of wave %s are written, "+
			"and are checked against it", path, err, w.Name)
	}
	return p, nil
}

// SavePlan saves the plan that the wave's last move is about to apply.
func (s Store) SavePlan(w *Wave, p *plan.Plan) error {
	return disk.WriteAtomic(s.movePath(w, planSuffix), p.Write)
}

// StatePath returns the path of the state file in which the wave's last move keeps the source's offsets, as its
// readiness check found them. They are needed if the offsets expire, or the source is lost during the move.
func (s Store) StatePath(w *Wave) string { return s.movePath(w, stateSuffix) }

// SaveState replaces the file at StatePath.
func (s Store) SaveState(w *Wave, state *statefile.State) error {
	return disk.WriteAtomic(s.StatePath(w), state.Write)
}

// ReadState reads the file at StatePath.
func (s Store) ReadState(w *Wave) (*statefile.State, error) {
	return readFile(s.StatePath(w), statefile.Read)
}

// FreeJournalPath returns an unused path for a journal, the log of the offsets that the wave's last move writes. Each
// attempt has its own: billing.1.journal, then billing.1.2.journal, and so on.
func (s Store) FreeJournalPath(w *Wave) string {
	path := s.movePath(w, "journal")
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		path = s.movePath(w, fmt.Sprintf("%d.journal", n))
	}
}

// LastProofs returns the paths of the files that prove the offsets which each wave's last move has written: its journals
// and, for a drill, the state from which it was planned. Only that has the IDs of the source's topics.
func (s Store) LastProofs(waves []*Wave) (paths []string) {
	for _, w := range waves {
		for _, name := range w.LastMove().Journals {
			paths = append(paths, s.Path(name))
		}
		if w.LastMove().IsDrill() {
			paths = append(paths, s.StatePath(w))
		}
	}
	return paths
}

// MissingFiles returns the names of the plans and journals that the waves refer to, but that are no longer in the
// directory.
func (s Store) MissingFiles(waves []*Wave) (names []string) {
	for _, e := range entriesOf(waves) {
		names = append(names, e.Journals...)
		if e.IsWritten() {
			names = append(names, moveFileName(e.Wave, e.Number, planSuffix))
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return !s.lacksFile(name) })
}

func readFile[T any](path string, read func(io.Reader) (*T, error)) (*T, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return read(f)
}
