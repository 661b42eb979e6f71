package render

import (
	"fmt"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// isStep reports whether a task is listed as something to do. That includes those that the verdict does not wait for,
// because nothing shows that they are done, but whose omission loses records.
func isStep(kind history.TaskKind) bool {
	return !kind.IsOptional() || kind == history.TaskExportLost || kind == history.TaskExcludeBeforeResume
}

func taskLabel(kind history.TaskKind) string {
	switch {
	case isStep(kind):
		return "to do"
	case kind == history.TaskMindOldTask, kind == history.TaskRuleOutDrill:
		return "note"
	}
	return "you can"
}

// writeTask writes a task with its way forward and, if it has one, its way back.
func writeTask(out *layout.FieldWriter, label string, t *cutover.Task, o Options) {
	if t.Replay != nil {
		writeReplay(out, label, t.Replay, o)
		return
	}
	text := describeTask(t, o)
	if t.ReplicatesLostRecords {
		text += fmt.Sprintf(" Once the flow runs, it replicates the records that the failover left behind, "+
			"also those that were consumed on %q.", t.From)
	}
	if t.ReplicatesLostRecords && !t.RenamesTopics {
		text += " A failback duplicates them there, unless you add the topics that keep their names to topics.exclude."
	}
	out.Field(layout.Field{Label: label, Text: text, Command: t.Command})
	writeFix(out, &t.Fix, t.FixScript, o)
	if t.BackCommand != "" {
		out.Field(layout.Field{Label: "or", Text: describeWayBack(t), Command: t.BackCommand})
	}
	out.Field(drillAlternative(t))
}

// withOneFailoverEach keeps the first failover from each cluster. Those to its other standbys are alternatives, and no further steps.
func withOneFailoverEach(tasks []cutover.Task) (kept []cutover.Task) {
	for _, t := range tasks {
		if !slices.ContainsFunc(kept, func(earlier cutover.Task) bool { return areFailoversOfOneCluster(&earlier, &t) }) {
			kept = append(kept, t)
		}
	}
	return kept
}

func areFailoversOfOneCluster(a, b *cutover.Task) bool {
	return a.Kind == history.TaskFailOver && b.Kind == history.TaskFailOver && a.From == b.From
}

func writeOtherStandbys(out *layout.FieldWriter, written *cutover.Task, all []cutover.Task) {
	for _, t := range all {
		if areFailoversOfOneCluster(written, &t) && t.To != written.To {
			text := fmt.Sprintf("To fail over to %q instead (mm2doctor diagnose compares the standbys):", t.To)
			out.Field(layout.Field{Label: "or", Text: text, Command: t.Command})
		}
	}
}

// tasksInReadingOrder orders the tasks for a reader who works from the top. A flow must stop before consumers start. The
// question of a drill precedes even that: after a drill, the other tasks would take production's protection away.
func tasksInReadingOrder(s *cutover.Status, o Options) []cutover.Task {
	tasks := withExportBeforeRestart(withOneFailoverEach(tasksBesideWayBack(s, o)))
	urgency := map[history.TaskKind]int{history.TaskRuleOutDrill: 3, history.TaskSettleMove: 2, history.TaskStopFlow: 1}
	slices.SortStableFunc(tasks, func(a, b cutover.Task) int { return urgency[b.Kind] - urgency[a.Kind] })
	return tasks
}

// withExportBeforeRestart orders the tasks for a reader who works from the top: once MirrorMaker 2 has replicated the
// lost records, a comparison no longer finds them. JSON keeps the required tasks first, because a script may read only
// the first.
func withExportBeforeRestart(tasks []cutover.Task) []cutover.Task {
	export := slices.IndexFunc(tasks, func(t cutover.Task) bool { return t.Kind == history.TaskExportLost })
	restart := slices.IndexFunc(tasks, mayStartFlow)
	if restart < 0 || export < restart {
		return tasks
	}
	return slices.Concat(tasks[:restart], tasks[export:export+1], tasks[restart:export], tasks[export+1:])
}

func mayStartFlow(t cutover.Task) bool {
	switch t.Kind {
	case history.TaskRepairFlow, history.TaskExcludeGroups, history.TaskIncludeGroups,
		history.TaskExcludeBeforeResume, history.TaskResumeFlow:
		return true
	}
	return false
}

// deferrableSubject names a task that loses nothing if it is shown only after the required ones are done.
func deferrableSubject(t *cutover.Task) (subject string, canWait bool) {
	switch t.Kind {
	case history.TaskKeepStandby:
		return fmt.Sprintf("how to keep cluster %q as a standby", t.To), true
	case history.TaskSwitchOff:
		return fmt.Sprintf("when cluster %q can be shut down", t.From), true
	case history.TaskRemoveReturnFlow:
		return fmt.Sprintf("when to stop %s->%s", t.From, t.To), true
	}
	return "", false
}

// summarizeTasks says in a sentence each why tasks that a planned move leaves behind matter.
func summarizeTasks(tasks []cutover.Task, o Options) string {
	var sentences []string
	for _, t := range tasks {
		text := describeTask(&t, o)
		switch t.Kind {
		case history.TaskExcludeGroups:
			text = fmt.Sprintf("MirrorMaker 2 can still overwrite the offsets of stopped groups on %q.", t.To)
		case history.TaskChangeFeed:
			text = describeMissingFeed(&t, o)
		case history.TaskIncludeGroups:
			text = fmt.Sprintf("%s->%s still excludes groups that have returned.", t.From, t.To)
		}
		sentences = append(sentences, text)
	}
	return strings.Join(sentences, " ")
}
