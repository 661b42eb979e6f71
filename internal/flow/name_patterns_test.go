package flow

import "testing"

func TestEmptyNameIsQuoted(t *testing.T) {
	patterns, invalid := CompilePatterns([]string{QuotePattern("")})
	if QuotePattern("") == "" || invalid != nil || !patterns[0].Matches("") || patterns[0].Matches("a") {
		t.Errorf("got %q, %v", QuotePattern(""), invalid)
	}
}
