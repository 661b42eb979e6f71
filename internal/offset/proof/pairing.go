package proof

import "slices"

// verifyPaired checks the claim that, from a given source offset and target offset on, both logs hold the same records
// one to one. It returns the parts for which that holds. known lists the ranges verified earlier. An anchor is a source
// offset and a target offset that are known to hold the same record, from an offset sync or from unique content. A pair
// of records is accepted if it is an anchor, or lies between two. Records that have identical twins or were not read
// can only be counted, so they need an anchor on each side.
func (c *Checker) verifyPaired(known *Ledger, claim Claim) []Entry {
	start := OffsetPair{claim.Source.Start, claim.Target.Start}
	steps, end := c.pairInStep(start, claim.Target.End)

	// A step needs a known match on each side. closedBy[i] says how certain the best match at or after step i is, as an
	// UnreadBelow value: lower is more certain. openedBy is the same for the steps up to i.
	closedBy := make([]int64, len(steps)+1)
	closedBy[len(steps)] = ambiguous
	if end == (OffsetPair{c.Source.End, c.Target.End}) && c.wasCompared(end) || isAnchor(known, end) {
		closedBy[len(steps)] = identified
	}
	for i := len(steps) - 1; i >= 0; i-- {
		closedBy[i] = min(closedBy[i+1], steps[i].UnreadBelow)
	}
	openedBy := int64(ambiguous)
	if c.isStartOfBothLogs(start) || isAnchor(known, OffsetPair{start.Source - 1, start.Target - 1}) {
		openedBy = identified
	}

	var entries []Entry
	for i, step := range steps {
		openedBy = min(openedBy, step.UnreadBelow)
		switch weaker := max(openedBy, closedBy[i]); weaker {
		case ambiguous:
			continue
		case identified:
			step.UnreadBelow = identified
		default:
			step.UnreadBelow = min(step.UnreadBelow, anywhere)
		}
		entries = appendEntry(entries, step)
	}
	// Offset syncs remain when a source topic is deleted. If the source has lost the last record that the entries
	// cover, no comparison can show that the syncs describe this topic and not an earlier one of the same name.
	if n := len(entries); n > 0 && c.Source.hasLost(entries[n-1].Source.Start+entries[n-1].Target.Len()-1) {
		for i := range entries {
			entries[i].Assumptions |= AssumeDeletedOriginsConsumed
		}
	}
	return entries
}

// hasLost reports whether retention or compaction is known to have removed the record at an offset.
func (l *Log) hasLost(offset int64) bool {
	record, wasRead := l.At(offset)
	return offset < l.Start || wasRead && record == nil
}

// isStartOfBothLogs reports whether both logs begin at a pair of offsets, or began there before retention deleted records.
func (c *Checker) isStartOfBothLogs(p OffsetPair) bool {
	return p == OffsetPair{} || p == OffsetPair{c.Source.Start, c.Target.Start}
}

// wasCompared reports whether the last offset before a pair was read in both logs. Without that, equal distances to the log
// ends show nothing: the replicator may lag by as many records as other producers have written.
func (c *Checker) wasCompared(end OffsetPair) bool {
	return c.Source.IsRead(Range{end.Source - 1, end.Source}) && c.Target.IsRead(Range{end.Target - 1, end.Target})
}

// isAnchor reports whether the ranges verified earlier (known) show that the source offset and the target offset of p
// certainly hold the same record. Such a pair of offsets is called an anchor.
func isAnchor(known *Ledger, p OffsetPair) bool {
	entries := known.entriesFrom(p.Target)
	if len(entries) == 0 {
		return false
	}
	e := entries[0]
	return e.IsIdentified() && e.Target.Contains(p.Target) && e.Source.Start+p.Target-e.Target.Start == p.Source
}

// pairInStep matches the records of both logs one by one. It begins at the pair of offsets at, and ends at the target
// offset limit, or earlier where records differ, an offset sync disagrees, or offsets cannot be counted. It returns the
// pairs and the offsets at which it stopped. Each pair's UnreadBelow reflects only that pair, not its neighbours.
func (c *Checker) pairInStep(at OffsetPair, limit int64) (steps []Entry, end OffsetPair) {
	pair := func(n int64, unreadBelow int64, assumptions Assumptions) {
		claim := Claim{Target: Range{at.Target, at.Target + n}, Source: Range{at.Source, at.Source + n}, Assumptions: assumptions}
		steps = appendEntry(steps, Entry{Claim: claim, UnreadBelow: unreadBelow})
		at = OffsetPair{claim.Source.End, claim.Target.End}
	}
	for {
		source, _ := c.Source.At(at.Source)
		target, isTargetRead := c.Target.At(at.Target)
		syncs := c.syncsFrom(at.Target)
		hasSync := len(syncs) > 0 && syncs[0].Target == at.Target
		areEqual := source != nil && target != nil && source.Fingerprint == target.Fingerprint

		switch {
		case target != nil && target.Kind != Committed:
			at.Target++
		case c.isLeftOut(source):
			if n := len(steps); n > 0 && steps[n-1].Source.End == at.Source {
				steps[n-1].Source.End++
			}
			at.Source++
		case source != nil && source.Kind == Aborted && !areEqual && !hasSync:
			at.Source++
		case at.Target >= limit, at.Source >= c.Source.End,
			isTargetRead && target == nil,
			source != nil && target != nil && !areEqual,
			!areEqual && c.distanceToEpochStart(at) == 0,
			hasSync && syncs[0].Source != at.Source:
			return steps, at
		case hasSync && areEqual:
			pair(1, identified, 0)
		case hasSync:
			pair(1, identified, c.assumptionsToTrustSync(at, isTargetRead))
		case areEqual:
			pair(1, c.unreadBelow(*source, *target), 0)
		case c.hasHoles:
			return steps, at
		// The records cannot be compared here, so they are paired by counting, up to the next offset sync or the next
		// offset that was read. verifyPaired accepts them only between records that are identified.
		default:
			n := min(limit-at.Target, c.distanceToEpochStart(at))
			n = min(n, c.Source.End-at.Source, max(c.Source.distanceToRead(at.Source), c.Target.distanceToRead(at.Target)))
			if len(syncs) > 0 {
				n = min(n, syncs[0].Target-at.Target)
			}
			pair(n, ambiguous, 0)
		}
	}
}

// distanceToRead returns how many offsets from this one on were not read.
func (l *Log) distanceToRead(offset int64) int64 {
	if parts := l.ReadFrom(offset); len(parts) > 0 {
		return max(0, parts[0].From-offset)
	}
	return l.End - offset
}

// distanceToEpochStart returns how many offsets from p on can be paired without comparing any.
func (c *Checker) distanceToEpochStart(p OffsetPair) int64 {
	return min(c.Source.distanceToEpochStart(p.Source), c.Target.distanceToEpochStart(p.Target))
}

func (l *Log) distanceToEpochStart(offset int64) int64 {
	if i, _ := slices.BinarySearch(l.EpochStarts, offset); i < len(l.EpochStarts) {
		return l.EpochStarts[i] - offset
	}
	return l.End - offset
}

// isLeftOut reports whether the replicator passes over a source record. source may be nil.
func (c *Checker) isLeftOut(source *Record) bool {
	return source != nil && (source.Kind == TransactionMarker || source.Kind == Aborted && c.SkipsAborted)
}
