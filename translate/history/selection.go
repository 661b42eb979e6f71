package history

import "github.com/mm2doctor/mm2doctor/internal/sorted"

// Selection says which groups and topics belong to a wave. Each entry is a name, a glob, or a Java regular expression
// between slashes. The zero value selects all groups on the source that no other wave is moving.
type Selection struct {
	Groups         []string `json:"groups,omitempty"`
	ExcludedGroups []string `json:"excludedGroups,omitempty"`
	// Topics are added to those that the groups consume. Without Groups, they also select the groups that consume them.
	Topics []string `json:"topics,omitempty"`
}

// IsEmpty reports whether the selection has no pattern.
func (s Selection) IsEmpty() bool { return len(s.Groups)+len(s.ExcludedGroups)+len(s.Topics) == 0 }

// Equal reports whether two selections have the same patterns, in any order.
func (s Selection) Equal(other Selection) bool {
	hasSameGroups := sorted.EqualInAnyOrder(s.Groups, other.Groups) && sorted.EqualInAnyOrder(s.ExcludedGroups, other.ExcludedGroups)
	return hasSameGroups && sorted.EqualInAnyOrder(s.Topics, other.Topics)
}

// AddsOnlyTopicsTo reports whether s names topics, and either no groups or those of the other selection.
func (s Selection) AddsOnlyTopicsTo(other Selection) bool {
	hasTopics := len(s.Topics) > 0
	s.Topics, other.Topics = nil, nil
	return hasTopics && (s.IsEmpty() || s.Equal(other))
}
