package codes

import (
	"cmp"
	"slices"
)

// Breakage says which link of the chain the findings of a code break. A finding on a flow, topic or group marks no other group
// partitions than its own. A code about one group partition needs a Breakage only to explain other findings, or to be explained.
type Breakage struct {
	Link  Stage
	Reach Reach
	// SymptomOf is set if the finding says only that its link is not renewed. Any earlier breakage of at least that reach explains it.
	SymptomOf Reach
	// Rank orders the breakages of one link, each cause before its effects. One without a rank comes first. The ranks have gaps for
	// new codes, and `go run ./fixtures/expected/codes/new` lists them.
	Rank int
}

// Reach is what a breakage does to the later links.
type Reach int

const (
	Harms  Reach = iota + 1 // they are still renewed
	Blocks                  // they are not renewed for the finding's group partitions
	Stops                   // it blocks for every group that lives on the source, also one that has nothing outstanding
)

// InChainOrder returns the codes that break a link, in the order of the links, and within a link, of cause and effect.
func InChainOrder() []Declaration {
	breaking := slices.DeleteFunc(slices.Clone(declarations), func(d Declaration) bool { return d.Breaks.Reach == 0 })
	slices.SortStableFunc(breaking, func(a, b Declaration) int {
		return cmp.Or(cmp.Compare(a.Breaks.Link, b.Breaks.Link), cmp.Compare(a.Breaks.Rank, b.Breaks.Rank))
	})
	return breaking
}
