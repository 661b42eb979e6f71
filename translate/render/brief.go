package render

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// report is a short summary for sharing: a headline and a few labeled lines, rendered as plain text or Markdown.
type report struct {
	head  string
	lines []reportLine
	rows  [][]string // table for Markdown only; the first row is the header
	steps []step
}

type reportLine struct{ label, text string }

func (m *report) addLine(label, format string, args ...any) {
	m.lines = append(m.lines, reportLine{label, fmt.Sprintf(format, args...)})
}

// briefLines is the line limit of the brief format, so that it fits in a chat message.
const briefLines = 10

func formatTime(rfc3339 string) string {
	at, err := time.Parse(time.RFC3339, rfc3339)
	if err != nil {
		return rfc3339
	}
	return at.UTC().Format("2 Jan 2006, 15:04 UTC")
}

func WritePlanBrief(w io.Writer, p *plan.Plan, o Options) error {
	return planReport(p, o.NextCommands).brief(w, o.Screen)
}

// WritePlanMarkdown writes the plan for a change request: the verdict, the time, a table of the groups, and the steps.
func WritePlanMarkdown(w io.Writer, p *plan.Plan, o Options) error {
	return planReport(p, o.NextCommands).markdown(w, "translate")
}

func planReport(p *plan.Plan, next *NextCommands) *report {
	d, all := summarize(p, next), planImpact(p)
	m := &report{head: fmt.Sprintf("Kafka consumer offsets %s: %s (%s)", p.Flow, d.status, formatTime(p.CreatedAt)), steps: d.steps}
	summary := strings.ToUpper(d.text[:1]) + d.text[1:]
	if d.active != "" {
		summary += " Active: " + d.active + "."
	}
	m.addLine("Summary", "%s", summary)
	ids := lists.Map(p.Groups, func(g plan.Group) string { return g.TargetGroup })
	if len(ids) > 0 {
		m.addLine("Groups", "%s of %s groups (%s)", finding.FormatCount(len(ids)), finding.FormatCount(max(p.Scope.TotalGroups, len(ids))), formatIDs(ids))
	}
	if all.set > 0 {
		m.addLine("Without the plan", "duplicates: %s; skipped: %s", all.formatCurrentDuplicates(), all.skippedNow)
	}
	if all.set+all.correct > 0 {
		duplicates := all.formatDuplicates()
		if !all.duplicates.AreCounted() {
			duplicates = DescribeUncounted(all.duplicates, p.To.Alias, p.From.Lost)
		}
		m.addLine("With the plan", "duplicates: %s%s; skipped: %s", duplicates, laterDuplicates(p), evidenceOf(p).describeSkipped(p, all.skipped))
	}
	if absent := p.Absent(); absent.Max > 0 {
		m.addLine("Missing", "%s not on %s: deleted there, or never replicated", finding.CountOf(absent).WithNoun("unconsumed record"), p.To.Alias)
	}
	for _, r := range d.refused {
		m.addLine("Refused", "%s (%s): %s", formatIDs(r.groups), r.code, r.because)
		if r.next != "" && len(d.steps) == 0 {
			m.steps = append(m.steps, newStep(r.next, ""))
		}
	}
	for i := range p.Findings {
		if f := &p.Findings[i]; isPlanFinding(p, f) {
			m.addLine("Warning", "%s (%s)", f.Cause, f.CodeText)
		}
	}
	if d.why != "" {
		m.addLine("Warning", "a running MirrorMaker 2 would overwrite these offsets (%s)", codes.WillBeOverwritten)
	}
	for _, c := range p.Caveats {
		m.addLine(caveatLabels[c.Kind], "%s", c.Text())
	}
	m.rows = [][]string{{"group", "partitions", "to set", "duplicates now", "duplicates after plan", "skipped after plan"}}
	for i := range p.Groups {
		g := &p.Groups[i]
		c := groupImpact(g)
		row := []string{g.TargetGroup, finding.FormatCount(c.partitions), finding.FormatCount(c.set), c.formatCurrentDuplicates(), c.formatDuplicates(),
			c.evidence.skippedCell(c.skipped)}
		if g.Action == plan.ActionRefused {
			row = []string{g.TargetGroup, finding.FormatCount(c.partitions), "refused " + g.RefusalCode.String(), "-", "-", "-"}
		}
		m.rows = append(m.rows, row)
	}
	return m
}

func (m *report) brief(w io.Writer, s term.Screen) error {
	var b bytes.Buffer
	line := func(x string) { b.WriteString(s.Sanitize(strings.Join(strings.Fields(x), " ")) + "\n") }
	line(m.head)
	room := briefLines - 1 - min(len(m.steps), 3)
	for i, l := range m.lines {
		if i == room-1 && len(m.lines) > room {
			line(fmt.Sprintf("And: %s more lines; omit -o brief to see them.", finding.FormatCount(len(m.lines)-i)))
			break
		}
		line(l.label + ": " + l.text)
	}
	for i, x := range m.steps {
		if i == 2 && len(m.steps) > 3 {
			line(fmt.Sprintf("Then: %s more steps; omit -o brief to see them in order.", finding.FormatCount(len(m.steps)-i)))
			break
		}
		line(strings.TrimSpace("Do: " + x.text + " " + strings.Join(x.lines, " ")))
	}
	_, err := w.Write(b.Bytes())
	return err
}

// maxMarkdownRows keeps a table within GitHub's limit of 65,536 characters per comment.
const maxMarkdownRows = 200

func (m *report) markdown(w io.Writer, command string) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "<!-- mm2doctor %s -->\n### %s\n\n", command, escapeMarkdown(m.head))
	for _, l := range m.lines {
		fmt.Fprintf(&b, "- **%s**: %s\n", l.label, escapeMarkdown(l.text))
	}
	if len(m.rows) > 1 {
		b.WriteByte('\n')
		for i, r := range m.rows {
			if i > maxMarkdownRows {
				fmt.Fprintf(&b, "\n%s more groups, not shown here.\n", finding.FormatCount(len(m.rows)-i))
				break
			}
			cells := lists.Map(r, escapeMarkdown)
			fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
			if i == 0 {
				b.WriteString("|" + strings.Repeat("---|", len(r)) + "\n")
			}
		}
	}
	if len(m.steps) > 0 {
		b.WriteString("\nNext:\n\n")
	}
	for i, x := range m.steps {
		fmt.Fprintf(&b, "%d. %s\n", i+1, escapeMarkdown(strings.TrimSuffix(cmp.Or(x.text, "apply the plan"), ":")))
		if len(x.lines) > 0 {
			fence := "```"
			for strings.Contains(strings.Join(x.lines, "\n"), fence) {
				fence += "`"
			}
			fmt.Fprintf(&b, "\n   %ssh\n", fence)
			for _, l := range x.lines {
				fmt.Fprintf(&b, "   %s\n", term.Screen{Unicode: true}.Sanitize(l))
			}
			fmt.Fprintf(&b, "   %s\n", fence)
		}
	}
	_, err := w.Write(b.Bytes())
	return err
}

// markdownEscaper escapes Markdown and table syntax, and defuses @, which would notify a GitHub user.
var markdownEscaper = strings.NewReplacer(`\`, `\\`, "|", `\|`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@\u200b", "~", `\~`, "#", `\#`)

func escapeMarkdown(x string) string {
	return markdownEscaper.Replace(term.Screen{Unicode: true}.Sanitize(strings.Join(strings.Fields(x), " ")))
}
