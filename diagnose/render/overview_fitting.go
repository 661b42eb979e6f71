package render

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// screenRows is the height that a report may have, if the prompt is to fit below it.
const screenRows = term.StandardRows - 1

// omission is a part of the report that is left to -v if the report does not fit the screen. The parts are listed in
// the order in which they go. The verdict, the groups, the cause, the leading fix and its
// verification are not among them: for those, the report takes more rows.
type omission int

const (
	omitNothing omission = iota
	omitTable
	omitSingleRows   // groups with the same outcome and cause share a row
	omitStageDetails // what passing stages have counted, and the chains of flows that the finding is not about
	omitRemarks      // excluded groups, info findings, checks that could not run, and notes on the input
	omitRepeats      // the pasted values behind the cause and, once an error is found, the request for more output
	omitMildRows     // all groups that resume share a row, and so do those beyond the first few rows
	omitAlternatives // each shrinks to one line
	omitWorkaround
	omitTotals // the stages and the number of groups that resume, where rows show the groups
)

func (p *printer) omits(part omission) bool { return p.omitted >= part }

// fittedReport returns the fullest form of the report that fits the screen. If no form fits, it returns the shortest that
// still has the totals.
func fittedReport(r *finding.Report, o Options) (shortest *printer, err error) {
	subjects := map[*finding.Finding]string{}
	for omitted := omitNothing; omitted <= omitTotals; omitted++ {
		p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r, omitted: omitted, subjects: subjects}
		if err = p.printReport(); err != nil || o.Verbose || p.rows()-p.requestedRows <= screenRows {
			return p, err
		}
		if omitted < omitTotals {
			shortest = p
		}
	}
	return shortest, nil
}

// needsClues reports whether pasted output leaves several explanations open. The user must then find the values behind
// each of them in the pasted text.
func (p *printer) needsClues() bool {
	return p.report.PastedInputs.IsOffline() && (p.primaryFinding() == nil || len(p.report.Findings) > 1)
}

// omitsInputNotes keeps the notes of a live diagnosis that is not healthy, because they say which logs could not be read.
func (p *printer) omitsInputNotes() bool {
	if p.report.PastedInputs.IsOffline() {
		return p.omits(omitRemarks) && !p.needsClues()
	}
	return p.omits(omitRepeats) && p.report.Summary.Verdict == finding.VerdictHealthy
}
