package javaregex

// class parses a character class, including Java's unions and intersections. The cursor must be on '[' or, for the right operand of &&,
// just before the operand. consume controls whether the closing bracket is consumed.
//
// As in Java, single characters are collected separately and merged only at && and at the end. This matters for classes such as [a&&b[c]].
func (p *parser) class(consume bool) charSet {
	if p.depth++; p.depth > maxDepth {
		p.markUnsupported("the pattern is nested too deeply")
		panic(abortParse{})
	}
	defer func() { p.depth-- }()
	var prev, bits charSet
	hasPrev, hasBits, negated := false, false, false
	c := p.next()
	if c == '^' && p.text[p.pos-1] == '[' {
		negated = true
		c = p.next()
	}
	add := func(s charSet) {
		prev, hasPrev = prev.union(s), true
	}
	for {
		switch c {
		case '[':
			add(p.class(true))
			c = p.peek()
			continue
		case '&':
			if p.next() != '&' {
				p.pos--
				break
			}
			right, hasRight := p.intersectionOperand()
			if hasBits {
				add(bits)
				bits, hasBits = nil, false
			}
			switch {
			case hasRight && hasPrev:
				prev = prev.intersect(right)
			case hasRight:
				prev, hasPrev = right, true
			case !hasPrev:
				p.fail("Bad class syntax")
			default:
				p.markUnsupported("&& with nothing after it")
			}
			c = p.peek()
			continue
		case 0:
			if p.pos >= p.length {
				p.fail("Unclosed character class")
			}
		case ']':
			if hasPrev || hasBits {
				if consume {
					p.next()
				}
				if hasBits {
					add(bits)
				}
				if negated {
					return prev.negate()
				}
				return prev
			}
		}
		s, plain := p.classMember()
		if plain {
			bits, hasBits = bits.union(s), true
		} else {
			add(s)
		}
		c = p.peek()
	}
}

// intersectionOperand parses the right operand of &&, up to the next && or the end of the class.
func (p *parser) intersectionOperand() (right charSet, has bool) {
	for c := p.next(); c != ']' && c != '&'; c = p.peek() {
		if c == '[' {
			right = right.union(p.class(true))
		} else {
			p.pos--
			right = right.union(p.class(false))
		}
		has = true
	}
	return right, has
}

// classMember parses one character, range or predefined class inside [...]. plain is true for a single character below U+0100, which Java
// collects separately from ranges and classes.
func (p *parser) classMember() (s charSet, plain bool) {
	var first rune
	if c := p.peek(); c == '\\' {
		if c = p.text[p.pos+1]; c == 'p' || c == 'P' {
			p.pos++
			return p.property(c == 'P'), false
		}
		isRange := p.text[min(p.pos+2, len(p.text)-1)] == '-'
		r, cls := p.escape(isRange)
		if cls != nil {
			return cls, false
		}
		first = r
	} else {
		first = c
		p.next()
	}
	if p.peek() == '-' {
		end := p.text[p.pos+1]
		if end != '[' && end != ']' {
			last := p.next()
			if last == '\\' {
				var cls charSet
				if last, cls = p.escape(true); cls != nil {
					last = -1
				}
			} else {
				p.next()
			}
			if last < first {
				p.fail("Illegal character range")
			}
			return p.applyCaseFolding(charSet{{first, last}}), false
		}
	}
	return p.applyCaseFolding(singleChar(first)), first < 256
}
