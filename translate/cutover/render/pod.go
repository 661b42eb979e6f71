package render

import (
	"fmt"
	"path/filepath"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/pod"
)

// PodOptions adapts the printed steps to the Helm chart's pod. It is zero anywhere else.
type PodOptions struct {
	pod.Fetcher
	// ExportCommand prints the KafkaMirrorMaker2 resources of which the pod has a copy. It is empty without Strimzi.
	ExportCommand string
}

// scriptField says how to run the script of a fix.
func (p PodOptions) scriptField(path string) layout.Field {
	if !p.Exists() {
		return layout.Field{Label: "script", Text: "This runs the fix; its undo is beside it:", Command: script.RunCommand(path)}
	}
	fetch, local := p.FetchScript(path)
	return layout.Field{
		Label:   "script",
		Text:    "Outside the pod, fetch the fix with its undo, and run it:",
		Command: fetch + "\n" + script.RunCommand(local),
	}
}

// renewalField says how to show the pod what a fix has changed. It is zero if the pod sees that by itself.
func (p PodOptions) renewalField(fix *finding.Fix) layout.Field {
	const delay = "The pod can take a minute or two to see it"
	editsFile := slices.ContainsFunc(fix.Steps, func(step finding.FixStep) bool { return step.File != "" })
	switch {
	case p.ConfigName == "" || len(fix.Steps) == 0:
	case fix.Mode == mm2.ModeStrimzi && p.ExportCommand != "":
		return layout.Field{
			Label:   "then",
			Text:    "Outside the pod, renew its copy of the resources. " + delay + ":",
			Command: p.RenewConfigCommand(p.ExportCommand),
		}
	case editsFile:
		return layout.Field{Label: "then", Text: fmt.Sprintf("The pod's configuration file is read-only. Outside the pod, "+
			"change MirrorMaker 2's own, and %s in the %s %s. %s.", p.ConfigKey, p.ConfigKind, p.ConfigName, delay)}
	}
	return layout.Field{}
}

// FileField names a file that was written, and says how to get it out of the pod.
func (p PodOptions) FileField(label, path string) layout.Field {
	if !p.Exists() {
		return layout.Field{Label: label, Text: path}
	}
	return layout.Field{Label: label, Text: "Outside the pod, this fetches " + filepath.Base(path) + ":", Command: p.Fetch(path)}
}
