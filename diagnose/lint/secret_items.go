package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// findingsWithSecrets also judges the configuration in Kubernetes Secrets. Any finding may quote what its rule has seen. So one keeps its
// words only if the rules also report it without seeing the Secrets. Any other keeps just its kind and its position.
func (c configuration) findingsWithSecrets() []finding.Finding {
	public := c.findings()
	if len(c.secretItems) == 0 {
		return public
	}
	c.items = slices.Concat(c.items, c.secretItems)
	all := c.findings()
	for i, f := range all {
		isSame := func(p finding.Finding) bool {
			return p.Slug == f.Slug && p.Severity == f.Severity && p.Subject == f.Subject
		}
		if at := slices.IndexFunc(public, isSame); at >= 0 {
			all[i] = public[at]
		} else {
			all[i] = withoutContent(f)
		}
	}
	return all
}

func withoutContent(f finding.Finding) finding.Finding {
	return finding.Finding{
		ID:           f.ID,
		Code:         f.Code,
		CodeText:     f.CodeText,
		Slug:         f.Slug,
		Severity:     f.Severity,
		Stage:        f.Stage,
		Subject:      finding.Subject{File: f.Subject.File, Line: f.Subject.Line, Column: f.Subject.Column},
		SubjectCount: 1,
		Cause:        sentence(finding.LookupCode(f.Code).Title) + " The details are not shown, because they come from a Secret.",
		Fixes:        []finding.Fix{{Text: "To see them, save the Secret's configuration as a file of its own, and check that."}},
	}
}
