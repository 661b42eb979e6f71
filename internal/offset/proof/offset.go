package proof

// Offset is a target offset with the evidence that it skips no record. Only Ledger.Certify makes one that is better than
// Unverified, and its methods can only weaken it.
type Offset struct{ stored Stored }

// Unchecked returns an offset with the evidence level Unverified, such as one that the operator has supplied.
func Unchecked(offset int64) Offset {
	return Offset{Stored{Offset: offset, Grade: Grade{Level: Unverified}}}
}

// LogStart returns the start of a target log, below which there is nothing to skip.
func LogStart(target Range) Offset {
	offset, _ := (&Ledger{target: target}).Certify(Certificate{Offset: target.Start})
	return offset.AsLowerBound()
}

// Value returns the target offset as a number.
func (o Offset) Value() int64 { return o.stored.Offset }

// Grade returns how certain it is that the offset skips no record, and on which assumptions.
func (o Offset) Grade() Grade { return o.stored.Grade.WithDefaultLevel() }

// Stored returns the result of the check, for a later Certificate.
func (o Offset) Stored() Stored { return o.stored }

// AtMost returns o lowered to the given offset, if it is higher. The evidence level stays the same, because a lower
// offset can only add duplicates.
func (o Offset) AtMost(offset int64) Offset {
	o.stored.Offset = min(o.stored.Offset, offset)
	return o
}

// AsLowerBound turns Proved into Bounded, for an offset that was not found by comparing records.
func (o Offset) AsLowerBound() Offset {
	if o.stored.Level == Proved {
		o.stored.Level = Bounded
	}
	return o
}

// Assuming returns o with added assumptions about the evidence itself, such as that the offset syncs are current. They
// concern the whole target log below o, and lower a proved or bounded offset to Assumed.
func (o Offset) Assuming(a Assumptions) Offset {
	o.stored.Grade = o.stored.WithAssumptions(a)
	return o
}

// FromCheckpoint notes that the offset is MirrorMaker 2's own translation. If the offset is only assumed to be safe, it
// adds the assumption that this translation is right.
func (o Offset) FromCheckpoint() Offset {
	if o.stored.Level == Assumed {
		o.stored.Assumptions |= AssumeCheckpointRight
	}
	return o
}

// Stored is the result of a check, kept for later ones. It says that a target offset skips no record for a committed
// offset, and therefore for any higher one.
type Stored struct {
	// Commit is the committed source offset that was checked, and Offset the target offset that is safe for it.
	Commit, Offset int64
	Grade
}

// AssumingUpTo raises s to a higher target offset without a check. The added range is marked with the assumptions a.
func (s Stored) AssumingUpTo(offset int64, a Assumptions) Stored {
	if offset <= s.Offset {
		return s
	}
	return Stored{s.Commit, offset, s.Grade.assuming(a, Range{s.Offset, offset})}
}

// appliesTo reports whether the earlier result s can be reused for a committed source offset: it was checked, for this
// commit or a lower one, and its target offset lies above the start and not beyond the end of the present target log.
func (s Stored) appliesTo(commit int64, target Range) bool {
	wasChecked := s.Level == Proved || s.Level == Bounded || s.Level == Assumed
	return wasChecked && s.Commit <= commit && target.Start < s.Offset && s.Offset <= target.End
}

// withAssumptionsOf adds to g the assumptions that an earlier result s has made about the target range r. If s does not
// say which offsets its assumptions concern, they concern all of r.
func (g Grade) withAssumptionsOf(s Stored, r Range) Grade {
	if s.Level != Assumed {
		return g
	}
	if s.AssumedRange.Len() > 0 {
		r = r.Intersect(s.AssumedRange)
	}
	if r.Len() == 0 {
		return g
	}
	g = g.assuming(s.Assumptions, r)
	g.Level = Assumed // even if a later release has stored assumptions that this one cannot name
	return g
}

// assuming returns g with the assumptions a added, and notes that they concern the target offsets in r. Ranges must be
// added in ascending order.
func (g Grade) assuming(a Assumptions, r Range) Grade {
	if a == 0 || g.Level == Assumed && g.AssumedOffsets == 0 { // everything is assumed already
		return g.WithAssumptions(a)
	}
	extent := Range{r.Start, max(g.AssumedRange.End, r.End)}
	if g.AssumedOffsets > 0 {
		extent.Start = g.AssumedRange.Start
	}
	offsets := min(g.AssumedOffsets+r.Len(), extent.Len())
	g = g.WithAssumptions(a)
	g.AssumedRange, g.AssumedOffsets = extent, offsets
	return g
}
