package compare

import "github.com/mm2doctor/mm2doctor/translate/search"

// join matches unpaired source and target records that have the same sort key, one to one in offset order, and calls paired for each match.
// It calls next to give each leftover record a new sort key, ready for another join.
func (c *comparison) join(paired func(s, t *unpairedRecord), next func(*unpairedRecord) uint64) {
	old := c.takeUnpaired()
	defer old.source.Close()
	defer old.target.Close()
	sources, targets := old.source.NewCursor(), old.target.NewCursor()
	for {
		switch s, t := sources.Peek(), targets.Peek(); {
		case s == nil && t == nil:
			return
		case t == nil || s != nil && s.sortKey < t.sortKey:
			c.unpaired.source.Add(s.withSortKey(next(s)))
			sources.Take()
		case s == nil || t.sortKey < s.sortKey:
			c.unpaired.target.Add(t.withSortKey(next(t)))
			targets.Take()
		default:
			c.matcherOf(s).paired.source.include(s.Offset, s.Offset)
			c.matcherOf(t).paired.target.include(t.Offset, t.Offset)
			if s.Offset < c.matcherOf(s).sourceEnd {
				paired(s, t)
			}
			sources.Take()
			targets.Take()
		}
	}
}

func (c *comparison) sortKeyByFingerprint(r *unpairedRecord) uint64 {
	return fingerprintOf(&r.Record, c.fields)
}

// sortKeyByOffset gives all records the same sort key, so that they are ordered by partition and offset alone.
func sortKeyByOffset(*unpairedRecord) uint64 { return 0 }

// joinWithinPartitions matches the equal records of each partition that side-by-side reading missed: those far apart or out of order.
func (c *comparison) joinWithinPartitions() {
	inOneGap, crossing := c.newSorter(), c.newSorter()
	c.join(func(s, t *unpairedRecord) {
		if s.after == t.after {
			inOneGap.Add(s.withCounterpart(t).withSortKey(0))
			return
		}
		crossing.Add(s.withCounterpart(t))
		w, crossesTheFirstPair := c.matcherOf(s), s.after.source == none || t.after.source == none
		w.hasSuspectPair = w.hasSuspectPair || w.hasCompactionGaps() || crossesTheFirstPair && !w.readsBothFromOffsetZero()
	}, c.sortKeyByFingerprint)
	for r := range crossing.Drain() {
		c.addOutOfOrder(r)
	}
	before := unpairedRecord{partition: none}
	for r := range inOneGap.Drain() {
		if r.partition == before.partition && r.otherOffset < before.otherOffset {
			c.addOutOfOrder(r)
		} else {
			c.addResult(Same, r)
		}
		before = r
	}
}

// addOutOfOrder counts r as out of order, or as undecided if it may have been paired with the wrong one of several identical records.
func (c *comparison) addOutOfOrder(r unpairedRecord) {
	if w := c.matcherOf(&r); r.hasIdentical || w.hasManyIdentical() {
		c.addResult(c.markUndecided(whyIdentical), r)
	} else {
		c.addResult(OutOfOrder, r)
	}
}

func (c *comparison) joinAcrossPartitions() {
	if c.unpaired.source.Len() > 0 && c.unpaired.target.Len() > 0 {
		c.join(func(s, t *unpairedRecord) {
			if s.hasIdentical || c.matcherOf(s).hasManyIdentical() {
				c.addResult(c.markUndecided(whyIdentical), s.withCounterpart(t))
			} else {
				c.addResult(InOtherPartition, s.withCounterpart(t))
			}
		}, c.sortKeyByFingerprint)
	}
	all := c.total()
	if c.isRepartitioned = all[InOtherPartition] > all[Same]/10; c.isRepartitioned {
		c.addNote("the target topic is partitioned differently: the order of records in other partitions is not checked")
	}
}

// joinModified finds records that the replicator modified. It pairs a source and a target record that follow the same matched pair and agree
// in two of key, value and timestamp. One of the two may be a field that --match excludes from the comparison.
func (c *comparison) joinModified() {
	kept := []search.RecordFields{search.FieldKey | search.FieldValue, search.FieldValue | search.FieldTimestamp, search.FieldKey | search.FieldTimestamp}
	rank := func(r *unpairedRecord) uint64 {
		if len(kept) == 0 {
			return sortKeyByOffset(r)
		}
		w, parts := c.matcherOf(r), kept[0]&c.fields
		tellsNothing := parts == 0 || parts == search.FieldKey && r.HasFlags(search.NullKey)
		mayMeetAnOlderOne := parts&search.FieldTimestamp == 0 && r.after.source == none && w.last.source != none && !w.readsBothFromOffsetZero()
		if tellsNothing || mayMeetAnOlderOne || w.isOutsideComparedRange(r) {
			return uint64(boolToByte(r.onTarget)) // a sort key that matches no record of the other cluster
		}
		return mixHashes(mixHashes(fingerprintOf(&r.Record, parts), uint64(r.partition)), uint64(r.after.source))
	}
	hasBothSides := func() bool { return c.unpaired.source.Len() > 0 && c.unpaired.target.Len() > 0 }
	if hasBothSides() {
		c.sortUnpairedBy(rank)
	}
	for len(kept) > 0 && hasBothSides() {
		kept = kept[1:]
		c.join(func(s, t *unpairedRecord) {
			s.changed = differingFields(&s.Record, &t.Record) & c.fields
			c.addResult(Modified, s.withCounterpart(t))
		}, rank)
	}
}

func differingFields(a, b *search.Record) (fields search.RecordFields) {
	for field := search.FieldKey; field <= search.FieldTimestamp; field <<= 1 {
		if fingerprintOf(a, field) != fingerprintOf(b, field) {
			fields |= field
		}
	}
	return fields
}

func (c *comparison) sortUnpairedBy(rank func(*unpairedRecord) uint64) {
	old := c.takeUnpaired()
	var r unpairedRecord // declared once, because it escapes to the heap
	for r = range old.source.Drain() {
		c.unpaired.source.Add(r.withSortKey(rank(&r)))
	}
	for r = range old.target.Drain() {
		c.unpaired.target.Add(r.withSortKey(rank(&r)))
	}
}
