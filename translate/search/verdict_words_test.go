package search

// verdictWords has the text of each Verdict, for Verdict.String.
var verdictWords = [...]string{
	Unverified:      "unverified",
	Ambiguous:       "ambiguous",
	Exact:           "exact",
	ExactMayRepeat:  "exact, a later repeat is not excluded",
	NotReplicated:   "not yet mirrored",
	DeletedOnTarget: "gone",
}

// String returns the verdict in words.
func (v Verdict) String() string { return verdictWords[v] }
