package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// maxPageCodeBytes limits the size of a command or a block of settings on the HTML page. A longer one is not shown at
// all, because running or pasting only a part of it could do harm.
const maxPageCodeBytes = 16 << 10

type pageFinding struct {
	State               answer.State
	Severity, ID, Title string
	Where               string
	IsOpen              bool
	Fields              []pageField
}

// pageField is a labelled text, with something to copy or with steps. A step is a field without a label.
type pageField struct {
	Label, Text string
	Code        []pageCode
	Steps       excerpt[pageField]
}

// pageCode is a command or settings to copy, and a note that is not to be copied.
type pageCode struct{ Note, Text string }

func (p *printer) pageCode(text string) []pageCode {
	switch shown := p.Screen.SanitizeLines(text); {
	case text == "":
		return nil
	case len(shown) > maxPageCodeBytes:
		return []pageCode{{Note: "too long for this page; -o json has it"}}
	case shown != text:
		return []pageCode{{Note: "invisible characters are escaped; -o json has the exact command", Text: shown}}
	}
	return []pageCode{{Text: text}}
}

func (p *printer) pageStatements(all []statement) (fields []pageField) {
	for _, x := range all {
		field := pageField{Label: string(x.label), Text: x.text, Code: p.pageCode(x.command)}
		if x.steps != nil {
			field.Steps = excerptOf(x.steps.Steps, maxPageRows, p.pageStep)
		}
		fields = append(fields, field)
	}
	return fields
}

// otherFindings returns those that the top of the page is not about.
func (p *printer) otherFindings() (others []finding.Finding) {
	for i := range p.report.Findings {
		if f := &p.report.Findings[i]; !p.hasCause(f) {
			others = append(others, *f)
		}
	}
	return others
}

func (p *printer) pageFinding(f *finding.Finding) pageFinding {
	style, _ := severityStyle(f.Severity)
	out := pageFinding{State: stateOfStyle[style], Severity: f.Severity.String(), ID: p.clean(f.ID), Title: p.clean(answer.Title(f))}
	out.IsOpen = f.Severity > finding.Info
	_, _, out.Where = p.findingHeadingParts(f)
	add := func(label, text string) {
		if text != "" {
			out.Fields = append(out.Fields, pageField{Label: label, Text: text})
		}
	}
	add("Cause", p.prose(f.Cause))
	if f.IsAboutConnection() || p.report.PastedInputs.IsOffline() {
		add("Observed", formatObserved(p.Screen, f.Observed))
	}
	add("Log", p.prose(f.Log))
	add("Suspect", p.prose(f.Suspect))
	for i := range min(len(f.CausedBy), maxOtherFindings) {
		add("Caused by", p.describeCause(&f.CausedBy[i]))
	}
	add("Impact", p.prose(f.Consequence))
	label := "Fix"
	fixes := p.applicableFixes(f)
	for _, fix := range fixes {
		steps := excerptOf(fix.Steps, maxPageRows, p.pageStep)
		out.Fields, label = append(out.Fields, pageField{Label: label, Text: p.describeFix(fix, false), Steps: steps}), "Or"
	}
	if again := p.verifyCommand(fixes[:min(1, len(fixes))]); again != "" {
		out.Fields = append(out.Fields, pageField{Label: "Verify", Code: p.pageCode(again)})
	}
	if f.Code > 0 {
		out.Fields = append(out.Fields, pageField{Label: "Details", Code: p.pageCode("mm2doctor explain " + f.Code.String())})
	}
	return out
}

func (p *printer) pageStep(st *finding.FixStep) pageField {
	step := pageField{Text: p.describeStep(st), Code: p.pageCode(st.Command)}
	step.Code = append(step.Code, p.pageCode(strings.Join(p.settingLines(st), "\n"))...)
	if st.Warning != "" {
		step.Text += ". Warning: " + p.prose(st.Warning)
	}
	note := p.prose(undoNote(st))
	if st.UndoCommand != "" {
		undo := p.pageCode(st.UndoCommand)[0]
		undo.Note = "undo: " + strings.TrimSpace(note+" "+undo.Note)
		step.Code = append(step.Code, undo)
	} else if note != "" {
		step.Code = append(step.Code, pageCode{Note: "undo: " + note})
	}
	return step
}
