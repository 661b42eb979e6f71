package search

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// offsetPair is a source offset and the target offset where its record is expected.
type offsetPair struct{ source, target int64 }

// rangePair is an offset range of the source partition and one of the target partition, to be compared. from is inclusive, to exclusive.
type rangePair struct{ from, to offsetPair }

// contains reports whether r includes all of o, on both the source and the target.
func (r rangePair) contains(o rangePair) bool {
	return r.from.source <= o.from.source && r.from.target <= o.from.target && r.to.source >= o.to.source && r.to.target >= o.to.target
}

// size returns the number of offsets in the source range and in the target range.
func (r rangePair) size() offsetPair {
	return offsetPair{r.to.source - r.from.source, r.to.target - r.from.target}
}

// nearSync is how many extra offsets are worth reading in order to reach an offset sync. MirrorMaker 2 writes a sync about every
// offset.lag.max (100) records, and less often during a burst.
const nearSync = 2048

// wholeLogs returns the ranges from the log start to the end of both partitions. The target's ends at its last stable
// offset.
func (l *Locator) wholeLogs() rangePair {
	s, t := l.partition.Source, l.partition.Target
	return rangePair{offsetPair{s.Start, t.Start}, offsetPair{s.End, t.End}}
}

// clip limits both offset ranges to their logs. It extends a range to the log end if the distance is <= near, because package align can
// then prove more.
func (l *Locator) clip(r rangePair, near int64) rangePair {
	clip := func(from, to int64, log align.LogBounds) (int64, int64) {
		from = min(max(from, log.Start), log.End)
		if to+near >= log.End {
			to = log.End
		}
		return from, max(from, to)
	}
	r.from.source, r.to.source = clip(r.from.source, r.to.source, l.partition.Source)
	r.from.target, r.to.target = clip(r.from.target, r.to.target, l.partition.Target)
	return r
}

// around returns the offset ranges to compare around a guessed match. The target range is wider, since the guess may be off.
func (l *Locator) around(p offsetPair, width int64) rangePair {
	deleted, syncs := l.partition.Source.Start-p.source, l.partition.Syncs
	// The replicas of deleted records can only be counted, which takes an offset sync below them or the very first record.
	canCount := l.partition.Target.Start == 0 || len(syncs) > 0 && syncs[0].Source < l.partition.Source.Start
	if deleted > nearSync && !canCount {
		p = offsetPair{p.source + deleted, p.target + deleted}
	} else if deleted > 0 {
		return l.clip(rangePair{offsetPair{p.source, p.target - 2*width}, offsetPair{p.source + deleted + width, p.target + deleted + 2*width}}, width)
	}
	return l.clip(rangePair{offsetPair{p.source - width, p.target - 2*width}, offsetPair{p.source + width, p.target + 2*width}}, width)
}

// fromSync returns ranges that start at offset sync i and span distance+width offsets. They also include the next sync if it is close.
func (l *Locator) fromSync(i int, distance, width int64) rangePair {
	at := l.partition.Syncs[i]
	r := rangePair{offsetPair{at.Source, at.Target}, offsetPair{at.Source + distance + width, at.Target + distance + width}}
	if width > widths[0] {
		r.from = offsetPair{at.Source - width, at.Target - width}
	} else if l.options.HasOtherProducers && distance == 0 && i > 0 && at.Target-l.partition.Syncs[i-1].Target <= nearSync {
		r.from = offsetPair{min(at.Source, l.partition.Syncs[i-1].Source), l.partition.Syncs[i-1].Target} // start at the previous sync: other producers' records may lie in between
	}
	for _, next := range l.partition.Syncs[i+1:] {
		if next.Source <= at.Source || next.Target-at.Target > 2*distance+width+nearSync {
			break
		}
		if r.to = (offsetPair{max(r.to.source, next.Source+1), max(r.to.target, next.Target+1)}); next.Source-at.Source >= distance {
			break
		}
	}
	return l.clip(r, width)
}

// tail returns the offset ranges to compare at the end of the target log. They show how far MirrorMaker 2 has replicated.
func (l *Locator) tail(width int64) rangePair {
	i, end := len(l.partition.Syncs)-1, l.wholeLogs().to
	distance := end.target - l.partition.Syncs[i].Target
	if distance > nearSync+4*width {
		return l.around(end, width)
	}
	r := l.fromSync(i, 2*distance, width)
	r.to.source += width
	return l.clip(r, 4*width)
}

// tryGuesses calls try with offset ranges that may contain a source record and its replica, likeliest first, until try returns true.
func (l *Locator) tryGuesses(offset, width int64, try func(rangePair) bool) error {
	const passes = 3
	syncs, whole := l.partition.Syncs, l.wholeLogs()
	var pairs []offsetPair
	for i := len(syncs) - 1; i >= 0 && len(pairs) < passes; i-- {
		isLastBelow := syncs[i].Source <= offset && (i+1 == len(syncs) || syncs[i+1].Source > offset || syncs[i+1].Source <= syncs[i].Source)
		if !isLastBelow {
			continue
		}
		distance := offset - syncs[i].Source
		isLastOfPass := i+1 < len(syncs) && syncs[i+1].Source <= syncs[i].Source
		if isLastOfPass && len(pairs) > 0 && distance > 2*syncs[i+1].MaxGap+nearSync { // MirrorMaker 2 restarted after sync i, long before reaching offset
			continue
		}
		if distance = min(distance, 2*(whole.to.target-syncs[i].Target)); distance <= nearSync+4*width && try(l.fromSync(i, distance, width)) {
			return nil
		}
		pairs = append(pairs, offsetPair{offset, syncs[i].Target + distance})
	}
	above := whole.to
	if i := slices.IndexFunc(syncs, func(s align.Sync) bool { return s.Source > offset }); i >= 0 {
		above = offsetPair{syncs[i].Source, syncs[i].Target}
	}
	countedBack := offsetPair{offset, above.target - (above.source - offset)}
	if l.partition.KeepsTimestamps {
		p, err := l.byTime(offset, width)
		if err != nil || try(l.around(p, width)) {
			return err
		}
	}
	for _, p := range append(pairs, countedBack, offsetPair{offset, offset}) {
		if before := whole.from.target - p.target; before > 0 { // the guess is below the target's log start
			p = offsetPair{p.source + before, whole.from.target}
		}
		if try(l.around(p, width)) {
			return nil
		}
	}
	if !l.partition.KeepsTimestamps || width == widths[0] {
		return nil
	}
	p, err := l.byBisection(offset, width)
	if err == nil {
		try(l.around(p, width))
	}
	return err
}

// timeAt returns the oldest timestamp among a few records at an offset, or -1 if there are none.
func timeAt(side PartitionReader, offset int64) (int64, error) {
	log := side.Bounds()
	offset = min(log.Clamp(offset), log.LastStable-sampleWidth)
	s, err := loadTarget(side, offset, offset+sampleWidth)
	if err != nil || len(s.records) == 0 {
		return -1, err
	}
	return earliest(s.records), nil
}

// byTime guesses the target offset with ListOffsets by timestamp, or the log start or end if the record is outside the log's time span.
func (l *Locator) byTime(offset, width int64) (p offsetPair, err error) {
	p.source = offset
	time, err := timeAt(l.source, offset)
	if err == nil {
		p.target, err = l.targetOffsetAtTime(time)
	}
	log := l.partition.Target
	if deleted := l.partition.Source.Start - offset; deleted > 0 {
		p.target -= deleted
	}
	if err != nil || log.Start < p.target && p.target < log.End || offset < l.partition.Source.Start {
		return p, err
	}
	if time, err = timeAt(l.target, p.target); err != nil || time < 0 {
		return p, err
	}
	p.source, err = offsetAt(l.source, time)
	if max(p.source-offset, offset-p.source) <= width {
		p.source = offset
	}
	return p, err
}

// byBisection guesses the target offset by binary search over timestamps. Unlike ListOffsets, it tolerates a record dated in the future.
func (l *Locator) byBisection(offset, width int64) (offsetPair, error) {
	wanted, err := timeAt(l.source, offset)
	low, high := l.partition.Target.Start, l.partition.Target.End
	for err == nil && high-low > width {
		var time int64
		middle := low + (high-low)/2
		if time, err = timeAt(l.target, middle); time < wanted {
			low = middle
		} else {
			high = middle
		}
	}
	return offsetPair{offset, low}, err
}

// tryReverseGuesses calls try with offset ranges that may contain a target record and its source record, until try returns true.
func (l *Locator) tryReverseGuesses(offset, width int64, try func(rangePair) bool) error {
	syncs, whole := l.partition.Syncs, l.wholeLogs()
	shift, above := int64(0), whole.to
	i := slices.IndexFunc(syncs, func(s align.Sync) bool { return s.Target > offset })
	if i >= 0 {
		above = offsetPair{syncs[i].Source, syncs[i].Target}
	} else {
		i = len(syncs)
	}
	if i > 0 {
		distance := offset - syncs[i-1].Target
		if shift = syncs[i-1].Source - syncs[i-1].Target; distance <= nearSync+4*width && try(l.fromSync(i-1, distance, width)) {
			return nil
		}
	}
	sources := []int64{offset + shift, above.source - (above.target - offset)}
	if l.partition.KeepsTimestamps {
		time, err := timeAt(l.target, offset)
		if err != nil {
			return err
		}
		byTime, err := offsetAt(l.source, time)
		if err != nil {
			return err
		}
		sources = slices.Insert(sources, 0, byTime)
	}
	for _, source := range sources {
		if try(l.clip(rangePair{offsetPair{source - 2*width, offset - width}, offsetPair{source + 2*width, offset + width}}, width)) {
			break
		}
	}
	return nil
}
