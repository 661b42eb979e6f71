// Package journal records every commit of the follow command in a size-limited directory, so that offsets can be rolled back to a point in
// time.
//
// Each file is a sequence of gzip members, each holding one checksummed JSON line: a header, then one line per polling round. follow syncs
// a line to disk before sending its commits, so the commits of an incomplete last line were never sent.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	version  = 1
	fileName = "%08d.jsonl.gz"
	// The journal's size limit is split across about targetFileCount files, so that old commits can be deleted one file at a time.
	targetFileCount = 16
)

var ErrLocked = errors.New("another mm2doctor process is running")

// Header is the first line of each journal file.
type Header struct {
	SchemaVersion int              `json:"schemaVersion"`
	Tool          finding.ToolInfo `json:"tool"`
	Flow          string           `json:"flow"`
	From          plan.Cluster     `json:"from"`
	To            plan.Cluster     `json:"to"`
	FirstWriteMs  int64            `json:"since"` // time of the file's first commits, Unix ms
	// PreviousFileSize is the previous file's final size in bytes. If that file is now smaller, it was truncated, and not by a crash.
	PreviousFileSize int64 `json:"sizeBefore,omitempty"`
}

// Journal is a journal directory that this process has locked.
type Journal struct {
	// LastEntryTruncated is set by WritesSince if the last entry is incomplete.
	LastEntryTruncated bool

	dir   string
	lock  *os.File
	files []file // oldest first

	head       Header
	maxBytes   int64
	current    *os.File // the file being appended to; nil if the next append starts a new one
	gzipWriter *gzip.Writer
}

type file struct {
	number int
	size   int64
}

func Open(dir string) (*Journal, error) {
	j := &Journal{dir: dir}
	if err := j.listFiles(); err != nil {
		return nil, fmt.Errorf("opening the journal: %w; specify the journal directory of follow (--journal)", err)
	}
	if len(j.files) == 0 {
		return nil, fmt.Errorf("%s contains no writes by follow, so there is nothing to roll back", dir)
	}
	return j, j.acquireLock("stop that process first, or it would write the rolled-back offsets again")
}

// Subdirectories returns the journals directly below dir that contain writes.
func Subdirectories(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // Open reports why it cannot be read
	for _, e := range entries {
		if j := (&Journal{dir: filepath.Join(dir, e.Name())}); j.listFiles() == nil && len(j.files) > 0 {
			paths = append(paths, j.dir)
		}
	}
	return paths
}

// OpenForAppend opens or creates a journal for appending. The journal is limited to maxBytes, but always keeps the newest round.
func OpenForAppend(dir string, head Header, maxBytes int64) (*Journal, error) {
	if err := disk.MkdirAll(dir); err != nil {
		return nil, err
	}
	head.SchemaVersion = version
	j := &Journal{dir: dir, head: head, maxBytes: maxBytes}
	if err := j.acquireLock("give each follow process its own --journal"); err != nil {
		return nil, err
	}
	if len(j.files) == 0 {
		return j, nil
	}
	was, err := j.NewestHeader()
	if err == nil && (was.Flow != head.Flow || was.To.ID != head.To.ID) {
		err = fmt.Errorf("%s belongs to flow %s into cluster %s; use a different --journal", dir, was.Flow, was.To.ID)
	}
	if err != nil {
		return nil, errors.Join(err, j.Close())
	}
	return j, nil
}

func (j *Journal) acquireLock(ifTaken string) (err error) {
	if j.lock, err = disk.OpenFile(filepath.Join(j.dir, "lock"), os.O_RDWR|os.O_CREATE); err != nil {
		return err
	}
	if disk.Lock(j.lock) != nil {
		err = fmt.Errorf("%w with %s; %s", ErrLocked, j.dir, ifTaken)
	} else {
		err = j.listFiles()
	}
	if err != nil {
		j.lock.Close()
	}
	return err
}

func (j *Journal) listFiles() error {
	entries, err := os.ReadDir(j.dir)
	j.files = nil
	for _, e := range entries {
		var number int
		if _, err := fmt.Sscanf(e.Name(), fileName, &number); err != nil || e.Name() != fmt.Sprintf(fileName, number) {
			continue
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		j.files = append(j.files, file{number, info.Size()})
	}
	return err
}

func (j *Journal) path(f file) string { return filepath.Join(j.dir, fmt.Sprintf(fileName, f.number)) }

// AppendRound records the offsets that one poll is about to commit, and syncs them to disk. topicID returns the ID of a target topic.
func (j *Journal) AppendRound(at time.Time, changes []apply.GroupOffsetChange, topicID func(string) string) error {
	line, err := j.encodeLine(roundOf(at, changes, topicID))
	if err != nil {
		return err
	}
	if j.current != nil && j.hasRoomFor(line) {
		err = j.appendLine(line)
	} else {
		err = j.startFile(at, line)
	}
	if err != nil {
		j.closeFile() // never append after an incomplete line
		return err
	}
	return j.deleteOldFiles()
}

// hasRoomFor reports whether line fits into the current file. It returns false if that file has been deleted.
func (j *Journal) hasRoomFor(line []byte) bool {
	info, err := os.Stat(j.current.Name())
	return err == nil && info.Size()+int64(len(line)) <= j.maxBytes/targetFileCount
}

func (j *Journal) encodeLine(v any) ([]byte, error) {
	var b bytes.Buffer
	if j.gzipWriter == nil {
		j.gzipWriter, _ = gzip.NewWriterLevel(&b, gzip.BestSpeed) // fails for an unknown level only
	}
	j.gzipWriter.Reset(&b)
	err := errors.Join(json.NewEncoder(limit.JournalLine.Writer("", j.gzipWriter)).Encode(v), j.gzipWriter.Close())
	return b.Bytes(), err
}

func (j *Journal) appendLine(line []byte) error {
	n, err := j.current.Write(line)
	j.files[len(j.files)-1].size += int64(n)
	if err != nil {
		return err
	}
	return j.current.Sync()
}

// startFile creates the next journal file atomically, with its header and first entry.
func (j *Journal) startFile(at time.Time, line []byte) error {
	j.closeFile()
	if _, err := os.Stat(j.dir); errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("its directory %s was removed; restart follow, which starts a new journal", j.dir)
	}
	var last file
	if n := len(j.files); n > 0 {
		last = j.files[n-1]
	}
	j.head.FirstWriteMs, j.head.PreviousFileSize = at.UnixMilli(), last.size
	head, err := j.encodeLine(j.head)
	if err != nil {
		return err
	}
	next := file{last.number + 1, int64(len(head) + len(line))}
	err = disk.ReplaceAtomically(j.path(next), func(f *os.File) error {
		_, err := f.Write(append(head, line...))
		return err
	})
	if err != nil {
		return err
	}
	j.files = append(j.files, next)
	j.current, err = disk.OpenFile(j.path(next), os.O_WRONLY|os.O_APPEND)
	return errors.Join(err, disk.SyncDir(j.dir))
}

func (j *Journal) deleteOldFiles() error {
	total := lists.Sum(j.files, func(f file) int64 { return f.size })
	for total > j.maxBytes && len(j.files) > 1 {
		if err := os.Remove(j.path(j.files[0])); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		total, j.files = total-j.files[0].size, j.files[1:]
	}
	return nil
}

func (j *Journal) closeFile() {
	if j.current != nil {
		j.current.Close() // every complete line is already synced
		j.current = nil
	}
}

func (j *Journal) Close() error {
	j.closeFile()
	return j.lock.Close()
}
