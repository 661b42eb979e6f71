package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Linter returns the errors in the settings of flows. It knows the limits that a value must keep.
type Linter func([]snapshot.Flow) []finding.Finding

// RenderFixes tries each fix on the model, and renders it as text and commands. f is the finding's flow, or nil if it
// has none. lint may be nil.
func RenderFixes(f *flow.Flow, lint Linter, fixes []Fix) []finding.Fix {
	var out []finding.Fix
	isForMovedProduction := func(fix Fix) bool { return fix.If.Kind == gate.ProductionMoved }
	for i, fix := range fixes {
		t := newTrial(cmp.Or(fix.Flow, f), fix.Mode)
		t.lint = lint
		rendered := t.render(fix)
		rendered.OnlyIf = t.conditions
		if i == 0 && slices.ContainsFunc(t.conditions, gate.Condition.IsAboutProduction) {
			askForProduction(&rendered, cmp.Or(t.main.model.flowInQuestion, t.main.Flow), slices.ContainsFunc(fixes, isForMovedProduction))
		}
		out = append(out, rendered)
	}
	return out
}

// RenderFixOfMove renders a fix that the recorded moves call for. They have settled which side is production.
func RenderFixOfMove(f *flow.Flow, fix Fix) finding.Fix {
	t := newTrial(cmp.Or(fix.Flow, f), fix.Mode)
	t.main.model.followsHistory = true
	return t.render(fix)
}

// RenderSteps renders steps that are only a part of a procedure. Whether the connectors are stopped depends on the rest,
// so only the commands check that. Any other objection is printed in place of the steps.
func RenderSteps(f *flow.Flow, steps ...Step) []finding.FixStep {
	return newTrial(f, "").renderPart(steps)
}

// RenderStepsOfMove is RenderSteps for steps that the recorded moves call for.
func RenderStepsOfMove(f *flow.Flow, steps ...Step) []finding.FixStep {
	t := newTrial(f, "")
	t.main.model.followsHistory = true
	return t.renderPart(steps)
}

func (t *trial) renderPart(steps []Step) []finding.FixStep {
	t.isPartial = true
	if objection := t.run(steps); objection != nil {
		return []finding.FixStep{{Text: objection.text}}
	}
	return joinSeries(t.instructions, t.series)
}

// trial applies the steps of one fix to the model, and collects what to print.
type trial struct {
	main      *flowModel // the flow that the steps act on, unless they name another
	lint      Linter
	isPartial bool
	// handedOver are topics that the fix moves to the opposite flow. The snapshot may not list them.
	handedOver []string

	instructions    []finding.FixStep
	series          []string // of each instruction
	warnings, notes []string
	conditions      gate.Conditions // of the whole fix
}

func newTrial(f *flow.Flow, mode mm2.DeploymentMode) *trial {
	main := newModel().of(f)
	if mode != "" && mode != mm2.ModeKafka {
		main.deployment = newDeployment(mode, main)
	}
	return &trial{main: main}
}

func (t *trial) render(fix Fix) finding.Fix {
	f := t.main.Flow
	mode := cmp.Or(fix.Mode, DeploymentMode(f))
	steps, caution := withConfirmation(f, fix.Steps)
	t.warnings, fix.Parts.Confirmation = appendSentence(t.warnings, caution), caution
	t.conditions = t.conditions.With(fix.If)
	if objection := cmp.Or(t.judgeText(fix.Effects), t.run(steps), t.checkConditions()); objection != nil {
		t.conditions = nil
		return finding.Fix{Mode: mode, Text: objection.text}
	}
	t.askFirst()
	if f != nil && (fix.RestartsSourceTasks || t.main.hasRestartedSourceTasks()) {
		t.warnings = appendSentence(t.warnings, RestartWarning(f))
	}
	if f != nil && (fix.RestartsSourceTasks && t.main.isDedicated() || t.main.hasRestartedCheckpointTasks()) {
		t.notes = appendSentence(t.notes, CheckpointRestartWarning(f))
	}
	if t.main.hasStarted {
		fix.WaitMs = max(fix.WaitMs, RestartToFirstCommitMs(f))
	} else if fix.WaitMs > 0 && f != nil && activity.MM2DownReason(f) != nil {
		t.notes = append(t.notes, "The result will be visible once MirrorMaker 2 is running again.")
	}
	return finding.Fix{
		Mode:        mode,
		Text:        t.describe(fix.Text),
		Steps:       joinSeries(t.instructions, t.series),
		WaitSeconds: int(fix.WaitMs / 1000),
		NewInput:    fix.NewInput,
		NextCommand: fix.NextCommand,
		Parts:       fix.Parts,
	}
}

// describe returns the text of the fix, between what the trial has found.
func (t *trial) describe(text string) string {
	return strings.Join(slices.Concat(prefaces(t.conditions), t.warnings, []string{text}, t.notes), " ")
}

// run takes the steps in order. It returns the reason why the fix must not be printed, if there is one.
func (t *trial) run(steps []Step) *objection {
	if t.main.Flow == nil || t.isPartial {
		for _, step := range t.withRestarts(steps) {
			a := t.main.actionOf(step)
			if a.objection != nil && !a.objection.lacksStop {
				return a.objection
			}
			t.take(step, a)
		}
		return nil
	}
	before := t.main.replicationNow()
	for _, step := range t.withRestarts(t.settingsBeforeRemoval(steps)) {
		a := t.main.actionOf(step)
		if a.objection != nil {
			return a.objection
		}
		t.take(step, a)
		// A user can stop after any step, and an undo leads back through the same states. So none of them may loop.
		if loop := t.checkForNewLoop(before); loop != nil {
			return loop
		}
	}
	t.warnOfRenamedTopics(before)
	t.warnOfStoppedTopics(before)
	return t.checkForNewLintError()
}

// StepObserver, if set, is told of each step that adds instructions to a fix. Only tests set it: a rendered fix no
// longer shows the types of its steps.
var StepObserver func(Step)

func (t *trial) take(step Step, a action) {
	if StepObserver != nil && len(a.instructions) > 0 {
		StepObserver(step)
	}
	for _, instruction := range a.instructions {
		instruction.Command = cmp.Or(shell.Inline(instruction.Program), instruction.Command)
		instruction.UndoCommand = cmp.Or(shell.Inline(instruction.UndoProgram), instruction.UndoCommand)
		if t.isPartial || a.isOptional {
			instruction.Text = instruction.OnlyIf.Qualify(instruction.Text)
		} else { // askFirst puts them before the whole fix
			t.conditions, instruction.OnlyIf = t.conditions.With(instruction.OnlyIf...), nil
		}
		t.instructions = append(t.instructions, instruction)
		t.series = append(t.series, a.series)
		for _, alias := range shell.AdministeredClusters(instruction.Command) {
			t.notes = appendSentence(t.notes, "Put an administrator's client properties in "+shell.AdminFile(alias)+".")
		}
	}
	t.warnings = appendSentence(t.warnings, a.warning)
	t.notes = appendSentence(t.notes, a.note)
	t.main.resolve(step).apply(t.main)
	if a.recordEdit != nil {
		a.recordEdit()
	}
}

func appendSentence(sentences []string, sentence string) []string {
	if sentence == "" || slices.Contains(sentences, sentence) {
		return sentences
	}
	return append(sentences, sentence)
}

// withRestarts inserts a loadSettingsStep after each series of changed settings, unless the next step stops or restarts
// MirrorMaker 2 anyway.
func (t *trial) withRestarts(steps []Step) (out []Step) {
	for i, step := range steps {
		out = append(out, step)
		if _, isChange := step.(ConfigStep); !isChange {
			continue
		}
		if i+1 == len(steps) {
			return append(out, loadSettingsStep{isLast: true})
		}
		switch steps[i+1].(type) {
		case ConfigStep, StopStep, StopTasksStep, RestartStep, loadSettingsStep:
		default:
			out = append(out, loadSettingsStep{})
		}
	}
	return out
}

// settingsBeforeRemoval moves changes of settings in front of the stop, if stopping a connector means deleting it. A
// deleted connector has no settings to change, and it comes back with those that it had.
func (t *trial) settingsBeforeRemoval(steps []Step) []Step {
	stop := slices.IndexFunc(steps, isStep[StopStep])
	start := slices.IndexFunc(steps, isStep[StartStep])
	if stop < 0 || start < stop || !t.main.deployment.stopsByDeleting() {
		return steps
	}
	var changes, others []Step
	for _, step := range steps[stop:start] {
		if changesSettings(step) {
			changes = append(changes, step)
		} else {
			others = append(others, step)
		}
	}
	return slices.Concat(steps[:stop], changes, others, steps[start:])
}

func changesSettings(step Step) bool {
	switch s := step.(type) {
	case independentSteps:
		return slices.ContainsFunc(s, changesSettings)
	case stepOnFlow:
		return changesSettings(s.step)
	}
	return isStep[ConfigStep](step)
}

func isStep[T Step](s Step) bool {
	_, ok := s.(T)
	return ok
}
