// Package fix applies the lint fixes that are safe without review. It edits file contents in memory and never touches the file system.
package fix

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

type File struct {
	Name  string
	Bytes []byte
}

// ApplyResult holds the edited files, the findings that were fixed, and those that remain.
type ApplyResult struct {
	Files     []File
	Fixed     []finding.Finding
	Remaining []finding.Finding
}

const maxRounds = 20

// ApplySafeFixes applies the edits of all findings and lints again, until no edits remain. If the edits of two findings conflict, the second is
// left for the next round. Each finding is fixed at most once.
func ApplySafeFixes(texts []File, runLint func([]File) []finding.Finding) (ApplyResult, error) {
	r := ApplyResult{Files: append([]File(nil), texts...), Remaining: runLint(texts)}
	made := map[string]bool{}
	for range maxRounds {
		var groups [][]confdoc.Edit
		var of []finding.Finding
		for _, f := range r.Remaining {
			if edits := editsOf(&f); len(edits) > 0 && !made[findingKey(&f)] {
				groups, of = append(groups, edits), append(of, f)
			}
		}
		edits, taken := confdoc.SelectNonOverlappingEdits(groups)
		if len(edits) == 0 {
			return r, nil
		}
		texts, err := applyEdits(r.Files, edits)
		if err != nil {
			return r, err
		}
		for i := range of {
			if taken[i] {
				made[findingKey(&of[i])] = true
				r.Fixed = append(r.Fixed, of[i])
			}
		}
		r.Files, r.Remaining = texts, runLint(texts)
	}
	return r, nil
}

func applyEdits(texts []File, edits []confdoc.Edit) ([]File, error) {
	out := append([]File(nil), texts...)
	for i, t := range texts {
		own := slices.DeleteFunc(slices.Clone(edits), func(e confdoc.Edit) bool { return e.File != t.Name })
		b, err := confdoc.ApplyEdits(t.Bytes, own)
		if err != nil {
			return nil, err
		}
		out[i].Bytes = b
	}
	return out, nil
}

// DropEdits removes the edits that ApplySafeFixes has left, so that its report does not offer them again.
func DropEdits(remaining []finding.Finding) {
	for _, f := range remaining {
		for i := range f.Fixes {
			f.Fixes[i].Edits = nil
		}
	}
}

var editDescriptions = map[finding.Slug]string{
	slugs.QuotedValue:        "removed the quotes",
	slugs.CommentAfterValue:  "took the comment out of the value",
	slugs.DuplicateKey:       "removed an earlier line with the same value",
	slugs.TrailingWhitespace: "removed the whitespace after the value",
}

// DescribeEdit says what was changed for a fixed finding. It names no value, which may be a secret.
func DescribeEdit(f *finding.Finding) string {
	what := cmp.Or(editDescriptions[f.Slug], "corrected")
	if name, isRenamed := suggestedKey(f); isRenamed {
		what = "renamed to " + name
	}
	key := strconv.Quote(finding.MaskSecrets(f.Subject.Key)) // escapes control characters
	return strings.Trim(key, `"`) + ": " + what
}

func editsOf(f *finding.Finding) []confdoc.Edit {
	for _, x := range f.Fixes {
		if len(x.Edits) > 0 {
			return x.Edits
		}
	}
	return nil
}

func findingKey(f *finding.Finding) string {
	return fmt.Sprintf("%s\x00%s\x00%s\x00%s\x00%s", f.ID, f.Slug, f.Flow, f.Subject.File, f.Subject.Key)
}

// Diff returns unified diffs between the files in before and after. Context lines with secrets are omitted, and so are
// those that hiddenLinesOf returns, such as the commands of a shell script.
func Diff(before, after []File, hiddenLinesOf func(File) []string) string {
	out := ""
	for i, t := range before {
		decoded := File{t.Name, textfile.Decode(t.Bytes)} // a patch needs the files as they are stored
		out += confdoc.UnifiedDiff(t.Name, t.Bytes, after[i].Bytes, UnquotableLineMatcher(hiddenLinesOf(decoded), decoded.Bytes))
	}
	return out
}

// UnquotableLineMatcher returns a function that reports whether a diff must not show a line of the texts, because it holds
// a secret or is among hiddenLines.
func UnquotableLineMatcher(hiddenLines []string, texts ...[]byte) func(line string) bool {
	isSecret, isHidden := finding.SecretLineMatcher(texts...), map[string]bool{}
	for _, line := range hiddenLines {
		isHidden[strings.TrimSpace(line)] = true
	}
	return func(line string) bool {
		line = strings.TrimPrefix(line, "\uFEFF")
		return isSecret(line) || isHidden[strings.TrimSpace(line)]
	}
}

// WithoutEditsOfSecrets returns a copy of found without the edits that change a line with a secret, and the findings
// that lost theirs. A diff has to show a changed line as it is, and diffs end up in CI logs and reviews.
func WithoutEditsOfSecrets(texts []File, found []finding.Finding) (all, withheld []finding.Finding) {
	all = slices.Clone(found)
	for i := range all {
		f := &all[i]
		at := slices.IndexFunc(texts, func(t File) bool { return t.Name == f.Subject.File })
		if len(editsOf(f)) == 0 || at < 0 {
			continue
		}
		edited, err := confdoc.ApplyEdits(texts[at].Bytes, editsOf(f))
		isSecret := finding.SecretLineMatcher(texts[at].Bytes, edited)
		if err != nil || confdoc.ChangesSecretLine(texts[at].Bytes, edited, isSecret) {
			f.Fixes = slices.Clone(f.Fixes)
			f.Fixes[0].Edits = nil
			withheld = append(withheld, *f)
		}
	}
	return all, withheld
}
