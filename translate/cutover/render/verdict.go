package render

import (
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// StatusVerdict returns the word with which WriteStatus begins.
func StatusVerdict(s *cutover.Status) string {
	word, _, _ := statusVerdict(s)
	return word
}

// WavesVerdict returns the word of the wave that most needs attention.
func WavesVerdict(waves ...*history.Wave) string {
	verdict := "DONE"
	for _, w := range waves {
		if word, _, _ := verdictOf(w); word == "PARTIAL" || verdict == "DONE" {
			verdict = word
		}
	}
	return verdict
}
