package manual

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/docs"
)

// Guide returns a page other than that of a code, and whether it exists. It takes the file name without its folder, such
// as "ci" or "decision-tree" (or "decision tree").
func Guide(name string) (string, bool) {
	name = guideName(name)
	if alias, ok := guideAliases[name]; ok {
		return alias.text()
	}
	return readGuide(name)
}

// guideName converts words to the name of a page's file.
func guideName(words string) string { return strings.Join(strings.Fields(strings.ToLower(words)), "-") }

// guideAlias is a page, or with a heading one of its sections.
type guideAlias struct{ page, heading string }

// guideAliases has the names of renamed and merged pages. They were released, so they keep working.
var guideAliases = map[string]guideAlias{
	"accuracy":    {page: "measurements"},
	"advice":      {page: "measurements"},
	"chart":       {"watch", "The Helm chart: commands and files in the pod"},
	"confluent":   {"security", "Confluent"},
	"cost":        {"limits", "What it costs your clusters"},
	"msk":         {"security", "Amazon MSK"},
	"obstacles":   {"cutover-reference", "Obstacles, and what `--accept` means"},
	"other-tools": {"measurements", "Other tools"},
	"snapshot":    {"inputs", "The snapshot"},
	"performance": {page: "measurements"},
	"reliability": {page: "measurements"},
	"unprepared":  {page: "translate"},
	"worlds":      {page: "measurements"},
	"words":       {page: "glossary"},
}

func (a guideAlias) text() (string, bool) {
	page, exists := readGuide(a.page)
	if a.heading == "" {
		return page, exists
	}
	section := MarkdownSection(page, a.heading)
	return "# " + a.heading + "\n\n" + strings.ReplaceAll(section, "\n### ", "\n## ") + "\n", section != ""
}

// guidePathsByName has the path below docs of each page, except those of the codes.
var guidePathsByName = sync.OnceValue(func() map[string]string {
	paths := map[string]string{}
	for _, folder := range []string{".", "guides", "reference", "internals"} {
		files, _ := fs.Glob(docs.Pages, path.Join(folder, "*.md")) // Glob fails only on a malformed pattern
		for _, file := range files {
			paths[nameOfFile(file)] = file
		}
	}
	return paths
})

// GuidePaths returns the path of each page below docs, except those of the codes. They are sorted by name.
func GuidePaths() []string {
	byName := func(a, b string) int { return strings.Compare(path.Base(a), path.Base(b)) }
	return slices.SortedFunc(maps.Values(guidePathsByName()), byName)
}

func guideNames() (names []string) {
	for _, file := range GuidePaths() {
		names = append(names, nameOfFile(file))
	}
	return names
}

func nameOfFile(file string) string { return strings.TrimSuffix(path.Base(file), ".md") }

func readGuide(name string) (string, bool) {
	if file, exists := guidePathsByName()[name]; exists {
		return read(file)
	}
	return "", false
}
