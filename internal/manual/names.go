package manual

import (
	_ "embed"
	"strings"
)

//go:embed names.txt
var namesFile string

// NameEntry is what the manual says about one of Kafka's names.
type NameEntry struct {
	Name    string
	Meaning string   // may be empty for an exception
	Codes   []string // such as "MM2D-302", the most relevant first
}

// Setting looks up a setting by its current name, without any prefix.
func Setting(name string) (NameEntry, bool) {
	return lookUpName("settings", name)
}

// GroupState looks up a state as Kafka's tools print it (PreparingRebalance), or as its Java API does (PREPARING_REBALANCE).
func GroupState(name string) (NameEntry, bool) {
	return lookUpName("group states", strings.ReplaceAll(name, "_", ""))
}

// Exception looks up an exception, with or without its package, or the protocol's name for it, such as UNKNOWN_MEMBER_ID.
func Exception(name string) (NameEntry, bool) {
	name = strings.ToLower(name[strings.LastIndexByte(name, '.')+1:])
	name = strings.TrimSuffix(strings.TrimSuffix(name, "exception"), "_failed")
	return lookUpName("exceptions", strings.ReplaceAll(name, "_", ""))
}

func lookUpName(section, name string) (NameEntry, bool) {
	for _, line := range linesBySection(namesFile)[section] {
		cells := strings.Split(line, "|")
		entry := NameEntry{Name: strings.TrimSpace(cells[0]), Meaning: strings.TrimSpace(cells[2])}
		if !strings.EqualFold(entry.Name, name) {
			continue
		}
		for number := range strings.FieldsSeq(cells[1]) {
			entry.Codes = append(entry.Codes, prefix+number)
		}
		return entry, true
	}
	return NameEntry{}, false
}
