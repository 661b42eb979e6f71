// Package term adapts output to a terminal, pipe or file: streams, width, colour, symbols, wrapping and tables. It is independent of Kafka,
// and is the only package that imports lipgloss and tablewriter.
package term

import (
	"context"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"
	"golang.org/x/term"
)

// Text widths in columns. Prose is hard to read above MaxWidth, and layouts do not fit below MinWidth.
const (
	DefaultWidth = 100 // used for pipes and files
	MaxWidth     = 120
	MinWidth     = 40
)

// Streams holds the standard streams. Results go to Out; progress, warnings and prompts go to Err.
type Streams struct {
	In  io.Reader
	Out io.Writer
	Err io.Writer
	Env func(string) string // os.Getenv, or a fake in tests
	// Clock is nil, except in tests that simulate the passing of time.
	Clock Clock
}

type Clock interface {
	Now() time.Time
	Sleep(context.Context, time.Duration) error
}

func StandardStreams() *Streams {
	line := &progress{err: os.Stderr, delay: progressDelay}
	return &Streams{In: os.Stdin, Out: &stream{file: os.Stdout, line: line}, Err: &stream{file: os.Stderr, line: line}, Env: os.Getenv}
}

func (s *Streams) CanPrompt() bool {
	_, in := terminalFD(s.In)
	_, err := terminalFD(s.Err)
	return in && err
}

func (s *Streams) OutScreen() Screen { return NewScreen(s.Out, s.Env) }
func (s *Streams) ErrScreen() Screen { return NewScreen(s.Err, s.Env) }

// Screen describes the display capabilities of a writer. The zero value is a plain ASCII pipe of DefaultWidth.
type Screen struct {
	Width         int // columns for prose; 0 means DefaultWidth
	MaxTableWidth int // maximum table width; 0 means unlimited, so names are never shortened in a pipe
	TTY           bool
	Colour        bool // colour is enabled; it never carries information on its own
	Unicode       bool

	styles map[Style]lipgloss.Style
}

// NewScreen detects the capabilities of w. Colour requires a terminal or CLICOLOR_FORCE, and is disabled by NO_COLOR or TERM=dumb. The
// width comes from COLUMNS, then the terminal, then DefaultWidth. env is usually os.Getenv.
func NewScreen(w io.Writer, env func(string) string) Screen {
	if env == nil {
		env = func(string) string { return "" }
	}
	fd, tty := terminalFD(w)
	s := Screen{TTY: tty, Colour: useColour(tty, env), Unicode: isUnicodeLocale(env)}
	if own, ok := w.(*stream); ok && own.isStderr() {
		s.Colour = false
	}
	columns, err := strconv.Atoi(env("COLUMNS"))
	if (err != nil || columns <= 0) && tty {
		if columns, _, err = term.GetSize(fd); err != nil {
			columns = 0
		}
	}
	if columns > 0 {
		s.Width = min(max(columns, MinWidth), MaxWidth)
		if tty {
			s.MaxTableWidth = max(columns, MinWidth)
		}
	}
	if s.Colour {
		s.styles = newStyles(w)
	}
	return s
}

func (s Screen) TextWidth() int {
	if s.Width <= 0 {
		return DefaultWidth
	}
	return s.Width
}

func terminalFD(stream any) (fd int, is bool) {
	f, ok := stream.(interface{ Fd() uintptr })
	if !ok {
		return 0, false
	}
	fd = int(f.Fd())
	return fd, term.IsTerminal(fd)
}

// useColour follows no-color.org and bixense.com/clicolors. NO_COLOR and TERM=dumb override CLICOLOR_FORCE.
func useColour(tty bool, env func(string) string) bool {
	if env("NO_COLOR") != "" || env("TERM") == "dumb" {
		return false
	}
	if force := env("CLICOLOR_FORCE"); force != "" && force != "0" {
		return true
	}
	return tty && env("CLICOLOR") != "0"
}

// isUnicodeLocale reports whether the locale is UTF-8. As in setlocale(LC_CTYPE), the first variable that is set wins. Windows consoles are
// assumed to support Unicode.
func isUnicodeLocale(env func(string) string) bool {
	for _, key := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if v := strings.ToLower(env(key)); v != "" {
			return strings.Contains(v, "utf-8") || strings.Contains(v, "utf8")
		}
	}
	return runtime.GOOS == "windows"
}

// Style says what a piece of text means, such as good or bad. The Screen chooses the colour for it.
type Style int

const (
	StylePlain Style = iota
	StyleBold
	StyleFaint
	StyleSuccess
	StyleWarning
	StyleError
	StyleUnknown
)

// newStyles creates the lipgloss styles for w. The profile is fixed to the 16 ANSI colours, which follow the user's theme, so that lipgloss
// does not query the terminal.
func newStyles(w io.Writer) map[Style]lipgloss.Style {
	r := lipgloss.NewRenderer(w)
	r.SetColorProfile(termenv.ANSI)
	return map[Style]lipgloss.Style{
		StyleBold:    r.NewStyle().Bold(true),
		StyleFaint:   r.NewStyle().Faint(true),
		StyleSuccess: r.NewStyle().Foreground(lipgloss.Color("2")),
		StyleWarning: r.NewStyle().Foreground(lipgloss.Color("3")),
		StyleError:   r.NewStyle().Foreground(lipgloss.Color("1")).Bold(true),
		StyleUnknown: r.NewStyle().Foreground(lipgloss.Color("6")),
	}
}

func (s Screen) ApplyStyle(style Style, text string) string {
	st, ok := s.styles[style]
	if !s.Colour || !ok || text == "" {
		return text
	}
	return st.Render(text)
}
