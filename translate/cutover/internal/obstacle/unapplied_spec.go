package obstacle

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// UnappliedSpecs returns an obstacle for each sign that the Strimzi operator has not applied a resource. A failover skips
// this check, because a lost source itself makes a resource cutover.NotReady.
func UnappliedSpecs(specs []situation.UnappliedSpec) []cutover.Obstacle {
	return lists.Map(specs, func(spec situation.UnappliedSpec) cutover.Obstacle { return unappliedSpec(spec.Flow, spec.Sign) })
}

// unappliedSpec describes the cause and the fix for one such sign: reconciliation is paused, the resource is
// cutover.NotReady, or its latest generation has not been processed yet.
func unappliedSpec(f *flow.Flow, sign conf.UnappliedSpec) cutover.Obstacle {
	resource := f.StrimziResource()
	o := cutover.Obstacle{
		ID:           codes.StrimziMissingField.String(), // under which check and diagnose report it too
		Title:        "The Strimzi operator may not have applied the resource",
		Impact:       fmt.Sprintf("%s may run with other settings than the resource shows.", f.Name()),
		Fix:          finding.Fix{Mode: mm2.ModeStrimzi},
		IsAcceptable: true,
	}

	step := repair.ManualStep{
		Text:    "show the operator's conditions",
		Command: repair.KubectlCommand(f, "get", "-o jsonpath='{.status.conditions}'"),
	}
	switch sign.Reason {
	case conf.ReconciliationPaused:
		o.Title = "The Strimzi operator applies no changes to MirrorMaker 2"
		o.Cause = fmt.Sprintf("reconciliation of the KafkaMirrorMaker2 %s is paused", resource.Name)
		o.Fix.Text = "Find out why reconciliation was paused. Then resume it, and wait until the resource is Ready."
		if resource.Owner != "" {
			o.Fix.Text += " If the annotation comes from Git or a chart, remove it there."
		}
		pause := repair.KubectlCommand(f, "annotate", "--overwrite "+conf.PauseAnnotation+"=true")
		step = repair.ManualStep{
			Text:        "resume reconciliation, which applies all changes made during the pause",
			Command:     repair.KubectlCommand(f, "annotate", conf.PauseAnnotation+"-"),
			Undo:        pause,
			UndoCommand: pause,
			Effects:     repair.OnFlow(gate.Start, f), // those changes may start its connectors
		}
	case conf.ResourceNotReady:
		reason := cmp.Or(sign.Message, "no reason is given")
		o.Cause = fmt.Sprintf("the KafkaMirrorMaker2 %s is NotReady: %s", resource.Name, reason)
		o.Fix.Text = "Correct what the operator reports, and wait until the resource is Ready. " +
			"If a connector has failed, mm2doctor diagnose shows why."
	case conf.GenerationPending:
		o.Cause = fmt.Sprintf("the operator has processed generation %s of the KafkaMirrorMaker2 %s, "+
			"but not yet generation %s",
			sign.Observed, resource.Name, sign.Current)
		o.Fix.Text = "Wait for the operator. If that takes more than a few minutes, read its log."
	}

	if resource.Live == nil {
		o.Fix.Text += " Then bring the resource's file up to date."
	}
	o.Fix.Steps = repair.RenderStepsOfMove(f, step)
	return o
}
