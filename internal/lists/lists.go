// Package lists has the operations on slices that package slices lacks. A list that would be empty is nil, as after a loop that
// appends nothing.
package lists

import "slices"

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
	results = slices.Grow(results, len(items))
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

// Find returns the first item that matches.
func Find[E any](items []E, matches func(E) bool) (none E, isFound bool) {
	if i := slices.IndexFunc(items, matches); i >= 0 {
		return items[i], true
	}
	return none, false
}

// FindOrZero is Find for items whose zero value, such as nil, means that there is none.
func FindOrZero[E any](items []E, matches func(E) bool) E {
	item, _ := Find(items, matches)
	return item
}

// Count returns how many items match.
func Count[E any](items []E, matches func(E) bool) (n int) {
	for _, item := range items {
		if matches(item) {
			n++
		}
	}
	return n
}

// Sum adds up the amounts of the items.
func Sum[E any, N int | int64](items []E, amount func(E) N) (total N) {
	for _, item := range items {
		total += amount(item)
	}
	return total
}

// AppendNew appends an item, unless the list has it already.
func AppendNew[S ~[]E, E comparable](items S, item E) S {
	if slices.Contains(items, item) {
		return items
	}
	return append(items, item)
}

// Set returns a map in which the items are true. It is never nil, so that more can be added.
func Set[E comparable](items []E) map[E]bool {
	return SetOf(items, func(item E) E { return item })
}

// SetOf is the Set of the items' keys.
func SetOf[E any, K comparable](items []E, keyOf func(E) K) map[K]bool {
	set := map[K]bool{}
	for _, item := range items {
		set[keyOf(item)] = true
	}
	return set
}

// Max returns the greatest amount of an item, and at least 0.
func Max[E any, N int | ~int64](items []E, amount func(E) N) (greatest N) {
	for _, item := range items {
		greatest = max(greatest, amount(item))
	}
	return greatest
}
