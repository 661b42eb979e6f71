package follow

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

const (
	// budgetPeriod is the time in which the rounds after the first may compare as many bytes as one read budget has.
	// The default of 1 GB gives 2 MB/s.
	budgetPeriod       = 512 * time.Second
	defaultBudgetBytes = 1 << 30
	// turnEvery is the least time between two turns at the backlog, since each turn repeats the search for the offsets.
	turnEvery = 5 * time.Second
	// searchBytes is roughly what that search reads in a partition.
	searchBytes = 256 << 10
	// maxSavedTime limits how much unused rate is made up for, and so how much longer a round can get.
	maxSavedTime = time.Minute
	// stalledDelay is how long a partition waits after a turn that has not reduced its unread bytes.
	stalledDelay = time.Minute
)

// backlog has the partitions in which translated offsets pass records that were not compared yet, and limits the rate
// at which they are read.
type backlog struct {
	unread map[kafka.TopicPartition]unreadPartition // by source partition
	// inTurn has the partitions whose offsets this round translates afresh, with the unread bytes that it has found.
	inTurn map[kafka.TopicPartition]int64

	tokens             atomic.Int64 // the bytes that may be compared now
	granted            int64        // all tokens so far
	filledAt, turnedAt time.Time
}

type unreadPartition struct {
	bytes int64
	dueAt time.Time
}

// Reading is the progress of comparing the records that translated offsets pass. Both sizes are estimates.
type Reading struct {
	UnreadBytes   int64
	ComparedBytes int64 // since the first round
}

func (b *backlog) reading() Reading {
	r := Reading{ComparedBytes: b.granted - b.tokens.Load()}
	for _, p := range b.unread {
		r.UnreadBytes += p.bytes
	}
	return r
}

// refill adds the tokens for the time since the last round.
func (b *backlog) refill(budget fetch.ReadBudget, now time.Time) {
	bytesIn := func(d time.Duration) int64 {
		return int64(float64(cmp.Or(budget.Bytes, defaultBudgetBytes)) * d.Seconds() / budgetPeriod.Seconds())
	}
	elapsed := min(now.Sub(cmp.Or(b.filledAt, now)), maxSavedTime)
	capacity := max(bytesIn(max(elapsed, 2*turnEvery)), 2*searchBytes)
	added := max(0, min(bytesIn(elapsed), capacity-b.tokens.Load()))
	b.tokens.Add(added)
	b.granted, b.filledAt = b.granted+added, now
}

// beginTurn adds the partitions that have waited longest, as many as the tokens can serve.
func (b *backlog) beginTurn(now time.Time) {
	if now.Sub(b.turnedAt) < turnEvery {
		return
	}
	waiting := slices.SortedFunc(maps.Keys(b.unread), func(x, y kafka.TopicPartition) int {
		return cmp.Or(b.unread[x].dueAt.Compare(b.unread[y].dueAt), cmp.Compare(b.unread[x].bytes, b.unread[y].bytes), x.Compare(y))
	})
	left := b.tokens.Load()
	for _, tp := range waiting {
		if left <= searchBytes || b.unread[tp].dueAt.After(now) {
			return
		}
		b.inTurn[tp], b.turnedAt = 0, now
		left -= b.unread[tp].bytes + searchBytes
	}
}

func (b *backlog) isInTurn(tp kafka.TopicPartition) bool {
	_, is := b.inTurn[tp]
	return is
}

// note takes in a translation. Outside a turn it can only add to the backlog: it may rest on an earlier result, which
// does not say what is unread, and other groups may have passed more.
func (b *backlog) note(tp kafka.TopicPartition, a *planner.TranslationResult, now time.Time) {
	switch p := b.unread[tp]; {
	case b.isInTurn(tp) && a.RecordMatch == nil:
		b.inTurn[tp] = max(b.inTurn[tp], p.bytes)
	case b.isInTurn(tp):
		b.inTurn[tp] = max(b.inTurn[tp], a.UnreadBytes)
	case a.UnreadBytes > p.bytes:
		b.unread[tp] = unreadPartition{a.UnreadBytes, cmp.Or(p.dueAt, now)}
	}
}

// endTurn is not called after a failed round, so that the next one repeats the turn.
func (b *backlog) endTurn(now time.Time) {
	for tp, bytes := range b.inTurn {
		switch {
		case bytes == 0:
			delete(b.unread, tp)
		case bytes < b.unread[tp].bytes:
			b.unread[tp] = unreadPartition{bytes, now}
		default:
			b.unread[tp] = unreadPartition{bytes, now.Add(stalledDelay)}
		}
	}
	clear(b.inTurn)
}

// scheduleBacklog makes all groups due, even idle ones, that have an offset in a partition whose turn it is. A partition
// in which target-only records were just found does not wait, since other groups may have been moved past them.
func (f *Follower) scheduleBacklog(now time.Time) {
	b := &f.backlog
	if b.refill(f.config.FetchOptions.Budget, now); len(b.inTurn) == 0 {
		b.beginTurn(now)
	}
	for _, tp := range f.ledgers.TakeContradicted() {
		b.inTurn[tp] = 0
	}
	if len(b.inTurn) == 0 {
		return
	}
	for tp := range b.inTurn {
		f.syncs.ForgetVerified(tp) // its earlier results assume what is now to be read
	}
	for _, g := range f.groups {
		for i := range g.translations {
			if t := &g.translations[i]; b.isInTurn(t.from()) {
				g.isDue, t.isOutdated = true, true
			}
		}
	}
}

// MaxHeldBack ends a round's reading if the rate limit or a quota binds. Waiting on would also delay the offsets that need no
// reading, and the next round has what was fetched.
const MaxHeldBack = 3 * time.Second

// roundOptions lets the first round read as translate does, and later ones at the backlog's rate.
func (f *Follower) roundOptions(o fetch.Options) fetch.RoundOptions {
	o.Ledgers, o.KeepsProgress = f.ledgers, f.config.SaveState != nil
	if f.rounds > 0 {
		o.ComparisonBytes, o.KeepsProgress = &f.backlog.tokens, true
		o.Budget.HeldBack = MaxHeldBack
	}
	return fetch.RoundOptions{Options: o, LogVersion: f.logVersion}
}
