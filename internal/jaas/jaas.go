// Package jaas parses the value of sasl.jaas.config as Kafka does. It covers only the grammar, not specific login modules.
package jaas

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// LoginModule is one login module of a JAAS text: CLASS FLAG key=value … ;
type LoginModule struct {
	Class, flag string
	Options     map[string]string
}

type kind int

const (
	end kind = iota
	word
	quoted
	number // an unquoted number; Kafka rejects it, because StreamTokenizer returns no string for a number
	mark   // any other character
)

type token struct {
	kind kind
	text string
}

// Parse parses sasl.jaas.config by the rules of Java's StreamTokenizer, which Kafka uses: words, single and double quotes with backslash
// escapes, // and /* */ comments. Errors never contain option values.
func Parse(s string) ([]LoginModule, error) {
	t := tokenizer{s: s}
	var out []LoginModule
	for {
		tok := t.next()
		if tok.kind == end {
			if len(out) == 0 {
				return nil, errors.New("no login module is specified")
			}
			return out, nil
		}
		if tok.kind != word && tok.kind != quoted {
			return nil, errors.New("it does not begin with a login module class")
		}
		m := LoginModule{Class: tok.text, Options: map[string]string{}}
		tok = t.next()
		switch m.flag = strings.ToUpper(tok.text); {
		case tok.kind != word && tok.kind != quoted:
			return nil, errors.New("the control flag after the login module is missing")
		case m.flag != "REQUIRED" && m.flag != "REQUISITE" && m.flag != "SUFFICIENT" && m.flag != "OPTIONAL":
			return nil, errors.New("the control flag after the login module must be required, requisite, sufficient or optional")
		}
		if err := t.parseOptions(m.Options); err != nil {
			return nil, err
		}
		out = append(out, m)
	}
}

// ErrSyntaxBeforeFirstOption marks a syntax error before the first option, often caused by a missing line continuation backslash.
var ErrSyntaxBeforeFirstOption = errors.New("the control flag")

func (t *tokenizer) parseOptions(into map[string]string) error {
	behind := ErrSyntaxBeforeFirstOption
	for {
		key := t.next()
		switch {
		case key.kind == end:
			return fmt.Errorf("the final semicolon is missing (after %w)", behind)
		case key.kind == mark && key.text == ";":
			return nil
		case key.kind != word:
			return fmt.Errorf("expected key=value after %w; quote values that contain special characters, and escape quotes inside them with a backslash", behind)
		}
		if eq := t.next(); eq.kind != mark || eq.text != "=" {
			return fmt.Errorf("after %w, a word is not followed by =; quote values that contain special characters", behind)
		}
		v := t.next()
		switch v.kind {
		case word, quoted:
			into[key.text] = v.text
		case number:
			return fmt.Errorf("the value of %s is unquoted and starts like a number, which Kafka rejects: put it in quotes", describeOption(key.text))
		default:
			return fmt.Errorf("%s has no value, or one that needs quotes", describeOption(key.text))
		}
		behind = errors.New(describeOption(key.text))
	}
}

// describeOption names only well-known options in errors: with misplaced quotes, part of a password can look like an option name.
func describeOption(option string) string {
	switch option {
	case "username", "password", "tokenauth":
		return fmt.Sprintf("option %q", option)
	}
	return "an option"
}

type tokenizer struct{ s string }

var (
	// Whitespace and comments. A single slash also starts a comment.
	jaasSpace = regexp.MustCompile(`^(?:[\x00- ]|/\*(?s:.*?)(?:\*/|$)|/[^\r\n]*)*`)
	// As in Java, a quoted string ends at the closing quote or at the end of the line.
	jaasQuoted = regexp.MustCompile(`(?s)^(?:"((?:\\.|[^"\r\n])*)"?|'((?:\\.|[^'\r\n])*)'?)`)
	// As in Java, an octal escape has one to three digits and is at most \377.
	jaasEscape = lazy.MustCompile(`(?s)\\(?:[0-3][0-7]{2}|[0-7]{1,2}|.)`)
	// A "-" starts a number, as in -1, or else is a token of its own. Inside a word, as in a-b, it is part of the word.
	jaasNumber = regexp.MustCompile(`^(?:[\d.]|-[\d.-])[\d.-]*`)
	jaasWord   = regexp.MustCompile(`^[A-Za-z_$[:^ascii:]][\w$.[:^ascii:]-]*`)
	jaasMark   = regexp.MustCompile(`^.`)
)

func (t *tokenizer) next() token {
	t.consumeMatch(jaasSpace)
	if m := t.consumeMatch(jaasQuoted); m != nil {
		return token{quoted, jaasEscape.ReplaceAllStringFunc(m[1]+m[2], unescape)}
	}
	if m := t.consumeMatch(jaasNumber); m != nil {
		return token{number, m[0]}
	}
	if m := t.consumeMatch(jaasWord); m != nil {
		return token{word, m[0]}
	}
	if m := t.consumeMatch(jaasMark); m != nil {
		return token{mark, m[0]}
	}
	return token{}
}

func (t *tokenizer) consumeMatch(form *regexp.Regexp) []string {
	m := form.FindStringSubmatch(t.s)
	if m != nil {
		t.s = t.s[len(m[0]):]
	}
	return m
}

var escapes = map[string]string{`\a`: "\a", `\b`: "\b", `\f`: "\f", `\n`: "\n", `\r`: "\r", `\t`: "\t", `\v`: "\v"}

func unescape(escape string) string {
	if n, err := strconv.ParseUint(escape[1:], 8, 8); err == nil {
		return string(rune(n))
	}
	return cmp.Or(escapes[escape], escape[1:])
}
