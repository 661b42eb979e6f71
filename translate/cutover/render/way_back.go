package render

import (
	"fmt"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// wayBackWriter writes the numbered steps from a failover to being protected again.
type wayBackWriter struct {
	*cutover.WayBack
	tasks   []cutover.Task
	out     *layout.FieldWriter
	options Options
}

var stepMarks = map[history.StepState]string{
	history.StepDone:     "done",
	history.StepToDo:     "then",
	history.StepUnknown:  "check",
	history.StepPassed:   "past",
	history.StepDeclined: "no",
}

func writeWayBack(out *layout.FieldWriter, s *cutover.Status, defersSteps bool, o Options) {
	if s.WayBack == nil {
		return
	}
	w := wayBackWriter{WayBack: s.WayBack, tasks: s.Tasks, out: out, options: o}
	out.Blank()
	failedOver := w.FailedOver.UTC().Format("2006-01-02 15:04Z")
	out.Headline("Way back", term.StyleBold, fmt.Sprintf("to %q, after the failover of %s", w.Home, failedOver))

	due := dueStep(s.WayBack)
	for i, step := range w.Steps {
		label := fmt.Sprintf("%d. %s", i+1, stepMarks[step.State])
		switch {
		case i == due:
			w.writeStep(fmt.Sprintf("%d. NOW", i+1), &step)
		case defersSteps && due >= 0 && i > due && step.State != history.StepDone && step.State != history.StepDeclined:
			out.Field(layout.Field{Label: label, Text: w.goal(step.Kind)})
		default:
			w.writeStep(label, &step)
		}
	}
}

// nextAfterStep says how to go on after the step with this index.
func nextAfterStep(way *cutover.WayBack, due int) string {
	if step := way.Steps[due]; step.NextCommand != "" || step.IsFlowMissingFromInput {
		return fmt.Sprintf("After step %d, use the status command that it shows. -v shows the later steps in full.", due+1)
	}
	return fmt.Sprintf("After step %d, run this again. -v shows the later steps in full.", due+1)
}

// dueStep returns the index of the first step that is left, or -1. way may be nil.
func dueStep(way *cutover.WayBack) int {
	if way == nil {
		return -1
	}
	return slices.IndexFunc(way.Steps, func(s cutover.Step) bool { return s.State == history.StepToDo })
}

// isOnlyStateFileLeft reports whether the due step is followed only by the one that starts watch. That command needs no more room than
// the advice to run status again.
func isOnlyStateFileLeft(way *cutover.WayBack) bool {
	due := dueStep(way)
	return due >= 0 && due+2 == len(way.Steps) && way.Steps[due+1].Kind == history.StepKeepState
}

// goal names a step after the first in one sentence.
func (w wayBackWriter) goal(kind history.StepKind) string {
	switch kind {
	case history.StepReplicateBack:
		return fmt.Sprintf("Replicate the new records of %q to %q.", w.Standby, w.Home)
	case history.StepMoveBack:
		return "Move back."
	case history.StepKeepState:
		return "Keep the state file current."
	case history.StepReplayLost:
		return fmt.Sprintf("Replay the records that groups have passed to %q, or decline that.", w.Home)
	}
	return fmt.Sprintf("Make %q the standby again.", w.Standby)
}

func (w wayBackWriter) forward() string { return w.Home + "->" + w.Standby }
func (w wayBackWriter) back() string    { return w.Standby + "->" + w.Home }

func (w wayBackWriter) writeStep(label string, s *cutover.Step) {
	if i := slices.IndexFunc(w.tasks, func(t cutover.Task) bool { return t.Step == s.Kind && t.Replay != nil }); i >= 0 {
		writeReplay(w.out, label, w.tasks[i].Replay, w.options)
		return
	}
	edits, isOneRestart := repair.EditsBeforeRestart(s.Fix)
	field := layout.Field{Label: label, Text: w.describe(s), Command: s.Command}
	switch {
	case isOneRestart && len(edits) == 0:
		field.Text += " " + cutover.AwaitRestartAdvice
		w.out.Field(field)
	case isOneRestart:
		restart := gate.Advise("start or restart MirrorMaker 2", gate.FactsOfMove(w.Standby, w.Home),
			gate.Effect{Action: gate.Restart, Object: gate.Connector(w.back(), "")},
			gate.Effect{Action: gate.Restart, Object: gate.Connector(w.forward(), "")})
		field.Text += fmt.Sprintf(" Set these in %s, replacing lines with the same key, then %s:", edits[0].File, restart)
		w.out.Field(field)
		for _, edit := range edits {
			w.out.Properties(edit.Change())
		}
		w.out.Field(layout.Field{Text: strings.TrimSpace(w.cautions(s) + " " + s.Fix.Text)})
		w.out.Field(w.options.Pod.renewalField(&s.Fix))
		writeReminders(w.out, &s.Fix)
	case len(s.Fix.Steps) > 0:
		field.Text = strings.TrimSpace(field.Text + " " + w.cautions(s))
		w.out.Field(field)
		writeFix(w.out, &s.Fix, s.FixScript, w.options)
		if s.NextCommand != "" {
			text := "The connector files do not show " + w.back() + ", so add the Connect URL from now on:"
			w.out.Field(layout.Field{Label: "then", Text: text, Command: s.NextCommand})
		}
	default:
		field.Text = strings.TrimSpace(s.Fix.Text + " " + field.Text)
		w.out.Field(field)
	}
}

// describe says what shows that a step is done, or else what it is for.
func (w wayBackWriter) describe(s *cutover.Step) string {
	switch s.Kind {
	case history.StepSaveLost:
		return describeExportFaults(s) + w.describeExport(s)
	case history.StepMoveBack:
		return w.describeMove(s)
	case history.StepKeepState:
		return w.describeStateFile(s)
	case history.StepReplayLost:
		if s.State == history.StepDeclined {
			return "You have declined the replay. Skipped for good: " + w.options.listPassed(w.LeftBehind) + "."
		}
		return fmt.Sprintf("You have replayed the records of step 1 to %q.", w.Home)
	}
	return w.describeFlowChange(s)
}

// describeExportFaults returns sentences that each end with a space.
func describeExportFaults(s *cutover.Step) (text string) {
	for _, fault := range s.ExportFaults {
		text += finding.DescribeExportFault(fault) + ". "
	}
	return text
}

func (w wayBackWriter) describeExport(s *cutover.Step) string {
	left := w.LeftBehind
	switch {
	case s.State == history.StepDone && left != nil && left.IsCounted && len(left.Ranges) == 0:
		return fmt.Sprintf("The export found no record that %q lacked.", w.Standby)
	case s.State == history.StepDone && len(s.ExportFaults) > 0:
		return "Its records were replayed, so it is no longer needed."
	case s.State == history.StepDone && left != nil && left.IsSaved() && len(left.Files) > 0:
		return fmt.Sprintf("Exported %s: %s", countLeftBehind(left), strings.Join(left.Files, ", "))
	case s.State == history.StepDone:
		return "Exported: " + s.File
	case s.State == history.StepPassed && left != nil && len(left.Files) > 0:
		return "Only some of the lost records are known to be saved: " + strings.Join(left.Files, ", ")
	case s.State == history.StepPassed && left != nil && (left.IsCounted || len(s.ExportFaults) > 0):
		return "The lost records are not known to be saved."
	case s.State == history.StepPassed:
		return "No export of the lost records was found here: " + s.File
	}
	save := fmt.Sprintf("Save the records that never reached %q, before %s runs again", w.Standby, w.forward())
	if s.MayWorkerBeDown {
		return save + ". If its worker is down, leave it down until step 2:"
	}
	return save + ":"
}

func (w wayBackWriter) describeFlowChange(s *cutover.Step) string {
	flow, goal := w.forward(), w.goal(s.Kind)
	done := flow + " runs with the topics and groups that have returned."
	if s.Kind == history.StepReplicateBack {
		flow = w.back()
		done = fmt.Sprintf("%s was started for the records produced on %q.", flow, w.Standby)
	}

	switch {
	case s.State == history.StepDone:
		return done
	case s.State == history.StepPassed:
		return "The groups went back without a flow " + flow + "."
	case s.IsFlowMissingFromInput:
		return goal + w.workerAdvice(s) + " The clusters show a flow " + flow + " that the connector files lack. Add the Connect URL from now on:"
	case len(s.Fix.Steps) > 0:
		return goal + w.workerAdvice(s)
	case s.Command != "":
		return goal + " " + flow + " is not seen to do that yet. Unless it is starting, find out why:"
	}
	return goal + " Run status then, for the change."
}

// workerAdvice returns sentences to append that say how to start the worker that a step needs, or "". The original flow resumes
// with it. Its late records do no harm in topics of their own, unless those are compacted.
func (w wayBackWriter) workerAdvice(s *cutover.Step) string {
	switch {
	case !s.MayWorkerBeDown:
		return ""
	case s.LostRecords == cutover.LostRecordsArrive && len(s.CompactedTopics) == 0:
		return fmt.Sprintf(" If the Connect worker is down, start it now. %s then resumes, as it may from here on.", w.forward())
	}
	return fmt.Sprintf(" If the Connect worker is down, start it while it cannot reach %q, as behind a firewall rule. Stop the "+
		"connectors of %s, remove the rule, and run status again with the Connect URL.", w.Home, w.forward())
}

func (w wayBackWriter) describeMove(s *cutover.Step) string {
	if s.State == history.StepDone {
		return fmt.Sprintf("The groups are back on %q.", w.Home)
	}
	wait, move := "", "Move back. This says when to stop and start the applications:"
	for _, t := range slices.Backward(w.tasks) { // the command is that of the first
		switch {
		case t.Step != s.Kind, t.Kind.IsOptional():
		case t.Kind == history.TaskAwaitOldTask:
			wait = fmt.Sprintf("First wait %d s: an old task of %s may still change the offsets of stopped groups. ",
				t.OldTaskSeconds, w.forward())
		default:
			move = describeTask(&t, w.options)
		}
	}
	if len(s.CompactedTopics) > 0 {
		wait += fmt.Sprintf("On %q, the groups read the records of step 1 after newer ones, so old values replace newer ones for "+
			"readers of compacted %s. ", w.Home, w.options.names(s.CompactedTopics))
	}
	return wait + move
}

func (w wayBackWriter) describeStateFile(s *cutover.Step) string {
	switch s.State {
	case history.StepDone:
		return fmt.Sprintf("%s has recent offsets from %q again. Run diagnose to see what a failover would give now.", s.File, w.Home)
	case history.StepUnknown:
		return "The next failover needs a current state file, and .mm2doctor.yaml names none under state. " +
			"Unless watch or follow keeps one, start it:"
	}
	if s.Service != "" {
		return fmt.Sprintf("%s should renew %s after step 4. If not, restart it and see its log.", s.Service, s.File)
	}
	return "Keep the state file current. Unless watch or follow runs, start it:"
}

// cautions says what else happens when a step changes MirrorMaker 2.
func (w wayBackWriter) cautions(s *cutover.Step) string {
	var sentences []string
	add := func(format string, args ...any) { sentences = append(sentences, fmt.Sprintf(format, args...)) }
	for _, t := range w.tasks {
		switch {
		case t.Step != s.Kind:
		case t.Kind == history.TaskExcludeGroups:
			add("Keep the consumers running: %s can overwrite their offsets until %d s after this takes effect.",
				w.forward(), t.OldTaskSeconds)
		case t.Kind == history.TaskRemoveReturnFlow && t.RenamesTopics: // otherwise those topics are the applications' own
			add("Keep the target topics of %s until their records are consumed. Until then, a failover may repeat "+
				"them, and follow may refuse their offsets.", w.back())
		}
	}

	switch s.LostRecords {
	case cutover.LostRecordsStay:
		add("Keep %s stopped until step 4. The records of step 1 stay on %q. Do not replay the file unless a later step says so.",
			w.forward(), w.Home)
		return strings.Join(sentences, " ")
	case cutover.LostRecordsArrive:
		add("The records of step 1 then arrive after newer ones, so do not replay the file. Expect duplicates: " +
			"some were consumed already, and MirrorMaker 2 repeats what followed its last offset flush.")
	case cutover.LostRecordsExcluded:
		add("The records of step 1 stay behind, unless %s has run since %q returned. If it has, they follow newer "+
			"ones, and come back as duplicates.", w.forward(), w.Home)
	}
	if len(s.CompactedTopics) > 0 {
		add("Old values then replace newer ones for readers of compacted %s.", w.options.names(s.CompactedTopics))
	}
	return strings.Join(sentences, " ")
}

// tasksBesideWayBack returns the tasks that get a field of their own. Beside a way back, those for staying on the
// standby are left to -v.
func tasksBesideWayBack(s *cutover.Status, o Options) []cutover.Task {
	return slices.DeleteFunc(slices.Clone(s.Tasks), func(t cutover.Task) bool {
		isForStaying := t.Kind == history.TaskSwitchOff || t.Kind == history.TaskExcludeBeforeResume
		return t.Step != "" || !o.Verbose && (s.WayBack != nil && isForStaying || isOfferToGoBack(s, t))
	})
}
