package render

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// WriteLintText writes configuration findings as text: file:line:column, the underlined source line, the cause and the fix, then a summary line.
// Verbose adds the impact, alternative fixes and commands to confirm each finding.
func WriteLintText(w io.Writer, fwf *FindingsWithFiles, o Options) error {
	p := &printer{
		Printer: term.Printer{Screen: o.Screen},
		opts:    o,
		report:  &finding.Report{Tool: fwf.Tool, Command: fwf.Command, Findings: fwf.Findings},
	}
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		p.Blank()
		places := fwf.locations(f)
		p.lintHeading(f, places[0])
		for n, s := range places {
			if n > 0 {
				p.label("also", p.clean(s.describe(f)))
			}
			p.excerpt(s)
			if n >= maxExtraLocations && !o.Verbose && n+1 < len(places) {
				p.label("", fmt.Sprintf("%s %d more (-v)", p.Screen.Ellipsis(), len(places)-n-1))
				break
			}
		}
		p.label("cause", p.prose(f.Cause))
		if o.Verbose {
			p.label("observed", formatObserved(p.Screen, f.Observed))
			p.label("impact", p.prose(f.Consequence))
		}
		switch {
		case o.Verbose:
			p.printFixes(f)
		case f.Severity > finding.Info && len(f.Fixes) > 0:
			p.label("fix", p.prose(truncate(f.Fixes[0].Text, longText)))
		}
		for n := range f.ConfirmCommands {
			if o.Verbose {
				p.printConfirmCommand(&f.ConfirmCommands[n])
			}
		}
		last := i+1 == len(fwf.Findings) || fwf.Findings[i+1].Code != f.Code
		if f.Code > 0 && last {
			p.label("docs", "mm2doctor explain "+f.Code.String())
		}
	}
	p.Blank()
	p.Line(fwf.lintVerdict(p))
	_, err := w.Write(p.Bytes())
	return err
}

// lintHeading prints a finding's heading, starting with file:line:column if possible, which editors and CI systems recognize.
func (p *printer) lintHeading(f *finding.Finding, s location) {
	if s.File == "" {
		p.printFindingHeading(f)
		return
	}
	at := finding.Subject{File: s.File, Line: s.Line, Column: s.column()}
	style, _ := severityStyle(f.Severity)
	words := f.Severity.String() + " " + p.clean(codeOf(f)) + " " + p.clean(string(f.Slug))
	head := fileLocation(p.Screen, at) + ": " + p.Screen.ApplyStyle(style, words)
	if key := p.clean(s.Key); key != "" {
		head += "  " + key
	}
	p.Line(head)
}

// WriteLintJSON writes configuration findings in the JSON report schema. Columns are in UTF-16 units, as in the other formats.
func WriteLintJSON(w io.Writer, fwf *FindingsWithFiles) error {
	out := &finding.Report{
		SchemaVersion: 1,
		Tool:          fwf.Tool,
		Command:       fwf.Command,
		Findings:      slices.Clone(fwf.Findings),
		NotChecked:    fwf.NotChecked,
	}
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Subject.Column = fwf.locate(f.Subject).adjustFor(f).column()
		f.Subjects = slices.Clone(f.Subjects)
		for k := range f.Subjects {
			f.Subjects[k].Column = fwf.locate(f.Subjects[k]).adjustFor(f).column()
		}
	}
	out.Summary = finding.Summary{Verdict: finding.VerdictHealthy, FirstBrokenStage: finding.StageNone, NotChecked: len(fwf.NotChecked)}
	for i := range fwf.Findings {
		switch fwf.Findings[i].Severity {
		case finding.Error:
			out.Summary.Errors++
		case finding.Warning:
			out.Summary.Warnings++
		default:
			out.Summary.Infos++
		}
	}
	switch {
	case out.Summary.Errors > 0:
		out.Summary.Verdict = finding.VerdictBroken
	case out.Summary.Warnings > 0:
		out.Summary.Verdict = finding.VerdictDegraded
	}
	return WriteJSON(w, out)
}

// WriteLintVerdictLine writes only the summary line of WriteLintText, for --quiet.
func WriteLintVerdictLine(w io.Writer, fwf *FindingsWithFiles, o Options) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: &finding.Report{}}
	_, err := fmt.Fprintln(w, fwf.lintVerdict(p))
	return err
}

func (fwf *FindingsWithFiles) lintVerdict(p *printer) string {
	worst := finding.Severity(0)
	for i := range fwf.Findings {
		worst = max(worst, fwf.Findings[i].Severity)
	}
	word, style := "OK", term.StyleSuccess
	switch worst {
	case finding.Error:
		word, style = "ERRORS", term.StyleError
	case finding.Warning:
		word, style = "WARNINGS", term.StyleWarning
	}
	text := p.Screen.ApplyStyle(style, word) + ": " + fwf.findingCounts()
	if n := fwf.countFixable(); n > 0 {
		text += fmt.Sprintf("; --fix can fix %d", n)
	}
	if p.opts.ExitCode >= 0 {
		text += fmt.Sprintf(" %s exit %d", p.Screen.Dash(), p.opts.ExitCode)
	}
	return text
}

func (fwf *FindingsWithFiles) countFixable() (n int) {
	for _, f := range fwf.Findings {
		if len(f.Fixes) > 0 && len(f.Fixes[0].Edits) > 0 {
			n++
		}
	}
	return n
}

// excerpt prints a source line with the relevant part underlined. A line wider than the terminal is truncated on both sides.
func (p *printer) excerpt(s location) {
	line, start, end, ok := s.span()
	if strings.TrimSpace(line) == "" {
		return
	}
	shown := s.maskedLine()
	if !strings.HasPrefix(shown, line[:min(start, len(line))]) {
		ok = false
	}
	number := fmt.Sprintf("%6d", s.Line)
	bar := p.Screen.UnicodeOrASCII("│", "|")
	room := max(p.Screen.TextWidth()-len(number)-3, 20)
	before, word, after := shown, "", ""
	if ok {
		before, word, after = shown[:start], shown[start:min(end, len(shown))], shown[min(end, len(shown)):]
	}
	// Truncate early to bound the work: a minified file is one huge line.
	from, to := max(0, len(before)-longLine), len(before)+len(word)+longLine
	before, word, after = before[from:], word[:min(len(word), longLine)], after[:min(len(after), longLine)]
	show := func(t string) string {
		if utf8.ValidString(line) {
			t = strings.ToValidUTF8(t, "") // drop characters split by the truncation
		}
		return p.clean(toUTF8(strings.ReplaceAll(t, "\t", " ")))
	}
	before, word, after = show(before), show(word), show(after)
	if from > 0 {
		before = p.Screen.Ellipsis() + before
	}
	if to < len(shown) {
		after += p.Screen.Ellipsis()
	}
	if over := term.DisplayWidth(before) + term.DisplayWidth(word) - room; ok && over > 0 {
		before = p.Screen.Ellipsis() + term.DropLeadingColumns(before, over+term.DisplayWidth(p.Screen.Ellipsis()))
	}
	text := before + word + after
	if term.DisplayWidth(text) > room {
		text = term.TruncateToWidth(text, room-term.DisplayWidth(p.Screen.Ellipsis())) + p.Screen.Ellipsis()
	}
	p.Line(p.Screen.ApplyStyle(term.StyleFaint, number+" "+bar) + " " + text)
	if ok {
		p.Line(p.Screen.ApplyStyle(term.StyleFaint, strings.Repeat(" ", len(number))+" "+bar) + " " + strings.Repeat(" ", term.DisplayWidth(before)) + p.Screen.ApplyStyle(term.StyleError, strings.Repeat("^", min(max(term.DisplayWidth(word), 1), room))))
	}
}
