package proof

import (
	"cmp"
	"slices"
)

// VerifyPairs is Verify for Paired claims, with the pairs of earlier checks. Where both cover a record, an identified
// earlier pair counts first, so that a proof outlives the source's retention. An uncertain one counts last.
// wasScanned reports whether an earlier check has read a target range, with or without its origins.
func (c *Checker) VerifyPairs(claims []Claim, wasScanned func(Range) bool) *Ledger {
	earlier := &Ledger{entries: c.Earlier}
	paired := c.Verify(earlier.Keep(Entry.IsIdentified), claims).Keep(func(e Entry) bool {
		_, wasCompared := c.comparedAt(e.Target)
		return e.Assumptions == 0 || !wasCompared
	})
	var rest []Entry
	for _, e := range c.Earlier {
		if e.Reason == Paired {
			rest = append(rest, paired.uncovered(e)...)
		}
	}
	paired.entries = append(paired.entries, rest...)
	slices.SortFunc(paired.entries, func(a, b Entry) int { return cmp.Compare(a.Target.Start, b.Target.Start) })
	for i := range paired.entries {
		e := &paired.entries[i]
		e.Source.End = c.afterMarkers(e.Source.End)
		if e.Assumptions&AssumeDeletedOriginsConsumed != 0 && wasScanned(e.Target) {
			e.Assumptions &^= AssumeOnlyReplicas
		}
	}
	return paired
}

// afterMarkers passes over the source offsets that are not replicated. An earlier check may not have read them.
func (c *Checker) afterMarkers(offset int64) int64 {
	for {
		if r, _ := c.Source.At(offset); !c.isLeftOut(r) {
			return offset
		}
		offset++
	}
}

// uncovered returns the parts of e for which the ledger has no entry.
func (l *Ledger) uncovered(e Entry) (parts []Entry) {
	for _, other := range l.entriesFrom(e.Target.Start) {
		if part := e.Below(other.Target.Start); part.Target.Len() > 0 {
			parts = append(parts, part)
		}
		if e = e.From(other.Target.End); e.Target.Len() == 0 {
			return parts
		}
	}
	return append(parts, e)
}

// comparedAt returns the earlier entry that summarises all of a target range.
func (c *Checker) comparedAt(r Range) (_ Entry, isFound bool) {
	entries := EntriesFrom(c.Earlier, r.Start)
	if len(entries) == 0 {
		return Entry{}, false
	}
	return entries[0], entries[0].Reason != Paired && entries[0].Target.Intersect(r) == r
}

// recall returns what an earlier check has found in a target range, or nothing. The records are in source order, so
// the pairs on both sides of the range narrow its origins. If target offsets 500-899 were found to come from 100-599,
// and 700 is now paired with 350, then 500-699 come from 100-349.
func (c *Checker) recall(paired *Ledger, r Range) []Entry {
	whole, isFound := c.comparedAt(r)
	if !isFound {
		return nil
	}
	part, all, later := whole, paired.Entries(), paired.entriesFrom(r.Start)
	part.Target = r
	var neighbours []Entry
	if i := len(all) - len(later) - 1; i >= 0 && all[i].Target.End > whole.Target.Start {
		part.Source.Start, neighbours = all[i].Source.End, append(neighbours, all[i])
	}
	if len(later) > 0 && later[0].Target.Start < whole.Target.End {
		part.Source.End, neighbours = later[0].Source.Start, append(neighbours, later[0])
	}
	if part.Source.Len() == 0 || whole.Source.Intersect(part.Source) != part.Source {
		// The pairs do not fit what was found then, as can happen among equal records.
		part.Source, part.HasOmissions, neighbours = whole.Source, true, nil
	}
	if whole.IsCertainOnceConsumed() {
		part.UnreadBelow = min(part.UnreadBelow, part.Source.End)
	}
	for _, e := range neighbours {
		part.UnreadBelow = max(part.UnreadBelow, e.UnreadBelow)
	}
	part.isCompactedOnSource = c.Source.isEmptied(part.Source)
	return []Entry{part}
}

// isEmptied reports whether a range was read, and has no committed record.
func (l *Log) isEmptied(r Range) bool {
	for record := range l.Records(r) {
		if record.Kind == Committed {
			return false
		}
	}
	return l.IsRead(r)
}

// IsCertainOnceConsumed reports whether a group that has consumed the entry's source range has also consumed all
// records that could be mistaken for those.
func (e Entry) IsCertainOnceConsumed() bool { return e.UnreadBelow <= e.Source.End }

// withoutLeadingMarkers takes source offsets of e. A Compared entry has not kept which of them are markers or aborted
// records, but a pair elsewhere in the log may show that.
func (l *Ledger) withoutLeadingMarkers(source Range, e Entry) Range {
	if e.Reason != Compared || source.Len() == 0 {
		return source
	}
	for _, pair := range l.entries {
		if markers := (Range{pair.Source.Start + pair.Target.Len(), pair.Source.End}); pair.Reason == Paired && markers.Contains(source.Start) {
			source.Start = markers.End
		}
	}
	return source
}
