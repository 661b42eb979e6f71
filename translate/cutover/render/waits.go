package render

import (
	"slices"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

type shownWait struct {
	names    []string
	at       time.Time
	isRepeat bool
}

// A log repeats a wait after a second if it names a new group or topic, after repeatChanged if it names fewer, and
// after repeatSame in any case.
const (
	repeatChanged = 5 * time.Second
	repeatSame    = time.Minute
)

// usualWait is how long a terminal leaves a wait to the progress line, before it prints what may end it.
const usualWait = 30 * time.Second

// waitsToPrint returns those of the event's waits that are new, or due to be repeated.
func (c *Checklist) waitsToPrint(e cutover.Event) (waits []cutover.Wait) {
	if len(e.Waits) == 0 {
		return nil
	}
	before := c.shown
	c.shown = map[cutover.WaitKind]shownWait{}
	for _, w := range e.Waits {
		last, wasShown := before[w.Kind]
		if !wasShown || c.isRepeatDue(w, last, e.Time.Sub(last.at)) {
			waits = append(waits, w)
			last = shownWait{names: w.Names, at: e.Time, isRepeat: wasShown}
		}
		c.shown[w.Kind] = last
	}
	return waits
}

func (c *Checklist) isRepeatDue(w cutover.Wait, last shownWait, age time.Duration) bool {
	isNew := func(name string) bool { _, found := slices.BinarySearch(last.names, name); return !found }
	switch {
	case !c.isLog():
		return age >= usualWait && (!last.isRepeat || !slices.Equal(w.Names, last.names))
	case slices.ContainsFunc(w.Names, isNew):
		return age >= time.Second
	case len(w.Names) != len(last.names):
		return age >= repeatChanged
	}
	return age >= repeatSame
}

// printWaits puts last what the operator must do, since the eye is there.
func (c *Checklist) printWaits(w stepWriter, waits []cutover.Wait, m *history.Move) {
	for _, printsActions := range []bool{false, true} {
		for _, wait := range waits {
			isInFull := c.isLog() || c.shown[wait.Kind].isRepeat
			status, text := c.describeWait(wait, m, isInFull)
			isForProgressLine := status == markWait && !isInFull && !c.IsDryRun && !isSetback(wait.Kind)
			if (status == markYou) == printsActions && !isForProgressLine {
				w.line(status, stepOfWait[wait.Kind], "%s", text)
				w.Field(layout.Field{Command: wait.Command})
			}
		}
	}
}

// isSetback reports whether a wait follows from something that went wrong, which the operator should see at once.
func isSetback(kind cutover.WaitKind) bool {
	return kind == cutover.WaitCluster || kind == cutover.WaitRefusal
}

var awaitedEvents = map[cutover.WaitKind]string{
	cutover.WaitProducers:       "producers to stop",
	cutover.WaitTransactions:    "transactions to end",
	cutover.WaitConsumers:       "consumers to stop",
	cutover.WaitCommits:         "commits to stop",
	cutover.WaitTargetConsumers: "consumers to stop",
	cutover.WaitTargetCommits:   "commits to stop",
	cutover.WaitTargetRecords:   "the last records",
	cutover.WaitLag:             "replication",
	cutover.WaitRefusal:         "offsets to settle",
	cutover.WaitCluster:         "a cluster to answer",
	cutover.WaitResume:          "consumers to start",
	cutover.WaitProgress:        "the first commits",
	cutover.WaitOffsetSync:      "the next group offset sync",
}

// summarizeWaits returns the progress line, which has room for the first wait.
func (c *Checklist) summarizeWaits(waits []cutover.Wait) string {
	switch {
	case len(waits) == 0:
		return "checking what still runs"
	case waits[0].Kind == cutover.WaitQuiet:
		return "waiting " + formatDuration(c.Quiet) + " to confirm that nothing runs"
	}
	text := "waiting for " + awaitedEvents[waits[0].Kind]
	if names := waits[0].Names; len(names) > 0 {
		text += ": " + flow.JoinTruncated(names, 2)
	}
	return text
}
