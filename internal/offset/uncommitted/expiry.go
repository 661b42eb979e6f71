package uncommitted

import "cmp"

// shortestDefaultRetentionMs is the default of offsets.retention.minutes before Kafka 2.0 (KIP-186).
const shortestDefaultRetentionMs = 24 * 60 * 60 * 1000

// Expiry is what shows whether a group has lost a commit to offsets.retention.minutes, while it kept its others. That happens
// in a quiet partition, to a consumer that assigns partitions itself and commits only where it has made progress.
type Expiry struct {
	// IsSubscribed is set if the group's members subscribe to the topic, which keeps its offsets from expiring.
	IsSubscribed bool
	// ExpiresAsAWhole is set for a classic group whose members have left. It loses all its offsets at once (KIP-211). While it has
	// members, its offsets in the topics that they do not subscribe to expire one by one (KIP-496).
	ExpiresAsAWhole bool
	// OldestRecordAgeMs is the age of the first record of the source partition, and 0 if it is unknown.
	OldestRecordAgeMs int64
	// RetentionMs is offsets.retention.minutes of the source, and 0 if it is unknown.
	RetentionMs int64
}

// IsPossible reports whether the group may have consumed records that the source still holds, under a commit that has expired.
func (e Expiry) IsPossible() bool {
	retentionMs := cmp.Or(e.RetentionMs, shortestDefaultRetentionMs)
	// A commit is never older than the records that it has passed.
	areAllRecordsNewer := e.OldestRecordAgeMs > 0 && e.OldestRecordAgeMs < retentionMs
	return !e.IsSubscribed && !e.ExpiresAsAWhole && !areAllRecordsNewer
}
