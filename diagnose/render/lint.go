package render

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// LintOptions are the options of check's text output.
type LintOptions struct {
	Options
	HideInfo bool // count info findings in the summary line without showing them
}

// WriteLintText writes configuration findings as text: file:line:column, the cause, and the fix as a diff or in words
// below the source line, then a summary line. Verbose adds the impact, all fixes and commands to confirm each finding.
func WriteLintText(w io.Writer, fwf *FindingsWithFiles, o LintOptions) error {
	p := &printer{
		Printer: term.Printer{Screen: o.Screen},
		opts:    o.Options,
		report:  &finding.Report{Tool: fwf.Tool, Command: fwf.Command, Findings: fwf.Findings},
	}
	blocks, hint := fwf.lintBlocks(o.HideInfo), ""
	if o.Verbose {
		p.lintDetails(fwf, blocks)
	} else {
		p.lintScreen(fwf, blocks)
		hint = explainHint(blocks)
	}
	p.Blank()
	p.Headline(fwf.lintVerdict(p, o.HideInfo, hint))
	_, err := w.Write(p.Bytes())
	return err
}

func (p *printer) lintDetails(fwf *FindingsWithFiles, blocks []lintBlock) {
	for i, block := range blocks {
		f := block[0]
		p.Blank()
		for n, s := range fwf.placesOf(block) {
			if n == 0 {
				p.lintHeading(f, s)
			} else {
				p.label("also", p.clean(s.describe(f)))
			}
			p.excerpt(s, true)
		}
		p.label("cause", p.prose(block.causes()))
		p.lintAdvice(block)
		last := i+1 == len(blocks) || blocks[i+1][0].Code != f.Code
		if f.Code > 0 && last {
			p.label("docs", "mm2doctor explain "+f.Code.String())
		}
	}
}

// lintBlock holds the findings of one code that have the same cause, or the same steps as their fix, in the same file.
type lintBlock []*finding.Finding

// causes states each cause of the block once.
func (b lintBlock) causes() string {
	var statements []string
	alike := map[string]lintBlock{}
	for _, f := range b {
		statement := f.CauseStatement()
		if alike[statement] == nil {
			statements = append(statements, statement)
		}
		alike[statement] = append(alike[statement], f)
	}
	texts := lists.Map(statements, func(statement string) string { return alike[statement].sharedCause() })
	return strings.Join(texts, " ")
}

// isSameMistake reports whether the same edits of a file remove two findings of one code.
func isSameMistake(a, b *finding.Finding) bool {
	isAlike := a.Code == b.Code && a.Severity == b.Severity && a.Subject.File == b.Subject.File && a.Subject.File != ""
	haveSteps := len(a.Fixes) > 0 && len(b.Fixes) > 0 && len(a.Fixes[0].Steps) > 0
	return isAlike && haveSteps && reflect.DeepEqual(a.Fixes[0].Steps, b.Fixes[0].Steps)
}

func (b lintBlock) sharedCause() string {
	var settings []string
	for _, f := range b {
		settings = lists.AppendNew(settings, f.CauseSetting)
	}
	if len(settings) == 1 {
		return b[0].Cause
	}
	return b[0].Cause + " The same applies to " + joinWithAnd(settings[1:]) + "."
}

func joinWithAnd(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// idleKeys returns the names of the block's settings if all of them can simply be removed, and otherwise nil.
func (b lintBlock) idleKeys() (names []string) {
	for _, f := range b {
		if !f.IsIdleKey {
			return nil
		}
		name := f.Subject.Key
		if _, inConfig, ok := strings.Cut(name, ".config."); ok && strings.HasPrefix(name, "spec.") {
			name = inConfig
		}
		names = lists.AppendNew(names, name)
	}
	return names
}

// joinIdleKeys makes one block of the ignored settings that have the same file and severity, so that they do not bury
// the findings that matter.
func joinIdleKeys(blocks []lintBlock) (joined []lintBlock) {
	type blockKey struct {
		file     string
		severity finding.Severity
	}
	indexes := map[blockKey]int{}
	for _, block := range blocks {
		key, isIdle := blockKey{block[0].Subject.File, block[0].Severity}, block.idleKeys() != nil
		if at, seen := indexes[key]; seen && isIdle {
			joined[at] = append(joined[at], block...)
			slices.SortStableFunc(joined[at], func(a, b *finding.Finding) int { return a.Subject.Line - b.Subject.Line })
			continue
		}
		if isIdle {
			indexes[key] = len(joined)
		}
		joined = append(joined, block)
	}
	return joined
}

// sharesWords reports whether another finding of the block has the same advice as f in words, but for another line.
func (b lintBlock) sharesWords(f *finding.Finding) bool {
	return slices.ContainsFunc(b, func(other *finding.Finding) bool {
		return len(other.Fixes) > 0 && other.Fixes[0].Text == f.Fixes[0].Text && !reflect.DeepEqual(other.Fixes[0].Steps, f.Fixes[0].Steps)
	})
}

// lintBlocks groups the findings to show, in the order in which each cause first appears.
func (fwf *FindingsWithFiles) lintBlocks(hideInfo bool) (blocks []lintBlock) {
	type blockKey struct {
		code     string
		severity finding.Severity
		file     string
		cause    string
	}
	indexes := map[blockKey]int{}
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		if hideInfo && f.Severity == finding.Info {
			continue
		}
		key := blockKey{codeOf(f), f.Severity, f.Subject.File, f.CauseStatement()}
		// Without a file, only a finding's own heading names its subject.
		if at, seen := indexes[key]; seen && key.file != "" {
			blocks[at] = append(blocks[at], f)
			continue
		}
		if last := len(blocks) - 1; last >= 0 && isSameMistake(blocks[last][0], f) {
			indexes[key], blocks[last] = last, append(blocks[last], f)
			continue
		}
		indexes[key] = len(blocks)
		blocks = append(blocks, lintBlock{f})
	}
	return blocks
}

// placesOf returns the locations of a block's findings, each once.
func (fwf *FindingsWithFiles) placesOf(block lintBlock) (places []location) {
	type position struct {
		file         string
		line, column int
		key          string
	}
	seen := map[position]bool{}
	for _, f := range block {
		for _, s := range fwf.locations(f) {
			if at := (position{s.File, s.Line, s.Column, s.Key}); !seen[at] {
				seen[at] = true
				places = append(places, s)
			}
		}
	}
	return places
}

// beginsItsLine reports whether the quoted line alone shows which setting is meant.
func (s location) beginsItsLine() bool {
	line, start, _, ok := s.span()
	return ok && strings.TrimSpace(line) != "" && strings.TrimSpace(line[:start]) == ""
}

// lintAdvice prints all that is known of the findings of a block. One cause may need a different fix in each place, so
// only repetitions are left out.
func (p *printer) lintAdvice(block lintBlock) {
	seen := map[string]bool{}
	labelOnce := func(label, text string) {
		if !seen[label+text] {
			seen[label+text] = true
			p.label(label, text)
		}
	}
	for i, f := range block {
		labelOnce("observed", formatObserved(p.Screen, f.Observed))
		labelOnce("impact", p.prose(f.Consequence))
		if i == 0 || !reflect.DeepEqual(f.Fixes, block[i-1].Fixes) {
			p.printFixes(f)
		}
		if i == 0 || !reflect.DeepEqual(f.ConfirmCommands, block[i-1].ConfirmCommands) {
			for n := range f.ConfirmCommands {
				p.printConfirmCommand(&f.ConfirmCommands[n])
			}
		}
	}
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
	place, key := fileLocation(p.Screen, at)+": ", p.clean(s.Key)
	fits := func(line string) bool { return !p.Screen.TTY || term.DisplayWidth(line) <= p.Screen.TextWidth() }
	if !fits(place + words) {
		p.Line(place)
		place = "  "
	}
	head := place + p.Screen.ApplyStyle(style, words)
	if fits(place + words + "  " + key) {
		p.Line(head + "  " + key)
		return
	}
	p.Line(head)
	if line, _, _, _ := s.span(); !strings.Contains(line, s.Key) {
		p.Line("  " + key)
	}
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
	out.Summary = finding.Summary{Verdict: LintVerdict(fwf.Findings), FirstBrokenStage: finding.StageNone, NotChecked: len(fwf.NotChecked)}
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
	return WriteJSON(w, out)
}

// WriteLintVerdictLine writes only the summary line of WriteLintText, for --quiet.
func WriteLintVerdictLine(w io.Writer, fwf *FindingsWithFiles, o LintOptions) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o.Options, report: &finding.Report{}}
	head, _, text := fwf.lintVerdict(p, o.HideInfo, "")
	_, err := fmt.Fprintln(w, head+text)
	return err
}

func (fwf *FindingsWithFiles) lintVerdict(p *printer, hideInfo bool, hint string) (head string, headWidth int, text string) {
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
	text = fwf.findingCounts()
	isInfo := func(f finding.Finding) bool { return f.Severity == finding.Info }
	if hideInfo && slices.ContainsFunc(fwf.Findings, isInfo) {
		text += "; -v shows info"
	}
	if n := fwf.countFixable(); n > 0 {
		text += fmt.Sprintf("; --fix can fix %d", n)
	}
	end := ""
	if hint != "" {
		end += fmt.Sprintf(" %s more: %s", p.Screen.DotSeparator(), hint)
	}
	if p.opts.ExitCode >= 0 {
		end += fmt.Sprintf(" %s exit %d", p.Screen.DotSeparator(), p.opts.ExitCode)
	}
	if isWrapped := hint != "" && p.Screen.Width > 0; isWrapped { // keep the command and the exit code on one line
		end = " " + strings.ReplaceAll(end[1:], " ", "\u00a0")
	}
	return p.Screen.ApplyStyle(style, word) + ": ", len(word) + 2, text + end
}

func (fwf *FindingsWithFiles) countFixable() int {
	return lists.Count(fwf.Findings, func(f finding.Finding) bool { return len(f.Fixes) > 0 && len(f.Fixes[0].Edits) > 0 })
}

// excerpt prints a source line and may underline the relevant part. A line wider than the terminal is truncated on both sides.
func (p *printer) excerpt(s location, underlines bool) {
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
	if ok && underlines {
		p.Line(p.Screen.ApplyStyle(term.StyleFaint, strings.Repeat(" ", len(number))+" "+bar) + " " + strings.Repeat(" ", term.DisplayWidth(before)) + p.Screen.ApplyStyle(term.StyleError, strings.Repeat("^", min(max(term.DisplayWidth(word), 1), room))))
	}
}
