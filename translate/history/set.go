package history

import "slices"

// Set holds groups and topics, each sorted.
type Set struct {
	Groups []string `json:"groups"`
	Topics []string `json:"topics"`
}

// sortedSet sorts names in place, and removes repeated ones.
func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

func sortedContains(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}
