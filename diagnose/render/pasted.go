package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// needsClues reports whether pasted output leaves several explanations open. The user must then find the values behind
// each of them in the pasted text.
func (p *printer) needsClues() bool {
	return p.report.PastedInputs.IsOffline() && (p.answer.Lead == nil || len(p.report.Findings) > 1)
}

// describePastedInput returns the notes on files with the output of Kafka's tools, or with logs.
func (p *printer) describePastedInput() []string {
	if p.report.PastedInputs == nil {
		return nil
	}
	return append(p.describeClues(), p.describeInputFiles()...)
}

// describeClues gives the evidence for the other findings, including the info findings, which may be the only clues.
func (p *printer) describeClues() (notes []string) {
	if !p.needsClues() || p.opts.Verbose {
		return nil
	}
	for i := range p.report.Findings[:min(len(p.report.Findings), maxOtherFindings)] {
		if f := &p.report.Findings[i]; !p.hasCause(f) {
			head := strings.TrimSpace(f.CodeText + " " + describeSubjects(p.Screen, f.Subject, f.Subjects, f.SubjectCount))
			fix := ""
			if fixes, lead := p.applicableFixes(f), p.answer.Lead; len(fixes) > 0 && (lead == nil || lead.ID != f.ID) {
				fix = fixes[0].Text
			}
			notes = append(notes, joinSentences(head+": "+f.Cause, p.describeObserved(f), f.Log, fix))
		}
	}
	var notPasted []string
	for _, stage := range p.report.Stages {
		if stage.Status == finding.StageUnknown && !p.flowNamed(stage.Flow).IsIdle {
			notPasted = appendUnique(notPasted, stage.NotPasted)
		}
	}
	return append(notes, withPrefix("The pasted output does not show ", strings.Join(notPasted, ", or ")))
}

// describeObserved returns the values behind a finding, and behind those that it explains.
func (p *printer) describeObserved(f *finding.Finding) string {
	texts := []string{withPrefix("Seen: ", formatObserved(p.Screen, f.Observed))}
	for _, effect := range f.Consequences {
		text := "It leads to " + p.clean(effect.Code)
		if len(effect.Subjects) > 0 && effect.Subjects[0].Topic != "" {
			text += " in " + p.clean(effect.Subjects[0].Topic)
		}
		texts = append(texts, text+withPrefix(": ", formatObserved(p.Screen, effect.Observed)))
	}
	return strings.ReplaceAll(joinSentences(texts...), "\u00a0", " ")
}

// describeInputFiles always has the doubts about the input. Once a fault is found, the rest is left to -v.
func (p *printer) describeInputFiles() []string {
	const maxNotes = 4
	inputs := p.report.PastedInputs
	var used, ignored, unknown int64
	var doubts, notes []string
	for _, t := range inputs.Files {
		used, ignored, unknown = used+t.UsedLines, ignored+t.IgnoredLines, unknown+t.UnparsedLines
		if p.opts.Verbose {
			notes = append(notes, t.File+": "+formatLineCounts(t.UsedLines, t.IgnoredLines, t.UnparsedLines))
		}
		for _, n := range t.Notes {
			text := fileLocation(p.Screen, finding.Subject{File: t.File, Line: n.Line}) + ": " + n.Message
			// HEALTHY describes the clusters, so it must not hide that a Kubernetes resource was never deployed, or was not read.
			isAboutWholeLiveInput := n.Line == 0 && !inputs.IsOffline()
			if n.MissingData || isAboutWholeLiveInput {
				doubts = append(doubts, text)
			} else {
				notes = append(notes, text)
			}
		}
	}
	// In a live diagnosis, the notes say which logs could not be read.
	isWanted := p.needsClues() || !inputs.IsOffline() && p.report.Summary.Verdict != finding.VerdictHealthy
	if isWanted || p.opts.Verbose {
		doubts = append(doubts, notes...)
	}
	if len(doubts) > maxNotes && !p.opts.Verbose {
		doubts = append(doubts[:maxNotes], fmt.Sprintf("and %s more (-v)", finding.FormatCount(len(doubts)-maxNotes)))
	}
	if unknown == 0 && used > 0 && !p.needsClues() && !p.opts.Verbose {
		return doubts
	}
	counts := "Input: " + finding.CountWithNoun(len(inputs.Files), "file") + ", " + formatLineCounts(used, ignored, unknown)
	return append([]string{counts}, doubts...)
}

// sayNextPaste asks for the output that would help most, unless an error is proved already.
func (p *printer) sayNextPaste(s *statements) {
	if c := p.report.NextCommand; p.asksForPaste() {
		text := "Run this command and add it, with its full output, to the pasted output. It shows " + c.LookFor + "."
		s.add(statement{label: term.LabelVerify, text: p.prose(text), command: c.Command})
	}
}

func (p *printer) asksForPaste() bool {
	return p.report.NextCommand != nil && p.report.Summary.Verdict != finding.VerdictBroken
}

func formatLineCounts(used, ignored, unknown int64) string {
	return fmt.Sprintf("%s: %s used, %s ignored, %s not recognized", finding.CountWithNoun(int(used+ignored+unknown), "line"),
		finding.FormatCount(used), finding.FormatCount(ignored), finding.FormatCount(unknown))
}
