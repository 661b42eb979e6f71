package javaregex

import (
	"cmp"
	"fmt"
)

type flags uint8

const (
	flagI flags = 1 << iota // case-insensitive, ASCII only without flagU
	flagM                   // (?m): ^ and $ match at each line
	flagS                   // . matches line ends
	flagD                   // only \n ends lines
	flagU                   // case-insensitivity beyond ASCII
	flagC                   // (?c): Unicode canonical equivalence
	flagX                   // (?x): allow whitespace and comments
	flagW                   // (?U): Unicode character classes
)

var flagLetters = map[rune]flags{'i': flagI, 'm': flagM, 's': flagS, 'd': flagD, 'u': flagU, 'c': flagC, 'x': flagX, 'U': flagW}

// parser reads characters in the same order as Java's parser, so that it reports the same errors at the same indexes. text is padded with
// trailing zeros.
type parser struct {
	pattern           string
	text              []rune
	length            int
	pos               int
	flags             flags
	groups            int
	names             map[string]int
	limits            inputLimits
	unsupportedReason string
	depth             int
}

// maxDepth limits the nesting of groups and character classes. Java itself overflows its stack at some greater depth.
const maxDepth = 250

func newParser(pattern string) *parser {
	t := []rune(pattern)
	t = expandQuotedSections(t)
	return &parser{pattern: pattern, length: len(t), text: append(t, 0, 0, 0), names: map[string]int{}}
}

func (p *parser) peek() rune { return p.text[p.pos] }

// next advances the cursor and returns the character under it. It never moves past the zero padding.
func (p *parser) next() rune {
	p.pos = min(p.pos+1, len(p.text)-1)
	return p.text[p.pos]
}

// read returns the character under the cursor and advances.
func (p *parser) read() rune {
	c := p.text[p.pos]
	p.pos = min(p.pos+1, len(p.text)-1)
	return c
}

func (p *parser) fail(format string, args ...any) {
	panic(&SyntaxError{Pattern: p.pattern, Reason: fmt.Sprintf(format, args...), Index: p.pos - 1})
}

func (p *parser) markUnsupported(why string) {
	p.unsupportedReason = cmp.Or(p.unsupportedReason, why)
}

// abortParse is the panic value for an unsupported construct, such as (?x), after which the parser cannot even check the syntax.
type abortParse struct{}

func (p *parser) parse() (tree node, err error) {
	defer func() {
		switch e := recover().(type) {
		case nil:
		case *SyntaxError:
			tree, err = nil, e
		case abortParse:
			tree, err = seq{}, nil
		default:
			panic(e)
		}
	}()
	tree = p.expr()
	if p.pos != p.length {
		if p.peek() == ')' {
			p.fail("Unmatched closing ')'")
		}
		p.fail("Unescaped trailing backslash")
	}
	return tree, nil
}

func (p *parser) expr() node {
	if p.depth++; p.depth > maxDepth {
		p.markUnsupported("the pattern is nested too deeply")
		panic(abortParse{})
	}
	defer func() { p.depth-- }()
	branches := alt{p.sequence()}
	for p.peek() == '|' {
		p.next()
		branches = append(branches, p.sequence())
	}
	if len(branches) == 1 {
		return branches[0]
	}
	return branches
}

func (p *parser) sequence() node {
	var out seq
	for {
		var n node
		switch c := p.peek(); c {
		case '(':
			if g := p.group(); g != nil {
				out = append(out, g)
			}
			continue
		case '[':
			n = set{p.class(true)}
		case '\\':
			n = p.escapedAtom()
		case '^':
			p.next()
			p.limits.oneLine = p.limits.oneLine || p.flags&flagM != 0
			n = anchor{atStart}
		case '$':
			p.next()
			p.limits.oneLine = true
			n = anchor{atEnd}
		case '.':
			p.next()
			n = set{p.dotCharSet()}
		case '|', ')':
			return out
		case '?', '*', '+':
			p.next()
			p.fail("Dangling meta character '%c'", c)
		case '{': // Java accepts a count such as {2} with nothing before it, and repeats the empty string
			n = seq{}
		default:
			if p.pos >= p.length {
				return out
			}
			n = p.literal(p.read())
		}
		out = append(out, p.quantifier(n))
	}
}

func (p *parser) dotCharSet() charSet {
	switch {
	case p.flags&flagS != 0:
		return charSet{}.negate()
	case p.flags&flagD != 0:
		return singleChar('\n').negate()
	}
	return chars("\n\n\r\r\u0085\u0085\u2028\u2029").negate()
}

func (p *parser) literal(r rune) node {
	return set{p.applyCaseFolding(singleChar(r))}
}

// applyCaseFolding applies (?i) to a set of literal characters.
func (p *parser) applyCaseFolding(s charSet) charSet {
	if p.flags&flagI == 0 {
		return s
	}
	if p.flags&flagU != 0 {
		p.limits.ascii = true
		if s[len(s)-1].hi > 0x7f {
			p.markUnsupported("(?iu) with non-ASCII characters")
		}
	}
	return s.foldASCII()
}

func (p *parser) quantifier(body node) node {
	r := repetition{body: body, max: unbounded}
	switch p.peek() {
	case '?':
		r.max = 1
	case '*':
	case '+':
		r.min = 1
	case '{':
		return p.countedQuantifier(body)
	default:
		return body
	}
	p.next()
	return p.quantifierMode(r)
}

func (p *parser) countedQuantifier(body node) node {
	if c := p.text[p.pos+1]; c < '0' || c > '9' {
		p.pos += 2
		p.fail("Illegal repetition")
	}
	p.pos++
	r := repetition{body: body}
	r.min = p.number(p.read())
	r.max = r.min
	c := p.text[p.pos-1]
	if c == ',' {
		r.max = unbounded
		if c = p.read(); c != '}' {
			r.max = 0
			if c >= '0' && c <= '9' {
				r.max = p.number(c)
				c = p.text[p.pos-1]
			}
		}
	}
	if c != '}' {
		p.fail("Unclosed counted closure")
	}
	if r.max != unbounded && r.max < r.min {
		p.fail("Illegal repetition range")
	}
	return p.quantifierMode(r)
}

// number parses a decimal number that starts with c. It also consumes the character after the number.
func (p *parser) number(c rune) int {
	n := 0
	for ; c >= '0' && c <= '9'; c = p.read() {
		if n = n*10 + int(c-'0'); n > maxCount {
			p.fail("Illegal repetition range")
		}
	}
	return n
}

func (p *parser) quantifierMode(r repetition) node {
	switch p.peek() {
	case '?':
		p.next()
		r.mode = lazy
	case '+':
		p.next()
		r.mode = possessive
	}
	return r
}
