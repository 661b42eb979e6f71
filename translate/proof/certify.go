package proof

import (
	"cmp"
	"slices"
)

// Certificate proposes an offset for a group's commit. A Ledger has the reasons why the records below it may be passed.
type Certificate struct {
	Commit int64 // on the source
	Offset int64 // on the target
	// IsLocated is set if the proposer has placed the commit at Offset. A range whose origins are only assumed, and that
	// reaches up to Offset, is then assumed to be consumed.
	IsLocated bool
	// Before is an earlier result for the same two logs, neither of which was truncated since (KIP-320). It may be empty.
	Before Stored
}

// Obstacle is the first range below a proposed offset that cannot be passed.
type Obstacle struct {
	Kind   ObstacleKind
	Offset int64 // on the target
	Origin int64 // for Unconsumed: the source offset that does not come again
}

// ObstacleKind values are stored in plans and state files.
type ObstacleKind string

const (
	// Unaccounted offsets are not in the ledger. If every possible claim was made, they hold target-only records.
	Unaccounted ObstacleKind = "target-only"
	// Unconsumed records come from the commit or above, and do not come again.
	Unconsumed ObstacleKind = "not-repeated"
	// BeyondLogEnd is a commit that the source does not have: it was truncated or recreated, at an unknown offset.
	BeyondLogEnd ObstacleKind = "commit-beyond-log-end"
)

// Certify returns the proposed offset with its evidence level, or what prevents that.
func (l *Ledger) Certify(c Certificate) (Offset, *Obstacle) {
	grade, next := Grade{Level: Proved}, l.target.Start
	switch {
	case c.Offset <= l.target.Start:
		return Offset{Stored{c.Commit, l.target.Start, grade}}, nil
	case c.Commit > l.source.End:
		return Offset{}, &Obstacle{Kind: BeyondLogEnd, Offset: l.target.Start}
	case c.Before.appliesTo(c.Commit, l.target):
		next = min(c.Before.Offset, c.Offset)
		grade = grade.including(c.Before, Range{l.target.Start, next})
	}

	var later []Entry // what the consumer will read, sorted by origin; built when it is first needed
	for _, e := range l.entriesFrom(next) {
		if next == c.Offset || e.Target.Start > next {
			break
		}
		passed := e.from(next).below(c.Offset)
		next = passed.Target.End
		assumptions := passed.AssumptionsFor(c.Commit)
		if c.Commit < l.source.Start { // no record is left to show where the consumed ones end
			assumptions |= AssumeDeletedOriginsConsumed
		}
		grade = grade.assuming(assumptions, passed.Target)

		needed := passed.neededOrigins(c.Commit)
		if needed.Len() == 0 || e.Reason != Paired && c.IsLocated && l.isEmpty(Range{next, c.Offset}) {
			continue
		}
		if later == nil {
			later = l.readLater(c)
		}
		ofRepeats, missing := comesAgain(needed, later, c.Commit)
		if missing < needed.End {
			return Offset{}, &Obstacle{Unconsumed, passed.firstPossibleOffsetOf(missing), missing}
		}
		grade = grade.assuming(ofRepeats, passed.Target)
	}
	if next < c.Offset {
		return Offset{}, &Obstacle{Kind: Unaccounted, Offset: next}
	}
	return Offset{Stored{c.Commit, c.Offset, grade}}, nil
}

// from returns what an entry says about the target log from an offset on.
func (e Entry) from(target int64) Entry {
	dropped := max(0, target-e.Target.Start)
	if e.Target.Start += dropped; e.Reason == Paired {
		e.Source.Start += dropped
	}
	return e
}

// below returns what an entry says about the target log below an offset.
func (e Entry) below(target int64) Entry {
	if e.Target.End = min(e.Target.End, target); e.Reason == Paired {
		e.Source.End = e.Source.Start + e.Target.Len()
	}
	return e
}

// AssumptionsFor returns what a group with this commit must assume in order to trust the entry.
func (e Entry) AssumptionsFor(commit int64) Assumptions {
	if commit < e.UnreadBelow {
		return e.Assumptions | AssumeUniqueRecords
	}
	return e.Assumptions
}

// neededOrigins returns the source offsets of the entry's records that the group has not consumed.
func (e Entry) neededOrigins(commit int64) Range {
	switch e.Reason {
	case Paired, InOrder, AnyOrder:
		return Range{max(e.Source.Start, commit), e.Source.End}
	}
	return Range{}
}

// isEmpty reports whether a consumer is known to get nothing from a range of the target.
func (l *Ledger) isEmpty(r Range) bool {
	entries := l.entriesFrom(r.Start)
	return r.Len() == 0 || len(entries) > 0 && entries[0].Reason == Empty && entries[0].Target.Intersect(r) == r
}

func (e Entry) firstPossibleOffsetOf(origin int64) int64 {
	if e.Reason == Paired {
		return e.Target.Start + origin - e.Source.Start
	}
	return e.Target.Start
}

// readLater returns the entries from the proposed offset on that hold all of their origins, in the order of those origins. Of an
// assumed range that the offset cuts in two, only a proposer that has located the commit there can say which origins are left.
func (l *Ledger) readLater(c Certificate) []Entry {
	later := []Entry{}
	for _, e := range l.entriesFrom(c.Offset) {
		if e.Reason == Paired || e.Reason == InOrder && (e.Target.Start >= c.Offset || c.IsLocated) {
			later = append(later, e.from(c.Offset))
		}
	}
	slices.SortStableFunc(later, func(a, b Entry) int { return cmp.Compare(a.Source.Start, b.Source.Start) })
	return later
}

// comesAgain returns the first of the needed source offsets that no later entry holds, or their end, and what it has assumed.
func comesAgain(needed Range, later []Entry, commit int64) (assumptions Assumptions, missing int64) {
	missing = needed.Start
	for _, e := range later {
		if missing >= needed.End || e.Source.Start > missing {
			break
		}
		if e.Source.End > missing {
			missing, assumptions = e.Source.End, assumptions|e.AssumptionsFor(commit)
		}
	}
	return assumptions, missing
}
