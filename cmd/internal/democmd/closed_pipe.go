package democmd

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// deferClosedPipe keeps a closed output pipe, as in "demo | head", from killing the process before it has removed its
// temporary directory. The returned function then lets the pipe end the process, as quietly as any other program.
func deferClosedPipe(s *term.Streams) (release func()) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGPIPE)
	return func() {
		signal.Stop(signals)
		if errors.Is(s.FirstWriteError(), syscall.EPIPE) {
			fmt.Fprintln(s.Out)
		}
	}
}
