package snapshot

// MaxCommitPauseMs is the longest time between two commits of a CommitSeries.
const MaxCommitPauseMs = 6 * 60_000

// CommitSeries is the latest series of a partition's commits that are unlike those of MirrorMaker 2, which has no leader epoch
// and only raises an offset. Either all have a leader epoch, or all have lowered the offset. Other commits may lie between and
// after them. A deletion of the offset ends the series.
type CommitSeries struct {
	Count    int   `json:"count"`
	First    int64 `json:"first"`  // time of the first commit that was read
	Last     int64 `json:"last"`   // time of the last commit
	Offset   int64 `json:"offset"` // of the last commit
	HasEpoch bool  `json:"hasEpoch,omitempty"`
}

// IsOfConsumer reports whether there are more commits than a tool makes. That sets an offset once, and an operator may repeat a
// rewind that MirrorMaker 2 has undone. mm2doctor follow keeps committing, but raises the offset, without a leader epoch.
// s may be nil.
func (s *CommitSeries) IsOfConsumer() bool {
	return s != nil && (s.Count > 2 || s.Count == 2 && s.HasEpoch)
}

// IntervalMs returns the average time between the commits. It needs at least two.
func (s *CommitSeries) IntervalMs() int64 { return (s.Last - s.First) / int64(s.Count-1) }
