package manual

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/docs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// Guide returns a page other than that of a code, and whether it exists. It takes the file name without its folder, such
// as "ci" or "way-back" (or "way back").
func Guide(name string) (string, bool) {
	if file, exists := guidePathsByName()[strings.Join(strings.Fields(strings.ToLower(name)), "-")]; exists {
		return read(file)
	}
	return "", false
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

func guideNames() []string {
	return lists.Map(GuidePaths(), nameOfFile)
}

func nameOfFile(file string) string { return strings.TrimSuffix(path.Base(file), ".md") }
