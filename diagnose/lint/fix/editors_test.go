package fix

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// fixableLines has, for each correction in a properties file, lines that --fix corrects.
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

// The trial of a fix could withhold it every time.
func TestEveryCorrectionIsMade(t *testing.T) {
	const base = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\n"
	for _, code := range finding.Codes {
		for _, slug := range append([]finding.Slug{code.Slug}, code.Slugs...) {
			if !finding.LintRuleOf(slug).Has(finding.Correction) || slug == slugs.StrimziUnknownField {
				continue
			}
			result, err := ApplySafeFixes([]File{{"mm2.properties", []byte(base + fixableLines[slug] + "\n")}}, lintBefore4)
			if err != nil || !slices.ContainsFunc(result.Fixed, func(f finding.Finding) bool { return f.Slug == slug }) {
				t.Errorf("--fix does not correct %s (%v): give it an example in fixableLines", slug, err)
			}
		}
	}
}
