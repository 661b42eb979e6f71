package wire

import (
	"cmp"
	"errors"
	"math"
	"time"
)

const (
	// quotaWindowSeconds is the time over which a broker averages a client's rate by default: quota.window.num samples of
	// one second (KIP-13, 0.9).
	quotaWindowSeconds = 11
	quotaWindow        = quotaWindowSeconds * time.Second

	minSlowedRate      = 64 << 10 // bytes per second
	minPacedFetchBytes = 64 << 10
	anyFetchBytes      = math.MaxInt32

	firstRecovery = time.Minute
	maxRecovery   = 16 * time.Minute
	// maxThrottleWait caps a broker's throttle time, which is days under a tiny quota and outlasts the quota's removal.
	maxThrottleWait = time.Minute
	// maxRefusalTime ends a read that no waiting can help: a broker never returns a batch that exceeds a whole window's quota.
	maxRefusalTime = 10 * time.Minute
)

var errQuotaExceeded = errors.New("the broker keeps withholding the records because a quota is exceeded")

// slowdown is how the reading from one broker gives way to its quota, which MirrorMaker 2 may share.
//
// A broker refuses a whole fetch that does not fit into what is left of the quota's window (KIP-219, 2.0). A reader who
// creeps up to the quota with small fetches is therefore never throttled, while the large fetches of a lagging MirrorMaker 2
// all are. So the rate recovers only to three quarters of the one that was throttled. Then the slowdown ends at once,
// and a reader who is still too fast is throttled again before the others fall behind.
type slowdown struct {
	received    recentBytes
	pausedUntil time.Time

	cutAt      time.Time
	recovery   time.Duration // how long the slowdown lasts from cutAt
	halvedRate int64         // bytes per second; 0 if the rate is not limited
	halvedSize int64         // of a fetch; 0 if there is no slowdown
	bucket     tokenBucket
}

func (s *slowdown) pause(throttle time.Duration, now time.Time) {
	if until := now.Add(min(throttle, maxThrottleWait)); until.After(s.pausedUntil) {
		s.pausedUntil = until
	}
}

// cut halves the rate and the fetch size after a fetch for this many bytes was throttled.
func (s *slowdown) cut(asked int64, sentAt, now time.Time) {
	if wasSentBeforeLastCut := sentAt.Before(s.cutAt); wasSentBeforeLastCut {
		return
	}
	switch sinceCut := now.Sub(s.cutAt); {
	case sinceCut > 2*s.recovery:
		s.recovery = firstRecovery
	case sinceCut >= s.recovery:
		s.recovery = min(2*s.recovery, maxRecovery)
	}
	s.cutAt, s.halvedSize = now, max(asked/2, minPacedFetchBytes)

	received := s.received.total(now)
	if hasNoRateYet := !s.bucket.isLimited() && asked > max(received, minPacedFetchBytes); hasNoRateYet {
		return
	}
	rate := cmp.Or(s.bucket.limit.BytesPerSecond, received/quotaWindowSeconds)
	s.halvedRate = max(rate/2, minSlowedRate)
	s.bucket = tokenBucket{limit: RateLimit{BytesPerSecond: s.halvedRate}}
	// What was read counts against the quota until it has left the window, which takes as long as paying off this debt.
	s.bucket.take(received/2+s.halvedRate, now)
}

// recoverUntil raises the rate for the time that has passed without throttling.
func (s *slowdown) recoverUntil(now time.Time) {
	elapsed := now.Sub(s.cutAt)
	if elapsed >= s.recovery {
		s.end()
		return
	}
	regained := float64(s.halvedRate) / 2 * elapsed.Seconds() / s.recovery.Seconds()
	s.bucket.take(0, now) // the time so far counts at the old rate
	s.bucket.limit.BytesPerSecond = s.halvedRate + int64(regained)
}

// end lifts the limits on rate and size. A pause that the broker has demanded remains.
func (s *slowdown) end() { s.halvedRate, s.halvedSize, s.bucket = 0, 0, tokenBucket{} }

func (s *slowdown) mustWait(now time.Time) bool {
	return now.Before(s.pausedUntil) || s.bucket.isEmpty(now)
}

func (s *slowdown) fetchBytes() int64 {
	return min(cmp.Or(s.halvedSize, anyFetchBytes), s.bucket.fetchBytes())
}

// recentBytes counts the bytes of the last quota window, by the second.
type recentBytes [quotaWindowSeconds]struct{ second, bytes int64 }

func (r *recentBytes) add(bytes int64, now time.Time) {
	sample := &r[now.Unix()%quotaWindowSeconds]
	if sample.second != now.Unix() {
		sample.second, sample.bytes = now.Unix(), 0
	}
	sample.bytes += bytes
}

func (r *recentBytes) total(now time.Time) (bytes int64) {
	for _, sample := range r {
		if now.Unix()-sample.second < quotaWindowSeconds {
			bytes += sample.bytes
		}
	}
	return bytes
}
