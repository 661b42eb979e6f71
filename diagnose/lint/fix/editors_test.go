package fix

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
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

// fixableLines has, for each slug with an edit in a properties file, lines that --fix corrects.
var fixableLines = map[finding.Slug]string{
	slugs.CommentAfterValue:  "refresh.topics.interval.seconds = 30 # often",
	slugs.DuplicateKey:       "tasks.max = 4\ntasks.max = 4",
	slugs.MalformedValue:     "b->a.offset-syncs.topic.location = SOURCE",
	slugs.MisspeltKey:        "refresh.topics.interval.secondss = 30",
	slugs.QuotedValue:        `refresh.topics.interval.seconds = "30"`,
	slugs.RemovedKey:         "a->b.topics.blacklist = private",
	slugs.TrailingWhitespace: "b->a.enabled = true ",
	slugs.WrongPrefix:        "b.tasks.max = 3",
}

// A row in the table of rules only allows an edit. The trial of the fix can still withhold it every time.
func TestEveryDeclaredEditIsMade(t *testing.T) {
	const base = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	for _, code := range finding.Codes {
		for _, slug := range append([]finding.Slug{code.Slug}, code.Slugs...) {
			if finding.LintRuleOf(slug).PropertiesEdit == finding.NoEdit {
				continue
			}
			result, err := ApplySafeFixes([]File{{"mm2.properties", []byte(base + fixableLines[slug] + "\n")}}, lintBefore4)
			if err != nil || !slices.ContainsFunc(result.Fixed, func(f finding.Finding) bool { return f.Slug == slug }) {
				t.Errorf("--fix does not correct %s (%v): give it an example in fixableLines, and see finding.AutoEdit", slug, err)
			}
		}
	}
}
