package render

import (
	"fmt"
	"strings"
	"time"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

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

// mark is the word before a line of the checklist.
type mark string

const (
	markOK   mark = "ok"
	markNote mark = "note"
	markPlan mark = "plan"
	markWait mark = "wait"
	markWarn mark = "warn"
	markLoss mark = "LOSS"
	markYou  mark = "YOU" // the operator must act
)

const markWidth = len("wait ")

var markStyles = map[mark]term.Style{
	markOK:   term.StyleSuccess,
	markWarn: term.StyleWarning,
	markLoss: term.StyleError,
	markYou:  term.StyleWarning,
}

// stepWriter writes the lines of one event. In a log, each has its time and the name of its step.
type stepWriter struct {
	*layout.FieldWriter
	time  time.Time
	isLog bool
}

func (w stepWriter) line(m mark, step int, format string, args ...any) {
	head := term.PadRight(string(m), markWidth)
	if w.isLog {
		head = fmt.Sprintf("%s %s%-13s", w.time.Format("15:04:05Z"), head, stepNames[step])
	}
	w.Paragraph(head, markStyles[m], fmt.Sprintf(format, args...))
}

func (w stepWriter) ok(step int, format string, args ...any) { w.line(markOK, step, format, args...) }

// below continues the last line with a paragraph of its own, such as an item of a list.
func (w stepWriter) below(head, text string) {
	indent := markWidth
	if w.isLog {
		indent = len("15:04:05Z ")
	}
	w.Paragraph(strings.Repeat(" ", indent)+head, term.StyleFaint, text)
}
