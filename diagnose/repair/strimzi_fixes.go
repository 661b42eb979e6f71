package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ResourceFieldStep sets a field of the KafkaMirrorMaker2 resource that is no setting of a connector.
type ResourceFieldStep struct {
	Text       string
	Path       string // a JSON pointer
	Value      any
	Previous   any // a string, or nil if the field does not exist
	Interrupts []string

	// IsPreviousUnknown is set if the field exists, but the snapshot does not have its value.
	IsPreviousUnknown bool
}

func (s ResourceFieldStep) plan(m *flowModel) action {
	instruction := finding.FixStep{Text: s.Text, Interrupts: s.Interrupts, Undo: "remove it"}
	if s.Previous != nil {
		if s.Previous == s.Value {
			return action{note: fmt.Sprintf("The resource already has %s: %v; check that the operator has applied it.",
				yamlPath(s.Path), s.Value)}
		}
		instruction.Undo = fmt.Sprintf("set it back to %v", s.Previous)
	}
	a := strimzi{m}.edit(instruction, []fieldChange{{path: s.Path, value: s.Value, previous: s.Previous}})
	if s.IsPreviousUnknown {
		a.instructions[0].Undo, a.instructions[0].UndoProgram = undoOfUnknownValue, nil
	}
	return a
}

func (ResourceFieldStep) apply(*flowModel) {} // strimzi.edit records the field

// RemoveCheckpointConnectorStep removes the checkpoint connector from this mirror of a KafkaMirrorMaker2 resource.
type RemoveCheckpointConnectorStep struct{ Mirror *flow.Flow }

func (s RemoveCheckpointConnectorStep) plan(m *flowModel) action {
	text := "remove the checkpoint connector from the mirror " + s.Mirror.Name()
	mirror := strimzi{m.model.of(s.Mirror)}
	removal := mirror.removeSection(flow.CheckpointConnectorClass, text)
	removal.File = s.Mirror.File
	return action{warning: mirror.ownerWarning(), instructions: []finding.FixStep{removal}}
}

func (RemoveCheckpointConnectorStep) apply(*flowModel) {} // the model holds no removed sections

// applyFileStep applies the user's file of the resource, whatever it differs in.
type applyFileStep struct{}

func (applyFileStep) plan(m *flowModel) action {
	file := cmp.Or(m.File, m.StrimziResource().Name+".yaml")
	if owner := m.StrimziResource().Owner; owner != "" {
		return ManualStep{Text: fmt.Sprintf("commit %s, and let %s apply it", file, owner), Undo: "revert the commit"}.plan(m)
	}
	apply := "kubectl apply" + NamespaceFlag(m.Flow) + " -f " + finding.ShellQuote(file)
	return action{instructions: []finding.FixStep{{
		Text:    "apply " + file,
		Program: chain(shell.Run(apply), await(strimzi{m}.reconciled(), operatorLimit)),
		Undo:    "apply the previous version of the file",
	}}}
}

func (applyFileStep) apply(m *flowModel) { m.loadFile() }

// KubectlApplyFix returns a fix that applies the resource's file again and shows the resource's conditions.
func KubectlApplyFix(f *flow.Flow, text string) Fix {
	showConditions := ManualStep{
		Text:    "check the operator's conditions for errors",
		Command: KubectlCommand(f, "get", "-o jsonpath='{.status.conditions}'"),
	}
	fix := Fix{Text: text, WaitMs: RestartToFirstCommitMs(f), Steps: []Step{applyFileStep{}, showConditions}}
	if f.StrimziResource().Live != nil {
		fix.Text = "The resource is in Kubernetes, but the operator has not put it into effect: check its conditions " +
			"and its pods."
		fix.Steps = []Step{showConditions}
	}
	return fix
}

// AddCheckpointConnectorFix returns the fix for a mirror of a KafkaMirrorMaker2 that runs no checkpoint connector.
func AddCheckpointConnectorFix(f *flow.Flow) Fix {
	if slices.Contains(f.StrimziResource().Sections, "checkpointConnector") {
		return KubectlApplyFix(f, "The resource has a checkpointConnector, but the operator has not created it: apply "+
			"the resource and check its conditions.")
	}
	config := map[string]any{mm2.KeySyncGroupOffsetsEnabled: true}
	for _, key := range []string{mm2.KeyPolicyClass, mm2.KeySeparator, mm2.KeyOffsetSyncsLocation} {
		if e, st := f.Setting(flow.SourceConnectorClass, key).Get(); st == snapshot.Known && !e.Default {
			config[key] = yamlValue(e.Value)
		}
	}
	return Fix{
		Flow:   f,
		WaitMs: RestartToFirstCommitMs(f),
		Text: "Add a checkpointConnector to the mirror, with the same replication policy and " +
			"offset-syncs.topic.location as the sourceConnector.",
		Steps: []Step{ResourceFieldStep{
			Text:  "add a checkpoint connector to " + f.Name(),
			Path:  StrimziMirrorJSONPointer(f) + "/checkpointConnector",
			Value: map[string]any{"config": config},
		}},
	}
}
