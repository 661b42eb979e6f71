package wire

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// Pacer decides when users' records may be fetched from one cluster, and counts all that is fetched. The clients of a
// cluster share one. Internal topics are not limited, because no answer is possible without them.
type Pacer struct {
	note                    func(text string)
	limitNote, throttleNote sync.Once

	userBytes, internalBytes  atomic.Int64
	limitWaits, throttleWaits waitClock
	processWaits              *waitClock

	mu      sync.Mutex
	alias   string
	bucket  tokenBucket
	brokers map[int32]*brokerPace
}

// brokerPace has what each broker limits on its own: its quotas, and its reads from tiered storage.
type brokerPace struct {
	turn        *semaphore.Weighted // held by the fetch that is next, so that fetches start in order
	remoteReads *semaphore.Weighted
	slowdown    slowdown // guarded by Pacer.mu
}

// fetchPermit allows one Fetch of users' records. Its bytes count as read until it is settled.
type fetchPermit struct {
	broker   *brokerPace
	bytes    int64
	issuedAt time.Time
}

// fetchCost is what a Fetch response says about the load on the broker. It is zero if there was no response.
type fetchCost struct {
	bytes    int64
	throttle time.Duration
}

const (
	// permitPoll is how often a waiting fetch looks again. The wait cannot be calculated: other fetches give back unused bytes.
	permitPoll = 10 * time.Millisecond
	// notableWait is how long fetches must have waited for the rate limit before the user is told.
	notableWait = time.Second
)

// Rename changes the cluster's alias in notes and statistics.
func (p *Pacer) Rename(alias string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.alias = alias
}

func (p *Pacer) name() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.alias
}

func (p *Pacer) broker(id int32) *brokerPace {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.brokers[id] == nil {
		p.brokers[id] = &brokerPace{turn: semaphore.NewWeighted(1), remoteReads: semaphore.NewWeighted(maxRemoteReads)}
	}
	return p.brokers[id]
}

// awaitPermit waits until up to wanted bytes may be fetched from a broker. Its only error is the cause of ctx.
func (p *Pacer) awaitPermit(ctx context.Context, broker int32, wanted int64) (fetchPermit, error) {
	b := p.broker(broker)
	if b.turn.Acquire(ctx, 1) != nil {
		return fetchPermit{}, context.Cause(ctx)
	}
	defer b.turn.Release(1)
	for {
		permit, waits := p.tryPermit(b, wanted)
		if waits == nil {
			return permit, nil
		}
		if err := p.wait(ctx, waits, permitPoll); err != nil {
			return fetchPermit{}, err
		}
		if p.limitWaits.total() >= notableWait {
			p.limitNote.Do(p.noteLimit)
		}
	}
}

// tryPermit returns either a permit, or the clock of what the fetch has to wait for.
func (p *Pacer) tryPermit(b *brokerPace, wanted int64) (fetchPermit, *waitClock) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	b.slowdown.recoverUntil(now)
	switch {
	case b.slowdown.mustWait(now):
		return fetchPermit{}, &p.throttleWaits
	case p.bucket.isEmpty(now):
		return fetchPermit{}, &p.limitWaits
	}
	bytes := min(wanted, p.bucket.fetchBytes(), b.slowdown.fetchBytes())
	p.bucket.take(bytes, now)
	b.slowdown.bucket.take(bytes, now)
	return fetchPermit{broker: b, bytes: bytes, issuedAt: now}, nil
}

func (p *Pacer) wait(ctx context.Context, waits *waitClock, d time.Duration) error {
	defer waits.begin()()
	defer p.processWaits.begin()()
	return sleep(ctx, d)
}

// settle replaces a permit's bytes with those that were received, and slows down if the broker has throttled the fetch.
func (p *Pacer) settle(permit fetchPermit, cost fetchCost) {
	p.userBytes.Add(cost.bytes)
	if cost.throttle > 0 {
		p.throttleNote.Do(p.noteThrottle)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now, s := time.Now(), &permit.broker.slowdown
	p.bucket.take(cost.bytes-permit.bytes, now)
	if isInCurrentBucket := !permit.issuedAt.Before(s.cutAt); isInCurrentBucket {
		s.bucket.take(-permit.bytes, now)
	}
	s.bucket.take(cost.bytes, now)
	s.received.add(cost.bytes, now)
	if cost.throttle > 0 {
		s.pause(cost.throttle, now)
		s.cut(permit.bytes, permit.issuedAt, now)
	}
}

// countInternal counts a fetch from an internal topic. If it was throttled, users' records wait too, to leave it the quota.
func (p *Pacer) countInternal(broker int32, cost fetchCost) {
	p.internalBytes.Add(cost.bytes)
	if cost.throttle == 0 {
		return
	}
	p.throttleNote.Do(p.noteThrottle)
	b := p.broker(broker)
	p.mu.Lock()
	defer p.mu.Unlock()
	b.slowdown.pause(cost.throttle, time.Now())
}

func (p *Pacer) noteLimit() {
	rate := fmt.Sprintf("%.5gMB", float64(p.bucket.limit.BytesPerSecond)/(1<<20))
	if p.bucket.limit.BytesPerSecond < 1<<20 {
		rate = fmt.Sprintf("%.5gKB", float64(p.bucket.limit.BytesPerSecond)/(1<<10))
	}
	p.note(fmt.Sprintf("reading from cluster %q has reached the --read-rate of %s/s; results may be later or less exact", p.name(), rate))
}

func (p *Pacer) noteThrottle() {
	p.note(fmt.Sprintf("a quota on cluster %q throttles mm2doctor, which now reads more slowly. "+
		"If MirrorMaker 2 shares that quota, see mm2doctor explain cost", p.name()))
}
