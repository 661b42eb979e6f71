package lag

// Deadlines says how long a working source connector may take, in ms. A weaker sign or a stronger claim needs more time.
type Deadlines struct {
	// StandstillMs is how long records may be seen to wait while the target partition does not grow.
	StandstillMs int64
	// TraceMs is how long the connector may replicate a partition without writing an offset sync or storing an offset.
	TraceMs int64
	// FaultMs is how long records must wait to be reported as a fault. It allows for the restart of a worker.
	FaultMs int64
	// DiscoveryMs is how long the connector may need to find a new partition.
	DiscoveryMs int64
}

const (
	// PickupMs is longer than a working connector needs to replicate a new record.
	PickupMs = 5_000
	// MaxPendingMs is the longest time for which work counts as pending, however long MirrorMaker 2's intervals are.
	MaxPendingMs = 60 * 60_000

	// longestPollMs is longer than a working task takes to poll, even while its consumer looks for a new leader.
	longestPollMs   = 15_000
	workerRestartMs = 60_000
)

// NewDeadlines takes the times within which the connector flushes its offsets and discovers a topic, and its
// consumer's fetch.max.wait.ms if that is set.
func NewDeadlines(flushMs, discoveryMs, fetchWaitMs int64) Deadlines {
	return Deadlines{
		StandstillMs: longestPollMs + max(0, fetchWaitMs),
		TraceMs:      flushMs,
		FaultMs:      max(flushMs, workerRestartMs),
		DiscoveryMs:  min(discoveryMs, MaxPendingMs),
	}
}

// IsInEffectOff reports whether a job's interval is too long to wait for. Its deadline is two intervals.
func IsInEffectOff(intervalSeconds int64) bool { return intervalSeconds > MaxPendingMs/2/1000 }
