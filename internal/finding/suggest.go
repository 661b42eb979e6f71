package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// SimilarNames returns up to three names similar to typed, closest first, for "did you mean" suggestions.
func SimilarNames(names []string, typed string) []string {
	type cand struct {
		name string
		d    int
	}
	var cs []cand
	low := strings.ToLower(typed)
	for _, n := range names {
		d := levenshtein.ComputeDistance(strings.ToLower(n), low)
		if strings.Contains(strings.ToLower(n), low) {
			d = min(d, 1)
		}
		if d <= max(2, len(typed)/3) {
			cs = append(cs, cand{n, d})
		}
	}
	slices.SortFunc(cs, func(a, b cand) int {
		return cmp.Or(a.d-b.d, strings.Compare(a.name, b.name))
	})
	return lists.Map(cs[:min(3, len(cs))], func(c cand) string { return c.name })
}
