package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// DefaultDir is where the waves are kept, unless --dir says otherwise.
const DefaultDir = "mm2doctor-cutover"

// Store is the directory that holds the files of all waves of a migration. A wave is a named set of consumer groups
// that move to another cluster together.
type Store struct {
	Dir string
	// ConfiguredDir is the directory that the settings file or the pod names instead of DefaultDir, or "".
	ConfiguredDir string
	// SecondDir has further waves of the same deployment, or is "". They are used where they are; new ones go into Dir.
	SecondDir string
}

// StoreAt returns the store that a path names: a directory with waves or a service, or the file of a wave.
func StoreAt(path string) (_ Store, isStore bool) {
	if IsStoredFile(path) {
		_, err := os.Stat(path)
		return Store{Dir: filepath.Dir(path)}, err == nil
	}
	entries, _ := os.ReadDir(path) // what is not a readable directory is some other input
	s := Store{Dir: path}
	hasWave := slices.ContainsFunc(entries, func(e os.DirEntry) bool { return IsStoredFile(e.Name()) })
	return s, hasWave || len(s.pathsMatching(serviceFiles)) > 0
}

// DirFlag returns the --dir with which a suggested command finds the store, or "" if it needs none.
func (s Store) DirFlag() string {
	if filepath.Clean(s.Dir) == filepath.Clean(cmp.Or(s.ConfiguredDir, DefaultDir)) {
		return ""
	}
	return s.Dir
}

const waveSuffix = ".wave.json"

// validName matches the name of a wave. It excludes dots, because they separate the name from the other parts of a file
// name.
var validName = lazy.MustCompile(`^[\pL\pN][\pL\pN_-]{0,63}$`)

// journalName matches the journal of a move, and captures the name of its wave.
var journalName = lazy.MustCompile(`^([^.]+)(?:\.\d+){1,2}\.journal$`)

// writeEvidenceName matches the files which show that a wave has written offsets, and captures the wave's name. These
// are journals and plans, since a move that finds all offsets correct has no journal.
var writeEvidenceName = lazy.MustCompile(`^([^.]+)(?:\.\d+){1,2}\.(?:journal|plan\.json)$`)

// CheckName returns an error unless a wave can have this name, which becomes part of its files' names.
func CheckName(name string) error {
	if !validName.MatchString(name) {
		return problem.Usagef("%q cannot be the name of a wave: use up to 64 letters, digits, - and _; "+
			"the name comes before the configuration", name)
	}
	return nil
}

// WavePath returns the path of a wave's file.
func (s Store) WavePath(name string) string { return s.Path(name + waveSuffix) }

// ReportPath returns the path of a wave's HTML report.
func (s Store) ReportPath(name string) string { return s.Path(name + ".html") }

// IsStoredFile reports whether a path is named like the file of a wave.
func IsStoredFile(path string) bool { return strings.HasSuffix(path, waveSuffix) }

func (s Store) lacksFile(name string) bool {
	_, err := os.Stat(s.Path(name))
	return errors.Is(err, fs.ErrNotExist)
}

func (s Store) lockPath(name string) string { return s.Path("." + name + ".lock") }

// lockPatiently outlasts follow, which takes a wave's lock for an instant to test it.
func lockPatiently(f *os.File) error {
	const attempts, pause = 25, 20 * time.Millisecond
	for range attempts - 1 {
		if disk.Lock(f) == nil {
			return nil
		}
		time.Sleep(pause)
	}
	return disk.Lock(f)
}

// Lock keeps other processes from running the wave until unlock is called.
func (s Store) Lock(name string) (unlock func(), err error) {
	var f *os.File
	if err = disk.MkdirAll(s.Dir); err == nil {
		f, err = disk.OpenFile(s.lockPath(name), os.O_RDWR|os.O_CREATE)
	}
	if err != nil {
		return nil, problem.Usagef("the files of the wave cannot be kept: %v; choose a writable directory with --dir",
			err)
	}
	if lockPatiently(f) != nil {
		f.Close()
		return nil, problem.Errorf(problem.WriteRefused, "another mm2doctor process is running wave %s; "+
			"let it finish, or stop it first", name)
	}
	return func() { f.Close() }, nil
}

// accessAdvice is for a history that is intact. Going on without it would forget where the groups live.
const accessAdvice = "keep the history: give its files to the owner of its directory with chown, and run mm2doctor as that user or with sudo"

// Waves returns all waves in the order in which they were started. One unreadable file is an error, since its groups
// would be unknown.
func (s Store) Waves() ([]*Wave, error) {
	files, err := s.fileNames()
	if errors.Is(err, fs.ErrPermission) {
		return nil, problem.Usagef("reading the waves: %v; %s", err, accessAdvice)
	} else if err != nil {
		return nil, problem.Usagef("reading the waves: %v; name their directory with --dir", err)
	}

	var waves []*Wave
	for _, file := range files {
		if m := writeEvidenceName.FindStringSubmatch(file); m != nil && s.lacksFile(m[1]+waveSuffix) {
			return nil, problem.Usagef("%s is missing, but %s shows that this wave has written offsets; "+
				"restore the file, or move the wave's other files out of the directory", s.WavePath(m[1]), file)
		}

		name, isWave := strings.CutSuffix(file, waveSuffix)
		if !isWave || strings.HasPrefix(name, ".") {
			continue
		}
		w, err := s.Read(name)
		if _, isNewer := errors.AsType[newerFormatError](err); isNewer {
			return nil, problem.Usagef("%s: %v", s.WavePath(name), err)
		}
		if errors.Is(err, fs.ErrPermission) {
			return nil, problem.Usagef("%v; %s", err, accessAdvice)
		}
		if err != nil {
			return nil, problem.Usagef("%s: %v; restore the file, or move it out of the directory", s.WavePath(name), err)
		}
		waves = append(waves, w)
	}

	slices.SortStableFunc(waves, func(a, b *Wave) int {
		return a.Moves[0].Times.Started.Compare(b.Moves[0].Times.Started)
	})
	return waves, nil
}

// Read reads the file of one wave. It fails if the content does not match its digest, or belongs to a wave of another
// name.
func (s Store) Read(name string) (*Wave, error) {
	if info, err := os.Stat(s.WavePath(name)); err == nil && !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	text, err := limit.Wave.ReadFile(s.WavePath(name))
	if err != nil {
		return nil, err
	}
	w, err := parseWave(textfile.Decode(text))
	if err == nil && w.Name != name {
		return nil, fmt.Errorf("this is a copy of the file of wave %q", w.Name)
	}
	return w, err
}

// Save updates a wave's digest, and replaces its file atomically. The caller holds the wave's lock.
func (s Store) Save(w *Wave) error {
	w.Digest = w.digest()
	return disk.WriteAtomic(s.WavePath(w.Name), func(to io.Writer) error {
		e := json.NewEncoder(limit.Wave.Writer("", to))
		e.SetIndent("", " ")
		return e.Encode(w)
	})
}
