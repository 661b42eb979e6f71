package journal

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/gzip"

	"github.com/mm2doctor/mm2doctor/internal/limit"
)

// lineReader reads the gzip members of a file one at a time.
type lineReader struct {
	file                *os.File
	buffered            *bufio.Reader // as an io.ByteReader, it keeps gzip from reading past the end of a member
	endsWithPartialLine bool
}

// next decodes the next line. It returns false at the end of the file and at an incomplete last line.
func (l *lineReader) next(into any) (bool, error) {
	position, err := l.file.Seek(0, io.SeekCurrent)
	if err != nil {
		return false, err
	}
	start := position - int64(l.buffered.Buffered())
	text, err := readGzipMember(l.buffered)
	if err == nil {
		return true, json.Unmarshal(text, into)
	}
	if _, tooLarge := errors.AsType[*limit.Error](err); tooLarge {
		return false, err
	}
	if rest, unread := l.readFrom(start); unread == nil && isTruncatedMember(rest) {
		l.endsWithPartialLine = len(rest) > 0
		return false, nil
	}
	return false, err
}

// readFrom returns the rest of the file, unless it is too long to be one incomplete line.
func (l *lineReader) readFrom(start int64) ([]byte, error) {
	info, err := l.file.Stat()
	if err != nil {
		return nil, err
	}
	size := info.Size() - start
	return limit.JournalLine.ReadAll("", limit.WithSize(io.NewSectionReader(l.file, start, size), size))
}

func readGzipMember(r io.Reader) ([]byte, error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	z.Multistream(false)
	return limit.JournalLine.ReadAll("", z)
}

// isTruncatedMember reports whether b is a truncated gzip member with no other after it. It ignores the trailing zero bytes that a crash can leave.
func isTruncatedMember(b []byte) bool {
	const memberStart = "\x1f\x8b\x08\x00"
	_, err := readGzipMember(bytes.NewReader(bytes.TrimRight(b, "\x00")))
	return (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) && bytes.LastIndex(b, []byte(memberStart)) <= 0
}

// read returns the header of a journal file. If each is not nil, it is called for every polling round in the file.
func (j *Journal) read(f file, each func(round) error) (h Header, err error) {
	in, err := os.Open(j.path(f))
	if err != nil {
		return h, err
	}
	defer in.Close()
	lines := &lineReader{file: in, buffered: bufio.NewReader(in)}
	switch ok, err := lines.next(&h); {
	case h.SchemaVersion > version:
		return h, fmt.Errorf("%s has format %d, written by mm2doctor %s; this version reads formats up to %d: use the version that wrote it",
			j.path(f), h.SchemaVersion, h.Tool.Version, version)
	case err != nil:
		return h, j.damagedFileError(f, err)
	case !ok || h.SchemaVersion < 1:
		return h, j.damagedFileError(f, errors.New("it has no header"))
	}
	for each != nil && err == nil {
		var r round
		ok, unread := lines.next(&r)
		if unread != nil {
			return h, j.damagedFileError(f, unread)
		}
		if !ok {
			j.LastEntryTruncated = lines.endsWithPartialLine
			break
		}
		err = each(r)
	}
	return h, err
}

func (j *Journal) damagedFileError(f file, err error) error {
	return fmt.Errorf("%s is damaged (%w); replace it with an intact copy, or move it and the older files away: a rollback to a later time is still possible", j.path(f), err)
}

func (j *Journal) NewestHeader() (Header, error) {
	return j.read(j.files[len(j.files)-1], nil)
}
