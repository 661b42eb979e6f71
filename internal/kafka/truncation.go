package kafka

// IntactBelow returns the offset below which a log is unchanged since it was seen to end at seenEnd. epochEnd is the answer
// of OffsetForLeaderEpoch for the leader epoch of that time (KIP-320).
//
// A leader that has no record of that epoch answers for an earlier one. Either the partition was idle, and that epoch ends
// where the log was seen to end, or the logs have diverged at an unknown offset (KIP-279).
func IntactBelow(seenEnd, epochEnd int64, isOfEarlierEpoch bool) int64 {
	if wasIdle := epochEnd == seenEnd; isOfEarlierEpoch && !wasIdle {
		return 0
	}
	return max(0, epochEnd)
}
