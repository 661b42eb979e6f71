// Package lists has the operations on slices that package slices lacks. A list that would be empty is nil, as after a loop that
// appends nothing.
package lists

// Filter returns the items that satisfy keep, in a new list.
func Filter[S ~[]E, E any](items S, keep func(E) bool) (kept S) {
	for _, item := range items {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// Map returns the result of convert for each item.
func Map[E, R any](items []E, convert func(E) R) (results []R) {
	for _, item := range items {
		results = append(results, convert(item))
	}
	return results
}

// FlatMap concatenates the results of expand for each item.
func FlatMap[E, R any](items []E, expand func(E) []R) (results []R) {
	for _, item := range items {
		results = append(results, expand(item)...)
	}
	return results
}
