package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// stateLabels is in the order in which the headline counts the groups.
var stateLabels = []struct{ state, label string }{
	{string(cutover.ActiveOnBoth), "active on both"},
	{string(cutover.WrongCluster), "on the wrong cluster"},
	{string(cutover.OffsetsChanged), "with changed offsets"},
	{string(cutover.CommittedOnBoth), "with commits on both"},
	{string(cutover.Moving), "moving"},
	{string(cutover.MovingBack), "moving back"},
	{string(cutover.Moved), "moved"},
	{string(cutover.RolledBack), "back on the source"},
	{string(cutover.OnTarget), "on the target without a wave"},
	{string(cutover.OnSource), "on the source"},
	{string(cutover.AtHomeOnTarget), "at home on the target"},
	{string(cutover.AtHomeOnBoth), "on both by design"},
	{string(cutover.HomeUnknown), "with an unknown home"},
}

func labelOf(g cutover.GroupStatus) string {
	state := cmp.Or(string(g.Problem), string(g.State))
	if state == string(cutover.RolledBack) && strings.HasSuffix(g.Flow, "->"+g.Cluster) {
		state = string(cutover.AtHomeOnTarget)
	}
	for _, x := range stateLabels {
		if x.state == state {
			return x.label
		}
	}
	return state
}

// WriteStatus writes the verdict, the groups, and what is left to do.
func WriteStatus(w io.Writer, s *cutover.Status, o Options) error {
	out := layout.NewFieldWriter(o.Screen)
	word, style, text := statusVerdict(s)
	if o.IsVerdictOnly {
		return o.writeVerdictLine(w, word, style, text)
	}
	out.Headline(word, style, text)
	if out.Blank(); len(s.Groups) > 0 {
		if err := out.Table(statusTable(s, o.Screen)); err != nil {
			return err
		}
	}
	out.Blank()
	for _, reason := range s.ReadErrors {
		out.Field(layout.Field{Label: "unknown", Text: reason})
	}
	for i := range s.Tasks {
		writeTask(out, &s.Tasks[i], o)
	}
	if slices.ContainsFunc(s.Groups, hasMovedWithoutWave) {
		out.Field(layout.Field{Label: "note", Text: "Some groups are on the target without a recorded move (wave), " +
			"so nothing is known about their offsets. If their move was recorded in another directory, copy its " +
			"files into " + s.Dir + "."})
	}
	if slices.ContainsFunc(s.Groups, hasUnknownHome) {
		out.Field(layout.Field{Label: "note", Text: "Declare where a group with an unknown home lives, under homes in .mm2doctor.yaml."})
	}
	if i := slices.IndexFunc(s.Groups, func(g cutover.GroupStatus) bool { return g.State == cutover.AtHomeOnTarget }); i >= 0 {
		out.Field(layout.Field{Label: "note", Text: "Source and target are those of " + s.Groups[i].Flow + "."})
	}
	if !s.IsLive {
		out.Field(layout.Field{Label: "note", Text: "This status comes only from the recorded moves. To check the " +
			"clusters and see what is left to do, add the MirrorMaker 2 configuration to the command."})
	}
	if out.IsLong() {
		out.Blank()
		out.Headline(word, style, text)
	}
	return out.Flush(w)
}

func hasMovedWithoutWave(g cutover.GroupStatus) bool { return g.State == cutover.OnTarget }

func hasUnknownHome(g cutover.GroupStatus) bool { return g.State == cutover.HomeUnknown }

func isAboutUnknownOldTask(t cutover.Task) bool { return t.Kind == cutover.TaskMindOldTask }

func statusTable(s *cutover.Status, screen term.Screen) *term.Table {
	table := &term.Table{Columns: []term.Column{
		{Title: "wave"},
		{Title: "group", Shrinkable: true},
		{Title: "state"},
		{Title: "since", Optional: true},
	}}
	if s.IsLive {
		table.Columns = append(table.Columns,
			term.Column{Title: "members on source", IsNumeric: true}, term.Column{Title: "on target", IsNumeric: true})
	}
	for _, g := range s.Groups {
		since := "-"
		if !g.Since.IsZero() {
			since = formatTime(g.Since)
		}
		row := []string{
			cmp.Or(g.Wave, "-"), screen.Sanitize(g.Group), labelOf(g), since,
			formatMembers(g.SourceMembers), formatMembers(g.TargetMembers),
		}
		table.Add(row[:len(table.Columns)]...)
	}
	return table
}

func formatMembers(n *int) string {
	if n == nil {
		return "?"
	}
	return strconv.Itoa(*n)
}

func statusVerdict(s *cutover.Status) (word string, style term.Style, text string) {
	counts := map[string]int{}
	for _, g := range s.Groups {
		counts[labelOf(g)]++
	}
	var parts []string
	for _, x := range stateLabels {
		if counts[x.label] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[x.label], x.label))
		}
	}
	text = strings.TrimSuffix(count(len(s.Groups), "group")+": "+strings.Join(parts, ", "), ": ")
	isOptional := func(t cutover.Task) bool { return t.Kind.IsOptional() }
	left := len(slices.DeleteFunc(slices.Clone(s.Tasks), isOptional))
	if left > 0 {
		text += "; " + count(left, "step") + " left"
	}
	// The verdict line stands alone with -q, and must not promise more than is known.
	if i := slices.IndexFunc(s.Tasks, isAboutUnknownOldTask); i >= 0 {
		text += fmt.Sprintf("; a change of groups.exclude takes effect only after %d s", s.Tasks[i].OldTaskSeconds)
	}
	if s.Waves == 0 {
		text += "; no wave was found in " + s.Dir
	}
	switch {
	case s.NeedsAttention():
		return "BROKEN", term.StyleError, text
	case len(s.ReadErrors) > 0:
		return "UNKNOWN", term.StyleUnknown, text
	case !s.IsLive:
		return "UNKNOWN", term.StyleUnknown, text + "; the clusters were not read"
	case left > 0:
		return "PARTIAL", term.StyleWarning, text
	case s.Waves == 0, slices.ContainsFunc(s.Groups, hasMovedWithoutWave), slices.ContainsFunc(s.Groups, hasUnknownHome): // nothing to compare with
		return "UNKNOWN", term.StyleUnknown, text
	}
	return "HEALTHY", term.StyleSuccess, text
}
