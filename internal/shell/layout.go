package shell

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

const (
	screenWidth  = 76
	lineWidth    = 110
	continuation = " \\\n      "
	// longestValue is the length of a quoted value above which it goes into a file.
	longestValue = 1000
)

var (
	// token matches a text in single quotes, an escaped character, a line break, or a word with the space before it.
	token     = lazy.MustCompile(`(?s)\$?'[^']*'|\\.|\n *| ?[^ '\\\n$]+|.`)
	asciiWord = lazy.MustCompile(`[a-z0-9]+`)
)

// command lays a command out for a script. It breaks long lines before an option or a pipe, and moves bulk data into files.
func (w *scriptWriter) command(command string) string {
	for _, file := range slices.Backward(w.readers) { // an earlier file may be the start of the one that is meant
		command = strings.ReplaceAll(command, file.print, file.read)
	}
	w.needs.add(command)
	var out strings.Builder
	column := 0
	for _, word := range token.FindAllString(forScript(command), -1) {
		switch {
		case word[0] == '\'' && len(word) > longestValue && !strings.Contains(word, "\n"):
			name := "value.txt"
			if strings.HasSuffix(out.String(), " jq ") {
				name = "program.jq"
			}
			word = `"$(` + w.store(name, word[1:len(word)-1]) + `)"`
		case word[0] == '\n':
			word, column = "\n      ", 0
		case (strings.HasPrefix(word, " -") || word == " |") && column > lineWidth*2/3:
			word, column = continuation+word[1:], 0
		}
		out.WriteString(word)
		column += len(word)
	}
	return out.String()
}

// store adds a data file, and returns a command that prints it. The name includes a hash of the content, so that a
// script never reads the data of another.
func (w *scriptWriter) store(name, content string) string {
	extension, hash := path.Ext(name), sha256.Sum256([]byte(content))
	name = fmt.Sprintf("%s-%x%s", strings.TrimSuffix(name, extension), hash[:4], extension)
	w.files[name] = content
	return "read_file " + name
}

// identifier makes the name of a function from the first clause of a text.
func identifier(text string) string {
	const mostWords = 12
	clause, _, _ := strings.Cut(strings.ReplaceAll(strings.ToLower(text), "->", " to "), ", ")
	return strings.Join(asciiWord.FindAllString(clause, mostWords), "_")
}

// printable replaces control characters, with which a name could end a comment or redraw the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) {
			return r
		}
		return ' '
	}, text)
}

// quoteText quotes a message. It prefers double quotes for one with an apostrophe, which is hard to read otherwise.
func quoteText(text string) string {
	text = printable(text)
	if strings.Contains(text, "'") && !strings.ContainsAny(text, "\"$`\\!") {
		return `"` + text + `"`
	}
	return Quote(text)
}

func quoteTexts(texts []string) string {
	return strings.Join(lists.Map(texts, quoteText), continuation)
}

func wrapParagraphs(paragraphs []string, width int) (lines []string) {
	for _, paragraph := range paragraphs {
		line := ""
		for word := range strings.FieldsSeq(printable(paragraph)) {
			if line != "" && len(line)+1+len(word) > width {
				lines, line = append(lines, line), ""
			}
			line = strings.TrimSpace(line + " " + word)
		}
		lines = append(lines, line)
	}
	return lines
}
