package align

import "github.com/mm2doctor/mm2doctor/internal/offset/proof"

// MissingOnTarget returns the compared source records, from the committed offset on, that the replicator dropped. Such a record is not on the
// target although its neighbours are, and compaction does not explain that.
func (c *Comparison) MissingOnTarget(committed int64) []proof.Record {
	a := c.align(byTimestamp)
	if a.missing == nil {
		a.findMissing()
	}
	return a.missing[firstFrom(a.missing, committed):]
}

// findMissing fills a.missing with the committed source records that have no equal among the compared target records,
// although they lie between two source records that do. It leaves out those that compaction of the target may have
// removed.
func (a *alignment) findMissing() {
	a.missing = []proof.Record{}
	isOnTarget := make([]bool, len(a.first))
	for _, class := range a.classOf {
		if class >= 0 {
			isOnTarget[class] = true
		}
	}
	before, next := -1, int32(0)
	for j, o := range a.origins {
		index := o.index
		if equals := a.equals(a.classOf[j]); len(equals) == 1 {
			index = equals[0]
		}
		if index < 0 {
			continue
		}
		for i := next; i < index && before >= 0 && a.holes[before] == a.holes[j]; i++ {
			if r := a.source[i]; r.Kind == proof.Committed && !isOnTarget[a.class(r)] {
				a.missing = append(a.missing, r)
			}
		}
		before, next = j, max(next, index+1)
	}
}
