package confdoc

import "slices"

// maxLCSCells limits the size of the longest-common-subsequence table. Larger differences are reported as a single hunk.
const maxLCSCells = 4_000_000

func diffHunks(a, b []string) []hunk {
	head := 0
	for head < len(a) && head < len(b) && a[head] == b[head] {
		head++
	}
	tail := 0
	for tail < len(a)-head && tail < len(b)-head && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	a, b = a[head:len(a)-tail], b[head:len(b)-tail]
	var out []hunk
	i, j := 0, 0
	for _, same := range append(commonLines(a, b), [2]int{len(a), len(b)}) {
		if i < same[0] || j < same[1] {
			out = append(out, hunk{head + i, head + same[0], b[j:same[1]]})
		}
		i, j = same[0]+1, same[1]+1
	}
	return out
}

// commonLines returns the longest common subsequence of a and b as pairs of line indexes. It returns nil if the inputs
// exceed maxLCSCells.
func commonLines(a, b []string) [][2]int {
	if len(a)*len(b) > maxLCSCells {
		return nil
	}
	n := make([][]int32, len(a)+1)
	for i := range n {
		n[i] = make([]int32, len(b)+1)
	}
	for i, x := range slices.Backward(a) {
		for j, y := range slices.Backward(b) {
			if x == y {
				n[i][j] = n[i+1][j+1] + 1
			} else {
				n[i][j] = max(n[i+1][j], n[i][j+1])
			}
		}
	}
	var out [][2]int
	for i, j := 0, 0; i < len(a) && j < len(b); {
		switch {
		case a[i] == b[j]:
			out = append(out, [2]int{i, j})
			i, j = i+1, j+1
		case n[i+1][j] >= n[i][j+1]:
			i++
		default:
			j++
		}
	}
	return out
}
