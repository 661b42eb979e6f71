package formatters

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// MaxLine is the maximum line length in bytes that Read accepts. It far exceeds the size of any valid record.
const MaxLine = 1 << 20

// Entry is the result of decoding one input line. Unless Err is set, the record field selected by Kind is filled. Line is 1-based, and
// Place is nil for text input.
type Entry struct {
	Line       int
	Place      *Place
	Kind       Kind
	OffsetSync OffsetSyncRecord
	Checkpoint CheckpointRecord
	Heartbeat  HeartbeatRecord
	Notes      Notes
	Err        error // *RecordError, *TextError or *LineError
}

// LineError reports a line that is not a record at all, such as a shell prompt or a tool's summary in pasted output.
type LineError struct{ Reason string }

func (e *LineError) Error() string { return "not a record: " + e.Reason }

// Read iterates over the records in r. Each line is either a JSON object {partition, offset, timestamp, key_b64, value_b64} or output of
// Kafka's console formatter. Every non-blank line yields an Entry, with Err set if it is not a valid record of the given kind. The
// iterator's own error is only set, as the last item, if r fails. A record that was wrapped counts as its first line.
func Read(r io.Reader, kind Kind) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		lines := bufio.NewReaderSize(textfile.NewReader(r), 64<<10)
		for n := 1; ; n++ {
			line, long, err := readLine(lines)
			if err != nil && !errors.Is(err, io.EOF) {
				yield(Entry{Line: n, Kind: kind}, fmt.Errorf("reading line %d failed: %w", n, err))
				return
			}
			if long {
				if !yield(Entry{Line: n, Kind: kind, Err: &LineError{fmt.Sprintf("the line is longer than %d bytes", MaxLine)}}, nil) {
					return
				}
			} else if text := strings.TrimSpace(line); text != "" {
				e := Entry{Line: n, Kind: kind}
				whole, taken := rejoin(line, lines, kind)
				n += taken
				e.decode(whole)
				if !yield(e, nil) {
					return
				}
			}
			if err != nil {
				return
			}
		}
	}
}

// readLine returns the next line without its line ending. If it exceeds MaxLine, the remainder is discarded and long is true.
func readLine(r *bufio.Reader) (line string, long bool, err error) {
	var b strings.Builder
	for {
		part, err := r.ReadSlice('\n')
		if !long {
			b.Write(part)
		}
		long = long || b.Len() > MaxLine
		if !errors.Is(err, bufio.ErrBufferFull) {
			return strings.TrimRight(b.String(), "\r\n"), long, err
		}
	}
}

func (e *Entry) decode(line string) {
	trimmed := strings.TrimSpace(line)
	switch {
	case trimmed[0] == '{':
		e.decodeJSON(trimmed)
	case !IsText(trimmed):
		e.Err = &LineError{"it is neither a JSON object nor a line of Kafka's formatter"}
	case e.Kind == OffsetSync:
		e.OffsetSync, e.Err = ParseOffsetSync(line)
	case e.Kind == Checkpoint:
		e.Checkpoint, e.Err = ParseCheckpoint(line)
	case e.Kind == Heartbeat:
		e.Heartbeat, e.Err = ParseHeartbeat(line)
	}
}

// rawRecord is the JSON form of an undecoded record. A null key or value is JSON null.
type rawRecord struct {
	Partition *int32  `json:"partition"`
	Offset    *int64  `json:"offset"`
	Timestamp *int64  `json:"timestamp"`
	Key       *string `json:"key_b64"`
	Value     *string `json:"value_b64"`
}

func (e *Entry) decodeJSON(line string) {
	var r rawRecord
	if err := json.Unmarshal([]byte(line), &r); err != nil {
		e.Err = &LineError{"it is no JSON object with partition, offset, timestamp, key_b64 and value_b64: " + err.Error()}
		return
	}
	if r.Partition == nil || r.Offset == nil || r.Timestamp == nil {
		e.Err = &LineError{"the JSON object lacks partition, offset or timestamp"}
		return
	}
	e.Place = &Place{*r.Partition, *r.Offset, *r.Timestamp}
	key, err := unbase64("key_b64", r.Key)
	value, err2 := unbase64("value_b64", r.Value)
	if err = errors.Join(err, err2); err != nil {
		e.Err = &LineError{err.Error()}
		return
	}
	e.Decode(key, value)
}

// Decode decodes key and value into the entry according to e.Kind.
func (e *Entry) Decode(key, value []byte) {
	switch e.Kind {
	case OffsetSync:
		e.OffsetSync, e.Notes, e.Err = DecodeOffsetSync(key, value)
	case Checkpoint:
		e.Checkpoint, e.Notes, e.Err = DecodeCheckpoint(key, value)
	case Heartbeat:
		e.Heartbeat, e.Notes, e.Err = DecodeHeartbeat(key, value)
	}
}

func unbase64(name string, s *string) ([]byte, error) {
	if s == nil {
		return nil, nil
	}
	b, err := base64.StdEncoding.DecodeString(*s)
	if err != nil {
		return nil, fmt.Errorf("%s is not base64: %w", name, err)
	}
	if b == nil {
		b = []byte{}
	}
	return b, nil
}

// Text returns the entry as the console formatter of Kafka version v prints it, or "" if Err is set.
func (e *Entry) Text(v Release) string {
	switch {
	case e.Err != nil:
	case e.Kind == OffsetSync:
		return OffsetSyncText(e.OffsetSync)
	case e.Kind == Checkpoint:
		return CheckpointText(e.Checkpoint, v)
	case e.Kind == Heartbeat:
		return HeartbeatText(e.Heartbeat)
	}
	return ""
}

// JSON returns the entry, or its error, as a JSON object.
func (e *Entry) JSON() []byte {
	switch {
	case e.Err != nil:
	case e.Kind == OffsetSync:
		return OffsetSyncJSON(e.OffsetSync, e.Notes, e.Place)
	case e.Kind == Checkpoint:
		return CheckpointJSON(e.Checkpoint, e.Notes, e.Place)
	case e.Kind == Heartbeat:
		return HeartbeatJSON(e.Heartbeat, e.Notes, e.Place)
	}
	err := e.Err
	if err == nil {
		err = &LineError{"its kind is unknown"}
	}
	return BadJSON(e.Kind, err, e.Place)
}
