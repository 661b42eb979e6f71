package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestEverySlugHasItsRow reads the source, because rules also report slugs of the checks on clusters, and a new rule may
// have no fixture yet.
func TestEverySlugHasItsRow(t *testing.T) {
	const table = "internal/finding/lint_rule_table.go"
	reported, declared := slugsNamedIn(t, "*.go"), slugsNamedIn(t, "../../"+table)
	for slug, file := range reported {
		if declared[slug] == "" {
			t.Errorf("%s uses %s: decide on its traits and its edits in a row of %s", file, slug, table)
		}
	}
	for slug := range declared {
		if reported[slug] == "" {
			t.Errorf("no rule reports %s: remove its row from %s", slug, table)
		}
	}
}

var slugConstant = regexp.MustCompile(`\bslugs\.[A-Z]\w*`)

// slugsNamedIn maps each slug constant in the matching files, other than tests, to a file that names it.
func slugsNamedIn(t *testing.T, pattern string) map[string]string {
	t.Helper()
	fileOf := map[string]string{}
	files, _ := filepath.Glob(pattern)
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, slug := range slugConstant.FindAllString(string(source), -1) {
			fileOf[slug] = file
		}
	}
	if len(fileOf) == 0 {
		t.Fatalf("no slug is named in %s", pattern)
	}
	return fileOf
}
