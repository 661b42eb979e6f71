package render

import (
	"fmt"
	"maps"
	"slices"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// drillVerdict describes a wave whose last move starts or ends a drill.
func drillVerdict(w *history.Wave) (word string, style term.Style, text string) {
	m := w.LastMove()
	groups, standby := count(len(m.Groups), "group"), m.To.Alias
	switch {
	case m.EndsDrill():
		return "DONE", term.StyleSuccess, fmt.Sprintf("wave %s: the drill has ended, and %q has production's offsets "+
			"for %s again", w.Name, standby, groups)
	case m.HasTrouble():
		return "PARTIAL", term.StyleError, fmt.Sprintf("wave %s: the drill is under way on %q, with warnings", w.Name, standby)
	case !m.IsFinished():
		return "PARTIAL", term.StyleWarning, fmt.Sprintf("wave %s: the drill is under way; %s can be tested on %q", w.Name, groups, standby)
	}
	resumed := slices.DeleteFunc(slices.Clone(m.Groups), func(g history.GroupMove) bool { return g.Resumed.IsZero() })
	return "DONE", term.StyleSuccess, fmt.Sprintf("wave %s: %s of %s resumed on %q in the drill", w.Name, finding.FormatCount(len(resumed)), groups, standby)
}

// drillFields says what a drill has left on the standby. It is empty until the drill ends.
func drillFields(m *history.Move, o Options) (fields []layout.Field) {
	if !m.EndsDrill() {
		return nil
	}
	add := func(label, format string, args ...any) {
		fields = append(fields, layout.Field{Label: label, Text: fmt.Sprintf(format, args...)})
	}
	var grown []string
	for _, topic := range slices.Sorted(maps.Keys(m.Drill.Produced)) {
		grown = append(grown, fmt.Sprintf("%s (up to %s)", topic, finding.FormatCount(m.Drill.Produced[topic])))
	}
	if len(grown) > 0 {
		add("produced", "These topics on %q got records during the drill: %s. Consumers get them after a failover, "+
			"so delete those of the test.", m.To.Alias, o.names(grown))
	} else if len(m.Drill.LogEnds) > 0 && len(m.Drill.Unmeasured) == 0 {
		add("produced", "nothing in the %s on %q that the applications could write", count(len(m.Drill.LogEnds), "topic"), m.To.Alias)
	}
	if len(m.Drill.Unmeasured) > 0 {
		add("unknown", "whether the test has produced to these topics on %q: %s. In a replicated topic, mm2doctor compare "+
			"shows such records as target-only.", m.To.Alias, o.names(m.Drill.Unmeasured))
	}
	if len(m.Drill.Deleted) > 0 {
		add("note", "These groups no longer exist on %q, and keep the test's offsets on %q: %s. Delete them there too.",
			m.From.Alias, m.To.Alias, o.names(m.Drill.Deleted))
	}
	return fields
}

// nextDrillFields returns what follows a move of a drill.
func (r *Report) nextDrillFields(w *history.Wave) []layout.Field {
	m := w.LastMove()
	if m.IsGivenUp() || m.IsRolledBack() != m.EndsDrill() && m.IsWritten() {
		return nil // no test consumer's offset is left
	}
	flags := []string{"--drill", "--reverse"}
	if !m.Drill.ReadsSource {
		flags = append(flags, "--source-lost")
	}
	text := fmt.Sprintf("After the test, end the drill. Until then, consumers that start on %q without a failover by cutover "+
		"skip what the test has read.", m.To.Alias)
	return []layout.Field{{Label: "next", Text: text, Command: r.RunCommand(w, flags...)}}
}

// describeDrillTask describes a task about a drill or a disputed move. It returns "" for any other.
func describeDrillTask(t *cutover.Task, o Options) string {
	switch t.Kind {
	case history.TaskEndDrill:
		return fmt.Sprintf("These groups are in a drill on %q: %s. After the test, end it:", t.To, o.names(t.Groups))
	case history.TaskRuleOutDrill:
		return fmt.Sprintf("%q has commits of unknown age of %s. If wave %s was only a drill, skip the steps below, and "+
			"rewind %q:", t.From, o.names(t.Groups), t.Wave, t.To)
	case history.TaskSettleMove:
		return fmt.Sprintf("These groups have committed on %q after wave %s moved them to %q: %s. If production runs on %[3]q, "+
			"stop them on %[1]q, and confirm the move:", t.From, t.Wave, t.To, o.names(t.Groups))
	}
	return ""
}

// drillAlternative returns the other answer to a task that assumes a real move, or an empty field.
func drillAlternative(t *cutover.Task) layout.Field {
	if t.DrillCommand == "" {
		return layout.Field{}
	}
	text := fmt.Sprintf("If that move was a drill, and production stayed on %q, rewind %q:", t.From, t.To)
	return layout.Field{Label: "or", Text: text, Command: t.DrillCommand}
}
