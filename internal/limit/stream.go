package limit

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
)

// ReadFile is os.ReadFile within the limit.
func (s Size) ReadFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return s.ReadAll(name, f)
}

// ReadAll is io.ReadAll within the limit. It refuses an input of known size before reading it, and any other while reading.
func (s Size) ReadAll(name string, r io.Reader) ([]byte, error) {
	size := SizeOf(r)
	if err := s.Check(name, size); err != nil {
		return nil, err
	}
	content := chunkBuffer{last: make([]byte, 0, size+bytes.MinRead)}
	if _, err := io.Copy(s.Writer(name, &content), r); err != nil {
		return nil, err
	}
	return content.join(), nil
}

// ReadLine is r.ReadBytes('\n') within the limit.
func (s Size) ReadLine(r *bufio.Reader) ([]byte, error) {
	var line chunkBuffer
	w := s.Writer("", &line)
	for {
		part, err := r.ReadSlice('\n')
		if _, tooLong := w.Write(part); tooLong != nil {
			return nil, tooLong
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line.join(), err
		}
	}
}

// chunkBuffer collects bytes without moving them, so refusing an endless input takes no more memory than the limit. A growing slice would take
// several times as much.
type chunkBuffer struct {
	full [][]byte
	last []byte
}

func (c *chunkBuffer) Write(b []byte) (int, error) {
	if len(b) > cap(c.last)-len(c.last) {
		if len(c.last) > 0 {
			c.full = append(c.full, c.last)
		}
		c.last = make([]byte, 0, max(len(b), min(2*cap(c.last), 4<<20)))
	}
	c.last = append(c.last, b...)
	return len(b), nil
}

func (c *chunkBuffer) join() []byte {
	if len(c.full) == 0 {
		return c.last
	}
	return bytes.Join(append(c.full, c.last), nil)
}

// Writer returns a writer that fails with an *Error instead of passing on more than the limit.
func (s Size) Writer(name string, w io.Writer) io.Writer { return &writer{w: w, name: name, limit: s} }

type writer struct {
	w     io.Writer
	name  string
	limit Size
	count int64
}

func (w *writer) Write(b []byte) (int, error) {
	w.count += int64(len(b))
	if err := w.limit.Check(w.name, w.count); err != nil {
		return 0, err
	}
	return w.w.Write(b)
}

// Reader returns a reader that fails with an *Error once more bytes than the limit have been read. io.LimitReader would
// instead truncate the input silently.
func (s Size) Reader(name string, r io.Reader) io.Reader {
	return io.TeeReader(r, s.Writer(name, io.Discard))
}

// Peek returns the first HeadBytes of r, and a reader that yields the whole input from its start. SizeOf works on that
// reader as it does on r. If reading the head failed, that reader returns the error.
func Peek(r io.Reader) (head []byte, whole io.Reader) {
	var b bytes.Buffer
	_, err := io.CopyN(&b, r, HeadBytes)
	rest := r
	if err != nil {
		rest = endedReader{err} // a terminal would wait for more input if it were read again
	}
	return b.Bytes(), WithSize(io.MultiReader(bytes.NewReader(b.Bytes()), rest), SizeOf(r))
}

type endedReader struct{ err error }

func (r endedReader) Read([]byte) (int, error) { return 0, r.err }

// WithSize wraps r so that SizeOf reports the given size. Use it if the size is known from elsewhere, such as an
// archive header.
func WithSize(r io.Reader, size int64) io.Reader { return sizedReader{r, size} }

type sizedReader struct {
	io.Reader
	size int64
}

// SizeOf returns the size of an input, or 0 if it is unknown, as for a pipe or device.
func SizeOf(r io.Reader) int64 {
	switch r := r.(type) {
	case sizedReader:
		return max(r.size, 0)
	case fs.File:
		if info, err := r.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}
