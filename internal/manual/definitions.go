package manual

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/docs"
)

// Definition is a row of a table that defines words, such as the states of a group.
type Definition struct {
	Guide   string // the name of its page
	Section string
	Text    string // Markdown
}

// termColumns are the headings that make a column one of defined words.
var termColumns = []string{"ID", "state", "label", "line", "name", "key", "verdict", "difference", "event", "word", "wait", "incident"}

// Definitions returns the rows that define a word. One word may mean something in several commands.
func Definitions(term string) (found []Definition) {
	files, _ := fs.Glob(docs.Pages, "*.md") // Glob fails only on a malformed pattern
	for _, file := range files {
		page, _ := read(file)
		found = append(found, definitionsIn(strings.TrimSuffix(file, ".md"), page, glossaryKey(term))...)
	}
	return found
}

func definitionsIn(guide, page, key string) (found []Definition) {
	section := Heading(page)
	var headings []string
	for line := range strings.Lines(page) {
		if title, isHeading := strings.CutPrefix(line, "## "); isHeading {
			section = strings.TrimSpace(title)
		}
		cells := cellsOf(line)
		at := slices.IndexFunc(headings, func(heading string) bool { return slices.Contains(termColumns, heading) })
		if startsCommand := at > 0 && headings[0] == "command" && len(cells) == len(headings) && cells[0] != ""; startsCommand {
			section = strings.Trim(cells[0], "`") // the command's further rows leave this cell empty
		}
		switch {
		case !strings.HasPrefix(line, "|"):
			headings = nil
		case headings == nil:
			headings = cells
		case at >= 0 && len(cells) == len(headings) && key != "" && slices.Contains(keysOfCell(cells[at]), key):
			found = append(found, Definition{guide, section, rowText(headings[at+1:], cells[at+1:])})
		}
	}
	return found
}

func cellsOf(row string) (cells []string) {
	row = strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(row), "|"), " |")
	for cell := range strings.SplitSeq(row, " |") {
		cells = append(cells, strings.TrimSpace(cell))
	}
	return cells
}

var termSeparators = strings.NewReplacer("`", "", " (JSON: ", ", ")

func keysOfCell(cell string) (keys []string) {
	for term := range strings.SplitSeq(termSeparators.Replace(cell), ", ") {
		keys = append(keys, glossaryKey(term))
	}
	return keys
}

// rowText writes each cell as a list item, after its heading unless that only says "meaning".
func rowText(headings, cells []string) string {
	var text strings.Builder
	for i, cell := range cells {
		if headings[i] != "meaning" && headings[i] != "what it says" {
			cell = headings[i] + ": " + cell
		}
		text.WriteString("- " + cell + "\n")
	}
	return text.String()
}
