package render

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	planrender "github.com/mm2doctor/mm2doctor/translate/render"
)

// Checklist prints the events of a run as they happen. On a terminal, what it waits for stands in the progress line.
// Elsewhere, and with Verbose, it is a log that has each step with its time.
type Checklist struct {
	Options
	Out      io.Writer
	IsJSON   bool // one object on each line
	Quiet    time.Duration
	IsDryRun bool
	// Progress receives a one-line summary of what the cutover is waiting for, to show in a progress line that each
	// call overwrites.
	Progress func(string)

	// SplitFailover returns the command lines of this failover without some groups, and for those alone. It may be nil.
	SplitFailover func(w *history.Wave, ready *cutover.Readiness, groups []string) (without, alone string)

	// Services are those that were seen to read HistoryDir when the run began.
	Services   []history.Service
	HistoryDir string

	shown             map[cutover.WaitKind]shownWait
	shownPrecautions  *cutover.Precautions
	shownIncidents    []string
	rehearsesFailover bool
	hasShownPlan      bool
	remaining         []cutover.Task // the tasks of a planned move, which its summary mentions
}

func (c *Checklist) isLog() bool { return !c.Screen.TTY || c.Verbose || c.IsJSON }

// Print prints one event. It ignores write errors, because a closed pipe must not stop a cutover halfway.
func (c *Checklist) Print(e cutover.Event) {
	if e.Kind == cutover.EventWaiting {
		progress := c.summarizeWaits(e.Waits)
		c.Progress(progress)
		// Output erases the progress line. Through a pipe, it would reach the terminal only after the new one.
		if c.Screen.TTY {
			defer c.Progress(progress)
		}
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
		_ = writeReadiness(c.Out, e.Readiness, c.Options, c.obstaclePreface(e.Readiness), c.offerToMoveOthers(e)...)
	case cutover.EventRecording:
		printEarlierFailover(out, e.Readiness, c.Options)
	case cutover.EventRemaining:
		if isUrgent := e.Wave.LastMove().IsFailover(); !isUrgent && !c.Verbose {
			c.remaining = e.Tasks
			return
		}
		for i := range e.Tasks {
			if !c.repeatsPrecaution(&e.Tasks[i]) {
				writeTask(out, taskLabel(e.Tasks[i].Kind), &e.Tasks[i], c.Options)
			}
		}
	case cutover.EventRefused:
		_ = planrender.WriteOutcomeText(c.Out, e.Outcome, planrender.Options{Screen: c.Screen})
	default:
		c.printStep(stepWriter{out, e.Time, c.isLog()}, e)
	}
	_ = out.Flush(c.Out)
}

// printEarlierFailover shows what would be recorded, and on which assumptions.
func printEarlierFailover(out *layout.FieldWriter, ready *cutover.Readiness, o Options) {
	out.Headline("PLAN", term.StylePlain, fmt.Sprintf("record a failover from %q to %q", ready.From.Alias, ready.To.Alias))
	out.Field(layout.Field{Label: "groups", Text: o.names(ready.Groups)})
	out.Field(layout.Field{Label: "topics", Text: o.names(ready.Topics)})
	for _, note := range ready.Notes {
		out.Field(layout.Field{Label: "note", Text: note})
	}
}

// obstaclePreface is needed because the steps of a fix may stop a connector or an application.
func (c *Checklist) obstaclePreface(ready *cutover.Readiness) string {
	stopsRealRun := func(o cutover.Obstacle) bool { return !o.IsOfRehearsalOnly() }
	if !c.IsDryRun || !slices.ContainsFunc(ready.Obstacles, stopsRealRun) {
		return ""
	}
	return "Do not stop or start anything just for this dry run. The real run would ask for the fixes below."
}

// offerToMoveOthers returns the way to end the outage of the groups that no obstacle concerns, if there are any.
func (c *Checklist) offerToMoveOthers(e cutover.Event) []layout.Field {
	blocked := e.Readiness.BlockedGroups()
	if len(blocked) == 0 || c.SplitFailover == nil {
		return nil
	}
	if w := e.Wave; len(w.Moves) > 0 && w.LastMove().IsPending() && w.LastMove().HasBegunToWrite() {
		return nil
	}
	forOthers, forBlocked := c.SplitFailover(e.Wave, e.Readiness, blocked)
	others := count(len(e.Readiness.Groups)-len(blocked), "other group")
	return []layout.Field{
		{Label: "or", Text: "Move the " + others + " now:", Command: forOthers},
		{Label: "then", Text: "After the fixes, move " + c.names(blocked) + ":", Command: forBlocked},
	}
}

// PrintDryRunVerdict ends a dry run that has met no obstacle.
func (c *Checklist) PrintDryRunVerdict() {
	fmt.Fprintln(c.Out)
	out := layout.NewFieldWriter(c.Screen)
	next := "To go ahead, run it again without --dry-run."
	if c.rehearsesFailover {
		next = "Omit --dry-run only if the source is lost."
	}
	out.Headline("PLAN", term.StyleSuccess, "nothing was written. "+next)
	_ = out.Flush(c.Out) // see Print
}

func (c *Checklist) printStep(w stepWriter, e cutover.Event) {
	m := e.Wave.LastMove()
	switch e.Kind {
	case cutover.EventChecked, cutover.EventContinued:
		printHeading(w, e.Wave)
		c.printCheck(w, e, m)
		c.announceStreams(w, m)
		if e.Readiness != nil && c.IsDryRun {
			c.printRehearsal(w, e.Readiness, m)
		}
	case cutover.EventWaiting:
		c.printWaits(w, e.Waits, m)
	case cutover.EventQuiet:
		c.printQuiet(w, e, m)
		c.warnOfStreams(w, e.Streams, m.To.Alias)
		c.printPrecautions(w, e.Precautions, m)
	case cutover.EventWritten:
		c.printWritten(w, e, m)
		c.shown = map[cutover.WaitKind]shownWait{}
	case cutover.EventRewritten:
		w.ok(stepOffsets, "MirrorMaker 2 had just lowered the offsets of these groups, so they were written again "+
			"and read back: %s", c.names(e.Groups))
	case cutover.EventIncident:
		status, text := markNote, describeIncident(e.Incident, m, c.Options)
		if e.Incident.IsTrouble() || e.Incident.Kind == history.LeftWithoutProgress {
			status = markWarn
		}
		w.line(status, stepResume, "%s", text)
		c.shownIncidents = append(c.shownIncidents, text)
	case cutover.EventResumed:
		w.ok(stepResume, "%s", describeResumed(m, c.Options))
	}
}

func printHeading(w stepWriter, wave *history.Wave) {
	m := wave.LastMove()
	groups, size := count(len(m.Groups), "group"), describeSize(len(m.Groups), len(m.Topics))
	if m.IsConsumersOnly {
		size = groups + " without the producers"
	}
	from, to := m.From.Alias, m.To.Alias
	headings := map[history.MoveKind]string{
		history.Planned:    fmt.Sprintf("%s, from %q to %q", size, from, to),
		history.Failover:   fmt.Sprintf("%s, from %q (not contacted) to %q", size, from, to),
		history.DrillStart: fmt.Sprintf("a drill of %s on %q; production stays on %q", groups, to, from),
		history.DrillEnd:   fmt.Sprintf("ending the drill of %s on %q", groups, to),
	}
	w.Paragraph("Wave ", term.StyleBold, wave.Name+": "+headings[m.Kind()])
}

func (c *Checklist) printWritten(w stepWriter, e cutover.Event, m *history.Move) {
	if m.IsProducersOnly() && !m.IsDrill() {
		w.line(markYou, stepResume, "Start the producers now on %q.", m.To.Alias)
		return
	}
	switch {
	case e.IsOfEarlierRun:
		w.ok(stepOffsets, "an earlier run set the offsets on %q at %s; this one changes none", m.To.Alias, formatTime(m.Times.Written))
	case m.Offsets.Written == 0:
		w.ok(stepOffsets, "the offsets on %q were read back, and are as planned", m.To.Alias)
	default:
		w.ok(stepOffsets, "%s written to %q and read back", count(m.Offsets.Written, "offset"), m.To.Alias)
	}
	if m.EndsDrill() {
		return
	}
	if c.shownPrecautions == nil { // the prompt was part of an earlier run
		c.printPrecautions(w, e.Reminder, m)
	}
	c.printStreamsSteps(w, m)
	start := "Start your consumers now on %q, then the producers."
	if m.IsDrill() {
		start = "Start the test consumers now on %q. Leave production and MirrorMaker 2 running."
	} else if m.IsConsumersOnly {
		start = "Start your consumers now on %q. Leave the producers and MirrorMaker 2 running."
	}
	if missing := m.MissingTopics(); len(missing) > 0 && m.IsFailover() {
		w.line(markYou, stepResume, "Create %s on %q, with the partition counts that they had. No group has an offset there, so "+
			"consumers need auto.offset.reset=earliest.", flow.JoinTruncated(missing, 8), m.To.Alias)
	}
	w.line(markYou, stepResume, start, m.To.Alias)
	c.printSubscriptions(w, cutover.Subscriptions(m, e.Staying...), m)
	if len(e.Staying) > 0 {
		w.line(markYou, stepResume, "Start consumers on %q again, for the other clusters' records.", m.From.Alias)
		c.printSubscriptions(w, e.Staying, m)
	}
}

func (c *Checklist) printCheck(w stepWriter, e cutover.Event, m *history.Move) {
	text := "no obstacle"
	if len(m.Accepted) > 0 {
		text = "you accepted " + acceptedIDs(m)
	} else if len(m.Unavoidable) > 0 && m.IsDrill() {
		text = "the drill can go on; a real failover would have this loss"
	} else if len(m.Unavoidable) > 0 {
		text = "nothing stops the failover"
	}
	switch {
	case e.Kind == cutover.EventContinued:
		text = "continuing the move that was checked at " + formatTime(m.Times.Checked)
	case !m.WasMadeWithoutSource() && !c.IsDryRun && !m.IsProducersOnly():
		text += ". The groups' source offsets are saved"
	}

	w.ok(stepCheck, "%s", text)
	for _, lost := range m.Unavoidable {
		w.line(markLoss, stepCheck, "%s", describeUnavoidable(lost))
	}
	if e.Readiness != nil {
		for _, note := range c.notes(e.Readiness, cutover.NoteStateAge) {
			w.line(markNote, stepCheck, "%s", note)
		}
	}
}

// printRehearsal shows in a dry run what the real run would show around its prompt.
func (c *Checklist) printRehearsal(w stepWriter, ready *cutover.Readiness, m *history.Move) {
	if m.IsFailover() && !m.IsWritten() {
		c.rehearsesFailover = true
		w.line(markNote, stepCheck, "In a real failover, stop %s.", c.servicesToStop())
	}
	if len(ready.Subscriptions) > 0 && !m.EndsDrill() {
		w.line(markNote, stepCheck, "Topics have other names on %q.", m.To.Alias)
		c.printSubscriptions(w, ready.Subscriptions, m)
	}
	if !m.IsProducersOnly() {
		c.printPlan(w, ready.Offsets, ready.LastLag, m)
	}
}

func acceptedIDs(m *history.Move) string {
	ids := lists.Map(m.Accepted, func(o history.Obstacle) string { return o.ID })
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), ", ")
}

func (c *Checklist) printQuiet(w stepWriter, e cutover.Event, m *history.Move) {
	c.shown = nil
	if m.WasMadeWithoutSource() {
		w.ok(stepQuiet, "no consumer of these groups runs on %q", m.To.Alias)
	} else {
		absent := "new records, open transactions, members or commits"
		if m.IsConsumersOnly {
			absent = "group members or offset commits"
		} else if m.IsProducersOnly() {
			absent = "new records or open transactions"
		}
		w.ok(stepQuiet, "no %s for %s", absent, formatDuration(c.Quiet))
		if mayLeaveRecords(e.Offsets) { // the operator must know before confirming
			w.line(markWarn, stepQuiet, "%s", describeUnreplicated(e.Offsets, m))
		}
	}
	if !m.IsProducersOnly() {
		c.printPlan(w, e.Offsets, m.LastLag, m)
	}
	c.hasShownPlan = true
}
