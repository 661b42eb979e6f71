package finding

import "slices"

// CodeInfo describes one finding code. Severity is a default that individual findings may override.
type CodeInfo struct {
	Code     Code
	Slug     Slug   // readable name of the code, such as "cluster-unreachable"
	Slugs    []Slug // names of more specific rules that share this code; each belongs to exactly one code
	Severity Severity
	Stage    Stage
	Title    string // about 60 characters at most, so that a headline fits on one line
}

// Codes lists all finding codes in order. Each needs a page docs/codes/MM2D-nnn.md, a test fixture that triggers it, a similar fixture that
// does not, and an expected report.
var Codes = slices.Concat(replicationCodes, offsetCodes, configCodes, runtimeCodes, translateCodes)

func LookupCode(c Code) *CodeInfo {
	for i := range Codes {
		if Codes[i].Code == c {
			return &Codes[i]
		}
	}
	return nil
}

func LookupSlug(slug Slug) *CodeInfo {
	for i := range Codes {
		e := &Codes[i]
		if e.Slug == slug {
			return e
		}
		if slices.Contains(e.Slugs, slug) {
			return e
		}
	}
	return nil
}
