package repair

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Fix is one way to resolve a finding.
type Fix struct {
	Mode   mm2.DeploymentMode // deployment mode that the fix is written for; empty means the mode of the flow
	Flow   *flow.Flow         // nil means the finding's flow
	Text   string
	Steps  []Step
	WaitMs int64 // milliseconds until the fix takes effect

	// If is what the operator must confirm for the fix to be right. The gate adds the conditions that the effects need.
	If gate.Condition
	// Effects are the changes that Text asks for, and that no step makes.
	Effects []gate.Effect
	// Parts are the parts of Text that a screen lays out separately.
	Parts finding.FixTextParts
	// LogToSearch is the class of a connector, if Text asks the user to look for the cause in that connector's log.
	LogToSearch string
	// NewInput is a file that the fix creates, and that the next diagnosis needs.
	NewInput string
	// NextCommand is the diagnosis that sees the result, if that of this run cannot.
	NextCommand string
	// RestartsSourceTasks is set if Text or a manual step asks for that, or for a change that causes it.
	RestartsSourceTasks bool

	rewound []flow.GroupPartition // the rows of a RewindFix that needs no answer about a group's home
}

// AddRemark appends a sentence that holds for this fix alone, which therefore is not joined with other rewinds.
func (fix *Fix) AddRemark(sentence string) {
	fix.Text, fix.rewound = fix.Text+" "+sentence, nil
}

// Step is one action of a fix.
type Step interface {
	// plan says what the step would do after the earlier steps of its fix, whose effects m holds. It must not change m.
	plan(m *flowModel) action
	// apply records the step's effect in m, which is still as plan saw it. It is empty if the model does not hold what
	// the step changes; later steps and the search for loops then do not see the change.
	apply(m *flowModel)
}

// action is what a step amounts to at its place in a fix.
type action struct {
	objection *objection // a precondition does not hold, so the whole fix is withheld
	warning   string     // a consequence that the user must read before the fix's own text
	note      string     // a sentence to add after the fix's text

	// series is the same for steps that differ only in their subject; see joinSeries.
	series string

	// isOptional is set if the fix is of use without the step, so that the step's conditions are not those of the fix.
	isOptional bool
	// recordEdit, if set, notes in the model which file or resource fields the deployment has edited for the step.
	recordEdit func()

	// instructions is empty if the step would change nothing. Each command checks its own precondition, waits until it
	// has taken effect, and comes with its undo.
	instructions []finding.FixStep
}

// objection is the reason why a fix is withheld. Its text is printed in place of the fix.
type objection struct {
	text      string
	lacksStop bool // it would not hold if an earlier step had stopped a connector
}

func objectf(format string, args ...any) *objection {
	return &objection{text: fmt.Sprintf(format, args...)}
}

// withUndoCommand returns the instruction with an undo that needs no description.
func withUndoCommand(instruction finding.FixStep, undo shell.Statement) finding.FixStep {
	instruction.Undo, instruction.UndoProgram = shell.Inline(undo), undo
	return instruction
}

// ManualStep is a step that the model cannot follow: a person carries it out, or its command only reads, or it calls a
// tool for which there is no typed step. It is the same in every deployment mode. If it deletes, starts, stops or rewinds
// something, it declares that in Effects.
type ManualStep finding.FixStep

func (s ManualStep) plan(*flowModel) action {
	return action{instructions: []finding.FixStep{finding.FixStep(s)}}
}

func (ManualStep) apply(*flowModel) {}

// stepOnFlow is a step that acts on another flow than the rest of its fix.
type stepOnFlow struct {
	flow *flow.Flow
	step Step
}

func (s stepOnFlow) plan(m *flowModel) action {
	other := m.model.of(s.flow)
	return other.actionOf(s.step)
}

func (s stepOnFlow) apply(m *flowModel) {
	other := m.model.of(s.flow)
	other.resolve(s.step).apply(other)
}

// guardedStep is a step whose commands refuse to run unless a condition holds. People skip steps and overlook errors,
// so a step that is only safe after another one checks that for itself.
type guardedStep struct {
	step     Step
	requires []condition
}

func (s guardedStep) plan(m *flowModel) action {
	a := m.actionOf(s.step)
	for i := range a.instructions {
		a.instructions[i].Program = guard(s.requires, a.instructions[i].Program)
	}
	return a
}

func (s guardedStep) apply(m *flowModel) { m.resolve(s.step).apply(m) }

// titledStep is a step whose purpose says more than the name of the setting that it changes.
type titledStep struct {
	title string
	step  Step
}

func (s titledStep) plan(m *flowModel) action {
	a := m.actionOf(s.step)
	if len(a.instructions) == 1 {
		a.instructions[0].Text = s.title
		return a
	}
	for i := range a.instructions {
		a.instructions[i].Text = s.title + ": " + a.instructions[i].Text
	}
	return a
}

func (s titledStep) apply(m *flowModel) { m.resolve(s.step).apply(m) }

// stepWithRiskyUndo is a step whose undo is safe only under a condition that no command can test. It gets no undo
// command, and caveat is added to the description of its undo.
type stepWithRiskyUndo struct {
	step    Step
	caveat  string
	warning string // what happens if something else reverses the step
}

func (s stepWithRiskyUndo) plan(m *flowModel) action {
	a := m.actionOf(s.step)
	for i := range a.instructions {
		a.instructions[i].Undo += s.caveat
		a.instructions[i].Warning = s.warning
		a.instructions[i].UndoProgram = nil
	}
	return a
}

func (s stepWithRiskyUndo) apply(m *flowModel) { m.resolve(s.step).apply(m) }

// SearchLogFix is an MM2Fix whose text asks the user to look for the cause in a connector's log. If that log is part of
// the diagnosis, the text is replaced by the result of the search.
func SearchLogFix(connector, text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Text: text, WaitMs: wait, Steps: steps, LogToSearch: connector}}
}

// MM2Fix returns a single fix that acts on MirrorMaker 2. wait is the time in ms until it takes effect.
func MM2Fix(text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Text: text, WaitMs: wait, Steps: steps}}
}

// StepsFix is MM2Fix for a text that says no more than the steps do, so that a screen shows only those.
func StepsFix(text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Text: text, WaitMs: wait, Steps: steps, Parts: finding.FixTextParts{Paraphrase: text}}}
}

// KafkaFix returns a single fix that acts on brokers, topics or groups. wait is the time in ms until it takes effect.
func KafkaFix(text string, wait int64, steps ...Step) []Fix {
	return []Fix{{Mode: mm2.ModeKafka, Text: text, WaitMs: wait, Steps: steps}}
}

// NextCommitWaitMs returns the milliseconds that a running checkpoint connector may need to write and commit a new
// checkpoint.
// An interval that in effect turns its job off counts with its default, to which a fix sets it (MM2D-610).
func NextCommitWaitMs(f *flow.Flow) int64 {
	waitFor := func(key string, deadlineMs int64) int64 {
		if lag.IsInEffectOff(f.SecondsSetting(flow.CheckpointConnectorClass, key, 0)) {
			return 2*1000*flow.DefaultCheckpointIntervalSeconds + flow.DeadlineMarginMs
		}
		return deadlineMs
	}
	return waitFor(mm2.KeyEmitCheckpointsInterval, f.CheckpointDeadlineMs()) + waitFor(mm2.KeySyncGroupOffsetsInterval, f.GroupSyncDeadlineMs())
}

// RestartToFirstCommitMs returns the milliseconds from a connector's start until its first checkpoints are committed.
func RestartToFirstCommitMs(f *flow.Flow) int64 { return f.TaskStartupMs() + NextCommitWaitMs(f) }
