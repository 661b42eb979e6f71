package fetch

import (
	"cmp"
	"container/list"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

const (
	// maxStoredRecords limits a RecordStore to about 36 MB, whatever the size of the records.
	maxStoredRecords = 768 << 10
	// pageOverhead is the memory that a page takes besides its records, as a number of records.
	pageOverhead = 6
	// maxStoredAge is how long a stored page can hide that compaction has removed some of its records.
	maxStoredAge = 30 * time.Minute
)

// RecordStore keeps the fingerprints of fetched records, so that other groups, later rounds and retries need not fetch
// their batches again. When it is full, it drops the pages that were used longest ago. The zero value is empty. It is
// safe for concurrent use.
type RecordStore struct {
	// Now is the clock by which pages age. If it is nil, they do not.
	Now func() time.Time

	mu      sync.Mutex
	logs    map[planner.ClusterPartition]*storedLog
	byUse   list.List // of *storedPage, the last used first
	records int
}

// storedLog has the stored pages of one version of a log. Its methods accept a nil receiver, which stores nothing.
type storedLog struct {
	store *RecordStore
	at    planner.ClusterPartition
	// fetching is held during a fetch, so that another flow or a diagnosis does not fetch the same batch meanwhile.
	fetching *semaphore.Weighted
	// version and end identify the log as it was last seen. endNotedAt is by the system's clock.
	endNotedAt time.Time
	version    statefile.LogVersion
	end        int64
	openedAt   time.Time

	pages pageList
	uses  map[*page]*list.Element
	sizes logSizes
}

type storedPage struct {
	*page
	log       *storedLog
	records   int // as counted in RecordStore.records
	fetchedAt time.Time
}

func (s *RecordStore) now() time.Time {
	if s.Now == nil {
		return time.Time{}
	}
	return s.Now()
}

// logSighting is what one translation knows of a log before it reads any record.
type logSighting struct {
	version statefile.LogVersion
	end     int64
	askedAt time.Time // before the request for end
}

// open returns the pages of a log. Call it once for each translation. Earlier pages remain only if the topic id and the leader
// epoch are known and unchanged, and the log has not shrunk.
func (s *RecordStore) open(at planner.ClusterPartition, seen logSighting) *storedLog {
	s.mu.Lock()
	defer s.mu.Unlock()
	log := s.logs[at]
	if log == nil || !log.isContinuedBy(seen) {
		if s.forget(at); s.logs == nil {
			s.logs = map[planner.ClusterPartition]*storedLog{}
		}
		log = &storedLog{store: s, at: at, fetching: semaphore.NewWeighted(1), version: seen.version, uses: map[*page]*list.Element{}}
		s.logs[at] = log
	}
	if log.openedAt = s.now(); seen.end > log.end {
		log.end, log.endNotedAt = seen.end, time.Now()
	}
	return log
}

// isContinuedBy allows for a concurrent translation, which may have seen a later log end.
func (l *storedLog) isContinuedBy(seen logSighting) bool {
	hasShrunk := seen.end < l.end && !seen.askedAt.Before(l.endNotedAt)
	return seen.version.IsKnown() && seen.version == l.version && !hasShrunk
}

// findOrFetch returns the page that covers an offset. It calls fetch only if none is stored by the time that it is its turn.
func (l *storedLog) findOrFetch(ctx context.Context, offset int64, fetch func() (*page, error)) (*page, error) {
	if l == nil {
		return fetch()
	}
	if !l.fetching.TryAcquire(1) && l.fetching.Acquire(ctx, 1) != nil {
		return nil, context.Cause(ctx)
	}
	defer l.fetching.Release(1)
	if p := l.find(offset); p != nil {
		return p, nil
	}
	p, err := fetch()
	if err == nil {
		l.add(*p, offset)
	}
	return p, err
}

// Forget drops the pages of some of a cluster's topics.
func (s *RecordStore) Forget(cluster string, isMeant func(topic string) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for at := range s.logs {
		if at.Cluster == cluster && isMeant(at.Topic) {
			s.forget(at)
		}
	}
}

// hasFetchedBefore reports whether either log of a pair has an older page.
func (s *RecordStore) hasFetchedBefore(pair *planner.PartitionPair, since time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.fetchedBefore(pair, since)) > 0
}

// forgetFetchedBefore drops the older pages of both logs of a pair, and reports whether there were any.
func (s *RecordStore) forgetFetchedBefore(pair *planner.PartitionPair, since time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	older := s.fetchedBefore(pair, since)
	for _, use := range slices.Backward(older) {
		s.drop(use)
	}
	return len(older) > 0
}

func (s *RecordStore) fetchedBefore(pair *planner.PartitionPair, since time.Time) (uses []*list.Element) {
	for _, at := range slices.Compact([]planner.ClusterPartition{pair.From, pair.To}) {
		log := s.logs[at]
		if log == nil {
			continue
		}
		for _, p := range log.pages {
			if use := log.uses[p]; use.Value.(*storedPage).fetchedAt.Before(since) {
				uses = append(uses, use)
			}
		}
	}
	return uses
}

// forgetUnusedLogs keeps the logs of deleted topics from adding up.
func (s *RecordStore) forgetUnusedLogs() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	for at, log := range s.logs {
		if now.Sub(log.openedAt) >= maxStoredAge {
			s.forget(at)
		}
	}
}

func (s *RecordStore) forget(at planner.ClusterPartition) {
	if log := s.logs[at]; log != nil {
		for len(log.pages) > 0 {
			s.drop(log.uses[log.pages[len(log.pages)-1]])
		}
		delete(s.logs, at)
	}
}

func (s *RecordStore) drop(use *list.Element) {
	p := s.byUse.Remove(use).(*storedPage)
	p.log.pages.remove(p.page)
	delete(p.log.uses, p.page)
	s.records -= p.records
}

// find returns a copy of the page that covers an offset, or nil.
func (l *storedLog) find(offset int64) *page {
	if l == nil {
		return nil
	}
	s := l.store
	s.mu.Lock()
	defer s.mu.Unlock()
	p := l.pages.find(offset)
	if p == nil {
		return nil
	}
	use := l.uses[p]
	if s.now().Sub(use.Value.(*storedPage).fetchedAt) >= maxStoredAge {
		s.drop(use)
		return nil
	}
	s.byUse.MoveToFront(use)
	return new(*p)
}

// add stores a page that was fetched at an offset, unless a transaction in it may yet be aborted.
func (l *storedLog) add(p page, offset int64) {
	s := l.store
	s.mu.Lock()
	defer s.mu.Unlock()
	l.sizes.observe(&p)
	isReplaced := s.logs[l.at] != l
	if isReplaced || p.hasOpenTransactions || l.pages.find(offset) != nil {
		return
	}
	stored := &storedPage{page: &p, log: l, records: len(p.recs) + pageOverhead, fetchedAt: s.now()}
	l.pages.insert(&p, offset)
	l.uses[&p] = s.byUse.PushFront(stored)
	s.records += stored.records
	for s.records > maxStoredRecords {
		s.drop(s.byUse.Back())
	}
}

// clear frees the pages of a log that will not be read again.
func (l *storedLog) clear() {
	if l == nil {
		return
	}
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	l.store.forget(l.at)
}

// nextStart returns where the first page above an offset begins, or noLimit.
func (l *storedLog) nextStart(offset int64) int64 {
	if l == nil {
		return noLimit
	}
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	return l.pages.nextStart(offset)
}

func (l *storedLog) knownSizes() logSizes {
	if l == nil {
		return logSizes{}
	}
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	return l.sizes
}

// openStoredLogs connects the locator to the stored pages of its logs, whose offsets it must have read.
func (l *locator) openStoredLogs() {
	store := cmp.Or(l.opts.Records, &RecordStore{})
	store.forgetUnusedLogs()
	l.storedLogs = make(map[planner.ClusterPartition]*storedLog, 2*len(l.pairs))
	open := func(at planner.ClusterPartition, version statefile.LogVersion, offsets logOffsets) {
		switch {
		case l.storedLogs[at] != nil:
		case offsets.err != nil: // its broker may have crashed, and lost records
			l.storedLogs[at] = store.open(at, logSighting{})
		default:
			l.storedLogs[at] = store.open(at, logSighting{version, offsets.End, l.begun})
		}
	}
	for _, p := range l.pairs {
		open(p.from, p.versions.source, p.src)
		open(p.to, p.versions.target, p.dst)
	}
}
