package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// maxTrialSize limits the total size of the excerpts that one run resolves, so that a file with thousands of mistakes
// that each concern all flows is still checked quickly. A fix beyond it says that it was not tried.
const maxTrialSize = 500_000

// trial applies remedies to the model of the files, and compares the findings and the effective settings before and after.
type trial struct {
	excerpts excerptIndex
	spent    int
}

// trialResult is what a remedy changes from release 4.0 on, and before.
type trialResult struct {
	from4, before4 []settingID
	isHarmless     bool
	isIncomplete   bool
}

// fixOf tries a remedy, and returns it as a fix. Its text begins with a warning if it moves the state of a flow.
func (t *trial) fixOf(r remedy) finding.Fix {
	fix := finding.Fix{Mode: r.mode, Text: r.text, Parts: finding.FixTextParts{Caution: r.caution}}
	if r.note != "" {
		fix.AddCaution(r.note)
	}
	for _, condition := range r.conditions {
		if condition != r.statedCondition {
			fix.AddCaution(condition.Preface())
		}
	}
	if len(r.changes) == 0 {
		return fix
	}
	fix.Parts.Paraphrase, fix.Parts.Alternative = r.paraphraseInText(), r.alternative
	for _, c := range r.changes {
		fix.Steps = appendStep(fix.Steps, c.step())
	}
	fix.Steps[0].Effects, fix.Steps[0].OnlyIf = r.effects, r.conditions
	result := t.try(r)
	stateFrom4, otherFrom4 := splitAspects(result.from4)
	stateBefore4, otherBefore4 := splitAspects(result.before4)
	fix.AddCaution(warnOfChanges(stateFrom4, stateBefore4))
	if result.isIncomplete || r.isUntried {
		fix.AddCaution("There are too many findings to check what this fix does to a running flow.")
	}
	fix.Trial = finding.FixTrial{
		IsHarmless:  result.isHarmless && !r.needsReview,
		IsDefinite:  r.isDefinite(),
		SideEffects: warnOfChanges(otherFrom4, otherBefore4),
	}
	if r.isGuess {
		fix.AddCaution(fix.Trial.SideEffects)
	}
	return fix
}

// appendStep joins settings for the same place into one step.
func appendStep(steps []finding.FixStep, step finding.FixStep) []finding.FixStep {
	if last := len(steps) - 1; last >= 0 && steps[last].Text == step.Text {
		steps[last].Properties = append(steps[last].Properties, step.Properties...)
		return steps
	}
	return append(steps, step)
}

func (t *trial) try(r remedy) trialResult {
	result := trialResult{isHarmless: true}
	var changes []change
	for _, c := range r.changes {
		if c.kind == removeRepeat {
			continue
		}
		result.isHarmless = result.isHarmless && (r.isInEffect || !r.isRisky(c))
		if c.isFieldOfResource(r.mode) || c.decidesBehavior() {
			changes = append(changes, c)
		}
	}
	if len(changes) == 0 {
		return result
	}
	x := t.excerpts.find(r)
	if x == nil {
		return trialResult{}
	}
	if t.spent += x.size; t.spent > maxTrialSize {
		return trialResult{isIncomplete: true}
	}
	for i, release := range releasesToTry(x.version) {
		before, after := x.originalBehavior(release), x.behaviorAfter(changes, release)
		isUnaccounted := func(c change) bool { return !r.isInEffect && c.decidesBehavior() && !after.compared[c.at.withKey("")] }
		result.isHarmless = result.isHarmless && before.changesHarmlesslyTo(after) && !slices.ContainsFunc(changes, isUnaccounted)
		if result.before4 = before.changesTo(after); i == 0 {
			result.from4 = result.before4
		}
	}
	return result
}

// releasesToTry returns the newest release first. An unknown release may or may not read old names such as
// topics.blacklist, which 4.0 removed (KAFKA-17529).
func releasesToTry(v mm2.Version) []mm2.Version {
	if v.IsZero() {
		return []mm2.Version{v, mm2.V(3, 9, 1)}
	}
	return []mm2.Version{v}
}

// decidesBehavior is false if neither the old nor the new key is one that a behavior depends on.
func (c change) decidesBehavior() bool {
	return decidesBehavior(c.key) || c.kind != addKey && decidesBehavior(c.at.key)
}

func decidesBehavior(written string) bool {
	_, _, isOfAspect := aspectOfWritten(written)
	return isOfAspect || written == "clusters" || isWrittenAs(written, "emit.heartbeats.enabled")
}

// splitAspects separates the aspects in which a flow's state moves from the others that change.
func splitAspects(changed []settingID) (state, other []aspect) {
	for _, id := range changed {
		if id.locatesState() {
			state = append(state, id.aspect)
		} else {
			other = append(other, id.aspect)
		}
	}
	return state, slices.DeleteFunc(other, func(a aspect) bool { return slices.Contains(state, a) })
}
