package manual

import (
	"strings"
	"testing"
)

func TestEveryCodeOfANameHasAPage(t *testing.T) {
	for section, lines := range linesBySection(namesFile) {
		for _, line := range lines {
			entry, _ := lookUpName(section, strings.Fields(line)[0])
			for _, code := range entry.Codes {
				if _, exists := FindingPage(code); !exists {
					t.Errorf("%s: no page %s", entry.Name, code)
				}
			}
		}
	}
}
