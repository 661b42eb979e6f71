package cmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
)

func TestEventReferenceMatchesTheCode(t *testing.T) {
	fieldsOf := func(source, types string) []string {
		bodies := submatches(`(?s)type (?:`+types+`) struct \{(.*?)\n\}`, source)
		isInEveryEvent := func(name string) bool { return name == "time" || name == "event" }
		return slices.DeleteFunc(submatches(`json:"(\w+)`, strings.Join(bodies, "")), isInEveryEvent)
	}
	page := readFiles(t, "../docs/reference/verdicts.md")
	end := readFiles(t, "internal/output/stream.go")
	watch := readFiles(t, "../diagnose/watch/*.go") + readFiles(t, "internal/watchcmd/*.go")
	follow := readFiles(t, "../translate/follow/*.go")
	cutover := readFiles(t, "../translate/cutover/*.go")
	addedByChecklist := submatches(`json:"(\w+)`, readFiles(t, "../translate/cutover/render/checklist.go"))
	fieldsInSchema := eventFields(t)
	for _, tt := range []struct {
		section, table string
		want           []string
	}{
		{"The last event", "event", submatches(`Kind: "(.+?)"`, end)},
		{"The last event", "field", fieldsOf(end, "endEvent")},
		{"watch", "event", submatches(`Kind(?::|, e.Message =) "(.+?)"`, watch)},
		{"watch", "field", fieldsOf(watch, "Event")},
		{"follow", "event", submatches(`(?:Event:|kind :?=) "(.+?)"`, follow)},
		{"follow", "field", fieldsOf(follow, "event|GroupStatus")},
		{"cutover run", "event", submatches(`EventKind = "(.+?)"`, cutover)},
		{"cutover run", "field", append(fieldsOf(cutover, "Event"), addedByChecklist...)},
		{"cutover run", "wait", submatches(`WaitKind = "(.+?)"`, cutover)},
		{"cutover run", "incident", submatches(`IncidentKind = "(.+?)"`, readFiles(t, "../translate/history/incident.go"))},
	} {
		_, section, _ := strings.Cut(strings.ReplaceAll(page, "## Events of ", "## "), "\n## "+tt.section+"\n")
		var got []string
		for _, row := range screens.TableRows(section, tt.table) {
			got = append(got, strings.Split(row[0], ", ")...)
		}
		if tt.table == "field" {
			got = fieldsInSchema[tt.section]
		}
		slices.Sort(got)
		slices.Sort(tt.want)
		if want := slices.Compact(tt.want); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s, table %q:\npage %q\ncode %q", tt.section, tt.table, got, want)
		}
	}
}

// eventFields returns the described fields in the schema of the events, by the title of their definition.
func eventFields(t *testing.T) map[string][]string {
	var schema struct {
		Definitions map[string]struct {
			Title      string
			Properties map[string]struct{ Description string }
		} `json:"$defs"`
	}
	if err := json.Unmarshal([]byte(readFiles(t, "../docs/schema/events.schema.json")), &schema); err != nil {
		t.Fatal(err)
	}
	fields := map[string][]string{}
	for _, definition := range schema.Definitions {
		for name, property := range definition.Properties {
			if property.Description != "" {
				fields[definition.Title] = append(fields[definition.Title], name)
			}
		}
	}
	return fields
}

// readFiles joins the files that match a pattern, except for tests.
func readFiles(t *testing.T, pattern string) string {
	files, _ := filepath.Glob(pattern)
	if len(files) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	var all strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(file, "_test.go") {
			all.Write(text)
		}
	}
	return all.String()
}

func submatches(pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}
