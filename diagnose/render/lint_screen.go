package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// This file has the first screen of check, which is its text without Verbose.

func (p *printer) lintScreen(fwf *FindingsWithFiles, blocks []lintBlock) {
	diffs := differ{FindingsWithFiles: fwf}
	for _, block := range joinIdleKeys(blocks) {
		p.Blank()
		if keys := block.idleKeys(); len(keys) > 1 {
			p.lintPlaces(block, fwf.placesOf(block), nil)
			p.Field(term.LabelCause, p.prose(fmt.Sprintf("These %d settings are ignored: %s. -v says why.", len(keys), joinWithAnd(keys))))
			p.Field(term.LabelFix, "Remove them, unless a custom class reads them.")
			continue
		}
		changes := diffs.changesOf(block)
		p.lintPlaces(block, fwf.placesOf(block), changes)
		p.Field(term.LabelCause, p.prose(block.causes()))
		p.lintDiff(changes, block[0].Subject.Line)
		p.lintFields(block, changes != nil)
	}
}

// maxPlaceLines is the number of lines after which a block quotes no further place.
const maxPlaceLines = 5

// lintPlaces prints the heading of a block, and quotes the lines of its findings that the diff does not show.
func (p *printer) lintPlaces(block lintBlock, places []location, changes []lineChange) {
	first := places[0]
	isOld := func(c lineChange) bool { return c.number > 0 }
	onlyAdds := changes != nil && !slices.ContainsFunc(changes, isOld)
	hasSeveralLines := slices.ContainsFunc(places, func(s location) bool { return s.Line != first.Line || s.File != first.File })
	quoted := slices.DeleteFunc(slices.Clone(places), func(s location) bool {
		isChanged := s.File == first.File && s.Line > 0 && slices.ContainsFunc(changes, func(c lineChange) bool { return c.number == s.Line })
		return isChanged || onlyAdds && !hasSeveralLines
	})
	quoted = slices.CompactFunc(quoted, func(a, b location) bool { return a.File == b.File && a.Line == b.Line && a.Column == b.Column })
	heading := first
	if changes != nil || len(first.line()) <= p.Screen.TextWidth()-term.Margin && strings.Contains(first.maskedLine(), first.Key) {
		heading.Key = ""
	}
	p.lintHeading(block[0], heading)
	start, file := p.LineCount(), first.File
	for n, s := range quoted {
		isEvident := len(places) > 1 && s.beginsItsLine()
		if s != first && (!isEvident || s.File != file) {
			p.Field("", "also "+p.clean(s.describe(block[0])))
		}
		file = s.File
		p.excerpt(s, !isEvident)
		if n+1 < len(quoted) && p.LineCount()-start >= maxPlaceLines {
			p.Field("", fmt.Sprintf("%s %d more (-v)", p.Screen.Ellipsis(), len(quoted)-n-1))
			break
		}
	}
}

// lintDiff never wraps a line, so that it can be copied. It numbers the old lines that the heading does not name.
func (p *printer) lintDiff(changes []lineChange, headingLine int) {
	label := term.LabelFix
	add := func(style term.Style, line, remark string) {
		p.Line(p.InMargin(label) + p.Screen.ApplyStyle(style, p.clean(toUTF8(strings.ReplaceAll(line, "\t", " ")))) + remark)
		label = ""
	}
	for _, c := range changes {
		switch c.number {
		case 0:
		case headingLine:
			add(term.StyleError, "- "+c.old, "")
		default:
			add(term.StyleError, "- "+c.old, p.Screen.ApplyStyle(term.StyleFaint, fmt.Sprintf("   (line %d)", c.number)))
		}
		for _, line := range c.new {
			add(term.StyleSuccess, "+ "+line, "")
		}
	}
}

// lintFields prints what the diff, if there is one, does not say. One cause may need a different fix in each place, so
// only repetitions are left out.
func (p *printer) lintFields(block lintBlock, hasDiff bool) {
	texts := map[term.Label][]string{}
	add := func(label term.Label, text string) {
		if text = p.prose(truncate(text, longText)); text != "" && !slices.Contains(texts[label], text) {
			texts[label] = append(texts[label], text)
		}
	}
	for _, f := range block {
		if f.Severity == finding.Info || len(f.Fixes) == 0 {
			continue
		}
		fix := f.Fixes[0]
		add(term.LabelOr, fix.Parts.Alternative)
		add(term.LabelNote, fix.Parts.Caution)
		switch {
		case hasDiff:
			add(term.LabelNote, wordsBesideDiff(fix))
		case block.sharesWords(f):
			add(term.LabelFix, "In each place: "+wordsOfFix(fix))
		default:
			add(term.LabelFix, wordsOfFix(fix))
		}
	}
	for _, label := range []term.Label{term.LabelFix, term.LabelOr, term.LabelNote} {
		for _, text := range texts[label] {
			p.Field(label, text)
			if label != term.LabelOr {
				label = ""
			}
		}
	}
}

// wordsOfFix returns the text of a fix without the parts that have labels of their own.
func wordsOfFix(fix finding.Fix) string {
	fix.Text = fix.TextWithout(fix.Parts.Caution)
	return fix.TextWithout(fix.Parts.Alternative)
}

func wordsBesideDiff(fix finding.Fix) string {
	fix.Text = wordsOfFix(fix)
	return fix.TextWithout(fix.Parts.Paraphrase)
}

// explainHint returns the command that explains the blocks' codes, or "" if they have none.
func explainHint(blocks []lintBlock) string {
	hint := ""
	for _, block := range blocks {
		switch own := "mm2doctor explain " + strings.TrimPrefix(block[0].Code.String(), "MM2D-"); {
		case block[0].Code == 0:
		case hint != "" && hint != own:
			return "mm2doctor explain CODE"
		default:
			hint = own
		}
	}
	return hint
}
