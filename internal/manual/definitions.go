package manual

import (
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Definition is a row of a table that defines words, such as the states of a group.
type Definition struct {
	Guide   string // the name of its page
	Section string
	Text    string // Markdown
	terms   []string
}

// termColumns are the headings that make a column one of defined words.
var termColumns = []string{"ID", "state", "label", "line", "name", "key", "verdict", "difference", "event", "word", "wait", "incident"}

// Definitions returns the rows that define a word. One word may mean something in several commands.
func Definitions(term string) []Definition {
	key := glossaryKey(term)
	isWanted := func(defined string) bool { return key != "" && glossaryKey(defined) == key }
	return lists.Filter(allDefinitions(), func(d Definition) bool { return slices.ContainsFunc(d.terms, isWanted) })
}

// Terms returns the words that the glossary or a table defines, and the names of the guides, all in lower case.
func Terms() []string {
	terms := guideNames()
	glossary, _ := Guide("glossary")
	for line := range strings.Lines(glossary) {
		if heading, ok := strings.CutPrefix(line, "## "); ok {
			terms = append(terms, strings.TrimSpace(heading))
		}
	}
	for _, d := range allDefinitions() {
		terms = append(terms, d.terms...)
	}
	for i := range terms {
		terms[i] = strings.ToLower(terms[i])
	}
	slices.Sort(terms)
	return slices.DeleteFunc(slices.Compact(terms), func(term string) bool { return glossaryKey(term) == "" })
}

var allDefinitions = sync.OnceValue(func() (all []Definition) {
	for _, guide := range guideNames() {
		page, _ := Guide(guide)
		all = append(all, definitionsIn(guide, page)...)
	}
	return all
})

func definitionsIn(guide, page string) (found []Definition) {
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
		case at >= 0 && len(cells) == len(headings):
			found = append(found, Definition{guide, section, rowText(headings[at+1:], cells[at+1:]), termsOfCell(cells[at])})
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

var termSeparators = strings.NewReplacer("`", "", " (JSON: ", ", ", "(", "", ")", "")

func termsOfCell(cell string) []string {
	return strings.Split(termSeparators.Replace(cell), ", ")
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
