package plan

// DuplicateTotals sums up the duplicates of accepted offsets. It sets apart those that could not be counted: their range
// is from 0 to the group's whole lag on the target, and would be read as an estimate.
type DuplicateTotals struct {
	Min, Max     int64 // in the partitions where they were counted
	UncountedLag int64 // the lag in the others, in offsets
	Lag          int64 // in all partitions
}

// Add takes a row with an accepted offset.
func (d *DuplicateTotals) Add(r *Row) {
	lag := max(0, r.TargetLogEnd-*r.TargetOffset)
	d.Lag += lag
	isNarrowed := r.Basis == ByRecords || r.Basis == BySyncs || r.Duplicates > 0 || r.MaxDuplicates < lag
	if !isNarrowed && lag > 0 {
		d.UncountedLag += lag
		return
	}
	d.Min, d.Max = d.Min+r.Duplicates, d.Max+max(r.Duplicates, r.MaxDuplicates)+r.LateSyncDuplicates(r.CurrentCommit)
}

func (d *DuplicateTotals) AddAll(other DuplicateTotals) {
	*d = DuplicateTotals{d.Min + other.Min, d.Max + other.Max, d.UncountedLag + other.UncountedLag, d.Lag + other.Lag}
}

func (d DuplicateTotals) AreCounted() bool { return d.UncountedLag == 0 }
