package term

import (
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
)

// progress is the line on a terminal that rewrites itself. What is written next takes its place, so that it leaves no trace.
type progress struct {
	mu    sync.Mutex
	shown bool
	err   *os.File
}

const eraseLine = "\r\x1b[K"

func (p *progress) erase() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		io.WriteString(p.err, eraseLine)
		p.shown = false
	}
}

// stream is a standard stream that takes the progress line away first.
type stream struct {
	file *os.File
	line *progress
	lost atomic.Pointer[error] // of the first write that failed
}

func (s *stream) Write(b []byte) (int, error) {
	s.line.erase()
	if s.isErr() {
		return Inert(s.file).Write(b)
	}
	n, err := s.file.Write(b)
	if err != nil {
		s.lost.CompareAndSwap(nil, new(err))
	}
	return n, err
}

// LostOutput is why something that was written to Out did not arrive, as on a full disk; nil where all did.
func (s *Streams) LostOutput() error {
	if out, ok := s.Out.(*stream); ok && out.lost.Load() != nil {
		return *out.lost.Load()
	}
	return nil
}

// isErr: messages from everywhere end up on standard error, with users' names in them. So it takes no escape code at all.
func (s *stream) isErr() bool { return s.file == s.line.err }

// Fd lets a terminal be told from a pipe.
func (s *stream) Fd() uintptr { return s.file.Fd() }

// Progress shows what is being done, on one line of the terminal.
func (s *Streams) Progress(text string) {
	screen := s.ErrScreen()
	if text = screen.Clean(text) + " " + screen.Ellipsis(); screen.Limit > 1 {
		text = screen.Shorten(text, screen.Limit-1) // a line that wraps cannot be erased
	}
	e, ok := s.Err.(*stream)
	if !ok {
		fmt.Fprint(s.Err, eraseLine+text)
		return
	}
	e.line.mu.Lock()
	defer e.line.mu.Unlock()
	e.line.shown = true
	io.WriteString(e.file, eraseLine+text)
}

// EndProgress takes the line away, for a run that prints nothing after it.
func (s *Streams) EndProgress() {
	if e, ok := s.Err.(*stream); ok {
		e.line.erase()
	}
}
