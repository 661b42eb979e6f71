package finding

// OpenQuestion says what keeps a verdict unknown, and how to settle it.
type OpenQuestion struct {
	Flow    string  `json:"flow"`
	Subject Subject `json:"subject"`
	// LikelyCauses are the everyday causes that fit the facts, the likeliest first.
	LikelyCauses []string `json:"likelyCauses,omitempty"`
	Advice       string   `json:"advice"`
	Command      string   `json:"command"`
}
