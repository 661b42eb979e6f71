package operations

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

const journalSuffix = ".journal"

// These limits keep a diagnosis quick in a directory that is never tidied. The newest journals come first.
const (
	maxPeekedJournals = 5000
	peekedBytes       = 16 << 10
	maxFoundJournals  = 500
	maxFoundBytes     = 64 << 20
)

var (
	errNotRegular    = errors.New("it is not a regular file")
	errUnknownHeader = errors.New("its header is damaged, or of a newer format")
	errBeyondLimit   = errors.New("only the newest journals are read, up to 64 MiB; add it to the arguments")
)

// UnusableJournal is a file that is named like a journal, and may be one of the diagnosed clusters.
type UnusableJournal struct {
	Path string
	Err  error
}

// journalFile is a journal of which only the first bytes have been read.
type journalFile struct {
	path string
	info fs.FileInfo
	apply.JournalOrigin
}

// isOf compares cluster ids, since the same clusters may have other aliases, and other clusters the same.
func (j journalFile) isOf(f *flow.Flow) bool {
	return j.From.ID != "" && j.From.ID == f.Src.ID.OrZero() && j.To.ID != "" && j.To.ID == f.Dst.ID.OrZero()
}

// isOfLostSource has to rely on the alias of the source, whose cluster id cannot be read.
func (j journalFile) isOfLostSource(f *flow.Flow) bool {
	return j.From.ID != "" && j.From.Alias == f.Source && j.To.ID != "" && j.To.ID == f.Dst.ID.OrZero()
}

func isOfAny(flows []*flow.Flow) func(journalFile) bool {
	return func(j journalFile) bool { return slices.ContainsFunc(flows, j.isOf) }
}

// journalSearch is the result of one look at a directory.
type journalSearch struct {
	files    []journalFile // newest first
	unusable []UnusableJournal
}

// searchJournals finds the newest of the wanted journals. A directory that cannot be listed has none.
func searchJournals(dir string, isWanted func(journalFile) bool) *journalSearch {
	s := &journalSearch{}
	for _, file := range s.newestFiles(dir) {
		var err error
		if file.JournalOrigin, err = peekJournal(file.path); err != nil {
			s.reject(file.path, err)
		} else if isWanted(file) {
			s.files = append(s.files, file)
		}
	}
	// Copying a journal changes the time of its file, but not that in its header.
	slices.SortStableFunc(s.files, func(a, b journalFile) int { return b.Time.Compare(a.Time) })
	s.applyLimits()
	return s
}

func (s *journalSearch) reject(path string, err error) {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	s.unusable = append(s.unusable, UnusableJournal{path, err})
}

// newestFiles opens none of the files: a pipe would block.
func (s *journalSearch) newestFiles(dir string) (files []journalFile) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), journalSuffix) {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		switch info, err := os.Stat(path); {
		case err != nil:
			s.reject(path, err)
		case !info.Mode().IsRegular():
			s.reject(path, errNotRegular)
		default:
			files = append(files, journalFile{path: path, info: info})
		}
	}
	slices.SortFunc(files, func(a, b journalFile) int {
		return cmp.Or(b.info.ModTime().Compare(a.info.ModTime()), cmp.Compare(b.path, a.path))
	})
	return files[:min(len(files), maxPeekedJournals)]
}

// applyLimits drops all journals from the first that exceeds a limit, because that one may roll back an older one.
func (s *journalSearch) applyLimits() {
	var bytes int64
	for i, file := range s.files {
		if bytes += file.info.Size(); i == maxFoundJournals || bytes > maxFoundBytes {
			s.reject(file.path, errBeyondLimit)
			s.files = s.files[:i]
			return
		}
	}
}

func peekJournal(path string) (apply.JournalOrigin, error) {
	f, err := os.Open(path)
	if err != nil {
		return apply.JournalOrigin{}, err
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, peekedBytes))
	origin, isJournal := apply.PeekJournal(head)
	if err == nil && !isJournal {
		err = errUnknownHeader
	}
	return origin, err
}
