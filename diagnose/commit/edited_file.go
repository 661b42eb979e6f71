package commit

import (
	"bytes"

	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// editedFile is an input file with the edits that a diff can show.
type editedFile struct {
	File
	text []byte
}

// set gives a value to a field of a map of the original file. It reports whether the file has that value now.
func (f *editedFile) set(node *confdoc.Node, field finding.FieldValue) bool {
	section, isFound := fix.NewEditor(fix.File{Name: f.Name, Bytes: f.Bytes}).SectionOf(node)
	if !isFound {
		return false
	}
	edited, isEdited := fix.NewEditor(fix.File{Name: f.Name, Bytes: f.text}).WithSetting(section, field.Path, field.Value)
	isUnchanged := bytes.Equal(edited, f.text)
	if !isEdited || !isUnchanged && !f.canShow(edited) {
		return false
	}
	f.text = edited
	return true
}

// canShow reports whether a diff can lead to a text. It has to show each changed line as it is.
func (f *editedFile) canShow(edited []byte) bool {
	quotable := loader.QuotableOf(f.File.File)
	isPatchable := f.DiffName != "" && f.Encoding != textfile.UTF16 && !quotable.IsExtract
	return isPatchable && !confdoc.ChangesSecretLine(f.Bytes, edited, fix.UnquotableLineMatcher(quotable.HiddenLines, f.Bytes, edited))
}

// diff has no unchanged line, since one may hold a secret that no rule knows.
func (f *editedFile) diff() string {
	omitsEveryLine := func(string) bool { return true }
	return confdoc.UnifiedDiff(f.DiffName, f.Encoding.RestoreMark(f.Bytes), f.Encoding.RestoreMark(f.text), omitsEveryLine)
}
