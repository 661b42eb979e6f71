package lint

import "cmp"

// disjointSets maps an element to a smaller one of its set. The smallest stands for the set, in whichever order it was joined.
type disjointSets[T cmp.Ordered] map[T]T

func (s disjointSets[T]) find(element T) T {
	smaller, ok := s[element]
	if !ok {
		return element
	}
	s[element] = s.find(smaller)
	return s[element]
}

func (s disjointSets[T]) join(a, b T) {
	if a, b = s.find(a), s.find(b); a != b {
		s[max(a, b)] = min(a, b)
	}
}
