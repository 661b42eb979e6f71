package javaregex

import "slices"

type node any

type (
	seq        []node // concatenation; empty matches the empty string
	alt        []node
	set        struct{ r charSet } // matches one character
	anchor     struct{ kind byte }
	repetition struct {
		body     node
		min, max int // max < 0 means unbounded
		mode     byte
	}
	group struct {
		body  node
		index int // 1-based number of a capturing group; 0 if non-capturing
	}
	lookaround struct {
		body node
		kind string // as written: =, !, <= or <!
	}
	atomic        struct{ body node }
	backReference struct{ index int }
)

const (
	atStart    = 'A'
	atEnd      = 'z'
	atWord     = 'b'
	notWord    = 'B'
	lazy       = '?'
	possessive = '+'
	unbounded  = -1
	maxCount   = 1<<31 - 1
)

func children(n node) []node {
	switch n := n.(type) {
	case seq:
		return n
	case alt:
		return n
	case repetition:
		return []node{n.body}
	case group:
		return []node{n.body}
	case lookaround:
		return []node{n.body}
	case atomic:
		return []node{n.body}
	}
	return nil
}

func anyNode(n node, f func(node) bool) bool {
	return f(n) || slices.ContainsFunc(children(n), func(c node) bool { return anyNode(c, f) })
}

// needsBacktracking reports whether the pattern uses what RE2 lacks: lookarounds, atomic groups, back references or possessive quantifiers.
func needsBacktracking(n node) bool {
	return anyNode(n, func(n node) bool {
		switch n := n.(type) {
		case lookaround, atomic, backReference:
			return true
		case repetition:
			return n.mode == possessive
		}
		return false
	})
}

// complexity is an upper bound for the work of a backtracking match: choices * (input length)^degree.
type complexity struct {
	degree  int
	choices int
	fixed   bool // contains no alternation or variable repetition
}

const (
	maxDegree  = 2
	maxChoices = 1 << 12
)

// hasBoundedBacktracking reports whether the pattern is safe from catastrophic backtracking on any input.
func (p *parser) hasBoundedBacktracking(n node) bool {
	w, ok := backtrackingCost(n)
	return ok && w.degree <= maxDegree && w.choices <= maxChoices
}

func backtrackingCost(n node) (complexity, bool) {
	total := complexity{choices: 1, fixed: true}
	switch n := n.(type) {
	case seq:
		for _, c := range n {
			w, ok := backtrackingCost(c)
			if !ok {
				return w, false
			}
			total.degree += w.degree
			total.choices = min(total.choices*w.choices, maxChoices+1)
			total.fixed = total.fixed && w.fixed
		}
	case alt:
		total = complexity{}
		for _, c := range n {
			w, ok := backtrackingCost(c)
			if !ok {
				return w, false
			}
			total.degree = max(total.degree, w.degree)
			total.choices = min(total.choices+w.choices, maxChoices+1)
		}
	case group:
		return backtrackingCost(n.body)
	case lookaround:
		return atomicCost(n.body)
	case atomic:
		return atomicCost(n.body)
	case repetition:
		w, ok := backtrackingCost(n.body)
		if !ok {
			return w, false
		}
		switch {
		case n.min == n.max && w.fixed:
			w.choices = min(w.choices*max(min(n.max, maxChoices), 1), maxChoices+1)
			return w, true
		case n.min > maxChoices || n.max > maxChoices:
			return w, false
		case n.min == 0 && n.max == 1:
			w.choices, w.fixed = min(2*w.choices, maxChoices+1), false
			return w, true
		case !w.fixed:
			return w, false // alternatives or variable repetition inside a repetition, as in (a+)*, can take exponential time
		}
		return complexity{degree: 1, choices: 1}, true
	}
	return total, true
}

// atomicCost returns the cost of a lookaround or atomic group. The engine never backtracks into one, so its cost does not multiply with the
// rest of the pattern.
func atomicCost(body node) (complexity, bool) {
	w, ok := backtrackingCost(body)
	if !ok || w.degree > maxDegree || w.choices > maxChoices {
		return w, false
	}
	return complexity{choices: 1, fixed: w.fixed}, true
}
