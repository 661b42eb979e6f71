// Package sorted treats sorted lists of names as sets. No function changes its arguments.
package sorted

import "slices"

// Set returns the names in ascending order, each once. It returns nil only for nil, because JSON tells that from an
// empty list.
func Set(names []string) []string {
	set := slices.Clone(names)
	slices.Sort(set)
	return slices.Compact(set)
}

// ByFirstOccurrence returns each name once, in the order in which they first occur.
func ByFirstOccurrence(names []string) (once []string) {
	isSeen := map[string]bool{}
	for _, name := range names {
		if !isSeen[name] {
			isSeen[name] = true
			once = append(once, name)
		}
	}
	return once
}

// Contains reports whether a name is in a list, which must be sorted.
func Contains(list []string, name string) bool {
	_, found := slices.BinarySearch(list, name)
	return found
}

// EqualInAnyOrder reports whether two lists are equal once they are sorted. Repeated names count.
func EqualInAnyOrder(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
