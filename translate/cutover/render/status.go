package render

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	layout "github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

var stateLabels = []struct {
	state cutover.GroupState
	label string
}{{cutover.ActiveOnBoth, "active on both"}, {cutover.WrongCluster, "on the wrong cluster"}, {cutover.Moving, "moving"},
	{cutover.MovingBack, "moving back"}, {cutover.Moved, "moved"}, {cutover.RolledBack, "rolled back"}, {cutover.OnSource, "on the source"}}

func WriteStatus(w io.Writer, s *cutover.Status, o Options) error {
	out := layout.NewFieldWriter(o.Screen)
	word, style, text := statusVerdict(s)
	out.Headline(word, style, text)
	table := &term.Table{Columns: []term.Column{{Title: "wave"}, {Title: "group", Shrinkable: true}, {Title: "state"},
		{Title: "since", Optional: true}}}
	if s.IsLive {
		table.Columns = append(table.Columns,
			term.Column{Title: "members on source", IsNumeric: true}, term.Column{Title: "on target", IsNumeric: true})
	}
	for _, g := range s.Groups {
		row := []string{cmp.Or(g.Wave, "-"), g.Group, labelOf(g.State), "-", formatMembers(g.SourceMembers), formatMembers(g.TargetMembers)}
		if !g.Since.IsZero() {
			row[3] = formatTime(g.Since)
		}
		table.Add(row[:len(table.Columns)]...)
	}
	if out.Blank(); table.Len() > 0 {
		if err := out.Table(table); err != nil {
			return err
		}
	}
	out.Blank()
	for _, reason := range s.ReadErrors {
		out.Field(layout.Field{Label: "unknown", Text: reason})
	}
	if s.HasMisplacedGroup() {
		out.Field(layout.Field{Label: "fix",
			Text: "Stop each group on the cluster where it does not belong: a moved group on the source, any other on the target. " +
				"A consumer that was killed, or whose broker has just returned, counts as a member until its session times out (45 s by default)."})
	}
	if !s.IsLive {
		out.Field(layout.Field{Label: "note",
			Text: "This is what the waves recorded. Add the configuration to see where groups run now, and those in no wave."})
	}
	if out.IsLong() {
		out.Headline(word, style, text)
	}
	return out.Flush(w)
}

func labelOf(state cutover.GroupState) string {
	for _, x := range stateLabels {
		if x.state == state {
			return x.label
		}
	}
	return string(state)
}

func formatMembers(n *int) string {
	if n == nil {
		return "?"
	}
	return strconv.Itoa(*n)
}

func statusVerdict(s *cutover.Status) (word string, style term.Style, text string) {
	counts := map[cutover.GroupState]int{}
	for _, g := range s.Groups {
		counts[g.State]++
	}
	var parts []string
	for _, x := range stateLabels {
		if counts[x.state] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[x.state], x.label))
		}
	}
	text = strings.TrimSuffix(count(len(s.Groups), "group")+": "+strings.Join(parts, ", "), ": ")
	if s.Waves == 0 {
		text += "; no wave was found in " + s.Dir
	}
	switch {
	case s.HasMisplacedGroup():
		return "ATTENTION", term.StyleError, text
	case len(s.ReadErrors) > 0:
		return "UNKNOWN", term.StyleUnknown, text
	case !s.IsLive:
		return "RECORDED", term.StyleBold, text
	}
	return "OK", term.StyleSuccess, text
}
