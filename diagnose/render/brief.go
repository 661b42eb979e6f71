package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// WriteBrief writes the overview as plain text with one line for each statement, for a chat, ticket or email.
func WriteBrief(w io.Writer, r *finding.Report, opts Options) error {
	p := newPrinter(r.WithoutLogText(), opts)
	o := p.overview()
	text := p.briefHeading(o) + "\n"
	for _, table := range o.tables {
		for _, row := range table.limitedTo(maxWideRows).Rows {
			text += "- " + row.sentence() + "\n"
		}
	}
	for _, line := range p.briefLines(o) {
		text += string(line.label) + ": " + line.text + "\n"
	}
	_, err := io.WriteString(w, strings.ReplaceAll(text, "\u00a0", " "))
	return err
}

func (v rowView) sentence() string {
	return strings.TrimSuffix(v.Names()+": "+v.Outcome+"; "+v.Why, "; ")
}

// briefHeading returns a line such as "Kafka replication is BROKEN (24 Dec 2026, 16:52 UTC). a->b: group offset sync is off".
func (p *printer) briefHeading(o *overview) string {
	heading := "Kafka replication is " + o.word
	if at, isKnown := p.collectedAt(); isKnown {
		heading += " (" + at.UTC().Format("2 Jan 2006, 15:04 UTC") + ")"
	}
	return heading + ". " + o.headline
}

// briefLines returns one line for each label. A command ends its line, so that it can be pasted.
func (p *printer) briefLines(o *overview) (lines []statement) {
	const longestText = 400
	for _, x := range o.statements {
		if x.steps != nil && len(x.steps.Steps) == 1 && !isShownAsScript(x.steps) {
			x.command = strings.ReplaceAll(x.steps.Steps[0].PlainCommand(), "&&\n", "&& ")
		}
		text := strings.TrimSpace(joinSentences(truncate(x.text, longestText), p.briefSteps(x.steps)) + " " + p.clean(x.command))
		if last := len(lines) - 1; x.label == "" && lines[last].command == "" {
			lines[last].text, lines[last].command = joinSentences(lines[last].text, text), x.command
			continue
		}
		lines = append(lines, statement{label: cmp.Or(x.label, statements(lines).lastLabel()), text: text, command: x.command})
	}
	for _, chain := range o.chains[:min(len(o.chains), maxChains)] {
		var links []string
		for _, l := range chain.Links {
			offsets := strings.Join(slices.DeleteFunc([]string{l.OnSource, l.OnTarget}, func(s string) bool { return s == "" }), " -> ")
			links = append(links, fmt.Sprintf("%s %s (%s)", l.Name, offsets, l.State))
		}
		lines = append(lines, statement{label: term.LabelChain, text: chain.Group + " in " + chain.Partition + ": " + strings.Join(links, ", ")})
	}
	return lines
}

// briefSteps names the steps of a fix with their settings. The commands of several steps are too long for a chat.
func (p *printer) briefSteps(x *finding.Fix) string {
	if x == nil {
		return ""
	}
	var steps []string
	for _, step := range p.listSteps(x, withoutCommands) {
		text := step.title
		if len(step.change) > 0 {
			text += " `" + p.prose(oneLine(strings.Join(step.change, "; "))) + "`"
		}
		steps = append(steps, text)
	}
	return withFullStop(truncate(strings.Join(steps, ", then "), longText))
}

func briefMarkdown(r *finding.Report) string {
	p := newPrinter(r.WithoutLogText(), Options{Screen: term.Screen{Unicode: true}})
	o := p.overview()
	var b strings.Builder
	fmt.Fprintf(&b, "\n**%s**\n", escapeMarkdown(p.briefHeading(o)))
	for _, table := range o.tables {
		fmt.Fprintf(&b, "\n| groups | %s | why |\n|---|---|---|\n", escapeMarkdown(table.Title))
		for _, row := range table.limitedTo(maxWideRows).Rows {
			fmt.Fprintf(&b, "| %s | %s | %s |\n", escapeMarkdown(row.Names()), escapeMarkdown(row.Outcome), escapeMarkdown(row.Why))
		}
	}
	b.WriteString("\n")
	for _, line := range p.briefLines(o) {
		fmt.Fprintf(&b, "- **%s**: %s\n", line.label, escapeMarkdown(line.text))
	}
	return strings.ReplaceAll(b.String(), "\u00a0", " ")
}
