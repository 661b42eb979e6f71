package javaregex

// group parses a parenthesized group and its quantifier. It returns nil for a group that only sets flags.
func (p *parser) group() node {
	save := p.flags
	var n node
	if p.next() != '?' {
		n = p.capturingGroup()
	} else {
		p.pos++
		switch c := p.read(); c {
		case ':':
			n = group{body: p.expr()}
		case '=', '!':
			n = lookaround{body: p.expr(), kind: string(c)}
		case '>':
			n = atomic{p.expr()}
		case '<':
			n = p.lookbehindOrNamedGroup()
		case '$', '@':
			p.fail("Unknown group type")
		default:
			p.pos--
			p.setFlags()
			switch p.read() {
			case ')':
				return nil
			case ':':
			default:
				p.fail("Unknown inline modifier")
			}
			n = group{body: p.expr()}
		}
	}
	if p.read() != ')' {
		p.fail("Unclosed group")
	}
	p.flags = save
	return p.quantifier(n)
}

func (p *parser) capturingGroup() node {
	p.groups++
	g := group{index: p.groups}
	g.body = p.expr()
	return g
}

func (p *parser) lookbehindOrNamedGroup() node {
	c := p.read()
	if c != '=' && c != '!' {
		name := p.groupName(c)
		if _, ok := p.names[name]; ok {
			p.fail("Named capturing group <%s> is already defined", name)
		}
		p.names[name] = p.groups + 1
		return p.capturingGroup()
	}
	l := lookaround{body: p.expr(), kind: "<" + string(c)}
	if anyNode(l.body, isUncertainInLookbehind) {
		p.markUnsupported("a look-behind that Java may reject for having no obvious maximum length")
	}
	return l
}

// isUncertainInLookbehind reports whether Java might reject n inside a look-behind. Java requires an "obvious maximum length", and versions
// disagree on what is obvious: Java 17 accepts (?<=x*) but rejects (?<=(a|b){1,2}).
func isUncertainInLookbehind(n node) bool {
	switch n := n.(type) {
	case repetition:
		_, simple := n.body.(set)
		return !simple || n.max == unbounded
	case backReference, lookaround, atomic:
		return true
	}
	return false
}

func (p *parser) groupName(c rune) string {
	if !isAlpha(c) {
		p.fail("capturing group name does not start with a Latin letter")
	}
	var name []rune
	for ; isAlpha(c) || c >= '0' && c <= '9'; c = p.read() {
		name = append(name, c)
	}
	if c != '>' {
		p.fail("named capturing group is missing trailing '>'")
	}
	return string(name)
}

func isAlpha(c rune) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }

func (p *parser) setFlags() {
	off := false
	for {
		c := p.peek()
		if c == '-' && !off {
			off = true
			p.next()
			continue
		}
		f, ok := flagLetters[c]
		if !ok {
			return
		}
		if off {
			p.flags &^= f
		} else {
			p.flags |= f
			if f == flagX || f == flagC || f == flagW {
				p.markUnsupported("the flag (?" + string(c) + ")")
			}
			if f == flagX {
				panic(abortParse{}) // (?x) allows whitespace and comments, which this parser cannot tokenize
			}
		}
		p.next()
	}
}
