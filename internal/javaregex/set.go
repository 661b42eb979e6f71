package javaregex

import (
	"slices"
	"unicode"
)

// charSet is a set of characters, stored as sorted, disjoint, non-adjacent ranges.
type charSet []span

type span struct{ lo, hi rune }

func singleChar(r rune) charSet { return charSet{{r, r}} }

// chars builds a set from pairs of range bounds: "az09" means a-z and 0-9.
func chars(pairs string) charSet {
	r := []rune(pairs)
	var out charSet
	for i := 0; i+1 < len(r); i += 2 {
		out = append(out, span{r[i], r[i+1]})
	}
	return out.normalize()
}

func (s charSet) normalize() charSet {
	s = slices.Clone(s)
	slices.SortFunc(s, func(a, b span) int { return int(a.lo - b.lo) })
	out := s[:0]
	for _, x := range s {
		if n := len(out); n > 0 && x.lo <= out[n-1].hi+1 {
			out[n-1].hi = max(out[n-1].hi, x.hi)
			continue
		}
		out = append(out, x)
	}
	return out
}

func (s charSet) union(o charSet) charSet {
	return append(slices.Clone(s), o...).normalize()
}

func (s charSet) negate() charSet {
	var out charSet
	next := rune(0)
	for _, x := range s {
		if x.lo > next {
			out = append(out, span{next, x.lo - 1})
		}
		next = x.hi + 1
	}
	if next <= unicode.MaxRune {
		out = append(out, span{next, unicode.MaxRune})
	}
	return out
}

func (s charSet) intersect(o charSet) charSet {
	return s.negate().union(o.negate()).negate()
}

// foldASCII adds the other case of every ASCII letter, as Java's (?i) does without (?u).
func (s charSet) foldASCII() charSet {
	out := slices.Clone(s)
	for _, x := range s {
		for r := max(x.lo, 'A'); r <= min(x.hi, 'Z'); r++ {
			out = append(out, span{r + 32, r + 32})
		}
		for r := max(x.lo, 'a'); r <= min(x.hi, 'z'); r++ {
			out = append(out, span{r - 32, r - 32})
		}
	}
	return out.normalize()
}

// asciiCharsOf returns the ASCII characters of a Unicode table. Beyond ASCII, Java's tables differ from Go's.
func asciiCharsOf(t *unicode.RangeTable) charSet {
	var out charSet
	for c := range rune(unicode.MaxASCII + 1) {
		if unicode.Is(t, c) {
			out = append(out, span{c, c})
		}
	}
	return out.normalize()
}
