// Package render formats the readiness, progress, status and report of a cutover. All numbers and verdicts come from
// package cutover.
package render

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

type Options struct {
	Screen  term.Screen
	Verbose bool // list all names, and the full commands of fixes
	// IsVerdictOnly reduces the output to one line.
	IsVerdictOnly bool
	// Next is the command line to run once the wave is ready. It is empty if `cutover run` stopped at an obstacle; the
	// user is then told to repeat the same command.
	Next string
	// RerunWith returns the command line of the current run with one more input.
	RerunWith func(input string) string
	Pod       PodOptions
	// LeftBehind is set for a report.
	LeftBehind history.LeftBehindByMove
}

// names lists the first few names, or all if Verbose is set.
func (o Options) names(all []string) string {
	if o.Verbose {
		return strings.Join(all, ", ")
	}
	return flow.JoinTruncated(all, 8)
}

func (o Options) writeVerdictLine(w io.Writer, word string, style term.Style, text string) error {
	_, err := fmt.Fprintln(w, o.Screen.ApplyStyle(style, word), o.Screen.Sanitize(text))
	return err
}

func count(n int, noun string) string { return finding.CountWithNoun(n, noun) }

// describeMovers names the groups of a move, or its producers if it has no group.
func describeMovers(groups, topics int) string {
	if groups == 0 && topics > 0 {
		return "the producers of " + count(topics, "topic")
	}
	return count(groups, "group")
}

func describeSize(groups, topics int) string {
	if groups == 0 {
		return describeMovers(groups, topics)
	}
	return count(groups, "group") + " and " + count(topics, "topic")
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

func formatDuration(d time.Duration) string {
	if d < 100*time.Millisecond && d > 0 {
		return d.Round(time.Millisecond).String()
	}
	if d >= 10*time.Minute {
		return d.Round(time.Second).String()
	}
	return strconv.FormatFloat(d.Round(100*time.Millisecond).Seconds(), 'f', -1, 64) + " s"
}

// notes leaves out the notes of the given kinds, unless Verbose is set.
func (o Options) notes(ready *cutover.Readiness, except ...cutover.NoteKind) []string {
	if o.Verbose {
		return ready.Notes
	}
	return ready.NotesExcept(except...)
}
