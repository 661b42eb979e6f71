package finding

import "slices"

// LogClue is a message that a stuck task keeps logging, and for which no cause is known.
type LogClue struct {
	Level     string `json:"level,omitempty"`
	Logger    string `json:"logger,omitempty"`
	Exception string `json:"exception,omitempty"`
	Count     int    `json:"count"`
	File      string `json:"file,omitempty"`
	Line      int64  `json:"line,omitempty"` // of one occurrence
	// Text may hold secrets or records, so only the terminal shows it. It is empty if a snapshot did not keep it.
	Text string `json:"-"`
}

// WithoutLogText returns a copy of the report that points to the lines of recurring messages, and does not quote them.
func (r *Report) WithoutLogText() *Report {
	bare := *r
	bare.Summary.Recurring = withoutText(r.Summary.Recurring)
	bare.Findings = slices.Clone(r.Findings)
	for i := range bare.Findings {
		bare.Findings[i].Recurring = withoutText(r.Findings[i].Recurring)
	}
	return &bare
}

func withoutText(clues []LogClue) []LogClue {
	clues = slices.Clone(clues)
	for i := range clues {
		clues[i].Text = ""
	}
	return clues
}
