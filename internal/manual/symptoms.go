package manual

import (
	_ "embed"
	"strings"
)

// TranslateGuideName is the name of the guide to failover and failback.
const TranslateGuideName = "translate"

//go:embed symptoms.txt
var symptomsFile string

// symptomsByPage returns the ways in which users describe the subject of a page, by code or guide name.
func symptomsByPage() map[string][]string {
	symptoms, page := map[string][]string{}, ""
	for _, line := range dataLines(symptomsFile) {
		if strings.HasPrefix(line, "[") {
			page = strings.Trim(line, "[]")
		} else {
			symptoms[page] = append(symptoms[page], line)
		}
	}
	return symptoms
}

// dataLines returns the lines of a data file that are neither blank nor comments.
func dataLines(file string) []string {
	var lines []string
	for line := range strings.Lines(file) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}
