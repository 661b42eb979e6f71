package manual

import (
	_ "embed"
	"strings"
)

//go:embed symptoms.txt
var symptomsFile string

// symptomsByPage returns the ways in which users describe the subject of a page, by code or guide name.
func symptomsByPage() map[string][]string {
	return linesBySection(symptomsFile)
}

// linesBySection returns the lines of a data file under each heading in square brackets.
func linesBySection(file string) map[string][]string {
	lines, section := map[string][]string{}, ""
	for _, line := range dataLines(file) {
		if strings.HasPrefix(line, "[") {
			section = strings.Trim(line, "[]")
		} else {
			lines[section] = append(lines[section], line)
		}
	}
	return lines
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
