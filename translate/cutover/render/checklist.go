package render

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

// Checklist prints the events of a run as they happen. It only appends, so that a terminal and a log show the same.
type Checklist struct {
	Options
	Out      io.Writer
	IsJSON   bool // one object on each line
	Quiet    time.Duration
	IsDryRun bool
	// Progress receives a one-line summary of what the cutover is waiting for, to show in a progress line that each
	// call overwrites.
	Progress func(string)

	// Remaining holds the tasks of a planned move, which are left for its summary to mention.
	Remaining []cutover.Task
	// Services are those that were seen to use the history when the run began.
	Services []history.Service

	shown              map[cutover.WaitKind]shownWait
	hasAskedToStopFlow bool
}

// Print prints one event. It ignores write errors, because a closed pipe must not stop a cutover halfway.
func (c *Checklist) Print(e cutover.Event) {
	if e.Kind == cutover.EventWaiting {
		c.Progress(summarizeWaits(e.Waits))
		e.Waits = c.waitsToPrint(e)
		if len(e.Waits) == 0 {
			return
		}
	}

	if c.IsJSON {
		_ = json.NewEncoder(c.Out).Encode(struct {
			cutover.Event
			Wave string `json:"wave"`
		}{e, e.Wave.Name})
		return
	}
	out := layout.NewFieldWriter(c.Screen)
	switch e.Kind {
	case cutover.EventBlocked:
		_ = writeReadiness(c.Out, e.Readiness, c.Options, c.obstaclePreface(e.Readiness))
	case cutover.EventRemaining:
		if isUrgent := e.Wave.LastMove().IsFailover(); !isUrgent && !c.Verbose {
			c.Remaining = e.Tasks
			return
		}
		for i := range e.Tasks {
			if !c.repeatsPrecaution(&e.Tasks[i]) {
				writeTask(out, &e.Tasks[i], c.Options)
			}
		}
	case cutover.EventRefused:
		_ = planrender.WriteOutcomeText(c.Out, e.Outcome, planrender.Options{Screen: c.Screen})
	default:
		c.printStep(stepWriter{out, e.Time}, e)
	}
	_ = out.Flush(c.Out)
}

// obstaclePreface is needed because the steps of a fix may stop a connector or an application.
func (c *Checklist) obstaclePreface(ready *cutover.Readiness) string {
	stopsRealRun := func(o cutover.Obstacle) bool { return !o.IsOfRehearsalOnly() }
	if !c.IsDryRun || !slices.ContainsFunc(ready.Obstacles, stopsRealRun) {
		return ""
	}
	return "Do not stop or start anything just for this dry run. The real run would ask for the fixes below."
}

// PrintDryRunVerdict ends a dry run that has met no obstacle.
func (c *Checklist) PrintDryRunVerdict() {
	fmt.Fprintln(c.Out)
	out := layout.NewFieldWriter(c.Screen)
	out.Headline("PLAN", term.StyleSuccess, "nothing was written. To make the move, "+
		"run the same command without --dry-run.")
	_ = out.Flush(c.Out) // see Print
}

// The steps have no numbers on the screen, because a move goes back to an earlier one whenever a client becomes active.
const (
	stepCheck = iota + 1
	stepProducers
	stepConsumers
	stepReplication
	stepQuiet
	stepOffsets
	stepState
	stepResume
)

var stepNames = [...]string{
	"clusters",
	"check",
	"producers",
	"consumers",
	"replication",
	"quiet",
	"offsets",
	"state",
	"resume",
}

var stepOfWait = map[cutover.WaitKind]int{
	cutover.WaitProducers:       stepProducers,
	cutover.WaitTransactions:    stepProducers,
	cutover.WaitConsumers:       stepConsumers,
	cutover.WaitCommits:         stepConsumers,
	cutover.WaitTargetConsumers: stepConsumers,
	cutover.WaitTargetCommits:   stepConsumers,
	cutover.WaitTargetRecords:   stepReplication,
	cutover.WaitLag:             stepReplication,
	cutover.WaitRefusal:         stepOffsets,
	cutover.WaitQuiet:           stepQuiet,
	cutover.WaitResume:          stepResume,
	cutover.WaitOffsetSync:      stepResume,
	cutover.WaitProgress:        stepResume,
}

type stepWriter struct {
	*layout.FieldWriter
	time time.Time
}

func (w stepWriter) line(status string, style term.Style, step int, format string, args ...any) {
	head := fmt.Sprintf("%s %-4s %-11s", w.time.Format("15:04:05Z"), status, stepNames[step])
	w.Headline(head, style, fmt.Sprintf(format, args...))
}

func (w stepWriter) ok(step int, format string, args ...any) {
	w.line("ok", term.StyleSuccess, step, format, args...)
}

func (c *Checklist) printStep(w stepWriter, e cutover.Event) {
	m := e.Wave.LastMove()
	switch e.Kind {
	case cutover.EventChecked, cutover.EventContinued:
		size := describeSize(len(m.Groups), len(m.Topics))
		if m.IsConsumersOnly {
			size = count(len(m.Groups), "group") + " without the producers"
		}
		if m.IsDrill() {
			w.Headline("Drill", term.StyleBold, fmt.Sprintf("%s: %s on %q; production stays on %q",
				e.Wave.Name, count(len(m.Groups), "group"), m.To.Alias, m.From.Alias))
		} else {
			w.Headline("Wave", term.StyleBold, fmt.Sprintf("%s: %s, from %q to %q", e.Wave.Name, size, m.From.Alias, m.To.Alias))
		}
		c.printCheck(w, e, m)
		if m.IsFailover() && !m.IsDrill() && !m.IsWritten() {
			c.printServices(w)
		}
		c.announceStreams(w, m)
	case cutover.EventWaiting:
		// What the operator must do comes last, where the eye is.
		isAction := func(wait cutover.Wait) int {
			status, _ := c.describeWait(wait, m)
			return map[string]int{"YOU": 1}[status]
		}
		slices.SortStableFunc(e.Waits, func(a, b cutover.Wait) int { return isAction(a) - isAction(b) })
		for _, wait := range e.Waits {
			status, text := c.describeWait(wait, m)
			w.line(status, map[string]term.Style{"YOU": term.StyleWarning}[status], stepOfWait[wait.Kind], "%s", text)
			w.Field(layout.Field{Command: wait.Command})
		}
	case cutover.EventQuiet:
		c.printQuiet(w, e, m)
		c.warnOfStreams(w, e.Streams, m.To.Alias)
		c.printPrecautions(w, e.Precautions, m)
	case cutover.EventWritten:
		c.printWritten(w, m)
		c.shown = map[cutover.WaitKind]shownWait{}
	case cutover.EventRewritten:
		w.ok(stepOffsets, "MirrorMaker 2 had just lowered the offsets of these groups, so they were written again "+
			"and read back: %s", c.names(e.Groups))
	case cutover.EventIncident:
		status, style := "note", term.StylePlain
		if e.Incident.IsTrouble() || e.Incident.Kind == history.LeftWithoutProgress {
			status, style = "warn", term.StyleError
		}
		w.line(status, style, stepResume, "%s", describeIncident(e.Incident, m, c.Options))
	case cutover.EventResumed:
		w.ok(stepResume, "%s", describeResumed(m, c.Options))
	}
}

func (c *Checklist) printWritten(w stepWriter, m *history.Move) {
	if m.IsProducersOnly() && !m.IsDrill() {
		w.line("YOU", term.StyleWarning, stepResume, "Start the producers now on %q.", m.To.Alias)
		return
	}
	w.ok(stepOffsets, "%d written to %q and read back", m.Offsets.Written, m.To.Alias)
	if m.EndsDrill() {
		return
	}
	c.printStreamsSteps(w, m)
	start := "Start your consumers now on %q, then the producers."
	if m.IsDrill() {
		start = "Start the test consumers now on %q. Leave production and MirrorMaker 2 running."
	} else if m.IsConsumersOnly {
		start = "Start your consumers now on %q. Leave the producers and MirrorMaker 2 running."
	}
	w.line("YOU", term.StyleWarning, stepResume, start, m.To.Alias)
	writeSubscriptions(w.FieldWriter, cutover.Subscriptions(m), c.Options)
}

func (c *Checklist) printCheck(w stepWriter, e cutover.Event, m *history.Move) {
	text := "no obstacle"
	if len(m.Accepted) > 0 {
		text = "you accepted " + acceptedIDs(m)
	} else if len(m.Unavoidable) > 0 {
		text = "nothing stops the failover"
	}
	switch {
	case e.Kind == cutover.EventContinued:
		text = "continuing the move that was checked at " + formatTime(m.Times.Checked)
	case !m.IsFailover() && !c.IsDryRun && !m.IsProducersOnly():
		text += ". The groups' source offsets are saved"
	}

	w.ok(stepCheck, "%s", text)
	for _, lost := range m.Unavoidable {
		w.line("LOSS", term.StyleWarning, stepCheck, "%s", describeUnavoidable(lost))
	}
	if e.Readiness != nil && c.IsDryRun && !m.IsProducersOnly() {
		sum := e.Readiness.Offsets
		w.line("plan", term.StylePlain, stepOffsets, "right now: %d to set, %d already correct; %s",
			sum.Written, sum.Partitions-sum.Written, describeCounts(sum))
	}

	if e.Readiness != nil {
		for _, note := range e.Readiness.Notes {
			w.line("note", term.StylePlain, stepCheck, "%s", note)
		}
	}
}

func acceptedIDs(m *history.Move) string {
	var ids []string
	for _, o := range m.Accepted {
		ids = append(ids, o.ID)
	}
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), ", ")
}

func (c *Checklist) printQuiet(w stepWriter, e cutover.Event, m *history.Move) {
	c.shown = nil
	if m.IsDrill() {
		w.ok(stepQuiet, "no consumer of these groups runs on %q", m.To.Alias)
	} else if m.IsFailover() {
		w.ok(stepQuiet, "no consumer of this wave runs on %q; %q is assumed lost, and was not contacted",
			m.To.Alias, m.From.Alias)
		w.line("warn", term.StyleWarning, stepQuiet, "%s", describeLastLag(m.LastLag, m.From.Alias))
	} else {
		absent := "new records, open transactions, members or commits"
		if m.IsConsumersOnly {
			absent = "group members or offset commits"
		} else if m.IsProducersOnly() {
			absent = "new records or open transactions"
		}
		w.ok(stepQuiet, "no %s for %s", absent, formatDuration(c.Quiet))
		if n := e.Offsets.Unreplicated; n == nil || *n > 0 { // the operator must know before confirming
			w.line("warn", term.StyleWarning, stepQuiet, "%s", describeUnreplicated(e.Offsets, m))
		}
	}
	if m.IsProducersOnly() {
		return
	}
	w.line("plan", term.StylePlain, stepOffsets, "%d to set, %d already correct; %s",
		e.Offsets.Written, e.Offsets.Partitions-e.Offsets.Written, describeCounts(e.Offsets))
}
