package fix

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// suggestedKey returns the new name that the first fix of f gives to its key.
func suggestedKey(f *finding.Finding) (string, bool) {
	if len(f.Fixes) == 0 || len(f.Fixes[0].Steps) == 0 || f.Fixes[0].Steps[0].NewKey == "" {
		return "", false
	}
	return f.Fixes[0].Steps[0].NewKey, true
}

// countRenames counts the proposed renames by file and new key name. Several keys with the same new name make the rename ambiguous.
func countRenames(found []finding.Finding) map[string]int {
	out := map[string]int{}
	for i := range found {
		if name, ok := suggestedKey(&found[i]); ok {
			out[found[i].Subject.File+"\x00"+name]++
		}
	}
	return out
}

// These limit the work for one file. --fix handles the rest when it lints the file again.
const (
	// maxVerifyBytes limits the bytes that are parsed to verify edits one by one; each needs a parse of the whole file.
	maxVerifyBytes = 2 << 20
	maxEdits       = 1600
)

// misplacedSecurityKeys returns the security settings that the user copied for another cluster without changing the alias prefix. Such a
// copy needs the other alias, so it must not be removed as a duplicate.
func misplacedSecurityKeys(found []finding.Finding) map[string]bool {
	out := map[string]bool{}
	for _, f := range found {
		if f.Slug != slugs.CredentialsOverwritten {
			continue
		}
		for _, s := range f.Subjects {
			out[s.File+"\x00"+s.Key] = true
		}
	}
	return out
}

// AttachSafeEdits returns a copy of found in which each finding that is safe to fix automatically has edits attached to
// its first fix. Only a definite fix that its trial and the guard find harmless gets edits. A correction's side effects precede the advice.
func AttachSafeEdits(texts []File, found []finding.Finding, guard Guard) []finding.Finding {
	out := slices.Clone(found)
	files := make(map[string]*fileReview, len(texts))
	for _, t := range slices.Backward(texts) {
		files[t.Name] = &fileReview{Editor: NewEditor(t), guard: guard}
	}
	mixed, names := misplacedSecurityKeys(found), countRenames(found)
	for i := range out {
		f := &out[i]
		file := files[f.Subject.File]
		inMixedBlock := f.Slug == slugs.DuplicateKey && mixed[f.Subject.File+"\x00"+f.Subject.Key]
		if file == nil || inMixedBlock || len(f.Fixes) == 0 {
			continue
		}
		name, _ := suggestedKey(f)
		file.review(f, names[f.Subject.File+"\x00"+name] > 1)
	}
	for _, file := range files {
		file.reviewTogether()
	}
	return out
}
