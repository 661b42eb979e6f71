package history

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Path returns the path of one of a wave's files. Their names begin with that of the wave and a dot, and they stay
// together in the directory that has the wave.
func (s Store) Path(file string) string {
	wave, _, _ := strings.Cut(strings.TrimPrefix(file, "."), ".")
	isIn := func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, wave+waveSuffix))
		return err == nil
	}
	if s.SecondDir != "" && !isIn(s.Dir) && isIn(s.SecondDir) {
		return filepath.Join(s.SecondDir, file)
	}
	return filepath.Join(s.Dir, file)
}

// fileNames lists both directories, sorted. One that does not exist is empty.
func (s Store) fileNames() (names []string, _ error) {
	for _, dir := range s.Dirs() {
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, e := range entries {
			names = append(names, e.Name())
		}
	}
	return sorted.Set(names), nil
}

// Dirs returns Dir and, if it is set, SecondDir.
func (s Store) Dirs() []string {
	if s.SecondDir == "" {
		return []string{s.Dir}
	}
	return []string{s.Dir, s.SecondDir}
}

// Relation says whether the waves of a second directory can be read together with those of a store.
type Relation int

const (
	Empty        Relation = iota // it has no wave
	SameClusters                 // all its waves have moved to a cluster that the store's waves know
	Undecided                    // the store has no wave to compare them with
	SameNames                    // both have a wave of one name
	Unrelated                    // its waves are about other clusters, or cannot be read
)

// RelationTo compares the waves of two stores.
func (s Store) RelationTo(second Store) Relation {
	own, ownErr := s.Waves()
	others, err := second.Waves()
	if cmp.Or(ownErr, err) != nil {
		return Unrelated
	}
	digests, ids := map[string]string{}, clusterIDs{}
	for _, e := range entriesOf(own) {
		digests[e.Wave.Name] = e.Wave.Digest
		ids[e.From.Alias], ids[e.To.Alias] = cmp.Or(e.From.ID, ids[e.From.Alias]), e.To.ID
	}
	isOfOtherClusters := func(e Entry) bool { return ids.contradicts(e.From) || ids[e.To.Alias] != e.To.ID }
	switch {
	case len(others) == 0:
		return Empty
	case len(own) == 0:
		return Undecided
	case slices.ContainsFunc(others, func(w *Wave) bool { return digests[w.Name] != "" }):
		return SameNames
	case slices.ContainsFunc(entriesOf(others), isOfOtherClusters):
		return Unrelated
	}
	return SameClusters
}
