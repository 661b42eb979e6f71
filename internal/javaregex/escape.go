package javaregex

import (
	"strings"
	"unicode"
)

// predefined maps the letter of \d, \w, \s, \h and \v to its character set. The upper-case letter means the complement. Without (?U), \d,
// \w and \s are ASCII only.
var predefined = map[rune]charSet{
	'd': chars("09"),
	'w': chars("azAZ__09"),
	's': chars("  \t\t\n\r"),
	'h': chars("  \t\t\u00a0\u00a0\u1680\u1680\u180e\u180e\u2000\u200a\u202f\u202f\u205f\u205f\u3000\u3000"),
	'v': chars("\n\r\u0085\u0085\u2028\u2029"),
}

var controls = map[rune]rune{'a': '\a', 'e': 0x1b, 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

func predefinedClass(c rune) charSet {
	if s := predefined[c-'A'+'a']; s != nil {
		return s.negate()
	}
	return predefined[c]
}

func (p *parser) escapedAtom() node {
	p.pos += 2
	switch c := p.text[p.pos-1]; c {
	case 'p', 'P':
		p.pos--
		return set{p.property(c == 'P')}
	case '1', '2', '3', '4', '5', '6', '7', '8', '9':
		return p.backReference(int(c - '0'))
	case 'A', 'z':
		return anchor{byte(c)}
	case 'G': // end of the previous match, which is the start of input for a first match
		return anchor{atStart}
	case 'Z':
		p.limits.oneLine = true
		return anchor{atEnd}
	case 'B':
		p.limits.ascii = true
		return anchor{notWord}
	case 'b':
		if p.peek() == '{' && p.text[p.pos+1] == 'g' && p.text[min(p.pos+2, len(p.text)-1)] == '}' {
			p.pos += 3
			p.markUnsupported(`\b{g}`)
			return seq{}
		}
		p.limits.ascii = true // up to Java 18, \b treats non-ASCII letters as word characters
		return anchor{atWord}
	case 'R':
		p.limits.oneLine = true
		return set{}
	case 'X':
		p.markUnsupported(`\X`)
		return seq{}
	case 'k':
		return p.namedReference()
	}
	p.pos -= 2 // back up to the backslash: the other escapes are parsed as they are inside [...]
	r, cls := p.escape(false)
	if cls != nil {
		return set{cls}
	}
	return p.literal(r)
}

// backReference parses the remaining digits of a back reference. A digit is included only if a group with the resulting number exists.
func (p *parser) backReference(n int) node {
	for {
		c := p.peek()
		if c < '0' || c > '9' || n*10+int(c-'0') > p.groups {
			break
		}
		n = n*10 + int(c-'0')
		p.next()
	}
	return p.checkedBackReference(n)
}

func (p *parser) checkedBackReference(n int) node {
	if n > p.groups || p.flags&flagI != 0 {
		p.markUnsupported("a back reference to a later group or under (?i)")
	}
	return backReference{n}
}

func (p *parser) namedReference() node {
	if p.read() != '<' {
		p.fail("\\k is not followed by '<' for named capturing group")
	}
	name := p.groupName(p.read())
	n, ok := p.names[name]
	if !ok {
		p.fail("named capturing group <%s> does not exist", name)
	}
	return p.checkedBackReference(n)
}

// escape parses an escape sequence and returns a character or a predefined class. isRange means that the escape is part of a range, where
// Java treats \v as a single character.
func (p *parser) escape(isRange bool) (rune, charSet) {
	p.pos = min(p.pos+2, p.length+1)
	c := p.text[p.pos-1]
	if c == 'v' && isRange {
		return '\v', nil
	}
	if s := predefinedClass(c); s != nil {
		return 0, s
	}
	if r, ok := controls[c]; ok {
		return r, nil
	}
	switch c {
	case '0':
		return p.octal(), nil
	case 'c':
		if p.pos >= p.length {
			p.fail("Illegal control escape sequence")
		}
		return p.read() ^ 64, nil
	case 'u':
		return p.unicode(), nil
	case 'x':
		return p.hexadecimal(), nil
	case 'N':
		if p.read() != '{' {
			p.fail("Illegal character name escape sequence")
		}
		p.markUnsupported(`\N{...}`)
		panic(abortParse{})
	}
	if isAlpha(c) || c >= '1' && c <= '9' {
		p.fail("Illegal/unsupported escape sequence")
	}
	return c, nil
}

func isOctalDigit(c rune) bool { return c >= '0' && c <= '7' }

func (p *parser) octal() rune {
	n := p.read()
	if !isOctalDigit(n) {
		p.fail("Illegal octal escape sequence")
	}
	v := n - '0'
	if !isOctalDigit(p.peek()) {
		return v
	}
	v = v*8 + p.read() - '0'
	if n <= '3' && isOctalDigit(p.peek()) {
		v = v*8 + p.read() - '0'
	}
	return v
}

func hexDigitValue(c rune) int { return strings.IndexRune("0123456789abcdef", unicode.ToLower(c)) }

func (p *parser) hexadecimal() rune {
	n := p.read()
	if hexDigitValue(n) >= 0 {
		m := p.read()
		if hexDigitValue(m) >= 0 {
			return rune(hexDigitValue(n)*16 + hexDigitValue(m))
		}
	} else if n == '{' && hexDigitValue(p.peek()) >= 0 {
		v := 0
		for n = p.read(); hexDigitValue(n) >= 0; n = p.read() {
			if v = v<<4 + hexDigitValue(n); v > 0x10FFFF {
				p.fail("Hexadecimal codepoint is too big")
			}
		}
		if n != '}' {
			p.fail("Unclosed hexadecimal escape sequence")
		}
		return p.checkNotSurrogate(rune(v))
	}
	p.fail("Illegal hexadecimal escape sequence")
	return 0
}

func (p *parser) unicode() rune {
	v := p.utf16Unit()
	if v >= 0xD800 && v < 0xDC00 && p.peek() == '\\' && p.text[p.pos+1] == 'u' {
		at := p.pos
		p.pos += 2
		if low := p.utf16Unit(); low >= 0xDC00 && low < 0xE000 {
			return (v-0xD800)<<10 + (low - 0xDC00) + 0x10000
		}
		p.pos = at
	}
	return p.checkNotSurrogate(v)
}

func (p *parser) utf16Unit() rune {
	v := 0
	for range 4 {
		d := hexDigitValue(p.read())
		if d < 0 {
			p.fail("Illegal Unicode escape sequence")
		}
		v = v<<4 + d
	}
	return rune(v)
}

// checkNotSurrogate marks the pattern as unsupported if r is an unpaired surrogate, which Go strings cannot contain.
func (p *parser) checkNotSurrogate(r rune) rune {
	if r >= 0xD800 && r < 0xE000 {
		p.markUnsupported("half of a surrogate pair")
	}
	return r
}

// expandQuotedSections rewrites \Q...\E as escapes, as Java does before parsing: letters are kept (so (?i) applies), a leading digit becomes \x3n, and
// ASCII punctuation gets a backslash.
func expandQuotedSections(t []rune) []rune {
	at := func(i int) rune {
		if i < len(t) {
			return t[i]
		}
		return 0
	}
	var out []rune
	quoted, begin := false, false
	for i := 0; i < len(t); {
		c := t[i]
		i++
		switch {
		case c > 0x7f || isAlpha(c):
			out = append(out, c)
		case c >= '0' && c <= '9':
			if begin {
				out = append(out, '\\', 'x', '3')
			}
			out = append(out, c)
		case c != '\\':
			if quoted {
				out = append(out, '\\')
			}
			out = append(out, c)
		case quoted && at(i) == 'E':
			i++
			quoted = false
		case quoted:
			out = append(out, '\\', '\\')
		case at(i) == 'Q':
			i++
			quoted, begin = true, true
			continue
		default:
			out = append(out, c)
			if i < len(t) {
				out = append(out, t[i])
				i++
			}
		}
		begin = false
	}
	return out
}
