package render

import (
	"bytes"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// lineChange is what a fix does to one line of a file. An added line has no number and no old text.
type lineChange struct {
	number int
	old    string
	new    []string
}

const (
	// maxChangedLines is the size above which words say a change better than a diff.
	maxChangedLines = 8
	// maxParsedBytes limits the work for the diffs of one report: an edit is verified by parsing its whole file.
	maxParsedBytes = 4 << 20
)

// differ makes the diffs of a report.
type differ struct {
	*FindingsWithFiles
	parsedBytes int
}

// changesOf returns the lines that the fixes of a block change, or nil unless a diff can show all of them exactly.
func (d *differ) changesOf(block lintBlock) (all []lineChange) {
	for _, f := range block {
		changes := d.changesOfFix(f)
		// The rest of the words may be a condition, which has to stay with its own lines.
		if changes == nil || wordsBesideDiff(f.Fixes[0]) != wordsBesideDiff(block[0].Fixes[0]) {
			return nil
		}
		for _, c := range changes {
			isSame := func(other lineChange) bool { return other.number == c.number && slices.Equal(other.new, c.new) }
			isRival := func(other lineChange) bool { return other.number == c.number && c.number > 0 }
			switch {
			case slices.ContainsFunc(all, isSame):
			case slices.ContainsFunc(all, isRival), len(all) == maxChangedLines:
				return nil
			default:
				all = append(all, c)
			}
		}
	}
	return all
}

func (d *differ) changesOfFix(f *finding.Finding) (changes []lineChange) {
	at := d.locate(f.Subject)
	if f.Severity == finding.Info || len(f.Fixes) == 0 || f.Fixes[0].Parts.Paraphrase == "" || at.file == nil || len(at.file.Text) == 0 {
		return nil
	}
	if at.file.IsExtract {
		return nil
	}
	if d.parsedBytes += len(at.file.Text); d.parsedBytes > maxParsedBytes {
		return nil
	}
	edits := f.Fixes[0].Edits
	if len(edits) == 0 {
		edits = fix.NewEditor(fix.File{Name: at.File, Bytes: at.file.Text}).EditsOf(f)
	}
	for _, edit := range edits {
		c, ok := changeOfEdit(at, edit)
		if !ok {
			return nil
		}
		changes = append(changes, c)
	}
	return changes
}

// changeOfEdit widens an edit to its line. It fails if a reader could not copy the new line, as where a secret would be masked.
func changeOfEdit(at location, edit confdoc.Edit) (c lineChange, ok bool) {
	text := at.file.Text
	if edit.File != at.File || edit.End > len(text) {
		return c, false
	}
	after := edit.Text
	if isAddition := edit.Start == len(text) && strings.HasSuffix(after, "\n"); !isAddition {
		start := bytes.LastIndexAny(text[:edit.Start], "\r\n") + 1
		replaced := bytes.TrimRight(text[edit.Start:edit.End], "\r\n")
		at.Line = len(confdoc.SplitLines(append(text[:start:start], ' ')))
		c.number, c.old = at.Line, at.line()
		end := start + len(c.old)
		if edit.Start+len(replaced) > end || string(text[start:end]) != c.old || at.maskedLine() != c.old {
			return c, false
		}
		after = string(text[start:edit.Start]) + after + string(text[edit.Start+len(replaced):end])
	}
	c.old = strings.TrimSpace(c.old)
	for _, line := range confdoc.SplitLines([]byte(after)) {
		if line = strings.TrimSpace(line); line != "" {
			c.new = append(c.new, line)
		}
	}
	isVisible := !slices.Equal(c.new, []string{c.old})
	return c, isVisible && len(c.old)+len(after) <= longLine && !finding.ContainsSecret(after)
}
