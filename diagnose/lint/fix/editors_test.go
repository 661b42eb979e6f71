package fix

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestEveryDeclaredEditHasAnEditor(t *testing.T) {
	for _, code := range finding.Codes {
		for _, slug := range append([]finding.Slug{code.Slug}, code.Slugs...) {
			rule := finding.LintRuleOf(slug)
			if edit := rule.PropertiesEdit; edit != finding.NoEdit && propertiesEditors[edit] == nil {
				t.Errorf("the edit of %s is not in propertiesEditors of safe.go", slug)
			}
			if edit := rule.JSONOrYAMLEdit; edit != finding.NoEdit && jsonOrYAMLEditors[edit] == nil {
				t.Errorf("the edit of %s is not in jsonOrYAMLEditors of safe.go", slug)
			}
		}
	}
}
