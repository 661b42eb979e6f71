package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// stateLabels is in the order in which the headline counts the groups.
var stateLabels = []struct{ state, label string }{
	{string(history.ActiveOnBoth), "active on both"},
	{string(history.WrongCluster), "on the wrong cluster"},
	{string(history.OffsetsChanged), "with changed offsets"},
	{string(history.CommittedOnBoth), "with commits on both"},
	{string(history.MoveDisputed), "with a disputed move"},
	{string(history.InDrill), "in a drill"},
	{awayFromDeclaredHome, "away from the declared home"},
	{string(history.Moving), "moving"},
	{string(history.MovingBack), "moving back"},
	{string(history.Moved), "moved"},
	{string(history.RolledBack), "back on the source"},
	{string(history.OnTarget), "on the target without a wave"},
	{string(history.OnSource), "on the source"},
	{string(history.AtHomeOnTarget), "at home on the target"},
	{string(history.AtHomeOnBoth), "on both by design"},
	{string(history.HomeUnknown), "with an unknown home"},
}

const awayFromDeclaredHome = "away"

func labelOf(g history.GroupStatus) string {
	state := cmp.Or(string(g.Problem), string(g.State))
	if state == string(history.RolledBack) && strings.HasSuffix(g.Flow, "->"+g.Cluster) {
		state = string(history.AtHomeOnTarget)
	}
	if mayBeInDrill(g) {
		state = awayFromDeclaredHome
	}
	for _, x := range stateLabels {
		if x.state == state {
			return x.label
		}
	}
	return state
}

// statusForm is a way to shorten the status.
type statusForm struct {
	rowOf       func(history.GroupStatus) rowKey // nil for no table, since the verdict counts the groups too
	defersSteps bool                             // only name the steps of the way back that are not due yet
	defersTasks bool                             // only name the tasks that can wait until the required ones are done
}

// statusForms are tried in this order, until one fits a screen.
var statusForms = []statusForm{
	{rowOf: rowPerGroup},
	{rowOf: rowPerGroup, defersTasks: true},
	{rowOf: rowPerWave, defersTasks: true},
	{rowOf: rowPerWave, defersTasks: true, defersSteps: true},
	{rowOf: rowPerState, defersTasks: true, defersSteps: true},
	{defersTasks: true, defersSteps: true},
}

// WriteStatus writes the verdict, the groups, and what is left to do.
func WriteStatus(w io.Writer, s *cutover.Status, o Options) error {
	word, style, text := statusVerdict(s)
	if o.IsVerdictOnly {
		return o.writeVerdictLine(w, word, style, text)
	}
	var out *layout.FieldWriter
	var form statusForm
	for _, form = range statusForms {
		form.defersSteps = form.defersSteps && !isOnlyStateFileLeft(s.WayBack)
		out = layout.NewFieldWriter(o.Screen)
		out.Headline(word, style, text)
		if err := form.write(out, s, o); err != nil {
			return err
		}
		if o.Verbose || !out.IsLong() {
			break
		}
	}
	if out.IsLong() {
		out.Blank()
		out.Headline(word, style, text)
	}
	if due := dueStep(s.WayBack); due >= 0 && form.defersSteps {
		out.Field(layout.Field{Label: "next", Text: nextAfterStep(s.WayBack, due)})
	} else if out.IsLong() && s.WayBack == nil && listedSteps(s) > 1 {
		out.Field(layout.Field{Label: "next", Text: "Take the steps above in their order, from step 1."})
	}
	return out.Flush(w)
}

func (form statusForm) write(out *layout.FieldWriter, s *cutover.Status, o Options) error {
	writeProtection(out, s, o)
	out.Blank()
	if len(s.Groups) > 0 && form.rowOf != nil {
		if err := out.Table(statusTable(statusRows(s.Groups, form.rowOf), s.IsLive, o.Screen)); err != nil {
			return err
		}
	}
	out.Blank()
	for _, reason := range s.ReadErrors {
		out.Field(layout.Field{Label: "unknown", Text: reason})
	}

	writeStatusNotes(out, s)
	form.writeTasks(out, s, o)
	writeWayBack(out, s, form.defersSteps, o)
	return nil
}

// writeTasks writes what the operator may do, and then the steps that are due, in their order.
func (form statusForm) writeTasks(out *layout.FieldWriter, s *cutover.Status, o Options) {
	hasRequiredTask := hasRequiredStep(s)
	var deferred []string
	var steps []cutover.Task
	for _, task := range tasksInReadingOrder(s, o) {
		switch subject, canWait := deferrableSubject(&task); {
		case isStep(task.Kind):
			steps = append(steps, task)
		case canWait && hasRequiredTask && form.defersTasks:
			deferred = append(deferred, subject)
		default:
			writeTask(out, taskLabel(task.Kind), &task, o)
		}
	}
	if !o.Verbose && !hasRequiredTask && slices.ContainsFunc(s.Tasks, func(t cutover.Task) bool { return t.Step == "" && isOfferToGoBack(s, t) }) {
		out.Field(layout.Field{Label: "way back", Text: "-v shows it."})
	}
	if len(deferred) > 0 {
		out.Field(layout.Field{Label: "later", Text: "After that, this command shows " + strings.Join(deferred, ", and ") + "."})
	}
	for i := range steps {
		label := taskLabel(steps[i].Kind)
		if len(steps) > 1 && s.WayBack == nil { // that has numbers of its own
			label = fmt.Sprintf("%d. %s", i+1, label)
		}
		writeTask(out, label, &steps[i], o)
		writeOtherStandbys(out, &steps[i], s.Tasks)
	}
}

func writeStatusNotes(out *layout.FieldWriter, s *cutover.Status) {
	note := func(text string) { out.Field(layout.Field{Label: "note", Text: text}) }
	for _, text := range s.Notes {
		note(text)
	}
	if slices.ContainsFunc(s.Groups, hasMovedWithoutWave) {
		note("Some groups are on the target without a recorded move (wave), " +
			"so nothing is known about their offsets. If their move was recorded in another directory, copy its " +
			"files into " + s.Dir + ". If they have failed over without cutover, record that for the way back: repeat this command " +
			"with `run " + history.FailoverWave + " --accept " + cutover.AcceptAlreadyMoved + "` in place of `status`.")
	}

	if slices.ContainsFunc(s.Groups, mayBeInDrill) {
		note("A group that runs away from its declared home may be in a drill. If it " +
			"has moved, correct homes in .mm2doctor.yaml.")
	}
	if slices.ContainsFunc(s.Groups, hasUnknownHome) {
		note("Declare where a group with an unknown home lives, under homes in .mm2doctor.yaml.")
	}
	if i := slices.IndexFunc(s.Groups, func(g history.GroupStatus) bool { return g.State == history.AtHomeOnTarget }); i >= 0 {
		note("Source and target are those of " + s.Groups[i].Flow + ".")
	}
	if s.HasEnded {
		note("No flow is left, so the groups have no standby.")
	} else if !s.IsLive {
		note("This status comes only from the recorded moves. To check the " +
			"clusters and see what is left to do, add the MirrorMaker 2 configuration to the command.")
	}
}

func hasMovedWithoutWave(g history.GroupStatus) bool {
	return g.State == history.OnTarget && !g.IsAwayFromHome
}

// mayBeInDrill leaves out the groups that contradict the history, which have a task.
func mayBeInDrill(g history.GroupStatus) bool { return g.IsAwayFromHome && !g.NeedsAttention() }

func hasUnknownHome(g history.GroupStatus) bool { return g.State == history.HomeUnknown }

func isAboutUnknownOldTask(t cutover.Task) bool { return t.Kind == history.TaskMindOldTask }

func statusVerdict(s *cutover.Status) (word string, style term.Style, text string) {
	text = summarizeStatus(s)
	switch {
	case s.NeedsAttention():
		return "BROKEN", term.StyleError, text
	case len(s.ReadErrors) > 0:
		return "UNKNOWN", term.StyleUnknown, text
	case s.HasEnded:
		return "DONE", term.StyleSuccess, text
	case !s.IsLive:
		return "UNCONFIRMED", term.StyleUnknown, text + "; the clusters were not read"
	case hasRequiredStep(s):
		return "PARTIAL", term.StyleWarning, text
	case slices.ContainsFunc(s.Groups, mayBeInDrill), s.HasUncheckedGroups:
		return "UNCONFIRMED", term.StyleUnknown, text
	case slices.ContainsFunc(s.Groups, hasMovedWithoutWave), slices.ContainsFunc(s.Groups, hasUnknownHome):
		return "UNCONFIRMED", term.StyleUnknown, text // nothing to compare with
	case s.Waves == 0:
		return "NO WAVES", term.StylePlain, text
	}
	return "HEALTHY", term.StyleSuccess, text
}

// summarizeStatus counts the groups in each state, and the steps that are left.
func summarizeStatus(s *cutover.Status) string {
	var all []string // one ID may run in several regions
	byLabel := map[string][]string{}
	for _, g := range s.Groups {
		all, byLabel[labelOf(g)] = append(all, g.Group), append(byLabel[labelOf(g)], g.Group)
	}
	var parts []string
	for _, x := range stateLabels {
		if n := len(sorted.Set(byLabel[x.label])); n > 0 {
			parts = append(parts, fmt.Sprintf("%s %s", finding.FormatCount(n), x.label))
		}
	}

	text := strings.TrimSuffix(count(len(sorted.Set(all)), "group")+": "+strings.Join(parts, ", "), ": ")
	if n := lists.Sum(s.Protection, countFailingStandby); n > 0 {
		text += fmt.Sprintf("; %s not protected", finding.FormatCount(n))
	}
	for _, r := range s.Retired {
		text += fmt.Sprintf("; %q is retired", r.Cluster)
	}
	if s.HasLoop() {
		text = "the flows form a replication loop; " + text
	}
	if s.HasFailedFlow() {
		text = "a task of MirrorMaker 2 has failed; " + text
	}
	if hasRequiredStep(s) {
		text += "; " + count(listedSteps(s), "step") + " left"
	}

	if unknown := s.WayBack.Count(history.StepUnknown); unknown > 0 {
		text += "; " + count(unknown, "step") + " not checked"
	}
	// The verdict line stands alone with -q, and must not promise more than is known.
	if i := slices.IndexFunc(s.Tasks, isAboutUnknownOldTask); i >= 0 {
		text += fmt.Sprintf("; a change of groups.exclude takes effect only after %d s", s.Tasks[i].OldTaskSeconds)
	}
	if s.Waves == 0 {
		text += "; no wave was found in " + s.Dir
	}
	return text
}

// listedSteps counts the steps as the screen numbers them.
func listedSteps(s *cutover.Status) int { return countSteps(s, isStep) }

// hasRequiredStep is false if all listed steps are optional, such as the export of lost records.
func hasRequiredStep(s *cutover.Status) bool {
	return countSteps(s, func(kind history.TaskKind) bool { return !kind.IsOptional() }) > 0
}

// countSteps counts what is left of the way back, and the tasks beside it that are of a counted kind.
func countSteps(s *cutover.Status, isCounted func(history.TaskKind) bool) int {
	n := s.WayBack.Count(history.StepToDo)
	for _, t := range withOneFailoverEach(tasksBesideWayBack(s, Options{})) {
		if isCounted(t.Kind) {
			n++
		}
	}
	return n
}
