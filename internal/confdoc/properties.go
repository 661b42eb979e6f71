package confdoc

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

type PropertyEntry struct {
	Key, Value  string
	Line        int // 1-based line of the key
	Column      int // 1-based byte column of the key
	ValueLine   int // line on which the value starts; differs from Line after a continuation
	ValueColumn int // 1-based byte column; one past the end of the line if the value is empty
	EndLine     int // last physical line of the entry
	Start, End  int // byte offsets of Raw in the file: all lines from Line to EndLine, without the final line ending
	Raw         string
	Duplicate   bool // a later entry has the same key; java.util.Properties keeps only the last
}

type PropertiesDiagnostic struct {
	File         string
	Line, Column int
	Fatal        bool // Java rejects the whole file
	Text         string
}

func (d PropertiesDiagnostic) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", d.File, d.Line, d.Column, d.Text)
}

type Properties struct {
	Name      string
	Entries   []PropertyEntry // in file order, including duplicates
	LineCount int             // number of physical lines
	last      map[string]int
	effective []PropertyEntry
	sorted    []int // indexes into effective, sorted by key
}

// Lookup returns the last entry for key, which is the one that Java uses.
func (p *Properties) Lookup(key string) (PropertyEntry, bool) {
	i, ok := p.last[key]
	if !ok {
		return PropertyEntry{}, false
	}
	return p.Entries[i], true
}

func (p *Properties) Value(key string) string {
	e, _ := p.Lookup(key)
	return e.Value
}

// EffectiveEntries returns the last entry of each key, in file order. The caller must not modify the slice.
func (p *Properties) EffectiveEntries() []PropertyEntry { return p.effective }

func (p *Properties) EntriesWithPrefix(prefix string) []PropertyEntry {
	from, _ := slices.BinarySearchFunc(p.sorted,
		prefix, func(i int, s string) int { return strings.Compare(p.effective[i].Key, s) })
	to := from
	for to < len(p.sorted) && strings.HasPrefix(p.effective[p.sorted[to]].Key, prefix) {
		to++
	}
	which := slices.Sorted(slices.Values(p.sorted[from:to]))
	out := make([]PropertyEntry, len(which))
	for i, at := range which {
		out[i] = p.effective[at]
	}
	return out
}

// SetAllLinesAndColumns gives all entries the same line and column. Use it for properties that are embedded in a string of another file, so that
// messages point to that string.
func (p *Properties) SetAllLinesAndColumns(line, column int) {
	for _, list := range [][]PropertyEntry{p.Entries, p.effective} {
		for i := range list {
			e := &list[i]
			e.Line, e.EndLine, e.ValueLine, e.Column, e.ValueColumn = line, line, line, column, column
		}
	}
}

// WithEntry returns a copy of p with one more entry. The new entry has no line or column.
func (p *Properties) WithEntry(key, value string) *Properties {
	return p.WithEntries(append(slices.Clone(p.Entries), PropertyEntry{Key: key, Value: value}))
}

// WithEntries returns properties of the same file that have only the given entries.
func (p *Properties) WithEntries(entries []PropertyEntry) *Properties {
	out := &Properties{Name: p.Name, LineCount: p.LineCount, last: map[string]int{}, Entries: entries}
	for i, e := range out.Entries {
		out.last[e.Key] = i
	}
	out.indexEffectiveEntries()
	return out
}

// WithChangedEntries returns a copy of p whose entries have each been passed to change.
func (p *Properties) WithChangedEntries(change func(*PropertyEntry)) *Properties {
	out := &Properties{Name: p.Name, LineCount: p.LineCount, last: map[string]int{}, Entries: slices.Clone(p.Entries)}
	for i := range out.Entries {
		change(&out.Entries[i])
		out.last[out.Entries[i].Key] = i
	}
	out.indexEffectiveEntries()
	return out
}

func (p *Properties) indexEffectiveEntries() {
	for i, e := range p.Entries {
		if p.last[e.Key] == i {
			p.sorted = append(p.sorted, len(p.effective))
			p.effective = append(p.effective, e)
		}
	}
	slices.SortFunc(p.sorted, func(a, b int) int { return strings.Compare(p.effective[a].Key, p.effective[b].Key) })
}

func (p *Properties) OverriddenEntries() []PropertyEntry {
	return slices.DeleteFunc(slices.Clone(p.Entries), func(e PropertyEntry) bool { return !e.Duplicate })
}

// ParseProperties parses b like java.util.Properties.load(InputStream) in Java 17: ISO 8859-1, backslash escapes, continuation lines, '=',
// ':' or whitespace as the separator, comments only at the start of a line, and trailing whitespace preserved.
//
// An entry that makes Java reject the file is omitted and reported as a fatal diagnostic, so that the other entries can still be checked. A
// \u escape for an unpaired surrogate becomes U+FFFD.
func ParseProperties(name string, b []byte) (*Properties, []PropertiesDiagnostic) {
	p := &Properties{Name: name, last: map[string]int{}}
	ix := newLineIndex(b)
	p.LineCount = ix.lines()
	var diags []PropertiesDiagnostic
	report := func(at int, fatal bool, format string, args ...any) {
		line, col := ix.position(at)
		diags = append(diags, PropertiesDiagnostic{File: name, Line: line, Column: col, Fatal: fatal,
			Text: fmt.Sprintf(format, args...)})
	}
	if textfile.EncodingOf(b) == textfile.MarkedUTF8 {
		report(0, false, "the file begins with a byte order mark; Java treats it as part of the first key, which then has no effect: "+
			"save the file without it")
	}
	r := lineReader{b: b}
	for r.next() {
		e, bad, why := r.entry()
		if why != "" {
			report(bad, true, "%s", why)
			continue
		}
		first := r.startOf(0)
		e.Line, e.Column = ix.position(first)
		e.EndLine = e.Line
		if r.end > first {
			e.EndLine, _ = ix.position(r.end - 1)
		}
		e.Start, e.End = ix.lineStart(e.Line), r.end
		e.Raw = string(b[e.Start:e.End])
		e.ValueLine, e.ValueColumn = ix.position(r.startOf(r.valueStart))
		if i := strings.IndexAny(e.Raw, invisibleCharacters); i >= 0 {
			r, _ := utf8.DecodeRuneInString(e.Raw[i:])
			report(e.Start+i, false, "the line has a no-break or zero-width space (%U), as in text copied from a "+
				"web page. Java reads it as part of the key or value", r)
		} else if !isASCII(b[e.Start:e.End]) && utf8.Valid(b[e.Start:e.End]) {
			what := "the value of"
			if !isASCII([]byte(e.Key)) {
				what = "the key"
			}
			report(first, false, "%s %q contains non-ASCII characters: Java reads the file as ISO 8859-1, "+
				"so each one turns into two or more other characters; write them as \\uXXXX", what, truncate(secret.MaskInKey(e.Key)))
		}
		if i, ok := p.last[e.Key]; ok {
			p.Entries[i].Duplicate = true
		}
		p.last[e.Key] = len(p.Entries)
		p.Entries = append(p.Entries, e)
	}
	p.indexEffectiveEntries()
	return p, diags
}

func FirstFatalError(diags []PropertiesDiagnostic) error {
	for _, d := range diags {
		if d.Fatal {
			return d
		}
	}
	return nil
}

const invisibleCharacters = "\u00a0\u202f\u200b"

func isASCII(b []byte) bool {
	return !slices.ContainsFunc(b, func(c byte) bool { return c >= utf8.RuneSelf })
}

func truncate(s string) string {
	const most = 60
	r := []rune(s)
	if len(r) > most {
		return string(r[:most]) + "…"
	}
	return s
}
