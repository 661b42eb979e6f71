package proof

import (
	"cmp"
	"slices"
)

// Certificate proposes a target offset as the translation of a group's committed offset. Ledger.Certify checks it.
type Certificate struct {
	// Commit is the group's committed offset on the source.
	Commit int64
	// Offset is the target offset at which the group would resume.
	Offset int64
	// IsLocated is set if the caller has found that the committed offset corresponds to Offset. If the source offsets
	// of the range just below Offset are only assumed, that range then counts as consumed.
	IsLocated bool
	// Before is an earlier result for the same two logs, neither of which was truncated since (KIP-320). It may be empty.
	Before Stored
}

// Obstacle is the first place below a proposed target offset at which a group might skip a record.
type Obstacle struct {
	Kind   ObstacleKind
	Offset int64 // on the target
	// Origin is the source offset of the record that the group would skip. It is set only if Kind is Unconsumed.
	Origin int64
}

// ObstacleKind says why a proposed offset might skip a record. The values are stored in plans and state files.
type ObstacleKind string

const (
	// Unaccounted means that no accepted explanation says where the records at these target offsets come from. If every
	// possible explanation was tried, they are records that only the target has, such as those of another producer.
	Unaccounted ObstacleKind = "target-only"
	// Unconsumed means that target records below the proposed offset come from the committed source offset or above, so
	// the group has not consumed them, and that the target has no second copy of them at or after the proposed offset.
	Unconsumed ObstacleKind = "not-repeated"
	// BeyondLogEnd means that the committed offset is above the source's log end offset. The source log was truncated
	// at an unknown offset, or recreated.
	BeyondLogEnd ObstacleKind = "commit-beyond-log-end"
)

// Certify checks that a group skips no record if it starts at the proposed offset. It returns that offset with its
// evidence level, or else the first obstacle.
//
// Suppose that source offsets 100-199 are at target offsets 500-599, and the group committed 150. Then 550 passes,
// provided that the log below 500 does. 560 is refused, because the group would never read source offsets 150-159,
// unless the target has them again at or after 560.
func (l *Ledger) Certify(c Certificate) (Offset, *Obstacle) {
	grade, next := Grade{Level: Proved}, l.target.Start
	switch {
	case c.Offset <= l.target.Start:
		return Offset{Stored{c.Commit, l.target.Start, grade}}, nil
	case c.Commit > l.source.End:
		return Offset{}, &Obstacle{Kind: BeyondLogEnd, Offset: l.target.Start}
	case c.Before.appliesTo(c.Commit, l.target):
		next = min(c.Before.Offset, c.Offset)
		grade = grade.withAssumptionsOf(c.Before, Range{l.target.Start, next})
	}

	// later has the entries that the consumer will read, sorted by source offset. It is built when first needed.
	var later []Entry
	for _, e := range l.entriesFrom(next) {
		if next == c.Offset || e.Target.Start > next {
			break
		}
		if e.IsSuspect && c.Commit <= e.Source.End {
			break
		}
		passed := e.From(next).Below(c.Offset)
		next = passed.Target.End
		assumptions := passed.AssumptionsFor(c.Commit)
		// The commit lies among records that compaction has removed. That takes the same assumption as without a ledger.
		if e.isCompactedOnSource && c.Commit < e.Source.End {
			assumptions = e.Assumptions | AssumeDeletedOriginsConsumed
		}
		// The source has deleted the record at the committed offset, so no record shows where the consumed ones end.
		if c.Commit < l.source.Start {
			assumptions |= AssumeDeletedOriginsConsumed
		}
		grade = grade.assuming(assumptions, passed.Target)

		needed := l.withoutLeadingMarkers(passed.neededOrigins(c.Commit), e)
		if needed.Len() == 0 {
			continue
		}
		if e.Reason != Paired && c.IsLocated && l.isEmpty(Range{next, c.Offset}) {
			if assumptions == 0 { // the range was compared, but only the caller says where the commit lies in it
				grade = grade.assuming(AssumeOnlyReplicas, passed.Target)
			}
			continue
		}
		if later == nil {
			later = l.entriesReadAfterResuming(c)
		}
		ofRepeats, missing := firstNotReplicatedAgain(needed, later, c.Commit)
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

// From returns the part of the entry that lies at or above a target offset.
func (e Entry) From(target int64) Entry {
	dropped := max(0, target-e.Target.Start)
	if e.Target.Start += dropped; e.Reason == Paired {
		e.Source.Start += dropped
	}
	return e
}

// Below returns the part of the entry that lies below a target offset.
func (e Entry) Below(target int64) Entry {
	if e.Target.End = min(e.Target.End, target); e.Reason == Paired {
		e.Source.End = e.Source.Start + e.Target.Len()
	}
	return e
}

// AssumptionsFor returns what a group with this committed source offset must assume in order to trust that the entry's
// target records come from its source range. It adds AssumeUniqueRecords if an identical record may hide at a source
// offset that the group has not consumed.
func (e Entry) AssumptionsFor(commit int64) Assumptions {
	if commit < e.UnreadBelow {
		return e.Assumptions | AssumeUniqueRecords
	}
	return e.Assumptions
}

// neededOrigins returns the source offsets of the entry's records that the group has not consumed. For source offsets
// 100-199 and commit 150, that is 150-199. It is empty for an Empty or Excused entry.
func (e Entry) neededOrigins(commit int64) Range {
	switch e.Reason {
	case Paired, InOrder, AnyOrder, Compared:
		return Range{max(e.Source.Start, commit), e.Source.End}
	}
	return Range{}
}

// isEmpty reports whether a consumer is known to get nothing from a range of the target.
func (l *Ledger) isEmpty(r Range) bool {
	entries := l.entriesFrom(r.Start)
	return r.Len() == 0 || len(entries) > 0 && entries[0].Reason == Empty && entries[0].Target.Intersect(r) == r
}

// firstPossibleOffsetOf returns the lowest target offset at which the entry may hold the replica of a source offset.
func (e Entry) firstPossibleOffsetOf(origin int64) int64 {
	if e.Reason == Paired {
		return e.Target.Start + origin - e.Source.Start
	}
	return e.Target.Start
}

// entriesReadAfterResuming returns the entries at or above the proposed offset that hold a replica of every record in
// their source range, sorted by source offset. An InOrder entry that begins below the proposed offset counts only if
// c.IsLocated is set. Otherwise it is unknown which of its records lie above that offset.
func (l *Ledger) entriesReadAfterResuming(c Certificate) []Entry {
	later := []Entry{}
	for _, e := range l.entriesFrom(c.Offset) {
		isWhole := e.Target.Start >= c.Offset
		if e.Reason == Compared {
			if e.Reason = InOrder; e.HasOmissions || !isWhole {
				e.Assumptions |= AssumeOnlyReplicas
			}
		}
		if e.Reason == Paired || e.Reason == InOrder && (isWhole || c.IsLocated) {
			later = append(later, e.From(c.Offset))
		}
	}
	slices.SortStableFunc(later, func(a, b Entry) int { return cmp.Compare(a.Source.Start, b.Source.Start) })
	return later
}

// firstNotReplicatedAgain checks that a consumer gets a second copy of the unconsumed records that it starts above.
// needed has their source offsets. later has the target ranges that the consumer will read, sorted by source offset.
// missing is the first needed source offset without a copy there, or at least needed.End if all have one. assumptions
// are those of the ranges that it has relied on.
func firstNotReplicatedAgain(needed Range, later []Entry, commit int64) (assumptions Assumptions, missing int64) {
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
