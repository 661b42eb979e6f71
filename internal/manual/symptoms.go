package manual

import (
	_ "embed"
	"strings"

	"github.com/mm2doctor/mm2doctor/docs"
)

//go:embed symptoms.txt
var symptomsFile string

// symptomsByGuide returns the ways in which users describe the subject of each guide.
func symptomsByGuide() map[string][]string {
	return linesBySection(symptomsFile)
}

// The file of a code's page ends with a comment that has the ways in which users describe the problem. Only the search reads it.
const (
	symptomsStart = "\n<!-- symptoms for explain to search, one on each line\n"
	symptomsEnd   = "-->\n"
)

// symptomsOfCode takes a code such as "MM2D-302".
func symptomsOfCode(code string) []string {
	file, _ := docs.Pages.ReadFile(dir + code + ".md") // a code without a page has no symptoms
	_, comment, _ := strings.Cut(string(file), symptomsStart)
	return dataLines(strings.TrimSuffix(comment, symptomsEnd))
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
