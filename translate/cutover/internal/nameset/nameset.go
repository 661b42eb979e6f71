package nameset

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Filter is lists.Filter, except that it returns nil only for nil: reports and stored waves tell that from an empty list.
func Filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(element T) bool { return !keep(element) })
}

// Intersect returns the names that are in the sorted list.
func Intersect(names, list []string) []string {
	return Filter(names, func(name string) bool { return sorted.Contains(list, name) })
}

// Without returns the names that are not in the sorted list.
func Without(names, list []string) []string {
	return Filter(names, func(name string) bool { return !sorted.Contains(list, name) })
}

// Overlaps reports whether any of the names is in the sorted list.
func Overlaps(names, list []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return sorted.Contains(list, name) })
}
