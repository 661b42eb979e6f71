package apply

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Journal durably records intended and completed writes. If Append returns nil, all its entries survive a process or machine crash; if it
// returns an error, any prefix of them may survive.
type Journal interface {
	Append(...JournalEntry) error
}

type EntryKind string

// Kinds of journal entries. A journal starts with a header and finishes with an end entry. In between, each group has either a refused
// entry, or an intent (the offsets about to be committed), the broker's response (written, failed or unknown) and a verified entry. Every
// resume appends a resume entry first.
const (
	KindHeader   EntryKind = "header"
	KindIntent   EntryKind = "intent"
	KindWritten  EntryKind = "written"
	KindFailed   EntryKind = "failed"
	KindUnknown  EntryKind = "unknown"
	KindVerified EntryKind = "verified"
	KindRefused  EntryKind = "refused"
	KindEnd      EntryKind = "end"
	KindResume   EntryKind = "resume"
)

type JournalEntry struct {
	Kind   EntryKind      `json:"kind"`
	Time   string         `json:"time"` // RFC 3339, UTC
	Header *JournalHeader `json:"header,omitempty"`
	Group  string         `json:"group,omitempty"` // group ID on the target
	// Set only in KindIntent entries. Existed: the group existed before the commit. DeleteGroup: the rollback will delete the group.
	Existed     bool               `json:"existed,omitempty"`
	DeleteGroup bool               `json:"deleteGroup,omitempty"`
	Partitions  []JournalPartition `json:"partitions,omitempty"`
	Code        finding.Code       `json:"code,omitempty"`
	Reason      string             `json:"because,omitempty"`
	Summary     *Summary           `json:"summary,omitempty"` // only in an end entry
}

// JournalHeader is the first line of a journal and holds everything needed to resume or roll back.
type JournalHeader struct {
	SchemaVersion int              `json:"schemaVersion"` // JournalVersion of the release that created the journal
	Command       string           `json:"command"`       // apply, rollback
	Tool          finding.ToolInfo `json:"tool"`
	Plan          *plan.Plan       `json:"plan"` // as applied: after replanning groups, raising offsets to the log start and adding leader epochs
	// PlanDigest is the digest of the original plan. It differs from Plan.Digest if the checks before the first write adjusted the plan.
	PlanDigest string `json:"planDigest"`
	// Only in a rollback: the path of the journal being undone, and the groups that did not exist before that journal's writes.
	UndoesJournal string   `json:"undoes,omitempty"`
	DeleteGroups  []string `json:"deleteGroups,omitempty"`
}

// JournalPartition is one partition of a journal entry. A KindIntent entry sets Before and To, the old and new offsets; nil means no
// committed offset. A KindVerified entry sets State and Found, the offset that was read back.
type JournalPartition struct {
	Topic     string                `json:"topic"` // name on the target
	Partition int32                 `json:"partition"`
	Before    *plan.CommittedOffset `json:"before,omitempty"`
	To        *plan.CommittedOffset `json:"to,omitempty"`
	Found     *plan.CommittedOffset `json:"found,omitempty"`
	State     State                 `json:"state,omitempty"`
	Error     string                `json:"error,omitempty"`
}

// FileJournal is an append-only journal in a JSON Lines file that is locked against other processes. The zero value has no file and rejects
// all entries, which suits a dry run.
type FileJournal struct {
	path                string
	f                   *os.File
	checksums           checksumChain
	bytes               int64
	created             bool
	endsWithPartialLine bool
	writeErr            error
}

var ErrJournalExists = errors.New("it already exists, and a journal is never overwritten")

// CreateJournal creates and locks a new journal file. It never overwrites an existing one.
func CreateJournal(path string) (*FileJournal, error) {
	f, err := disk.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE|os.O_EXCL)
	if errors.Is(err, os.ErrExist) {
		return nil, &problem.Error{Kind: problem.WriteRefused, Cause: fmt.Errorf("creating the journal %s: %w", path, ErrJournalExists),
			Advice: "choose a different name, or use translate apply --resume if its run was interrupted"}
	}
	if err != nil {
		return nil, &problem.Error{Kind: problem.WriteRefused, Cause: fmt.Errorf("creating the journal: %w", err),
			Advice: "choose a writable path; nothing is written to Kafka without a journal"}
	}
	j := &FileJournal{path: path, f: f, created: true}
	if err := disk.Lock(f); err != nil {
		j.Close()
		return nil, fmt.Errorf("locking the journal %s: %w", path, err)
	}
	if err := disk.SyncDir(filepath.Dir(path)); err != nil {
		j.Close()
		return nil, fmt.Errorf("flushing the directory of the journal %s: %w", path, err)
	}
	return j, nil
}

// OpenJournal locks and reads an existing journal, in order to resume an interrupted apply or rollback.
func OpenJournal(path string) (*FileJournal, *JournalContents, error) {
	f, err := disk.OpenFile(path, os.O_RDWR|os.O_APPEND)
	if err != nil {
		return nil, nil, fmt.Errorf("opening the journal: %w; use the journal path printed by the run that wrote the offsets", err)
	}
	if err := disk.Lock(f); err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("locking the journal %s: %w; another mm2doctor process is using it", path, err)
	}
	j, err := ReadJournal(f)
	if err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("reading the journal %s: %w; use the journal path printed by the run that wrote the offsets", path, err)
	}
	j.Path = path
	return &FileJournal{path: path, f: f, checksums: j.checksums, bytes: j.size, endsWithPartialLine: j.lacksFinalNewline}, j, nil
}

func (j *FileJournal) Path() string { return j.path }

func (j *FileJournal) Append(es ...JournalEntry) error {
	var b bytes.Buffer
	if j.endsWithPartialLine { // leave the incomplete line in place and start a new one
		b.WriteByte('\n')
	}
	for _, e := range es {
		line, err := j.checksums.encodeLine(e)
		if err == nil {
			err = lineLimit(e.Kind == KindHeader).Check("", int64(len(line)))
		}
		if err != nil {
			return fmt.Errorf("journal %s: %w", j.path, err)
		}
		b.Write(line)
	}
	j.endsWithPartialLine = false
	return j.write(b.Bytes())
}

func (j *FileJournal) write(b []byte) error {
	if j.writeErr != nil {
		return j.writeErr
	}
	n, err := j.f.Write(b)
	j.bytes += int64(n)
	if err == nil {
		err = j.f.Sync()
	}
	if err != nil {
		j.writeErr = fmt.Errorf("writing the journal %s: %w", j.path, err)
	}
	return j.writeErr
}

// Close releases the file, and removes it if it was newly created and is still empty.
func (j *FileJournal) Close() error {
	err := j.f.Close()
	if j.created && j.bytes == 0 {
		err = errors.Join(err, os.Remove(j.path))
	}
	return err
}
