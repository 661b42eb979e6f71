package term

import (
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	eraseLine = "\r\x1b[K"
	// progressDelay is how long a command must be busy before its progress is shown, and how often the line is redrawn.
	progressDelay = time.Second
)

// progress is a transient status line on the terminal. It is erased before any other output is written.
type progress struct {
	mu    sync.Mutex
	shown bool
	err   io.Writer
	delay time.Duration

	busySince time.Time
	// line returns the progress text, given how long the current step has lasted, and how long it has yet to wait. It is set to
	// nil when other output is written, which ends the step.
	line      func(lasted, left time.Duration) string
	step      string
	stepSince time.Time
	redraw    *time.Timer
	waitEnd   time.Time // of the wait that is under way; otherwise in the past
}

func (p *progress) begin(step string, line func(lasted, left time.Duration) string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	// If the step is unchanged, keep its start time, so that the elapsed time shown keeps growing.
	if p.line == nil || p.step != step {
		p.step, p.stepSince = step, time.Now()
	}
	if p.line = line; p.busySince.IsZero() {
		p.busySince = time.Now()
	}
	p.draw()
}

// draw shows the current step and schedules a redraw, because a step may report nothing more until it ends. p.mu must
// be held.
func (p *progress) draw() {
	if p.line == nil {
		return
	}
	wait := p.delay - time.Since(p.busySince)
	if wait <= 0 {
		p.shown, wait = true, p.delay
		io.WriteString(p.err, eraseLine+p.line(time.Since(p.stepSince), time.Until(p.waitEnd)))
	}
	if p.redraw != nil {
		p.redraw.Reset(wait)
		return
	}
	p.redraw = time.AfterFunc(wait, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.draw()
	})
}

func (p *progress) erase() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.line = nil; p.shown {
		io.WriteString(p.err, eraseLine)
		p.shown = false
	}
}

// stream wraps stdout or stderr and erases the progress line before each write.
type stream struct {
	file     *os.File
	line     *progress
	firstErr atomic.Pointer[error]
}

func (s *stream) Write(b []byte) (int, error) {
	s.line.erase()
	if s.isStderr() {
		return NewEscapingWriter(NewWorkflowCommandGuard(s.file)).Write(b)
	}
	n, err := s.file.Write(b)
	if err != nil {
		s.firstErr.CompareAndSwap(nil, new(err))
	}
	return n, err
}

// FirstWriteError returns the first error from writing to Out, such as a full disk, or nil.
func (s *Streams) FirstWriteError() error {
	if out, ok := s.Out.(*stream); ok && out.firstErr.Load() != nil {
		return *out.firstErr.Load()
	}
	return nil
}

// isStderr reports whether s is stderr. Control characters are escaped there, because messages may quote untrusted names.
func (s *stream) isStderr() bool { return io.Writer(s.file) == s.line.err }

// Fd exposes the file descriptor for terminal detection.
func (s *stream) Fd() uintptr { return s.file.Fd() }

// ShowProgress names the current step on stderr, which must be a terminal. For a slow step, it also shows the time elapsed.
func (s *Streams) ShowProgress(text string) {
	e, ok := s.Err.(*stream)
	if !ok {
		return
	}
	e.line.begin(text, func(lasted, left time.Duration) string {
		screen := s.ErrScreen()
		line := screen.Sanitize(text) + " " + screen.Ellipsis()
		if left > 0 {
			line += " " + (left + time.Second - 1).Truncate(time.Second).String() + " left"
		} else if lasted >= 2*time.Second {
			line += " " + lasted.Truncate(time.Second).String()
		}
		if screen.MaxTableWidth > 1 {
			line = screen.TruncateMiddle(line, screen.MaxTableWidth-1) // eraseLine could not erase a line that wraps
		}
		return line
	})
}

// CountDown makes the progress line show the time that is left of a wait which begins now.
func (s *Streams) CountDown(wait time.Duration) {
	const shortestWait = 2 * time.Second // shorter ones are mostly polls, and the step goes on after them
	if e, ok := s.Err.(*stream); ok && wait >= shortestWait {
		e.line.mu.Lock()
		defer e.line.mu.Unlock()
		e.line.waitEnd = time.Now().Add(wait)
	}
}

// EndProgress erases the progress line. The next step is shown only after progressDelay has passed again.
func (s *Streams) EndProgress() {
	if e, ok := s.Err.(*stream); ok {
		e.line.erase()
		e.line.mu.Lock()
		defer e.line.mu.Unlock()
		e.line.busySince = time.Time{}
	}
}
