package align

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// TranslateByNeighbours finds the last consumed record and the first unconsumed one next to each other on the target. It
// is for short ranges around a place that offset syncs point to, and says nothing about the rest of the logs. It fails
// if any record occurs twice in its range.
func (c *Comparison) TranslateByNeighbours(committed int64) (_ Result, isFound bool) {
	hasRepeats := slices.ContainsFunc(c.surplus, func(n int32) bool { return n > 0 })
	if len(c.classes) < len(c.source) || hasRepeats {
		return Result{}, false
	}
	// Each class has one record, so its number is that record's index.
	first := int32(firstFrom(c.source, committed))
	j := slices.Index(c.classOf, first)
	if first == 0 || j < 1 || c.classOf[j-1] != first-1 {
		return Result{}, false
	}
	offset := c.target[j].Offset
	return Result{
		Offset:               offset,
		Confidence:           Confidence{IsCompared: true, Doubts: proof.AssumeInOrder},
		High:                 c.Target.End,
		MaxDuplicates:        c.Target.End - offset,
		FoundFirstUnconsumed: true,
		TimestampToLookUp:    -1,
	}, true
}
