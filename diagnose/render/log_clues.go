package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func describeLogClue(clue finding.LogClue) string {
	text := strings.TrimSpace(clue.Level + " " + clue.Logger[strings.LastIndexByte(clue.Logger, '.')+1:])
	if clue.Text != "" {
		text = `"` + clue.Text + `"`
	}
	if !strings.Contains(text, clue.Exception) {
		text += " with " + clue.Exception
	}
	text += ", " + finding.CountWithNoun(clue.Count, "time")
	if clue.Line > 0 {
		text += fmt.Sprintf(" (%s:%d)", clue.File, clue.Line)
	}
	return text
}
