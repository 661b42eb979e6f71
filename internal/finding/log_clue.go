package finding

// LogClue is a message that a stuck task keeps logging, and for which no cause is known.
type LogClue struct {
	Level     string `json:"level,omitempty"`
	Logger    string `json:"logger,omitempty"`
	Exception string `json:"exception,omitempty"`
	Count     int    `json:"count"`
	File      string `json:"file,omitempty"`
	Line      int64  `json:"line,omitempty"` // of the last occurrence
	// Text may hold secrets or records, so only the terminal shows it. It is empty if a snapshot did not keep it.
	Text string `json:"-"`
}
