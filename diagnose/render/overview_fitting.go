package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// screenRows is the height that a report may have, if the prompt is to fit below it.
const screenRows = term.StandardRows - 1

// omission is a part of the report that is left to -v if the report does not fit the screen. The parts are listed in
// the order in which they go.
type omission int

const (
	omitNothing omission = iota
	omitTable
	omitPassingStages
	omitRemarks // excluded groups, info findings and checks that could not run
	omitFailingStages
	omitPastedValues // the evidence and, once an error is found, the request for more output
	omitSubjects
	omitWorkaroundText
	omitLaterSentences // of the cause, the impact and the log
	omitAlternativeFix
	omitLaterClauses
	omitEvidence
)

func (p *printer) omits(part omission) bool { return p.omitted >= part }

// fittedReport returns the fullest form of the report that fits the screen. The steps of the fix are worth more than
// all that goes before the later sentences. If no form fits, it returns the shortest.
func fittedReport(r *finding.Report, o Options) (p *printer, err error) {
	for _, last := range []omission{omitWorkaroundText, omitEvidence} {
		for omitted := omitNothing; omitted <= last; omitted++ {
			p = &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r}
			p.omitted, p.omitsSteps = omitted, last == omitEvidence
			isShortest := o.Verbose || p.keepsClues()
			if err = p.printReport(); err != nil || isShortest || p.rows()-p.requestedRows <= screenRows {
				return p, err
			}
		}
	}
	return p, nil
}

// keepsClues reports whether nothing more may go. Without a finding, the checks that could not run explain the verdict.
// Pasted output often leaves several explanations open, and the user must find the clue for each in the pasted text.
func (p *printer) keepsClues() bool {
	isPasted := p.report.PastedInputs.IsOffline()
	if p.primaryFinding() == nil {
		return isPasted || p.omits(omitPassingStages)
	}
	return isPasted && len(p.report.Findings) > 1 && p.omits(omitPassingStages)
}

// shortened returns as much of a text as the omissions allow. It never ends inside a clause.
func (p *printer) shortened(text string) string {
	if p.omits(omitLaterSentences) {
		text = upTo(text, ". ")
	}
	if p.omits(omitLaterClauses) {
		text = upTo(text, "; ")
	}
	return text
}

// upTo ends a text at the first separator outside parentheses and quotes.
func upTo(text, separator string) string {
	depth, isQuoted := 0, false
	for i, c := range text {
		switch {
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '(':
			depth++
		case c == ')':
			depth--
		case depth == 0 && strings.HasPrefix(text[i:], separator):
			return text[:i] + "."
		}
	}
	return text
}
