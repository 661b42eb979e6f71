package explaincmd

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// A shorter word resembles any other. A longer one is a pasted text, which is slow to compare.
const shortestTerm, longestTerm = 4, 60

// nearestTerm returns the term, guide or slug that may have been meant, or "".
func nearestTerm(typed string) string {
	if len(typed) < shortestTerm || len(typed) > longestTerm {
		return ""
	}
	known := manual.Terms()
	for _, e := range finding.Codes {
		known = append(known, string(e.Slug))
	}
	if near := finding.SimilarNames(known, typed); len(near) > 0 {
		return near[0]
	}
	return ""
}

func noPageError(words string) error {
	if near := nearestTerm(words); near != "" {
		return problem.Usagef("no page about %q. Did you mean %q? Otherwise see mm2doctor explain --list", words, near)
	}
	return problem.Usagef("no page about %.200q; see mm2doctor explain --list", words)
}

// noteMisspeltID is for a name such as stale-epoc, whose correct half leads the search to an unrelated page.
func noteMisspeltID(s *term.Streams, words string) {
	if looksLikeID := strings.Contains(words, "-") && !strings.Contains(words, " "); !looksLikeID {
		return
	}
	if near := nearestTerm(words); near != "" {
		s.Notef("nothing is called %q. Did you mean %q?", words, near)
	}
}
