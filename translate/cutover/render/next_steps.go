package render

import (
	"fmt"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// nextFields returns the way forward and the way back from a wave's last move.
func (r *Report) nextFields(w *history.Wave) []layout.Field {
	m := w.LastMove()
	again, back := r.commandsOf(w)
	next := layout.Field{Label: "next", Text: "See what is left to do:", Command: r.StatusCommand}
	wayBack := layout.Field{Label: "way back", Text: fmt.Sprintf("to %q, including the records produced on %q "+
		"since the move:", m.From.Alias, m.To.Alias), Command: back}
	if m.IsConsumersOnly {
		wayBack.Text = fmt.Sprintf("to %q, again without the producers:", m.From.Alias)
	} else if m.IsProducersOnly() && m.IsWritten() {
		wayBack.Text, wayBack.Command = "together with the consumers; cutover status shows how", ""
	}

	switch {
	case history.HasMovedOn(w, r.AllWaves):
		next.Text = "Another wave has moved some of these groups since. See where they are:"
		return []layout.Field{next}
	case m.IsDrill():
		return r.nextDrillFields(w)
	case m.IsGivenUp(), m.IsWritten() && m.IsRolledBack():
		text := fmt.Sprintf("Run the applications on %q. Do not start these groups on %q.", m.From.Alias, m.To.Alias)
		if m.IsGivenUp() && len(m.Journals) > 0 {
			text += fmt.Sprintf(" An interrupted write may have changed their offsets there; "+
				"translate rollback restores them from %s.", strings.Join(m.Journals, ", "))
		}
		return []layout.Field{{Label: "next", Text: text}, {Label: "or", Text: "Move the groups after " +
			"all:", Command: again}}
	case !m.IsWritten():
		next.Text, next.Command = "Continue the move, with the same flags as before:", again
		if m.IsFailover() { // the applications have no cluster to go back to
			return []layout.Field{next}
		}
		wayBack.Text = fmt.Sprintf("Abandon the move, and restart the applications on %q:", m.From.Alias)
	case !m.IsFinished() && (m.HasTrouble() || m.HasOpenShortfalls()):
		next.Text, next.Command = "Resolve the warnings, then continue the move:", again
	case !m.IsFinished() && m.IsProducersOnly():
		next.Text = fmt.Sprintf("Start the producers on %q. This command completes the report:", m.To.Alias)
		next.Command = again
	case !m.IsFinished():
		next.Text, next.Command = fmt.Sprintf("Start the consumers on %q. This command watches them resume, and "+
			"completes the report:", m.To.Alias), again
	}

	if !m.IsFailover() || !m.IsWritten() {
		return []layout.Field{next, wayBack}
	}
	if left := r.LeftBehind.Of(m); left != nil && left.IsCounted && len(left.ExportFaults) == 0 {
		return []layout.Field{next, wayBack}
	}
	export := cutover.ExportFlags(w.ExportFile(m), m.From.Alias, m.To.Alias)
	lost := layout.Field{
		Label: "lost",
		Text: fmt.Sprintf("When %q returns, this command counts and saves the records that were "+
			"lost:", m.From.Alias),
		Command: r.CompareCommand(export...),
	}
	return []layout.Field{next, lost, wayBack}
}

// commandsOf returns the command lines that continue a wave's last move, and that reverse it.
func (r *Report) commandsOf(w *history.Wave) (again, back string) {
	m := w.LastMove()
	var same, opposite []string
	opposite = []string{"--reverse"}
	if m.IsReverse {
		same, opposite = opposite, nil
	}
	if m.IsFailover() {
		same = append(same, "--source-lost")
	}
	if m.IsFailover() && m.IsWritten() && m.IsActiveActive() { // the survivor's own producers write the same topics
		opposite = append(opposite, "--consumers-only")
	}
	return r.RunCommand(w, same...), r.RunCommand(w, opposite...)
}
