package wire

import (
	"sync"
	"time"
)

// Pacers has one Pacer for each cluster of a process, so that its flows, and the clients that it opens after a change
// of the configuration, share one limit. The zero value is ready, and safe for concurrent use.
type Pacers struct {
	waits waitClock

	mu      sync.Mutex
	byAlias map[string]*Pacer
}

// ReadTotals is what a process has fetched from one cluster, and how long it was held back. Overlapping waits count once.
type ReadTotals struct {
	UserBytes, InternalBytes int64 // the size of the Fetch responses
	LimitWait, ThrottleWait  time.Duration
}

// For returns a cluster's Pacer, which the first call creates. note is told once that the limit binds, and once that a
// broker throttles.
func (ps *Pacers) For(alias string, limit RateLimit, note func(text string)) *Pacer {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.byAlias == nil {
		ps.byAlias = map[string]*Pacer{}
	}
	if ps.byAlias[alias] == nil {
		ps.byAlias[alias] = &Pacer{
			alias:        alias,
			note:         note,
			processWaits: &ps.waits,
			bucket:       tokenBucket{limit: limit},
			brokers:      map[int32]*brokerPace{},
		}
	}
	return ps.byAlias[alias]
}

// Waited returns for how long any fetch has been held back by a rate limit or a quota. ps may be nil.
func (ps *Pacers) Waited() time.Duration {
	if ps == nil {
		return 0
	}
	return ps.waits.total()
}

// Totals returns the totals by cluster alias. ps may be nil.
func (ps *Pacers) Totals() map[string]ReadTotals {
	if ps == nil {
		return nil
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	totals := map[string]ReadTotals{}
	for _, p := range ps.byAlias {
		alias := p.name() // after a Rename, two may have the same
		t := totals[alias]
		t.UserBytes += p.userBytes.Load()
		t.InternalBytes += p.internalBytes.Load()
		t.LimitWait += p.limitWaits.total()
		t.ThrottleWait += p.throttleWaits.total()
		totals[alias] = t
	}
	return totals
}
