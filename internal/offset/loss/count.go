// Package loss counts the records that a group has yet to consume, that the source has, and that the target lacks although
// replication has passed them. No offset on the target leads to such records. The package does no I/O.
package loss

// Count is a number of records that lies between two bounds.
type Count struct {
	Min int64 `json:"least"`
	Max int64 `json:"most"`
}

// Exactly returns a count without doubt.
func Exactly(records int64) Count { return Count{records, records} }

// Plus adds the counts of different records.
func (c Count) Plus(other Count) Count { return Count{c.Min + other.Min, c.Max + other.Max} }

// Or combines two counts of the same records, of which each may have overlooked some. Neither hides what the other has found.
func (c Count) Or(other Count) Count { return Count{max(c.Min, other.Min), max(c.Max, other.Max)} }

// Absent counts the unconsumed records of one group and partition that only the source has, by the reason.
type Absent struct {
	Dropped Count `json:"dropped,omitzero"` // never written to this target topic
	Deleted Count `json:"deleted,omitzero"` // below the target's log start offset
}

func (a Absent) Total() Count { return a.Dropped.Plus(a.Deleted) }

// Or applies Count.Or to each reason.
func (a Absent) Or(other Absent) Absent {
	return Absent{Dropped: a.Dropped.Or(other.Dropped), Deleted: a.Deleted.Or(other.Deleted)}
}

// After returns what remains once the group has advanced by some offsets. The deleted records are the first that it
// passes, whereas the dropped ones may lie anywhere.
func (a Absent) After(offsets int64) Absent {
	offsets = max(0, offsets)
	return Absent{
		Dropped: Count{max(0, a.Dropped.Min-offsets), a.Dropped.Max},
		Deleted: Count{max(0, a.Deleted.Min-offsets), max(0, a.Deleted.Max-offsets)},
	}
}
