package javaregex

import (
	"strings"
	"unicode"
)

// asciiProperties holds the \p{...} properties whose meaning is the same in every Java version.
var asciiProperties = map[string]charSet{
	"Lower":  chars("az"),
	"Upper":  chars("AZ"),
	"ASCII":  chars("\x00\x7f"),
	"Alpha":  chars("azAZ"),
	"Digit":  chars("09"),
	"Alnum":  chars("azAZ09"),
	"Punct":  chars("!/:@[`{~"),
	"Graph":  chars("!~"),
	"Print":  chars(" ~"),
	"Blank":  chars("  \t\t"),
	"Cntrl":  chars("\x00\x1f\x7f\x7f"),
	"XDigit": chars("09afAF"),
	"Space":  chars("  \t\r"),
	"all":    charSet{}.negate(),
	"L1":     chars("\x00\u00ff"),
}

// tableProperties holds the \p{...} properties defined by Unicode tables. Beyond ASCII, Java's tables differ from Go's.
var tableProperties = map[string]*unicode.RangeTable{
	"LC": nil, "LD": nil, // LC is letters with case, LD is letters and digits; nil means unsupported
	"javaLowerCase": unicode.Ll, "javaUpperCase": unicode.Lu, "javaTitleCase": unicode.Lt, "javaDigit": unicode.Nd,
	"javaLetter": unicode.L, "javaAlphabetic": unicode.L, "javaIdeographic": unicode.Ideographic, "javaMirrored": nil,
	"javaLetterOrDigit": nil, "javaJavaIdentifierStart": nil, "javaJavaIdentifierPart": nil, "javaUnicodeIdentifierStart": nil,
	"javaUnicodeIdentifierPart": nil, "javaIdentifierIgnorable": nil, "javaSpaceChar": nil, "javaWhitespace": nil,
	"javaISOControl": nil, "javaDefined": nil,
}

const categories = " Cn Lu Ll Lt Lm Lo Mn Me Mc Nd Nl No Zs Zl Zp Cc Cf Co Cs Pd Ps Pe Pc Po Sm Sc Sk So Pi Pf L M N Z C P S "

// property parses \p{...}. The cursor must be on the "p".
func (p *parser) property(complement bool) charSet {
	var name string
	if p.next() != '{' {
		name = string(p.read())
	} else {
		p.next()
		start := p.pos
		end := start
		for end < p.length && p.text[end] != '}' {
			end++
		}
		p.pos = end + 1
		if end >= p.length {
			p.pos = p.length + 1
			p.fail("Unclosed character family")
		}
		if end == start {
			p.fail("Empty character family")
		}
		name = string(p.text[start:end])
	}
	s := p.namedProperty(name)
	if complement {
		return s.negate()
	}
	return s
}

func (p *parser) namedProperty(name string) charSet {
	if s, ok := asciiProperties[name]; ok {
		if p.flags&flagI != 0 && (name == "Lower" || name == "Upper") {
			p.markUnsupported(`\p{` + name + `} under (?i)`) // differs between Java versions
		}
		return s
	}
	if key, value, ok := strings.Cut(name, "="); ok {
		switch strings.ToLower(key) {
		case "sc", "script", "blk", "block", "gc", "general_category":
			p.markUnsupported(`\p{` + name + `}`)
			return singleChar(0)
		}
		p.fail("Unknown Unicode property {name=<%s>, value=<%s>}", strings.ToLower(key), value)
	}
	short, is := strings.CutPrefix(name, "Is")
	if len(short) <= 2 && strings.Contains(categories, " "+short+" ") {
		p.limits.ascii = true
		if p.flags&flagI != 0 && strings.HasPrefix(short, "L") {
			p.markUnsupported(`\p{` + name + `} under (?i)`)
		}
		if t := unicode.Categories[short]; t != nil {
			return asciiCharsOf(t)
		}
		return nil // \p{Cn} (unassigned) matches no ASCII character
	}
	if t, ok := tableProperties[short]; ok {
		p.limits.ascii = true
		if t == nil || p.flags&flagI != 0 {
			p.markUnsupported(`\p{` + name + `}`)
			return singleChar(0)
		}
		return asciiCharsOf(t)
	}
	if is || strings.HasPrefix(name, "In") {
		p.markUnsupported(`\p{` + name + `}`) // a Unicode script, binary property or block; this package has no tables for those
		return singleChar(0)
	}
	p.fail("Unknown character property name {%s}", name)
	return nil
}
