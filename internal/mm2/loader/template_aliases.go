package loader

import (
	"bytes"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	clustersLine     = lazy.MustCompile(`(?m)^[ \t]*clusters[ \t]*[=: \t][^\r\n]*`)
	aliasPlaceholder = lazy.MustCompile(`\{\{.*?\}\}|\$\{[^}:]*\}|<[A-Za-z][\w .-]*>|@[A-Za-z_][\w.]*@|%[A-Z][A-Z0-9_]*%`)
	nonAliasChar     = lazy.MustCompile(`[^A-Za-z0-9_-]`)
)

// substituteAliases replaces template placeholders used as cluster aliases with plain names of the same length, so that flows can be resolved. It also
// returns a map from each name to its placeholder.
func substituteAliases(b []byte) ([]byte, map[string]string) {
	list := clustersLine.Find(b)
	marks := aliasPlaceholder.FindAll(list, -1)
	if len(marks) == 0 || statementLine.Match(bytes.TrimLeft(list, " \tclusters=:")) && len(marks) == 1 {
		return b, nil
	}
	fill, known := map[string]string{}, map[string]string{}
	for _, m := range marks {
		if isInNoKey := bytes.Count(b, m) == 1; isInNoKey { // it may stand for any aliases that the keys have written out
			return b, nil
		}
		name := nonAliasChar.ReplaceAllString(string(m), "_")
		fill[name], known[string(m)] = string(m), name
	}
	lines := bytes.Split(b, []byte("\n"))
	for i, line := range lines {
		end := len(line)
		if !clustersLine.Match(line) {
			end = keyEnd(line)
		}
		key := aliasPlaceholder.ReplaceAllFunc(line[:end], func(m []byte) []byte {
			if name, ok := known[string(m)]; ok {
				return []byte(name)
			}
			return m
		})
		lines[i] = append(key[:len(key):len(key)], line[end:]...)
	}
	return bytes.Join(lines, []byte("\n")), fill
}

// keyEnd returns the offset at which a line's key ends, ignoring separators inside template placeholders.
func keyEnd(line []byte) int {
	rest := aliasPlaceholder.ReplaceAllFunc(line, func(m []byte) []byte { return bytes.Repeat([]byte("_"), len(m)) })
	if i := bytes.IndexAny(rest, "=:"); i >= 0 {
		return i
	}
	return len(line)
}
