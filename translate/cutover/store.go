package cutover

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// DefaultDir is where the waves are kept, unless --dir says otherwise.
const DefaultDir = "mm2doctor-cutover"

// Store is the directory that holds the files of all waves of a migration.
type Store struct {
	Dir string
	// ConfiguredDir is the directory that the settings file names instead of DefaultDir, or "".
	ConfiguredDir string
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

// writeEvidenceName also matches the plan of a move, since a move that finds all offsets correct has no journal.
var writeEvidenceName = lazy.MustCompile(`^([^.]+)(?:\.\d+){1,2}\.(?:journal|plan\.json)$`)

func CheckName(name string) error {
	if !validName.MatchString(name) {
		return problem.Usagef("%q cannot be the name of a wave: use up to 64 letters, digits, - and _; the name comes before the configuration",
			name)
	}
	return nil
}

func (s Store) WavePath(name string) string { return filepath.Join(s.Dir, name+waveSuffix) }

func (s Store) ReportPath(name string) string { return filepath.Join(s.Dir, name+".html") }

// IsStoredFile reports whether a path is named like the file of a wave.
func IsStoredFile(path string) bool { return strings.HasSuffix(path, waveSuffix) }

// movePath returns the path of a file that belongs to the wave's last move.
func (s Store) movePath(w *Wave, suffix string) string {
	return filepath.Join(s.Dir, moveFileName(w, len(w.Moves), suffix))
}

func moveFileName(w *Wave, number int, suffix string) string {
	return fmt.Sprintf("%s.%d.%s", w.Name, number, suffix)
}

func (s Store) lacksFile(name string) bool {
	_, err := os.Stat(filepath.Join(s.Dir, name))
	return errors.Is(err, fs.ErrNotExist)
}

// MissingFiles returns the names of the plans and journals that the waves refer to, but that are no longer in the directory.
func (s Store) MissingFiles(waves []*Wave) (names []string) {
	for _, w := range waves {
		for i, m := range w.Moves {
			if names = append(names, m.Journals...); m.IsWritten() {
				names = append(names, moveFileName(w, i+1, planSuffix))
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return !s.lacksFile(name) })
}

// Lock keeps other processes from running the wave until unlock is called.
func (s Store) Lock(name string) (unlock func(), err error) {
	var f *os.File
	if err = os.MkdirAll(s.Dir, 0o700); err == nil {
		f, err = os.OpenFile(filepath.Join(s.Dir, "."+name+".lock"), os.O_RDWR|os.O_CREATE, 0o600)
	}
	if err != nil {
		return nil, problem.Usagef("the files of the wave cannot be kept: %v; choose a writable directory with --dir", err)
	}
	if disk.Lock(f) != nil {
		f.Close()
		return nil, problem.Errorf(problem.WriteRefused, "another mm2doctor process is running wave %s; let it finish, or stop it first", name)
	}
	return func() { f.Close() }, nil
}

// Waves returns all waves in the order in which they were started. One unreadable file is an error, since its groups would be unknown.
func (s Store) Waves() ([]*Wave, error) {
	entries, err := os.ReadDir(s.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, problem.Usagef("reading the waves: %v; name their directory with --dir", err)
	}
	var waves []*Wave
	for _, e := range entries {
		if m := writeEvidenceName.FindStringSubmatch(e.Name()); m != nil && s.lacksFile(m[1]+waveSuffix) {
			return nil, problem.Usagef("%s is missing, but %s shows that this wave has written offsets; restore the file, or move the wave's "+
				"other files out of the directory", s.WavePath(m[1]), e.Name())
		}
		name, isWave := strings.CutSuffix(e.Name(), waveSuffix)
		if !isWave || strings.HasPrefix(name, ".") {
			continue
		}
		w, err := s.Read(name)
		if err != nil {
			if _, isNewer := errors.AsType[newerFormatError](err); isNewer {
				return nil, problem.Usagef("%s: %v", s.WavePath(name), err)
			}
			return nil, problem.Usagef("%s: %v; restore the file, or move it out of the directory", s.WavePath(name), err)
		}
		waves = append(waves, w)
	}
	slices.SortStableFunc(waves, func(a, b *Wave) int { return a.Moves[0].Times.Started.Compare(b.Moves[0].Times.Started) })
	return waves, nil
}

func (s Store) Read(name string) (*Wave, error) {
	if info, err := os.Stat(s.WavePath(name)); err == nil && !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	text, err := limit.Wave.ReadFile(s.WavePath(name))
	if err != nil {
		return nil, err
	}
	w, err := parseWave(text)
	if err == nil && w.Name != name {
		return nil, fmt.Errorf("this is a copy of the file of wave %q", w.Name)
	}
	return w, err
}

// newerFormatError refuses a wave that a later release has written.
type newerFormatError struct {
	format  int
	release string
}

func (e newerFormatError) Error() string {
	return fmt.Sprintf("it has format %d, and needs a newer mm2doctor; use the release that wrote it, %s", e.format, e.release)
}

var toolVersion = lazy.MustCompile(`"version":\s*"([^"]*)"`)

// maxReformattedBytes limits the files that are decoded although their text does not match their digest. Decoding can
// take many times a file's size in memory.
const maxReformattedBytes = 8 << 20

// parseWave parses the file of a wave and verifies its digest. It accepts another encoding or layout, as editors, jq
// and version control leave it, but no changed value.
func parseWave(text []byte) (*Wave, error) {
	text = confdoc.PlainText(text)
	var head struct {
		SchemaVersion   int
		Command, Digest string
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return nil, fmt.Errorf("not the file of a wave, which is JSON: %w", err)
	}
	switch {
	case head.Command != "cutover" || head.Digest == "":
		return nil, errors.New("not the file of a wave")
	case head.SchemaVersion > WaveFormat:
		newer := newerFormatError{head.SchemaVersion, "or a later one"}
		for _, match := range toolVersion.FindAllSubmatch(text, -1) {
			newer.release = string(match[1])
		}
		return nil, newer
	}
	// The digest covers the text, not the decoded value, so that it stays valid when a later release adds fields.
	var compact bytes.Buffer
	err := json.Compact(&compact, text)
	unsigned := bytes.Replace(compact.Bytes(), []byte(`"digest":"`+head.Digest+`"`), []byte(`"digest":""`), 1)
	hasSameText := digestOf(unsigned) == head.Digest
	w := &Wave{}
	isDecoded := err == nil && (hasSameText || len(text) <= maxReformattedBytes) && json.Unmarshal(text, w) == nil
	if !isDecoded || !hasSameText && w.digest() != head.Digest || len(w.Moves) == 0 || slices.Contains(w.Moves, nil) {
		return nil, errors.New("it was changed after mm2doctor wrote it")
	}
	return w, nil
}

// digest returns the digest of the wave's JSON, taken with an empty digest field.
func (w *Wave) digest() string {
	unsigned := *w
	unsigned.Digest = ""
	text, _ := json.Marshal(&unsigned) // if this fails, so does saving the wave
	return digestOf(text)
}

func digestOf(text []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(text)) }

func (s Store) Save(w *Wave) error {
	w.Digest = w.digest()
	return disk.WriteAtomic(s.WavePath(w.Name), func(to io.Writer) error {
		e := json.NewEncoder(limit.Wave.Writer("", to))
		e.SetIndent("", " ")
		return e.Encode(w)
	})
}

const (
	planSuffix  = "plan.json"
	stateSuffix = "state.json"
)

// readPlan returns the plan that a move has applied. Moves are numbered from 1.
func (s Store) readPlan(w *Wave, number int) (*plan.Plan, error) {
	path := filepath.Join(s.Dir, moveFileName(w, number, planSuffix))
	p, err := readFile(path, plan.Read)
	if err == nil && p.Digest != w.Moves[number-1].PlanDigest {
		err = errors.New("this is not the plan that was applied")
	}
	if err != nil {
		return nil, problem.Usagef("%s: %v; restore the file: the offsets of wave %s are written, and are checked against it", path, err, w.Name)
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

// SavedStatePath returns the path of the state file that a move has saved. For a failover, that is its record.
func (s Store) SavedStatePath(e Entry) string {
	suffix := stateSuffix
	if e.IsFailover() {
		suffix = failoverSuffix
	}
	return filepath.Join(s.Dir, moveFileName(e.Wave, e.Number, suffix))
}

// FreeJournalPath returns an unused path for a journal of the wave's last move. Each attempt to write has its own.
func (s Store) FreeJournalPath(w *Wave) string {
	path := s.movePath(w, "journal")
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		path = s.movePath(w, fmt.Sprintf("%d.journal", n))
	}
}

func readFile[T any](path string, read func(io.Reader) (*T, error)) (*T, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return read(f)
}
