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
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ErrNothingNoted is a journal without a header: the run died before it wrote anything to Kafka.
var ErrNothingNoted = errors.New("the journal holds no complete header: a run that ended there wrote nothing to Kafka. If the file is a copy, or was cut, look for the whole one, and keep this")

// Log is a journal as read back.
type Log struct {
	Path    string
	Header  Header
	Entries []Entry // without the header
	// Torn says that the last line was cut: the run was killed while it noted something. What it noted there had not been done
	// (an intent) or is found out by reading back (a result).
	Torn  bool
	Ended bool // the last run came to its end

	chain   chain
	size    int64
	open    bool // the last line has no line end
	broken  bool // a run before the last did not come to its end
	traces  map[string]*groupTrace
	refused map[string]bool // groups; nil without
}

// Of says that the journal is of a run of p.
func (l *Log) Of(p *plan.Plan) bool {
	return p.Digest != "" && (p.Digest == l.Header.PlanDigest || p.Digest == l.Header.Plan.Digest)
}

// groupTrace is what a journal knows of one group.
type groupTrace struct {
	existed bool
	rows    map[kafka.TopicPartition]*trace
	order   []kafka.TopicPartition
}

// trace is what a journal knows of one partition: the newest intent and what came of it.
type trace struct {
	before, to *plan.Committed
	result     Kind // KindIntent where none is known
	state      State
}

// ReadLog reads a journal. Its last line may be torn, and so may a line that a later run stands behind; any other line that is
// not an entry is an error with its number.
func ReadLog(r io.Reader) (*Log, error) {
	l := &Log{traces: map[string]*groupTrace{}}
	br := bufio.NewReaderSize(r, 1<<16)
	var cut error // lines that were cut and are not yet followed by anything
	for n := 1; ; n++ {
		line, err := br.ReadBytes('\n')
		if err != nil && err != io.EOF {
			return nil, err
		}
		l.size += int64(len(line))
		whole := err == nil
		if len(line) > 0 {
			l.open = !whole
		}
		if n == 1 { // an editor on Windows may have saved it
			line = bytes.TrimPrefix(line, []byte("\ufeff"))
		}
		if text := trim(line); len(text) > 0 {
			e, err := parse(text)
			switch {
			case err != nil && (!whole || torn(text, err)):
				cut = cmp.Or(cut, fmt.Errorf("line %d: %w", n, err))
			case err != nil:
				return nil, fmt.Errorf("line %d: %w", n, err)
			case cut != nil && e.Kind != KindResume:
				return nil, cut
			default:
				cut = nil
				if e.Kind == KindHeader && e.Header != nil {
					l.chain.off = e.Header.SchemaVersion < 2
				}
				if err := cmp.Or(l.add(e), l.chain.check(text)); err != nil {
					return nil, fmt.Errorf("line %d: %w", n, err)
				}
			}
		}
		if !whole {
			break
		}
	}
	l.Torn = cut != nil
	if l.Header.Plan == nil {
		return nil, ErrNothingNoted
	}
	return l, nil
}

// torn says that a line ends before its value does, or has the zero bytes that a file system leaves for what it lost.
func torn(line []byte, err error) bool {
	var s *json.SyntaxError
	return errors.As(err, &s) && s.Offset >= int64(len(line)) || bytes.IndexByte(line, 0) >= 0
}

func trim(b []byte) []byte {
	for len(b) > 0 && (b[len(b)-1] == '\n' || b[len(b)-1] == '\r') {
		b = b[:len(b)-1]
	}
	return b
}

func parse(b []byte) (Entry, error) {
	var e Entry
	if err := json.Unmarshal(b, &e); err != nil {
		if e.Header != nil && e.Header.SchemaVersion > JournalVersion { // its fields may be of other types
			return e, otherFormat(e.Header)
		}
		return e, fmt.Errorf("not an entry of a journal: %w", err)
	}
	return e, nil
}

func otherFormat(h *Header) error {
	return fmt.Errorf("a journal of format %d, written by mm2doctor %s; this release reads formats up to %d: use the release that wrote it",
		h.SchemaVersion, h.Tool.Version, JournalVersion)
}

func (l *Log) add(e Entry) error {
	if e.Kind == KindHeader {
		switch {
		case l.Header.Plan != nil:
			return errors.New("a second header")
		case e.Header != nil && e.Header.SchemaVersion > JournalVersion:
			return otherFormat(e.Header)
		case e.Header == nil || e.Header.Plan == nil:
			return errors.New("a header without a plan")
		case e.Header.SchemaVersion < 1:
			return otherFormat(e.Header)
		}
		if err := e.Header.Plan.Check(); err != nil {
			return err
		}
		l.Header = *e.Header
		return nil
	}
	if l.Header.Plan == nil {
		return errors.New("the first line is not the header of a journal")
	}
	l.Entries = append(l.Entries, e)
	l.broken = l.broken || e.Kind == KindResume && !l.Ended
	l.Ended = e.Kind == KindEnd
	switch e.Kind {
	case KindEnd, KindResume:
		return nil
	case KindRefused:
		if l.refused == nil {
			l.refused = map[string]bool{}
		}
		l.refused[e.Group] = true
		return nil
	case KindIntent:
		g := l.traces[e.Group]
		if g == nil {
			g = &groupTrace{existed: true, rows: map[kafka.TopicPartition]*trace{}}
			l.traces[e.Group] = g
		}
		g.existed = g.existed && e.Existed
		for _, r := range e.Partitions {
			tp := kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}
			if g.rows[tp] == nil {
				g.order = append(g.order, tp)
			}
			g.rows[tp] = &trace{before: r.Before, to: r.To, result: KindIntent}
		}
		return nil
	case KindWritten, KindFailed, KindUnknown, KindVerified:
		g := l.traces[e.Group]
		if g == nil {
			return fmt.Errorf("a result of group %s without its intent", e.Group)
		}
		for _, r := range e.Partitions {
			t := g.rows[kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}]
			if t == nil {
				return fmt.Errorf("a result of group %s, %s-%d, without its intent", e.Group, r.Topic, r.Partition)
			}
			t.result, t.state = e.Kind, r.State
		}
		return nil
	}
	return fmt.Errorf("an entry of unknown kind %q", e.Kind)
}
