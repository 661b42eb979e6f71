package cli

import (
	"os/signal"
	"syscall"
)

// IgnoreClosedPipe ignores SIGPIPE, so that a closed output pipe cannot kill the process between commits or before it prints the journal's
// name.
func IgnoreClosedPipe() { signal.Ignore(syscall.SIGPIPE) }
