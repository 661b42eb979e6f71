package repair

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// actionOf returns what a step amounts to once the gate has judged it. The step's first instruction carries its effects.
func (m *flowModel) actionOf(step Step) action {
	resolved := m.resolve(step)
	a := resolved.plan(m)
	if changing, changes := resolved.(changingStep); changes && len(a.instructions) > 0 {
		a.instructions[0].Effects = nil // a manual step comes with them
		for _, effect := range changing.effects(m) {
			m.declare(&a, effect)
		}
	}
	if _, isCut := m.withoutMissingConnectors(step); isCut && !m.hasNeverHad(flow.CheckpointConnectorClass) {
		a.note = strings.TrimSpace(a.note + " If another worker runs a checkpoint connector of " + m.Name() + ", do the same there.")
	}
	return a
}

// declare judges an effect by the facts of the flow that it acts on, which need not be the flow of the step.
func (m *flowModel) declare(a *action, effect gate.Effect) {
	affected := m.flowOf(effect)
	if decision := a.declare(effect, affected.factsAbout(effect)); !decision.OnlyIf.IsAboutProduction() {
		return
	}
	m.model.flowInQuestion = affected.Flow
	if affected != m && effect.Action == gate.Restart {
		a.note = strings.TrimSpace(a.note + " " + sharedProcessNote(affected.Flow))
	}
}

// declare adds an effect to an action that has instructions, together with the gate's decision.
func (a *action) declare(effect gate.Effect, facts gate.Facts) gate.Decision {
	first, decision := &a.instructions[0], gate.Judge(effect, facts)
	first.Effects, first.OnlyIf = append(first.Effects, effect), first.OnlyIf.With(decision.OnlyIf)
	if decision.Refusal != gate.NotRefused {
		a.objection = &objection{text: decision.Refusal.Explain(effect, facts)}
	}
	return decision
}

// withoutMissingConnectors narrows a step to the connectors that exist. If none does, it leaves the step for the gate to refuse.
func (m *flowModel) withoutMissingConnectors(step Step) (narrowed Step, isCut bool) {
	existing := func(classes []string) []string {
		if kept := slices.DeleteFunc(slices.Clone(classes), m.lacks); len(kept) > 0 && len(kept) < len(classes) {
			isCut = true
			return kept
		}
		return classes
	}
	switch s := step.(type) {
	case RestartStep:
		step = RestartStep(existing(s))
	case StopStep:
		step = StopStep(existing(s))
	case StopTasksStep:
		step = StopTasksStep(existing(s))
	case StartStep:
		step = StartStep(existing(s))
	case ConfigStep:
		s.Connectors = existing(s.Connectors)
		step = s
	}
	return step, isCut
}

// judgeText passes the effects that a fix asks for in its text through the gate.
func (t *trial) judgeText(effects []gate.Effect) *objection {
	a := action{instructions: make([]finding.FixStep, 1)}
	for _, effect := range t.main.withOtherFlows(effects) {
		t.main.declare(&a, effect)
	}
	t.notes = appendSentence(t.notes, a.note)
	t.conditions = t.conditions.With(a.instructions[0].OnlyIf...)
	return a.objection
}

// checkConditions objects to a fix for production on the target that is safe only with production on the source.
func (t *trial) checkConditions() *objection {
	f := t.main.Flow
	if f == nil || !slices.Contains(t.conditions, gate.ProductionMovedTo(f.Target)) || !slices.Contains(t.conditions, gate.ProductionStillOn(f.Source)) {
		return nil
	}
	return &objection{text: ifProductionMoved(f)}
}

func ifProductionMoved(f *flow.Flow) string {
	return fmt.Sprintf("If %s, do not start %s, and leave the consumers on %s as they are.", gate.ProductionMovedTo(f.Target), f.Name(), f.Target)
}

// askFirst puts the conditions of all steps before the first, because a fix that is given up halfway may do harm too.
func (t *trial) askFirst() {
	if len(t.instructions) > 0 {
		t.instructions[0].OnlyIf = t.instructions[0].OnlyIf.With(t.conditions...)
	}
}

// prefaces returns what stands before the text of a fix. The side of production comes first, since all the rest depends on it.
func prefaces(conditions gate.Conditions) (sentences []string) {
	for _, c := range conditions {
		if c.IsAboutProduction() {
			sentences = slices.Insert(sentences, 0, c.Preface())
		} else {
			sentences = append(sentences, c.Preface())
		}
	}
	return sentences
}

// askForProduction makes the leading fix begin with the question that it answers. Unless another fix is for production on the
// target, it adds that answer as the alternative.
func askForProduction(fix *finding.Fix, f *flow.Flow, hasOtherAnswer bool) {
	fix.Text = "Which side is production? " + fix.Text
	if !hasOtherAnswer {
		alternative := strings.TrimSpace(ifProductionMoved(f) + " " + fix.Parts.Alternative)
		fix.Text, fix.Parts.Alternative = fix.TextWithout(fix.Parts.Alternative)+" "+alternative, alternative
	}
}

// ReviewFileFix passes a fix of check through the gate again, with what the clusters show. effects are those of its steps.
func ReviewFileFix(f *flow.Flow, fix finding.Fix, effects []gate.Effect) finding.Fix {
	t := newTrial(f, "")
	if objection := t.judgeText(effects); objection != nil {
		return finding.Fix{Mode: cmp.Or(fix.Mode, DeploymentMode(f)), Text: objection.text}
	}
	fix.Steps = slices.Clone(fix.Steps)
	fix.Steps[0].Effects, fix.Steps[0].OnlyIf = effects, t.conditions
	for _, preface := range slices.Backward(prefaces(t.conditions)) {
		// A snapshot stores the conditions that check has stated only as a part of the text.
		if !strings.Contains(fix.Text, preface) {
			fix.AddCaution(preface)
		}
	}
	return fix
}
