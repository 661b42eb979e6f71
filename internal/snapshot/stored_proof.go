package snapshot

// StoredProof is a translation from a plan, journal or state file that was given as input. It rests on no assumption,
// and was found for the same two topics and the same leader epoch of the target as the snapshot has.
type StoredProof struct {
	Group     string `json:"group"`
	Topic     string `json:"topic"` // source topic name
	Partition int32  `json:"partition"`
	// SafeOffset is a target offset that skips no record for SourceOffset, and so for every higher committed offset.
	SourceOffset int64 `json:"sourceOffset"`
	SafeOffset   int64 `json:"safeOffset"`
}
