package loader

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var writtenFile = lazy.MustCompile(`^\s*cat\s*(?:<<\S*\s*\S*?\s*)?>\s*["']?([^\s"'<>|]+)[^|]*$`)

// maxPathBytes bounds the look-ups for one word of a command.
const maxPathBytes = 1024

// savedFiles holds, by path, the connectors that a script has saved from here-documents, and that no command has touched since.
type savedFiles map[string]string

// sentBy returns the file that curl reads with @PATH, or "".
func (files savedFiles) sentBy(r request) string {
	for _, word := range pathWords(r.arguments) {
		if _, path, _ := strings.Cut(word, "@"); files[strings.TrimPrefix(path, "./")] != "" {
			return files[strings.TrimPrefix(path, "./")]
		}
	}
	return ""
}

// update forgets each file that a command names, with or without a directory before it, and adds the file that it saves.
func (files savedFiles) update(c commandLine) {
	for _, word := range pathWords(c.text) {
		word = word[max(len(word)-maxPathBytes, 0):]
		for i := range len(word) {
			if i == 0 || strings.IndexByte("/@=", word[i-1]) >= 0 {
				delete(files, word[i:])
			}
		}
	}
	if m := writtenFile.FindStringSubmatch(c.text); m != nil && connectorClass.MatchString(c.heredoc) {
		files[strings.TrimPrefix(m[1], "./")] = c.heredoc
	}
}

var withoutQuotes = strings.NewReplacer(`"`, "", "'", "")

func pathWords(command string) []string {
	return strings.FieldsFunc(withoutQuotes.Replace(command), func(r rune) bool { return strings.ContainsRune(" \t\r<>|;&()`", r) })
}
