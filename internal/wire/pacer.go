package wire

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// Pacer decides when and how much may be fetched from one cluster, and counts it. The clients of a cluster share one.
// Every fetch gives way to a broker's quota, unless that is mm2doctor's own. The rate limit is only for users' records,
// because no answer is possible without the internal topics.
type Pacer struct {
	note                    func(text string)
	limitNote, throttleNote sync.Once

	userBytes, internalBytes  atomic.Int64
	limitWaits, throttleWaits waitClock
	processWaits              *waitClock

	mu      sync.Mutex
	alias   string
	bucket  tokenBucket
	quota   ownQuota
	brokers map[int32]*brokerPace
}

// brokerPace has what each broker limits on its own: its quotas, and its reads from tiered storage.
type brokerPace struct {
	// A turn is held by the fetch that is next, so that fetches start in order. Those of internal topics do not queue behind
	// one that waits for the rate limit.
	userTurn, internalTurn *semaphore.Weighted

	remoteReads *semaphore.Weighted
	slowdown    slowdown // guarded by Pacer.mu
}

type fetchKind int

const (
	userFetch fetchKind = iota
	internalFetch
	// firstInternalFetch begins a read of an internal topic. It never waits, and is of the smallest size instead. That is
	// enough for the few new records that a service needs in each round.
	firstInternalFetch
)

// fetchPermit allows one Fetch. Its bytes count as read until it is settled.
type fetchPermit struct {
	kind     fetchKind
	broker   *brokerPace
	bytes    int64
	issuedAt time.Time // zero if it was issued instead of a wait; its bytes then count only once they are received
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
		p.brokers[id] = &brokerPace{
			userTurn:     semaphore.NewWeighted(1),
			internalTurn: semaphore.NewWeighted(1),
			remoteReads:  semaphore.NewWeighted(maxRemoteReads),
		}
	}
	return p.brokers[id]
}

// awaitPermit waits until up to wanted bytes may be fetched from a broker. Its only error is the cause of ctx.
func (p *Pacer) awaitPermit(ctx context.Context, broker int32, kind fetchKind, wanted int64) (fetchPermit, error) {
	b := p.broker(broker)
	turn := b.userTurn
	switch kind {
	case internalFetch:
		turn = b.internalTurn
	case firstInternalFetch:
		if permit, waits := p.tryPermit(b, kind, wanted); waits == nil {
			return permit, nil
		}
		return fetchPermit{kind: kind, broker: b, bytes: min(wanted, minPacedFetchBytes)}, nil
	}
	if turn.Acquire(ctx, 1) != nil {
		return fetchPermit{}, context.Cause(ctx)
	}
	defer turn.Release(1)
	for {
		permit, waits := p.tryPermit(b, kind, wanted)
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
func (p *Pacer) tryPermit(b *brokerPace, kind fetchKind, wanted int64) (fetchPermit, *waitClock) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	b.slowdown.recoverUntil(now)
	limit := p.limitOf(kind)
	switch {
	case b.slowdown.mustWait(now):
		return fetchPermit{}, &p.throttleWaits
	case limit.isEmpty(now):
		return fetchPermit{}, &p.limitWaits
	}
	bytes := min(wanted, limit.fetchBytes(), b.slowdown.fetchBytes(), p.quota.fetchBytes())
	limit.take(bytes, now)
	b.slowdown.bucket.take(bytes, now)
	return fetchPermit{kind: kind, broker: b, bytes: bytes, issuedAt: now}, nil
}

// limitOf returns the rate limit that applies to a kind of fetch. The caller holds p.mu.
func (p *Pacer) limitOf(kind fetchKind) *tokenBucket {
	if kind == userFetch {
		return &p.bucket
	}
	return &tokenBucket{}
}

func (p *Pacer) wait(ctx context.Context, waits *waitClock, d time.Duration) error {
	defer waits.begin()()
	defer p.processWaits.begin()()
	return sleep(ctx, d)
}

// settle replaces a permit's bytes with those that were received, and slows down if the broker has throttled the fetch.
func (p *Pacer) settle(permit fetchPermit, cost fetchCost) {
	if permit.kind == userFetch {
		p.userBytes.Add(cost.bytes)
	} else {
		p.internalBytes.Add(cost.bytes)
	}
	if cost.throttle > 0 {
		p.throttleNote.Do(p.noteThrottle)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now, s := time.Now(), &permit.broker.slowdown
	p.limitOf(permit.kind).take(cost.bytes-permit.bytes, now)
	if isInCurrentBucket := !permit.issuedAt.Before(s.cutAt); isInCurrentBucket {
		s.bucket.take(-permit.bytes, now)
	}
	s.bucket.take(cost.bytes, now)
	s.received.add(cost.bytes, now)
	if cost.throttle > 0 {
		s.pause(cost.throttle, now)
	}
	if mayBeShared := p.quota.bytesPerSecond == 0; cost.throttle > 0 && mayBeShared {
		s.cut(permit.bytes, permit.issuedAt, now)
	}
}

func (p *Pacer) noteLimit() {
	rate := fmt.Sprintf("%.5gMB", float64(p.bucket.limit.BytesPerSecond)/(1<<20))
	if p.bucket.limit.BytesPerSecond < 1<<20 {
		rate = fmt.Sprintf("%.5gKB", float64(p.bucket.limit.BytesPerSecond)/(1<<10))
	}
	p.note(fmt.Sprintf("reading from cluster %q has reached the --read-rate of %s/s; results may be later or less exact", p.name(), rate))
}

func (p *Pacer) noteThrottle() {
	p.mu.Lock()
	isOwn := p.quota.bytesPerSecond > 0
	p.mu.Unlock()
	if isOwn {
		p.note(fmt.Sprintf("reading from cluster %q has reached mm2doctor's own quota", p.name()))
		return
	}
	p.note(fmt.Sprintf("a quota on cluster %q throttles mm2doctor, which now reads more slowly. "+
		"If MirrorMaker 2 shares that quota, see mm2doctor explain limits", p.name()))
}
