package output

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
)

// Stream is the output of a command that prints events. The command opens it, and Main ends it, because only Main
// knows the exit code.
type Stream struct {
	Verdict string // if empty, it follows from the exit code

	out      io.Writer
	isJSON   bool
	hasBegun atomic.Bool
}

type streamKey struct{}

// WithStream returns a context in which OpenStream finds s.
func WithStream(ctx context.Context, s *Stream) context.Context {
	return context.WithValue(ctx, streamKey{}, s)
}

// OpenStream returns the stream of the running command, which writes to out. Call it before anything can fail.
func OpenStream(ctx context.Context, out io.Writer, isJSON bool) *Stream {
	s, found := ctx.Value(streamKey{}).(*Stream)
	if !found {
		s = new(Stream)
	}
	s.out, s.isJSON = out, isJSON
	return s
}

func (s *Stream) Write(event []byte) (int, error) {
	s.hasBegun.Store(true)
	return s.out.Write(event)
}

type endEvent struct {
	Time     string `json:"time"`
	Kind     string `json:"event"`
	Verdict  string `json:"verdict"`
	ExitCode int    `json:"exitCode"`
	Error    string `json:"error,omitempty"`
}

// End writes the last event of a JSON stream. Invalid usage begins no stream, since it promises an empty output.
func (s *Stream) End(now time.Time, code int, message string) {
	if !s.isJSON || code == exit.Usage && !s.hasBegun.Load() {
		return
	}
	verdict := cmp.Or(verdictInJSON(s.Verdict), VerdictOfExit(code))
	if code == exit.Interrupted {
		verdict = VerdictOfExit(code)
	}
	encoder := json.NewEncoder(s.out)
	encoder.SetEscapeHTML(false)
	// A failed write must not change the exit code, which tells what happened to the offsets.
	_ = encoder.Encode(endEvent{Time: now.UTC().Format(time.RFC3339), Kind: "end", Verdict: verdict, ExitCode: code, Error: message})
}
