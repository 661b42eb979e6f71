package repair

import (
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// fragment returns changes as YAML, below a comment that says where they belong. For an owned resource it is a diff.
func (d strimzi) fragment(changes []fieldChange) (lines []string) {
	kept, added := "", ""
	if d.isOwned() {
		kept, added = "  ", "+ "
	}
	for _, siblings := range groupBy(changes, func(c fieldChange) string { return path.Dir(c.path) }) {
		lines = append(lines, kept+"# "+d.StrimziResource().Name+", "+yamlPath(path.Dir(siblings[0].path)))
		for _, change := range siblings {
			key := yamlPath(path.Base(change.path))
			if reflect.DeepEqual(change.previous, change.value) {
				lines = append(lines, yamlLines(kept, key, change.value)...)
				continue
			}
			if d.isOwned() {
				lines = append(lines, yamlLines("- ", key, change.previous)...)
			}
			lines = append(lines, yamlLines(added, key, change.value)...)
		}
	}
	return lines
}

// yamlLines returns a field, with a prefix before each line. It returns nothing for nil.
func yamlLines(prefix, key string, value any) []string {
	section, isSection := value.(map[string]any)
	switch {
	case value == nil:
		return nil
	case !isSection || len(section) == 0:
		return []string{prefix + yamlScalar(key) + ": " + yamlScalar(value)}
	}
	lines := []string{prefix + yamlScalar(key) + ":"}
	for _, name := range slices.Sorted(maps.Keys(section)) {
		lines = append(lines, yamlLines(prefix+"  ", name, section[name])...)
	}
	return lines
}

// yamlScalar returns a value on one line, with quotes only where YAML needs them.
func yamlScalar(value any) string {
	encoded, err := yaml.Marshal(value)
	if text := strings.TrimSuffix(string(encoded), "\n"); err == nil && !strings.Contains(text, "\n") {
		return text
	}
	return finding.JSONText(value)
}
