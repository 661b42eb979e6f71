package manual

import (
	"slices"
	"strings"
	"testing"
)

func TestEveryPageOfACodeEndsWithItsSymptoms(t *testing.T) {
	for _, code := range FindingCodes() {
		symptoms := symptomsOfCode(code)
		if len(symptoms) == 0 || strings.Contains(strings.Join(symptoms, "\n"), "-->") {
			t.Errorf("%s.md must end with one comment that begins with %q; its symptoms are %q", code, symptomsStart, symptoms)
		}
	}
}

func TestSymptomsAreNoPartOfThePage(t *testing.T) {
	want := []string{
		"UnsupportedVersionException, the broker does not support this API",
		"the broker is too old for the request",
		"UNSUPPORTED_VERSION against an ancient Kafka cluster",
	}
	if got := symptomsOfCode("MM2D-004"); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if page, _ := FindingPage("MM2D-004"); strings.Contains(page, want[2]) || strings.Contains(FindingPagesText(), want[2]) {
		t.Errorf("the page shows its symptoms:\n%s", page)
	}
}
