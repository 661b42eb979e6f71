package wire

import "time"

// RateLimit limits how fast users' records are read. The zero value is no limit.
type RateLimit struct {
	BytesPerSecond int64
	// Burst is for how long unused rate is saved up, so that a reader who pauses is limited only on average. It is at least a second.
	Burst time.Duration
}

// tokenBucket enforces a RateLimit. It starts full, and may be overdrawn by one fetch, since a broker returns a whole
// batch however little is asked for (KIP-74, 0.10.1).
type tokenBucket struct {
	limit      RateLimit
	used       float64 // bytes that the passing of time has not yet made up for
	refilledAt time.Time
}

func (b *tokenBucket) isLimited() bool { return b.limit.BytesPerSecond > 0 }

func (b *tokenBucket) capacity() float64 {
	return float64(b.limit.BytesPerSecond) * max(b.limit.Burst, time.Second).Seconds()
}

// take uses up bytes, or gives them back if the number is negative.
func (b *tokenBucket) take(bytes int64, now time.Time) {
	if b.isLimited() {
		b.used, b.refilledAt = max(0, b.usedAt(now)+float64(bytes)), now
	}
}

func (b *tokenBucket) usedAt(now time.Time) float64 {
	return max(0, b.used-now.Sub(b.refilledAt).Seconds()*float64(b.limit.BytesPerSecond))
}

func (b *tokenBucket) isEmpty(now time.Time) bool {
	return b.isLimited() && b.usedAt(now) >= b.capacity()
}

// fetchBytes returns the size of the largest fetch that suits the rate.
func (b *tokenBucket) fetchBytes() int64 {
	if !b.isLimited() {
		return anyFetchBytes
	}
	return max(b.limit.BytesPerSecond, minPacedFetchBytes)
}
