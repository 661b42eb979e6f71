// Package fix applies the lint fixes that are safe without review. It edits file contents in memory and never touches the file system.
package fix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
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
		left := runLint(texts)
		awake := false
		for i := range of {
			if taken[i] && introducesError(&of[i], r.Remaining, left) {
				made[findingKey(&of[i])], awake = true, true // do not retry this fix
			}
		}
		if awake {
			runLint(r.Files) // lint again without the discarded edits: the caller reports the last runLint result
			continue
		}
		for i := range of {
			if taken[i] {
				made[findingKey(&of[i])] = true
				r.Fixed = append(r.Fixed, of[i])
			}
		}
		r.Files, r.Remaining = texts, left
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

// introducesError reports whether fixing f introduced an error, as when a renamed key activates a bad value that was ignored before.
func introducesError(f *finding.Finding, before, after []finding.Finding) bool {
	name, ok := suggestedKey(f)
	if !ok {
		name = f.Subject.Key
	}
	worse := func(fs []finding.Finding) int {
		n := 0
		for _, x := range fs {
			if x.Severity == finding.Error && x.Subject.File == f.Subject.File &&
				strings.HasSuffix(x.Subject.Key, name) {
				n++
			}
		}
		return n
	}
	return worse(after) > worse(before)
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

// Diff returns unified diffs between the files in before and after. Context lines with secrets are omitted.
func Diff(before, after []File) string {
	out := ""
	for i, t := range before {
		out += confdoc.UnifiedDiff(t.Name, t.Bytes, after[i].Bytes, finding.SecretLineMatcher(t.Bytes))
	}
	return out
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
