// Package cmd is the mm2doctor command line. It puts the commands together, runs one, and turns its error into a message and
// an exit code. Each command is a package in cmd/internal: it parses its flags, calls a use case and passes the result to a
// renderer. Diagnosis logic and Kafka access belong in other packages.
package cmd

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Main runs the command that args name, prints its error if there is one, and returns the exit code.
func Main(args []string, s *term.Streams) (code int) {
	var events output.Stream
	var message string
	defer func() {
		if bug := task.PanicOf(recover()); bug != nil {
			code, message = exit.Incomplete, panicMessage(bug)
			fmt.Fprintln(s.Err, "mm2doctor: "+message)
		}
		events.End(time.Now(), code, message)
	}()
	ctx, stop := interruptibleContext()
	defer stop()
	if s.CanPrompt() {
		fmt.Fprint(s.Err, pluginAdvice(os.Args[0]))
	}
	ctx, printEpilogue := cli.WithEpilogue(ctx)
	defer printEpilogue(s.Err)
	defer s.EndProgress()
	root := NewRoot(s)
	root.SetArgs(args)
	err := execute(output.WithStream(ctx, &events), root, args)
	if lost := s.FirstWriteError(); err == nil && lost != nil {
		err = problem.Usagef("the command finished, but its output is incomplete: %v; redirect the output to a writable destination", lost)
	}
	if err == nil {
		return exit.OK
	}
	code = exit.CodeOf(err)
	if ctx.Err() != nil {
		fmt.Fprintln(s.Err, "interrupted")
		if code != exit.Partial { // exit.Interrupted promises that nothing was written, so a partial write keeps exit.Partial
			return exit.Interrupted
		}
	}
	message = secret.MaskLogins(err.Error())
	isOnlyInterrupt := ctx.Err() != nil && message == context.Cause(ctx).Error()
	if message != "" && !isOnlyInterrupt {
		s.Messagef("mm2doctor: %s", message)
	}
	return code
}

// secondSignalAfter is how long further signals are ignored after the first. One signal may arrive twice: timeout(1)
// sends it to the process and to its process group.
const secondSignalAfter = 2 * time.Second

// interruptibleContext returns a context that is cancelled by the first signal. A later signal kills the process, in
// case it is stuck in a read that cannot be cancelled.
func interruptibleContext() (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores SIGHUP, and subscribing to the signal would undo that
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	context.AfterFunc(ctx, func() { time.AfterFunc(secondSignalAfter, stop) })
	return ctx, stop
}

func execute(ctx context.Context, root *cobra.Command, args []string) error {
	if handleHelpAll(root, args) {
		return nil
	}
	if err := suggestCommand(root, args); err != nil {
		return err
	}
	return root.ExecuteContext(ctx)
}

// panicMessage is a bug report of one line.
func panicMessage(bug *task.Panic) string {
	return fmt.Sprintf("the command ended early because of %v; if it was writing, its journal shows what was written; "+
		"run it again, and report this line with %s", bug, versionText())
}

// pluginAdvice tells a user who has only the kubectl plugin how to make printed commands work. program is the path that was started.
func pluginAdvice(program string) string {
	dir, name := filepath.Split(program)
	if _, err := exec.LookPath("mm2doctor"); err == nil || name != "kubectl-mm2doctor" {
		return ""
	}
	return "note: printed commands call mm2doctor, which is not on the PATH; add it: " +
		cmdline.ShellLine([]string{"ln", "-s", name, filepath.Join(dir, "mm2doctor")}) + "\n"
}
