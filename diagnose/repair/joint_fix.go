package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// The fixes of several findings become one if they change the same file or connector, or rewind groups of the same flow.
// One after the other, each would restart MirrorMaker 2, and the second value of a list would undo the first.

// RenderJointFix takes the leading fixes of a report's findings, each with its Flow. It returns the one fix that does the work of
// all[own] and of those that belong with it. It reports false if there are none, or if the gate refuses them together.
func RenderJointFix(all []Fix, own int, lint Linter) (finding.Fix, bool) {
	parts := sharingPlace(all, own)
	if len(parts) < 2 {
		return finding.Fix{}, false
	}
	join := joinEdits
	if parts[0].isRewind() {
		join = joinRewinds
	}
	joint, isJoined := join(parts)
	if !isJoined {
		return finding.Fix{}, false
	}
	rendered := RenderFixes(parts[0].Flow, lint, []Fix{joint})[0]
	return rendered, len(rendered.Steps) > 0 && len(rendered.OnlyIf) == 0
}

// place is what a fix changes with one edit or one command.
type place struct {
	file, flow, connector string
	isOfOffsets           bool
}

// sharingPlace returns all[own] and the fixes that share a place with it, directly or through another, in their order.
func sharingPlace(all []Fix, own int) (parts []Fix) {
	places := all[own].places()
	for known := 0; known < len(places); {
		known, parts = len(places), nil
		for _, fix := range all {
			if its := fix.places(); slices.ContainsFunc(its, func(p place) bool { return slices.Contains(places, p) }) {
				parts = append(parts, fix)
				places = append(places, slices.DeleteFunc(its, func(p place) bool { return slices.Contains(places, p) })...)
			}
		}
	}
	return parts
}

// places returns none for a fix that cannot be joined with another.
func (fix Fix) places() []place {
	f := fix.Flow
	if f == nil || fix.If != (gate.Condition{}) || len(fix.Effects) > 0 {
		return nil
	}
	if fix.isRewind() {
		return []place{{flow: f.Name(), isOfOffsets: true}}
	}
	e, isEdit := editOf(fix.Steps)
	switch mode := DeploymentMode(f); {
	case !isEdit, f.HasSeveralConnectors(), fix.Mode != "" && fix.Mode != mode:
		return nil
	case mode == mm2.ModeDedicated && f.File != "":
		return []place{{file: f.File}}
	case mode == mm2.ModeDedicated, mode == mm2.ModeStrimzi:
		return []place{{flow: f.Name()}}
	}
	return lists.Map(e.connectors(), func(connector string) place { return place{flow: f.Name(), connector: connector} })
}

// isRewind reports whether the fix is one command of RewindFix, and has no remark.
func (fix Fix) isRewind() bool { return len(fix.rewound) > 0 && len(fix.Steps) == 1 }

func joinRewinds(parts []Fix) (Fix, bool) {
	rows := lists.FlatMap(parts, func(part Fix) []flow.GroupPartition { return part.rewound })
	return RewindFix(parts[0].Flow, rows), true
}

// edit is the steps of a fix that changes settings of connectors, or restarts them, or both.
type edit struct {
	preparations []Step // such as raising a topic's limit
	settings     []ConfigStep
	restart      RestartStep
}

// editOf reports false for steps whose order matters beyond that of an edit's parts.
func editOf(steps []Step) (e edit, isEdit bool) {
	for _, step := range steps {
		switch s := step.(type) {
		case ConfigStep:
			if len(e.restart) > 0 || slices.Contains(s.Connectors, flow.WorkerComponent) || slices.ContainsFunc(s.Values, switchesFlow) {
				return e, false
			}
			e.settings = append(e.settings, s)
		case RestartStep:
			e.restart = append(e.restart, s...)
		default:
			if len(e.connectors()) > 0 || !isPreparation(step) {
				return e, false
			}
			e.preparations = append(e.preparations, step)
		}
	}
	return e, len(e.connectors()) > 0
}

func isPreparation(step Step) bool {
	manual, isManual := step.(ManualStep)
	isMoreThanSetting := func(e gate.Effect) bool { return e.Action != gate.Set && e.Action != gate.Grant }
	if isManual {
		return !manual.Destructive && !manual.SetsExactOffsets && manual.GoOnIf == "" && !slices.ContainsFunc(manual.Effects, isMoreThanSetting)
	}
	return isStep[TopicConfigStep](step) || isStep[BrokerDefaultStep](step)
}

func (e edit) connectors() []string {
	connectors := slices.Clone(e.restart)
	for _, s := range e.settings {
		connectors = append(connectors, s.Connectors...)
	}
	return connectors
}

// joinEdits reports false if two of the fixes give one setting values that cannot both hold.
func joinEdits(parts []Fix) (Fix, bool) {
	main := parts[0].Flow
	joint := Fix{Flow: main}
	var edits []Step
	var restart RestartStep
	for _, ofFlow := range groupBy(parts, func(part Fix) *flow.Flow { return part.Flow }) {
		var settings []ConfigStep
		for _, part := range ofFlow {
			e, _ := editOf(part.Steps)
			joint.Steps = append(joint.Steps, withoutDone(e.preparations, joint.Steps)...)
			settings, restart = append(settings, e.settings...), append(restart, e.restart...)
			joint.WaitMs, joint.NewInput = max(joint.WaitMs, part.WaitMs), cmp.Or(joint.NewInput, part.NewInput)
			joint.RestartsSourceTasks = joint.RestartsSourceTasks || part.RestartsSourceTasks
		}
		merged, isMerged := mergeSettings(ofFlow[0].Flow, settings)
		if !isMerged {
			return Fix{}, false
		}
		edits = append(edits, stepOnFlow{ofFlow[0].Flow, merged})
	}
	var last Step = loadSettingsStep{isLast: true}
	if len(restart) > 0 {
		last = RestartStep(sorted.ByFirstOccurrence(restart))
	}
	joint.Steps = slices.Concat(joint.Steps, edits, []Step{last})
	joint.Text, joint.Parts = joinTexts(parts)
	return joint, true
}

// withoutDone drops the manual steps that an earlier fix has too.
func withoutDone(steps, done []Step) []Step {
	return slices.DeleteFunc(steps, func(step Step) bool {
		manual, isManual := step.(ManualStep)
		return isManual && slices.ContainsFunc(done, func(earlier Step) bool {
			other, _ := earlier.(ManualStep)
			return other.Text == manual.Text && other.Command == manual.Command
		})
	})
}

// joinTexts leaves the restart to the steps. If one text says more than its steps, all are needed beside them: otherwise its
// condition would seem to be that of the whole edit.
func joinTexts(fixes []Fix) (text string, parts finding.FixTextParts) {
	var texts, alternatives []string
	areParaphrases := true
	for _, fix := range fixes {
		own := strings.TrimSpace(strings.Replace(fix.Text, fix.Parts.Alternative, "", 1))
		areParaphrases = areParaphrases && own == fix.Parts.Paraphrase
		texts = appendSentence(texts, strings.Replace(own, DeploymentPhrasesFor(fix.Flow).ApplyConfigHint, "", 1))
		alternatives = appendSentence(alternatives, fix.Parts.Alternative)
	}
	text, parts.Alternative = strings.Join(texts, " "), strings.Join(alternatives, " ")
	if areParaphrases {
		parts.Paraphrase = text
	}
	return strings.TrimSpace(text + " " + parts.Alternative), parts
}
