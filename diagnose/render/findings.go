package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const (
	labelWidth = 12
)

func (p *printer) printFindings() {
	for i := range p.report.Findings {
		f := &p.report.Findings[i]
		p.printFinding(f)
		// Print the docs hint once per code, after its last finding.
		last := i+1 == len(p.report.Findings)
		if f.Code > 0 && (last || p.report.Findings[i+1].Code != f.Code) {
			p.label("docs", "mm2doctor explain "+f.Code.String())
		}
	}
}

func severityStyle(s finding.Severity) (term.Style, term.Symbol) {
	switch s {
	case finding.Error:
		return term.StyleError, term.SymbolError
	case finding.Warning:
		return term.StyleWarning, term.SymbolWarning
	}
	return term.StylePlain, term.SymbolInfo
}

// findingHeadingParts returns the parts of a heading such as "✖ error MM2D-302 group-active-on-target group billing,
// topic orders, partitions 0-2". head is the styled part up to the slug, width is its display width, and text is the
// rest.
func (p *printer) findingHeadingParts(f *finding.Finding) (head string, width int, text string) {
	style, mark := severityStyle(f.Severity)
	words := f.Severity.String() + " " + p.clean(codeOf(f)) + " " + p.clean(string(f.Slug))
	head = p.Screen.RenderSymbol(mark) + " " + p.Screen.ApplyStyle(style, words) + "  "
	width = p.Screen.SymbolWidth() + 1 + term.DisplayWidth(words) + 2
	text = describeSubjects(p.Screen, f.Subject, f.Subjects, f.SubjectCount)
	if len(p.report.Flows) > 1 && f.Flow != "" {
		text = strings.TrimSuffix(p.clean(f.Flow)+": "+text, ": ")
	}
	return head, width, text
}

// printFindingHeading prints a finding's heading. The affected groups and topics go on separate lines if they do not
// fit.
func (p *printer) printFindingHeading(f *finding.Finding) {
	head, width, text := p.findingHeadingParts(f)
	if width+term.DisplayWidth(text) <= p.Screen.TextWidth() {
		p.Line(head + text)
		return
	}
	p.Line(head)
	p.HangingIndent("    ", 4, text)
}

// label prints one detail of a finding: its name in the label column, and the wrapped text. It prints nothing if text
// is empty.
func (p *printer) label(name, text string) {
	if text == "" {
		return
	}
	p.HangingIndent("  "+p.Screen.ApplyStyle(term.StyleFaint, term.PadRight(name, labelWidth-2)), labelWidth, text)
}

func (p *printer) describeCause(c *finding.RelatedFinding) string {
	text := ""
	if len(c.Subjects) > 0 {
		if s := c.Subjects[0]; s.File != "" {
			text = fmt.Sprintf("%s:%d ", p.clean(s.File), s.Line)
		} else if s.Connector != "" {
			text = p.clean(s.Connector) + " "
		}
	}
	return text + p.clean(c.Code) + " " + p.clean(string(c.Slug)) + ": " + p.prose(c.Cause)
}

func (p *printer) printFinding(f *finding.Finding) {
	p.Blank()
	p.printFindingHeading(f)
	if lines := subjectLines(p.Screen, f.Subjects); len(lines) > 1 {
		for i, s := range lines {
			if i > 0 {
				p.label("", s)
			} else {
				p.label("subjects", s)
			}
		}
		if more := f.SubjectCount - len(f.Subjects); more > 0 {
			p.label("", fmt.Sprintf("%s %s more (-o json)", p.Screen.Ellipsis(), finding.FormatCount(more)))
		}
	}
	p.label("observed", formatObserved(p.Screen, f.Observed))
	p.label("log", p.prose(f.Log))
	for _, clue := range f.Recurring {
		p.label("repeats", p.clean(describeLogClue(clue)))
	}
	p.label("suspect", p.prose(f.Suspect))
	p.label("cause", p.prose(f.Cause))
	for i := range f.CausedBy {
		p.label("caused by", p.describeCause(&f.CausedBy[i]))
	}
	p.label("impact", p.prose(f.Consequence))
	for i := range f.Consequences {
		e := &f.Consequences[i]
		text := p.clean(e.Code) + " " + p.clean(string(e.Slug))
		if len(e.Subjects) > 0 {
			if who := describeSubjects(p.Screen, e.Subjects[0], e.Subjects, e.Count); who != "" {
				text += ": " + who
			}
		}
		if e.Cause != "" {
			text += " " + p.Screen.Dash() + " " + p.prose(e.Cause)
		}
		p.label("explains", text)
	}
	if len(f.Bugs) > 0 {
		p.label("known bug", p.clean(strings.Join(f.Bugs, ", ")))
	}
	p.printFixes(f)
	for _, c := range f.ConfirmCommands {
		p.printConfirmCommand(&c)
	}
}

func (p *printer) printConfirmCommand(c *finding.SuggestedCommand) {
	text := ""
	if c.Cluster != "" { // empty for a command that inspects a file
		text = "on " + p.clean(c.Cluster) + ", "
	}
	if c.LookFor != "" {
		text += "look for: " + p.prose(c.LookFor)
	}
	if text = strings.TrimSuffix(text, ", "); text == "" {
		text = "run"
	}
	p.label("confirm", text)
	p.command(labelWidth, c.Command)
}
