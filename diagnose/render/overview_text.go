package render

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// This file lays an overview out for a terminal.

// maxTerminalRows leaves room for the cause and the fix on one screen.
const maxTerminalRows = 6

var styleOfState = map[answer.State]term.Style{
	answer.Broken: term.StyleError, answer.Degraded: term.StyleWarning, answer.Unknown: term.StyleUnknown,
	answer.Pending: term.StyleUnknown, answer.OK: term.StyleSuccess,
}

func (p *printer) printOverview(o *overview) {
	p.printHeadline(o)
	for _, table := range o.tables {
		if len(table.Rows) == 1 {
			p.printOnlyRow(table.Title, table.Rows[0])
		} else {
			p.printRowTable(table.limitedTo(maxTerminalRows))
		}
	}
	for _, x := range o.statements {
		p.printStatement(x)
	}
	p.printChains(o.chains)
}

func (p *printer) printHeadline(o *overview) {
	p.HangingIndent(p.Screen.ApplyStyle(styleOfState[o.state], term.PadRight(o.word, term.Margin)), term.Margin, o.headline)
}

// printStatement puts the label beside whatever comes first.
func (p *printer) printStatement(x statement) {
	body := &printer{Printer: term.Printer{Screen: p.Screen}, continuesLines: p.continuesLines}
	body.Field("", x.text)
	if x.steps != nil {
		form := withPlainCommands
		if isShownAsScript(x.steps) {
			form = withoutCommands
		}
		body.printSteps(term.Margin, x.steps, form)
	}
	if x.command != "" {
		body.Command(term.Spaces(term.Margin), term.Margin, p.clean(x.command))
	}
	p.WriteString(p.InMargin(x.label) + strings.TrimPrefix(body.String(), term.Spaces(term.Margin)))
}

func (p *printer) printRowTable(t rowTable) {
	const gap, indent, minNamesWidth, maxNamesWidth = 2, 2, 16, 44
	margin := indent + p.Screen.SymbolWidth() + 1
	outcomes, reasons := term.DisplayWidth(t.Title), 0
	for _, v := range t.Rows {
		outcomes, reasons = max(outcomes, term.DisplayWidth(v.Outcome)), max(reasons, term.DisplayWidth(v.Why))
	}
	room := p.Screen.TextWidth() - margin - outcomes - 2*gap
	names, namesWidth := []string{"groups"}, len("groups")
	for _, v := range t.Rows {
		text := v.namesWithin(p.Screen, min(max(room-reasons, minNamesWidth), maxNamesWidth))
		names, namesWidth = append(names, text), max(namesWidth, term.DisplayWidth(text))
	}
	titles := rowView{Outcome: t.Title, Why: "why"}
	if reasons == 0 || room-namesWidth < minNoteWidth { // in the second case, the reasons get lines of their own
		titles.Why = ""
	}
	p.Blank()
	for i, v := range append([]rowView{titles}, t.Rows...) {
		// The mark is indented, or an ASCII one would look like a verdict.
		head := term.Spaces(indent) + p.mark(v.State) + " " + term.PadRight(names[i], namesWidth)
		if margin+namesWidth+gap+outcomes > p.Screen.TextWidth() {
			p.printCellsAndNote(head, strings.TrimSuffix(v.Outcome+": "+v.Why, ": "))
			continue
		}
		p.printCellsAndNote(head+term.Spaces(gap)+term.PadRight(v.Outcome, outcomes), v.Why)
	}
	p.Blank()
}

// printOnlyRow needs no titles, and so leaves room for the group's chain.
func (p *printer) printOnlyRow(title string, v rowView) {
	const namesWidth = 30
	outcome := ", " + title + ": " + v.Outcome
	if v.place != "" {
		outcome = ", " + v.Outcome
	}
	text := v.namesWithin(p.Screen, namesWidth) + cmp.Or(withPrefix(" ", v.ownText), outcome) + withPrefix("; ", v.Why)
	p.HangingIndent("  "+p.mark(v.State)+" ", 3+p.Screen.SymbolWidth(), text)
}

const minNoteWidth = 20

// printCellsAndNote puts the note on a line of its own if there is too little room beside the cells.
func (p *printer) printCellsAndNote(cells, note string) {
	indent := widthWithoutColors(cells) + 2
	if note != "" && indent+minNoteWidth <= p.Screen.TextWidth() {
		p.HangingIndent(cells+"  ", indent, note)
		return
	}
	p.Line(cells)
	p.Field("", note)
}

func (p *printer) mark(state answer.State) string {
	switch state {
	case "":
		return term.Spaces(p.Screen.SymbolWidth())
	case answer.Neutral:
		return term.PadRight(string(finding.StageUnused), p.Screen.SymbolWidth())
	}
	_, symbol := statusStyle(finding.StageState(state))
	return p.Screen.RenderSymbol(symbol)
}

func (p *printer) collectedAt() (at time.Time, isKnown bool) {
	at, err := time.Parse(time.RFC3339, p.report.Collected.To)
	return at, err == nil && (p.report.PastedInputs == nil || !p.report.PastedInputs.Undated)
}

func (p *printer) printFooter() {
	var parts, more []string
	if at, isKnown := p.collectedAt(); isKnown {
		parts = append(parts, nbsp(at.UTC().Format("2006-01-02 15:04:05Z")))
	}
	if !p.opts.Verbose {
		more = append(more, "-v")
	}
	if lead := p.answer.Lead; lead != nil && lead.Code > 0 {
		more = append(more, "mm2doctor explain "+strings.TrimPrefix(lead.Code.String(), "MM2D-"))
	}
	parts = appendUnique(parts, nbsp(withPrefix("more: ", strings.Join(more, ", "))))
	if p.opts.ExitCode >= 0 {
		parts = append(parts, nbsp(p.describeExitCode()))
	}
	p.Blank()
	if p.opts.FeedbackHint != "" && p.opts.Verbose && p.report.Summary.Verdict != finding.VerdictHealthy {
		p.HangingIndent("", 0, p.opts.FeedbackHint)
	}
	p.HangingIndent("", 0, strings.Join(parts, " "+p.Screen.DotSeparator()+" "))
}

// describeExitCode gives the reason where the headline does not: DEGRADED exits with 0 unless something is unknown or a lag grows.
func (p *printer) describeExitCode() string {
	const inconclusive = 3
	text := fmt.Sprintf("exit %d", p.opts.ExitCode)
	switch {
	case p.opts.ExitCode != inconclusive || p.report.Summary.Verdict != finding.VerdictDegraded:
		return text
	case p.report.HasGrowingLag():
		return text + " (the lag grows)"
	}
	return text + " (not all known)"
}

// rows returns the number of terminal rows printed so far, counting wrapped lines.
func (p *printer) rows() (n int) {
	for line := range strings.Lines(p.String()) {
		n += 1 + max(0, widthWithoutColors(strings.TrimSuffix(line, "\n"))-1)/p.Screen.TextWidth()
	}
	return n
}

func widthWithoutColors(line string) (width int) {
	for line != "" {
		text, sequence, _ := strings.Cut(line, "\x1b[")
		width += term.DisplayWidth(text)
		_, line, _ = strings.Cut(sequence, "m")
	}
	return width
}
