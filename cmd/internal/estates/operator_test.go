package estates

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/shell"

	"github.com/mm2doctor/mm2doctor/cmd"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
)

// operator moves an estate's groups with what the screens print. It knows the addresses and MirrorMaker 2's release, but gives
// them only where a screen asks. It never allows a skip.
type operator struct {
	ending
	site       *flows.Site
	dir        string
	args       []string // the input of diagnose
	release    string
	transcript strings.Builder
	runs       int
}

// run returns what a command has printed on both streams.
func (o *operator) run(args ...string) (exitCode int, text string) {
	var out bytes.Buffer
	streams := streamsOf(o.site, &out)
	streams.Err = &out
	exitCode = cmd.Main(args, streams)
	fmt.Fprintf(&o.transcript, "\n$ mm2doctor %s\n%s[exit code %d]\n", strings.Join(args, " "), &out, exitCode)
	return exitCode, out.String()
}

func (o *operator) diagnose() (exitCode int, text string) {
	args := slices.Concat([]string{"diagnose"}, o.args)
	if _, err := os.Stat(o.stateFile()); err == nil {
		args = append(args, o.stateFile())
	}
	return o.run(args...)
}

func (o *operator) stateFile() string { return filepath.Join(o.dir, "state.json") }

// stoppedClock lets a service finish one round, and no more.
type stoppedClock struct {
	*flows.Site
	sleepers chan struct{}
}

func (c stoppedClock) Sleep(ctx context.Context, _ time.Duration) error {
	select {
	case c.sleepers <- struct{}{}:
	case <-ctx.Done():
	}
	<-ctx.Done()
	return ctx.Err()
}

// watchOnce runs watch until both its diagnosis and its saving of offsets wait for the next round. It reports whether the file
// has changed, which it cannot while the Connect worker is down.
func (o *operator) watchOnce() (hasSaved bool) {
	before, _ := os.ReadFile(o.stateFile())
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	clock, streams := stoppedClock{o.site, make(chan struct{})}, streamsOf(o.site, nil)
	streams.Out, streams.Err, streams.Clock = io.Discard, io.Discard, clock
	root := cmd.NewRoot(streams)
	root.SetArgs(slices.Concat([]string{"watch", "--state-out", o.stateFile()}, o.args))
	go func() {
		defer stop()
		awaitSleeper := func(patience <-chan time.Time) {
			select {
			case <-clock.sleepers:
			case <-patience:
			case <-ctx.Done():
			}
		}
		awaitSleeper(nil)
		if o.isWorkerDown() && o.input == flows.ConnectURL { // it finds no flow, and so saves nothing
			return
		}
		awaitSleeper(nil)
	}()
	_ = root.ExecuteContext(ctx) // it ends only by the cancellation
	after, _ := os.ReadFile(o.stateFile())
	return !bytes.Equal(before, after)
}

func (o *operator) isWorkerDown() (isDown bool) {
	o.site.With(func(e *flows.Estate) { isDown = e.IsDown() || e.IsStarting() })
	return isDown
}

var (
	continuedLine    = regexp.MustCompile(` *\\\n *`)
	failoverCommands = regexp.MustCompile(`mm2doctor (?:translate|cutover run) [^\n]*--source-lost[^\n]*`)
)

// commandIn returns the first failover command of a screen or, if the screen asks for the release, that of the true answer.
func (o *operator) commandIn(text string) string {
	commands := failoverCommands.FindAllString(continuedLine.ReplaceAllString(text, " "), -1)
	switch {
	case len(commands) == 0:
		return ""
	case len(commands) > 1 && strings.Contains(commands[0], "MM2_VERSION") && o.release == "2.8.2":
		return commands[1]
	}
	return commands[0]
}

// otherCommand turns a failover with translate into one with cutover, and the reverse.
func otherCommand(command string) string {
	command = strings.Replace(command, " --accept missing-topics", "", 1) // only cutover has that obstacle
	if rest, isTranslate := strings.CutPrefix(command, "mm2doctor translate"); isTranslate {
		return "mm2doctor cutover run failover" + strings.Replace(rest, " --apply", "", 1)
	}
	return strings.Replace(command, "cutover run failover", "translate --apply", 1)
}

// setOffsets runs a printed command as a script would, with the files that it writes in the estate's own directory.
func (o *operator) setOffsets(command string) (exitCode int, text string, _ error) {
	command, _, _ = strings.Cut(command, "   # ")
	args, err := shell.Fields(command, func(name string) string { return map[string]string{"MM2_VERSION": o.release}[name] })
	if err != nil {
		return 0, "", fmt.Errorf("%s: %w", command, err)
	}
	o.runs++
	own := []string{"--journal", filepath.Join(o.dir, fmt.Sprint(o.runs, ".journal"))}
	if args[1] == "cutover" {
		own = []string{"--dir", filepath.Join(o.dir, "cutover"), "--no-wait"}
	}
	if o.fault != "" {
		own = append(own, "--timeout", hangLimit.String())
	}
	exitCode, text = o.run(slices.Concat(args[1:], own, []string{"--yes"})...)
	return exitCode, text, nil
}

// hangLimit shortens the wait for a request that hangs. It is longer than the time of the reads that merely explain.
const hangLimit = 6 * time.Second

// The operator wants all groups on the target, and knows that none has really moved there before.
var (
	offeredFlag    = regexp.MustCompile(`--accept (missing-topics|MM2D-\d+)|--allow-rewind|--max-duplicates \d+`)
	narrowsOrSkips = regexp.MustCompile(`--allow-skip|--group|--exclude-group`)
)

// nextCommand returns what a refusal offers: another command, or this one with another flag. It returns "" if there is nothing.
func (o *operator) nextCommand(command, refusal string) string {
	if next := o.commandIn(refusal); next != "" && next != command && !narrowsOrSkips.MatchString(next) {
		return next
	}
	if strings.Contains(refusal, "--mm2-version") && !strings.Contains(command, "--mm2-version") {
		return command + " --mm2-version " + o.release
	}
	for _, flag := range offeredFlag.FindAllString(strings.Join(strings.Fields(refusal), " "), -1) {
		if !strings.Contains(command, flag) {
			return command + " " + flag
		}
	}
	return ""
}
