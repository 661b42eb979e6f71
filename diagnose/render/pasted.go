package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

const maxNotes = 4

// pastedEvidence prints the offsets and other values behind each finding, if the user supplied only saved output of Kafka's tools. The user
// can then find those values in that output. Info findings are included, since they may be the only clues.
func (p *printer) pastedEvidence() {
	if !p.report.PastedInputs.IsOffline() || p.opts.Verbose {
		return
	}
	for i := range p.report.Findings[:min(len(p.report.Findings), maxOtherFindings)] {
		f := &p.report.Findings[i]
		if f == p.primaryFinding() { // the overview has it
			p.printEffects(f)
			continue
		}
		p.Blank()
		text := p.prose(f.Cause)
		if who := p.subjectsOf(f); who != "" {
			text = who + ": " + text
		}
		p.field(f.CodeText, text)
		p.field("", strings.ReplaceAll(formatObserved(p.Screen, f.Observed), "\u00a0", " "))
		p.printEffects(f)
		p.field("", p.prose(f.Log))
		if fixes := p.applicableFixes(f); len(fixes) > 0 {
			p.field("", p.prose(fixes[0].Text))
		}
	}
}

func (p *printer) printEffects(f *finding.Finding) {
	for _, effect := range f.Consequences {
		text := "leads to " + p.clean(effect.Code)
		if p.subjectsOf(f) == "" && len(effect.Subjects) > 0 && effect.Subjects[0].Topic != "" {
			text += " in " + p.clean(effect.Subjects[0].Topic) + ":"
		}
		p.field("", text+" "+strings.ReplaceAll(formatObserved(p.Screen, effect.Observed), "\u00a0", " "))
	}
}

// pastedInputs prints how many lines of the user's pasted tool output mm2doctor used, and which command's output would help most next.
func (p *printer) pastedInputs() {
	if p.report.PastedInputs == nil {
		return
	}
	p.Blank()
	var used, idle, lost int64
	var doubts, notes []string
	for _, t := range p.report.PastedInputs.Files {
		used, idle, lost = used+t.UsedLines, idle+t.IgnoredLines, lost+t.UnparsedLines
		if p.opts.Verbose {
			notes = append(notes, t.File+": "+formatLineCounts(t.UsedLines, t.IgnoredLines, t.UnparsedLines))
		}
		for _, n := range t.Notes {
			place := t.File
			if n.Line > 0 {
				place = fmt.Sprintf("%s:%d", t.File, n.Line)
			}
			if says := place + ": " + n.Message; n.MissingData {
				doubts = append(doubts, says)
			} else {
				notes = append(notes, says)
			}
		}
	}
	counts := finding.CountWithNoun(len(p.report.PastedInputs.Files), "file") + ", " + formatLineCounts(used, idle, lost)
	if p.omitsInputNotes() && len(notes) > 0 { // doubts about the input stay
		counts, notes = counts+"; "+nbsp(finding.CountWithNoun(len(notes), "note")+": -v"), nil
	}
	p.field("Input", counts)
	if notes = append(doubts, notes...); len(notes) > maxNotes && !p.opts.Verbose {
		notes = append(notes[:maxNotes], fmt.Sprintf("and %s more (-v)", finding.FormatCount(len(notes)-maxNotes)))
	}
	for _, n := range notes {
		p.field("", p.prose(n))
	}
	isDecided := p.report.Summary.Verdict == finding.VerdictBroken
	if c := p.report.NextCommand; c != nil && !(isDecided && p.omits(omitRepeats)) {
		p.field("Next", p.describeNextCommand(c))
		p.commandLine(c.Command)
	}
}

func (p *printer) describeNextCommand(c *finding.SuggestedCommand) string {
	return p.prose("Run this command and add it, with its full output, to the pasted output. It shows " + c.LookFor + ".")
}

// formatLineCounts says how many lines of pasted output were used, ignored (idle) and not recognized (lost).
func formatLineCounts(used, idle, lost int64) string {
	return fmt.Sprintf("%s: %s used, %s ignored, %s not recognized",
		finding.CountWithNoun(int(used+idle+lost), "line"), finding.FormatCount(used), finding.FormatCount(idle), finding.FormatCount(lost))
}
