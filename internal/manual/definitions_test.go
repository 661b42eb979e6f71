package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The words are taken from the source, so that a new state or label fails here until the manual defines it.
func TestEveryWordOnAScreenIsDefined(t *testing.T) {
	const label = `\b(?:field|label|commandField|writeCommands|writeLabeledLine)\("([A-Za-z][A-Za-z ]+)"`
	for files, pattern := range map[string]string{
		"translate/cutover/accept.go":        `(?m)^\t\w+ += "([a-z0-9-]+)"`,
		"translate/plan/accept.go":           `Accept\w+ += "([a-z0-9-]+)"`,
		"internal/offset/proof/grade.go":     `(?:\t\{|Level = )"([a-z0-9-]+)"`,
		"translate/history/group_status.go":  `Group(?:State|Problem) = "([a-z0-9-]+)"`,
		"translate/cutover/render/status.go": `\{string\(history\.\w+\), "([a-z ]+)"`,
		"translate/follow/report.go":         `State = "([a-z0-9-]+)"`,
		"translate/apply/*.go":               `(?:State|Verdict) = "([a-z0-9-]+)"`,
		"translate/compare/report.go":        `(?:RecordStatus|Verdict) = "([a-z0-9-]+)"`,
		"internal/finding/outcome.go":        `FailoverOutcome = "([a-z0-9-]+)"`,
		"diagnose/render/groups.go":          `finding\.Outcome\w+: +"([a-z ]+)"`,
		"diagnose/render/*.go":               label,
		"internal/term/labels.go":            `Label = "(\w+)"`,
		"translate/*/render/*.go":            label,
		"internal/settingsfile/*.go":         `case "(\w+)"`,
	} {
		words := wordsInSource(t, files, regexp.MustCompile(pattern))
		if len(words) == 0 {
			t.Errorf("%s no longer has words like %s", files, pattern)
		}
		for word := range words {
			if _, isGuide := Guide(word); !isGuide && GlossaryEntry(word) == "" && len(Definitions(word)) == 0 {
				t.Errorf("%s: the manual does not define %q", files, word)
			}
		}
	}
}

func wordsInSource(t *testing.T, files string, pattern *regexp.Regexp) map[string]bool {
	names, err := filepath.Glob("../../" + files)
	if err != nil {
		t.Fatal(err)
	}
	words := map[string]bool{}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range pattern.FindAllStringSubmatch(string(source), -1) {
			words[match[1]] = true
		}
	}
	return words
}

func TestVerdictIsDefinedUnderItsCommand(t *testing.T) {
	found := Definitions("NO WAVES")
	if len(found) != 1 || found[0].Section != "cutover status" || !strings.Contains(found[0].Text, "exit codes: 0\n") {
		t.Errorf("%+v", found)
	}
}
