package render

import (
	"path/filepath"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/script"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// writeFix writes a fix and the command that runs its script. If that could not be written, the full commands replace
// it.
func writeFix(out *layout.FieldWriter, fix *finding.Fix, written cutover.FixScript, o Options) {
	if o.Verbose || written.ScriptError != "" {
		out.FixWithCommands(fix)
	} else {
		out.Fix(fix)
	}
	switch path := written.ScriptPath; {
	case written.ScriptError != "":
		out.Field(layout.Field{Label: "script", Text: "not written: " + written.ScriptError +
			". Take the steps above in their order, or make the directory writable and run this again."})
	case path != "":
		out.Field(o.Pod.scriptField(path))
	}
	if written.Commit != nil {
		out.Field(commitField(*written.Commit, o.Pod))
	}
	if renewal := o.Pod.renewalField(fix); renewal.Text != "" { // it is the pod's form of fix.Afterwards
		out.Field(renewal)
	} else if fix.Afterwards != "" {
		out.Field(layout.Field{Label: "then", Text: fix.Afterwards})
	}
	writeReminders(out, fix)
}

// commitField says what to commit. Outside a pod, the new connectors' files have to be fetched first.
func commitField(commit finding.Commit, pod PodOptions) layout.Field {
	var fetches []string
	commit.Created = slices.Clone(commit.Created)
	for i, file := range commit.Created {
		if pod.Exists() && file.Path != "" {
			fetches, commit.Created[i].Path = append(fetches, pod.Fetch(file.Path)), filepath.Base(file.Path)
		}
	}
	return layout.Field{Label: "commit", Text: script.CommitSummary(commit), Command: strings.Join(fetches, "\n")}
}

func writeReminders(out *layout.FieldWriter, fix *finding.Fix) {
	for _, reminder := range fix.Reminders {
		out.Field(layout.Field{Label: "then", Text: reminder})
	}
}
