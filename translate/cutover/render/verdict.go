package render

import "github.com/mm2doctor/mm2doctor/translate/cutover"

// StatusVerdict returns the word with which WriteStatus begins.
func StatusVerdict(s *cutover.Status) string {
	word, _, _ := statusVerdict(s)
	return word
}

// WavesVerdict returns DONE if that is the word of every wave, and otherwise the first other word.
func WavesVerdict(waves ...*cutover.Wave) string {
	for _, w := range waves {
		if word, _, _ := verdictOf(w); word != "DONE" {
			return word
		}
	}
	return "DONE"
}
