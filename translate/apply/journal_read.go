package apply

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ErrNoJournalHeader means that a journal has no header: mm2doctor was killed before it wrote anything to Kafka.
var ErrNoJournalHeader = errors.New("the journal has no complete header: a run that ended at that point wrote nothing to Kafka. If this file is a copy or was truncated, look for the complete one, and keep this one")

type JournalContents struct {
	Path    string
	Header  JournalHeader
	Entries []JournalEntry // without the header
	// LastLineTruncated means that mm2doctor was killed while writing the last line. This is harmless. If the line was a KindIntent entry,
	// its commit was never sent. If it was a commit's result, a resume recovers the result by reading the offsets back.
	LastLineTruncated bool
	Completed         bool // the last entry is KindEnd

	checksums         checksumChain
	size              int64
	lacksFinalNewline bool
	wasInterrupted    bool // an earlier process died before writing its end entry, and the journal was then resumed
	history           map[string]*groupHistory
	refused           map[string]bool
}

func (j *JournalContents) BelongsToPlan(p *plan.Plan) bool {
	return p.Digest != "" && (p.Digest == j.Header.PlanDigest || p.Digest == j.Header.Plan.Digest)
}

// HasCommitted reports whether the journal shows that a group of its plan had the offset of a row on the target.
func (j *JournalContents) HasCommitted(g *plan.Group, row *plan.Row) bool {
	if j.refused[g.TargetGroup] || j.IsRollback() {
		return false
	}
	if written := j.history[g.TargetGroup]; written != nil && written.rows[row.TargetPartition()] != nil {
		return written.rows[row.TargetPartition()].state == StateWritten
	}
	return row.Action == plan.ActionAlreadyCorrect
}

type groupHistory struct {
	existed bool
	rows    map[kafka.TopicPartition]*partitionHistory
	order   []kafka.TopicPartition
}

// partitionHistory holds one partition's old and new offset from the journal's last KindIntent entry, and the result of that commit.
type partitionHistory struct {
	before, to *plan.CommittedOffset
	result     EntryKind // KindIntent if no result was journaled
	state      State
}

// ReadJournal parses a journal. An incomplete line is allowed at the end and before a resume entry; any other invalid line is an error.
func ReadJournal(r io.Reader) (*JournalContents, error) {
	j := &JournalContents{history: map[string]*groupHistory{}}
	br := bufio.NewReaderSize(r, 1<<16)
	var cut error // parse error of an incomplete line; ignored if that line is the last or a KindResume entry follows
	for n := 1; ; n++ {
		line, err := lineLimit(j.Header.Plan == nil).ReadLine(br)
		if err != nil && err != io.EOF {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		j.size += int64(len(line))
		whole := err == nil
		if len(line) > 0 {
			j.lacksFinalNewline = !whole
		}
		if n == 1 { // a Windows editor may have added a byte order mark
			line = bytes.TrimPrefix(line, []byte("\ufeff"))
		}
		if text := bytes.TrimRight(line, "\r\n"); len(text) > 0 {
			e, err := parseEntry(text)
			switch {
			case err != nil && (!whole || isTruncatedLine(text)):
				cut = cmp.Or(cut, fmt.Errorf("line %d: %w", n, err))
			case err != nil:
				return nil, fmt.Errorf("line %d: %w", n, err)
			case cut != nil && e.Kind != KindResume:
				return nil, cut
			default:
				cut = nil
				if e.Kind == KindHeader && e.Header != nil {
					j.checksums.disabled = e.Header.SchemaVersion < 2
				}
				if err := cmp.Or(j.add(e), j.checksums.check(text)); err != nil {
					return nil, fmt.Errorf("line %d: %w", n, err)
				}
			}
		}
		if !whole {
			break
		}
	}
	j.LastLineTruncated = cut != nil
	if j.Header.Plan == nil {
		return nil, ErrNoJournalHeader
	}
	return j, nil
}

func lineLimit(isHeader bool) limit.Size {
	if isHeader {
		return limit.JournalLine
	}
	return limit.JournalEntry
}

// isTruncatedLine reports whether a line is incomplete JSON or contains the zero bytes that a file system leaves after a crash.
func isTruncatedLine(line []byte) bool {
	err := json.NewDecoder(bytes.NewReader(line)).Decode(new(json.RawMessage))
	return errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) || bytes.IndexByte(line, 0) >= 0
}

func parseEntry(b []byte) (JournalEntry, error) {
	var e JournalEntry
	if err := json.Unmarshal(b, &e); err != nil {
		if e.Header != nil && e.Header.SchemaVersion > JournalVersion { // a newer format may have changed field types
			return e, unsupportedVersionError(e.Header)
		}
		return e, fmt.Errorf("not a journal entry: %w", err)
	}
	return e, nil
}

func unsupportedVersionError(h *JournalHeader) error {
	return fmt.Errorf("the journal has format %d, written by mm2doctor %s; this version reads formats up to %d: use the version that wrote it",
		h.SchemaVersion, h.Tool.Version, JournalVersion)
}

func (j *JournalContents) add(e JournalEntry) error {
	if e.Kind == KindHeader {
		switch {
		case j.Header.Plan != nil:
			return errors.New("duplicate header")
		case e.Header != nil && e.Header.SchemaVersion > JournalVersion:
			return unsupportedVersionError(e.Header)
		case e.Header == nil || e.Header.Plan == nil:
			return errors.New("the header has no plan")
		case e.Header.SchemaVersion < 1:
			return unsupportedVersionError(e.Header)
		}
		if err := e.Header.Plan.CheckVersionAndDigest(); err != nil {
			return err
		}
		j.Header = *e.Header
		return nil
	}
	if j.Header.Plan == nil {
		return errors.New("the first line is not a journal header")
	}
	j.Entries = append(j.Entries, e)
	j.wasInterrupted = j.wasInterrupted || e.Kind == KindResume && !j.Completed
	j.Completed = e.Kind == KindEnd
	switch e.Kind {
	case KindEnd, KindResume:
		return nil
	case KindRefused:
		if j.refused == nil {
			j.refused = map[string]bool{}
		}
		j.refused[e.Group] = true
		return nil
	case KindIntent:
		g := j.history[e.Group]
		if g == nil {
			g = &groupHistory{existed: true, rows: map[kafka.TopicPartition]*partitionHistory{}}
			j.history[e.Group] = g
		}
		g.existed = g.existed && e.Existed
		for _, r := range e.Partitions {
			tp := kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}
			if g.rows[tp] == nil {
				g.order = append(g.order, tp)
			}
			g.rows[tp] = &partitionHistory{before: r.Before, to: r.To, result: KindIntent}
		}
		return nil
	case KindWritten, KindFailed, KindUnknown, KindVerified:
		g := j.history[e.Group]
		if g == nil {
			return fmt.Errorf("a result for group %s has no matching intent", e.Group)
		}
		for _, r := range e.Partitions {
			t := g.rows[kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}]
			if t == nil {
				return fmt.Errorf("a result for group %s, %s-%d, has no matching intent", e.Group, r.Topic, r.Partition)
			}
			t.result, t.state = e.Kind, r.State
		}
		return nil
	}
	return fmt.Errorf("unknown entry kind %q", e.Kind)
}
