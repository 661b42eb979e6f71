package finding

// Loss is what a group would never receive if it failed over now. Skipped and Unreplicated are nil if they are unknown, and
// the others if there is no sign of such records.
type Loss struct {
	// Skipped counts replicated records that the group's offset passes.
	Skipped *CountRange `json:"skipped,omitempty"`
	// Unreplicated counts source records that have not been replicated yet. They are lost only if replication ends.
	Unreplicated *CountRange `json:"waiting,omitempty"`
	// Missing counts unconsumed source records that the target lacks or has deleted, and will not get without intervention.
	Missing *CountRange `json:"missing,omitempty"`
	// MayBeHarmless is set if Missing is no reason for a warning: it may count aborted transactions, records that a transform
	// drops on purpose, or records that the group would not get on the source either.
	MayBeHarmless bool `json:"missingMayBeHarmless,omitempty"`
	// Uncommitted counts the records that may be skipped in partitions in which the group has no commit.
	Uncommitted *CountRange `json:"uncommitted,omitempty"`
}

// LacksRecords reports whether Missing bears on the outcome.
func (l Loss) LacksRecords() bool { return l.Missing != nil && !l.MayBeHarmless }

// HasOpenDoubt reports whether reading records could show that some are missing, or that none is.
func (l Loss) HasOpenDoubt() bool { return l.MayBeHarmless && l.Missing.Min == 0 }

// AddMissing adds the missing records of another partition or group. It ignores a count that says nothing.
func (l *Loss) AddMissing(other Loss) {
	switch {
	case other.Missing.IsUnknown() || other.Missing.IsZeroCount():
	case l.Missing == nil:
		l.Missing, l.MayBeHarmless = other.Missing, other.MayBeHarmless
	default:
		l.Missing, l.MayBeHarmless = l.Missing.Plus(other.Missing), l.MayBeHarmless && other.MayBeHarmless
	}
}

// DescribeMissing returns what stands beside a number of skipped records, such as "12 missing", or "" if there is nothing.
func DescribeMissing(missing *CountRange) string {
	switch {
	case missing.IsUnknown() || missing.IsZeroCount():
		return ""
	case missing.Min == 0:
		return missing.String() + " possibly missing"
	}
	return missing.String() + " missing"
}
