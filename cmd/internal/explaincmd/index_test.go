package explaincmd

import (
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/manual"
)

func TestIndexFitsOneScreen(t *testing.T) {
	if lines := strings.Count(index, "\n"); lines > screenLines {
		t.Errorf("%d lines, want at most %d", lines, screenLines)
	}
	if wide := regexp.MustCompile(`.{81,}`).FindString(index); wide != "" {
		t.Errorf("wider than 80 columns: %s", wide)
	}
}

func TestIndexNamesGuides(t *testing.T) {
	_, guides, _ := strings.Cut(index, "Read a guide\n")
	rows := regexp.MustCompile(`mm2doctor explain (\S+)`).FindAllStringSubmatch(guides, -1)
	if len(rows) != strings.Count(guides, "\n") || len(rows) == 0 {
		t.Fatalf("not every row is a command:\n%s", guides)
	}
	for _, row := range rows {
		if _, exists := manual.Guide(row[1]); !exists {
			t.Errorf("there is no guide %s", row[1])
		}
	}
}
