package loader

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// span is a range of bytes in a script.
type span struct{ start, end int }

func spanOf(n syntax.Node) span { return span{int(n.Pos().Offset()), int(n.End().Offset())} }

// quoting says which characters a backslash escapes.
type quoting int

const (
	singleQuoted quoting = iota
	inHeredoc
	doubleQuoted
	unquoted
)

func (q quoting) escapes(c byte) bool {
	switch c {
	case '$', '`', '\\', '\n':
		return q != singleQuoted
	case '"':
		return q == doubleQuoted || q == unquoted
	}
	return q == unquoted
}

// expansionNumbers numbers a script's expansions that are more than a variable, such as $(command), by their text.
type expansionNumbers map[string]int

// wordText is what the shell makes of a word or a here-document, with a placeholder for each expansion. Each of its lines begins on
// the same line as in the script.
type wordText struct {
	span
	text   []byte
	copied []span // the parts of the script that text spells out

	source     []byte
	numbers    expansionNumbers
	next       int // the offset up to which the script's line breaks are accounted for
	owedBreaks int // those that the shell removes, which move to the end of the line
}

func readWord(source []byte, word *syntax.Word, numbers expansionNumbers) *wordText {
	w := &wordText{span: spanOf(word), source: source, numbers: numbers}
	if _, isPlain := word.Parts[0].(*syntax.Lit); !isPlain {
		w.start++ // the opening quote
	}
	w.addParts(word.Parts, unquoted)
	return w
}

func readHeredoc(source []byte, heredoc *syntax.Redirect, numbers expansionNumbers) *wordText {
	w := &wordText{span: spanOf(heredoc.Hdoc), source: source, numbers: numbers}
	if heredoc.ClosePos.IsValid() {
		w.end = bytes.LastIndexByte(source[:min(int(heredoc.ClosePos.Offset()), len(source))], '\n') + 1
	}
	q := inHeredoc
	if delimiter := heredoc.Word.Lit(); delimiter == "" || strings.Contains(delimiter, `\`) {
		q = singleQuoted
	}
	w.addParts(heredoc.Hdoc.Parts, q)
	if heredoc.Op == syntax.DashHdoc {
		w.text = []byte(leadingTabs.ReplaceAllString(string(w.text), ""))
	}
	return w
}

func (w *wordText) addParts(parts []syntax.WordPart, q quoting) {
	for _, part := range parts {
		at := spanOf(part)
		switch part := part.(type) {
		case *syntax.Lit:
			w.addLiteral(at, q)
		case *syntax.DblQuoted:
			w.addParts(part.Parts, doubleQuoted)
		case *syntax.SglQuoted:
			if part.Dollar { // $'...' has escapes of its own
				w.addNumbered(at)
			} else {
				w.addLiteral(span{at.start + 1, at.end - 1}, singleQuoted)
			}
		default:
			if name := variableOf(part); name != "" {
				w.text = fmt.Appendf(w.text, "${%s}", name)
			} else {
				w.addNumbered(at)
			}
		}
	}
}

// clip keeps a part within its word, and behind what was read. The parser counts a here-document's delimiter to its last part.
func (w *wordText) clip(at span) span {
	limit := min(w.end, len(w.source))
	start := min(max(at.start, w.next), limit)
	return span{start, max(start, min(at.end, limit))}
}

// addNumbered adds a placeholder that has only a number, since a command may hold a secret. Equal expansions get the same one, so
// that connectors are grouped into flows by the expansions in their aliases.
func (w *wordText) addNumbered(at span) {
	at = w.clip(at)
	expansion := string(w.source[at.start:at.end])
	if w.numbers[expansion] == 0 {
		w.numbers[expansion] = len(w.numbers) + 1
	}
	w.text = fmt.Appendf(w.text, "${shell%d}", w.numbers[expansion])
}

func (w *wordText) addLiteral(at span, q quoting) {
	at = w.clip(at)
	skippedFrom := min(max(w.next, w.start), at.start)
	w.owedBreaks += bytes.Count(w.source[skippedFrom:at.start], newline)
	w.copied, w.next = append(w.copied, at), at.end
	for rest := w.source[at.start:at.end]; len(rest) > 0; rest = rest[1:] {
		if q != singleQuoted && bytes.HasPrefix(rest, []byte("\\\r\n")) {
			rest, w.owedBreaks = rest[2:], w.owedBreaks+1
			continue
		}
		isEscaped := rest[0] == '\\' && len(rest) > 1 && q.escapes(rest[1])
		if isEscaped {
			rest = rest[1:]
		}
		switch {
		case rest[0] != '\n':
			w.text = append(w.text, rest[0])
		case isEscaped:
			w.owedBreaks++
		default:
			w.text, w.owedBreaks = append(w.text, bytes.Repeat(newline, 1+w.owedBreaks)...), 0
		}
	}
}

var (
	newline     = []byte("\n")
	leadingTabs = lazy.MustCompile(`(?m)^\t+`)
)

// fallbackOperators leave the value of a variable that is set as it is.
var fallbackOperators = []syntax.ParExpOperator{
	syntax.DefaultUnset, syntax.DefaultUnsetOrNull, syntax.AssignUnset, syntax.AssignUnsetOrNull, syntax.ErrorUnset, syntax.ErrorUnsetOrNull,
}

// variableOf returns the name in $NAME, ${NAME} and ${NAME:-default}, and "" for any other part. The default may be a secret.
func variableOf(part syntax.WordPart) string {
	p, ok := part.(*syntax.ParamExp)
	if !ok || p.Param == nil || !syntax.ValidName("_"+p.Param.Value) {
		return ""
	}
	isDerived := p.Excl || p.Length || p.Index != nil || p.Slice != nil || p.Repl != nil
	if isDerived || p.Exp != nil && !slices.Contains(fallbackOperators, p.Exp.Op) {
		return ""
	}
	return p.Param.Value
}

// onlyPartOf returns the part of a word that has only one, with or without double quotes. It returns nil for any other word.
func onlyPartOf(parts []syntax.WordPart) syntax.WordPart {
	if len(parts) != 1 {
		return nil
	}
	if quoted, ok := parts[0].(*syntax.DblQuoted); ok {
		return onlyPartOf(quoted.Parts)
	}
	return parts[0]
}
