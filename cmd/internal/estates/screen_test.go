package estates

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosecmd"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// screen is what one run of diagnose shows.
type screen struct {
	text     string
	exitCode int
	report   *finding.Report // nil if the run ended with an error
	rows     map[string]answer.Row
	height   int // in a terminal of terminalColumns
}

func streamsOf(site *flows.Site, out *bytes.Buffer) *term.Streams {
	return &term.Streams{In: strings.NewReader(""), Out: out, Err: new(bytes.Buffer), Clock: site, Env: func(string) string { return "" }}
}

// diagnose runs the command, and keeps its report.
func diagnose(site *flows.Site, args []string) screen {
	var s screen
	var out, inTerminal bytes.Buffer
	command := diagnosecmd.New(streamsOf(site, &out), func(ctx context.Context, o *diagnosing.Options) error {
		defer func() { *o = diagnosing.Options{} }() // Cobra keeps the flags of every command for ever, and they point to the options
		report, outputs, failOn, err := diagnosecmd.BuildReport(ctx, o)
		if err != nil {
			return err
		}
		s.report, s.exitCode = report, diagnosing.ExitCode(report, failOn)
		if err := o.Print(report, outputs, s.exitCode); err != nil {
			return err
		}
		o.Streams = terminalStreams(&inTerminal)
		return o.Print(report, outputs, s.exitCode)
	})
	command.SilenceErrors, command.SilenceUsage = true, true
	command.SetArgs(args)
	if err := command.Execute(); err != nil {
		s.exitCode = exit.CodeOf(err)
		fmt.Fprintln(io.MultiWriter(&out, &inTerminal), "mm2doctor:", err)
	}
	s.height = heightOf(inTerminal.String())
	result := s
	s, result.text, result.rows = screen{}, out.String(), rowsByGroup(s.report)
	return result
}

func rowsByGroup(r *finding.Report) map[string]answer.Row {
	rows := map[string]answer.Row{}
	if r == nil {
		return rows
	}
	for _, row := range slices.Backward(answer.Of(r).Rows) { // so that a group keeps its worst
		for _, group := range row.Groups {
			rows[group] = row
		}
	}
	return rows
}

func (s screen) groupsIn(state answer.State) (groups []string) {
	for group, row := range s.rows {
		if row.State == state {
			groups = append(groups, group)
		}
	}
	return groups
}

func (s screen) isPending() bool { return strings.HasPrefix(s.text, "PENDING") }

func (s screen) asksToWait() bool { return shows(s.beside(term.LabelVerify), "--wait") }

func (s screen) saysToWait() bool { return shows(s.beside(term.LabelFix), `\bWait\b`) }

func (s screen) deletesTopic() bool {
	return shows(s.beside(term.LabelFix), `delete the (checkpoints|offset-syncs) topic`)
}

// verdict returns the first word, and the codes of the alarms.
func (s screen) verdict() string {
	word, _, _ := strings.Cut(s.text, " ")
	return word + listCodes(s.alarms())
}

// shows takes a pattern for the text as one line.
func shows(text, pattern string) bool {
	return pattern != "" && regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(text), " "))
}

// alarms returns the codes of the warnings and errors that the screen names. One that only -v has does not reach the reader.
func (s screen) alarms() (codes []finding.Code) {
	if s.report == nil {
		return nil
	}
	for _, f := range s.report.Findings {
		if f.Severity > finding.Info && s.hasCode(f.Code) {
			codes = append(codes, f.Code)
		}
	}
	return codes
}

func (s screen) hasCode(code finding.Code) bool { return strings.Contains(s.text, code.String()) }

func (s screen) names(c *flows.Cause) bool {
	isOfCause := func(f finding.Finding) bool { return slices.Contains(c.Codes, f.Code) && s.hasCode(f.Code) }
	return s.report != nil && slices.ContainsFunc(s.report.Findings, isOfCause) || shows(s.text, c.Words)
}

var labelAtLineStart = regexp.MustCompile(`(?m)^\S+`)

// beside returns what the screen says beside some of its labels. Of an error message, it returns all.
func (s screen) beside(labels ...term.Label) string {
	if s.report == nil {
		return s.text
	}
	var text strings.Builder
	starts := append(labelAtLineStart.FindAllStringIndex(s.text, -1), []int{len(s.text)})
	for i, start := range starts[:len(starts)-1] {
		if slices.Contains(labels, term.Label(s.text[start[0]:start[1]])) {
			text.WriteString(s.text[start[1]:starts[i+1][0]])
		}
	}
	return text.String()
}

// hasFixFor also accepts a verification that waits, if waiting is a fix.
func (s screen) hasFixFor(c *flows.Cause) bool {
	return shows(s.beside(term.LabelFix, term.LabelOr), c.Fix) || s.asksToWait() && shows("--wait", c.Fix)
}

// asksForWorker reports whether the screen has the command that reads what two addresses do not show.
func (s screen) asksForWorker() bool { return shows(s.text, `mm2doctor diagnose .*--connect-url`) }

// asksForAddresses reports whether an error message says how to read the clusters without their worker.
func (s screen) asksForAddresses() bool {
	return s.report == nil && shows(s.text, `--source .*--target`)
}
