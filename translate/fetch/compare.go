package fetch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/progress"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

const (
	// maxAttempts limits how often an offset is retried with a larger share of the read budget.
	maxAttempts = 4
	// minShareFetches and minShareBytes are guaranteed to each offset while the overall budget lasts: two fetches from each cluster.
	minShareFetches = 4
	minShareBytes   = minShareFetches * firstPageBytes
	// searchFetches lets a search that has begun find its offset, whatever the size of the records and batches.
	searchFetches = 8
	// maxBorrowedBytes is how far a search may exceed its share of the read budget, using bytes that other searches
	// have left over. That saves the round trips of a retry.
	maxBorrowedBytes = 4 << 20
	progressEvery    = 100 * time.Millisecond
)

// translateByRecords translates the offsets by comparing source and target records. Partitions that need more than
// their share of the read budget are retried with what the others have left.
func (l *locator) translateByRecords(ctx context.Context) {
	defer l.accountBySyncs()
	if !l.opts.CompareRecords {
		for i := range l.answers {
			addReason(&l.answers[i], "records were not compared: only offset syncs were requested")
		}
		return
	}
	bctx, cancel := l.beginReading(ctx, len(l.pairs))
	defer cancel()
	b := l.budget
	var todo, blind []*partitionPair
	for _, p := range l.pairs {
		if p.syncs.Replication.IsRepartitioned {
			continue
		}
		if l.rejectIfUnreadable(p) {
			blind = append(blind, p)
			continue
		}
		l.recallStored(p)
		for _, i := range p.indexes {
			if l.positions[i].Offset >= 0 && l.answers[i].RecordMatch == nil {
				p.todo = append(p.todo, i)
			}
		}
		if len(p.todo) > 0 {
			todo = append(todo, p)
		}
	}
	l.readEpochStarts(bctx, todo)
	l.avoidRemoteTiers(bctx, todo)
	l.orderSearches(todo) // only now, since a broker answers those requests faster if they are in the order of the topics
	for turn := 0; turn < maxAttempts && len(todo) > 0 && b.exhausted() == "" && bctx.Err() == nil; turn++ {
		l.comparePendingPartitions(bctx, todo)
		if held := l.heldPairs(todo); turn == 0 && len(held) > 0 && b.exhausted() == "" {
			l.comparePendingPartitions(bctx, held)
		}
		todo = slices.DeleteFunc(todo, func(p *partitionPair) bool { return len(p.todo) == 0 })
		moved := lists.Filter(todo, func(p *partitionPair) bool { return p.needsRefresh })
		if len(moved) > 0 && b.exhausted() == "" {
			l.readLogOffsets(bctx, moved)
			for _, p := range moved {
				p.needsRefresh, p.wasRefreshed = false, true
				if l.rejectIfUnreadable(p) {
					p.todo = nil
				}
			}
		}
	}
	l.checkMisplaced(bctx)
	l.translateRepartitioned(bctx)
	l.narrowPairs(bctx, blind)
	l.compareUnreadRanges(bctx)
	l.markUnknownProducers(ctx)
	cutShort := l.abortCause(ctx)
	if cutShort == nil {
		l.stats.ExhaustedLimit = b.exhausted()
	}
	for _, p := range todo {
		for _, i := range p.todo {
			why := b.exhausted()
			switch l.answers[i].OverBudget = cutShort == nil && !p.wasRefreshed; {
			case cutShort != nil:
				why = cutShort.Error()
				noteFailure(&l.answers[i], cutShort)
			case why != "":
			case p.wasRefreshed:
				why = "the oldest records were repeatedly deleted while the log was read: run again when retention has finished"
			default:
				why = "this offset alone would exceed its share of the read budget of " + FormatBytes(b.limits.Bytes)
			}
			addReason(&l.answers[i], "the record comparison is incomplete: "+why)
		}
	}
	l.fallBackOnStored()
	l.noteUsage()
	for i := range l.answers {
		if l.answers[i].RecordMatch != nil {
			l.stats.ComparedOffsets++
		}
	}
}

func (l *locator) noteUsage() {
	l.stats.UsageByCluster = map[string]ReadUsage{}
	for alias, f := range l.fetchers {
		l.stats.UsageByCluster[alias] = f.used.sum()
	}
}

// beginReading returns the context for reading records, which ends with the read budget's time. Later calls share the first one's budget.
func (l *locator) beginReading(ctx context.Context, partitions int) (context.Context, context.CancelFunc) {
	if l.budget == nil {
		l.budget = l.opts.Budget.newTracker(partitions)
		l.budget.isStrict = l.opts.Unasked != nil
		for alias, c := range l.clusters {
			if !c.Client.IsLost() {
				l.fetchers[alias] = &fetcher{client: c.Client, used: &usageCounters{}, budget: l.budget, access: l.opts.Unasked.accessTo(alias)}
				l.budget.watchWaitsOf(c.Client)
				c.Client.LongestWaitWithoutProgress() // forget the stalls of earlier rounds
			}
		}
	}
	return l.budget.withTimeLimit(ctx)
}

// rejectIfUnreadable reports whether ListOffsets failed for the source or the target partition. If so, it records the error for every
// offset to be translated between them.
func (l *locator) rejectIfUnreadable(p *partitionPair) bool {
	for _, x := range []struct {
		of   logOffsets
		at   planner.ClusterPartition
		what string
	}{{p.src, p.from, "records cannot be compared without reading the source"}, {p.dst, p.to, "the target log could not be read"}} {
		if x.of.err == nil {
			continue
		}
		why, failure := describeReadError(x.what, x.at, x.of.err), failureOf(x.of.err)
		words := "" // nearly all offsets get the same reason, so share one string to save memory
		for _, i := range p.indexes {
			a := &l.answers[i]
			if addReason(a, why); a.Reason != words {
				words = a.Reason
			}
			a.Reason, a.Failure = words, worseFailure(a.Failure, failure)
		}
		return true
	}
	return false
}

// comparePendingPartitions compares the records of each pending source partition with its target partition, many at once.
func (l *locator) comparePendingPartitions(ctx context.Context, todo []*partitionPair) {
	share := l.budget.left() / int64(len(todo))
	l.budget.spare.Store(0)
	cacheSize := maxCachedRecords / (2 * min(maxDeepSearches, len(todo)))
	l.runSearches("comparing records in", "partitions", len(todo), func(i int, memory *lease) {
		a := &allowance{
			budget:     l.budget,
			memory:     memory,
			left:       max(share, minShareBytes, todo[i].neededBytes),
			borrowable: maxBorrowedBytes,
		}
		l.compare(ctx, todo[i], cacheSize, a)
		borrowed := maxBorrowedBytes - a.borrowable
		l.budget.spare.Add(min(share+borrowed-a.spent, maxBorrowedBytes)) // negative if the search exceeded its share
	})
}

// runSearches calls do for 0 to n-1, concurrently, and reports the progress.
func (l *locator) runSearches(activity, unit string, n int, do func(i int, memory *lease)) {
	var mu sync.Mutex
	done, begun, shown := 0, time.Now(), time.Time{}
	var roundTrip time.Duration
	for _, f := range l.fetchers {
		roundTrip = max(roundTrip, f.client.RoundTrip())
	}
	l.pool.run(n, cmp.Or(l.opts.Parallelism, searchesAt(roundTrip)), l.budget.searches.begin, func(i int, memory *lease) {
		defer l.budget.searches.end()
		do(i, memory)
		mu.Lock()
		defer mu.Unlock()
		if done++; done == n || time.Since(shown) >= progressEvery {
			shown = time.Now()
			state := progress.DescribeWithin(int64(done), int64(n), time.Since(begun), l.budget.timeLeft(1))
			l.opts.Progress(fmt.Sprintf("%s %d %s: %s", activity, n, unit, state))
		}
	})
}

// compare translates the pending offsets of one source partition in ascending order.
func (l *locator) compare(ctx context.Context, p *partitionPair, cacheSize int, m *allowance) {
	defer l.failOnPanic(p, &p.todo, slices.Clone(p.todo))
	if p.readErr != nil {
		l.markFailed(p, p.todo, p.readErr)
		p.todo = nil
		return
	}
	p.wasRefreshed = false
	share := m.left
	src := l.newReader(ctx, p.from, cacheSize, p.src.Bounds, m)
	dst := l.newReader(ctx, p.to, cacheSize, p.dst.Bounds, m)
	sizeOf := func(from, to int64) int64 { return src.cache.sizes.bytesOf(from) + dst.cache.sizes.bytesOf(to) }
	isLarge := false
	o := p.matchOptions(src, dst)
	o.LimitReadsOnceFound = l.opts.LimitReadsOnceFound
	o.FitsBudget = func(from, to int64) bool {
		return m.affords(sizeOf(from, to))
	}
	o.FitsShare = func(from, to int64) bool {
		isRateSpare := l.canSpareRate(p.from, sizeOf(from, 0)) && l.canSpareRate(p.to, sizeOf(0, to))
		return sizeOf(from, to) <= min(m.left, l.budget.left()) && isRateSpare
	}
	o.KeepsProgress = l.opts.KeepsProgress
	o.MayCompare = func(from, to int64) bool { return o.FitsShare(from, to) && l.takeComparisonBytes(sizeOf(from, to)) }
	if l.provesLast(p) {
		o.PutsOffProof = func(from, to int64) bool { return l.putsOffProof(p, sizeOf(from, to), m.left) }
	}
	o.BeforeLargeRead = func() {
		if !isLarge {
			m.memory.exemptFromSharedLimit()
			largeReads.Lock()
			isLarge = true
		}
	}
	defer func() {
		if isLarge {
			largeReads.Unlock()
		}
	}()
	if p.nearbySyncs != nil {
		o.MaxSyncGap = p.nearbySyncs.MaxSyncGap
	}
	finder := search.NewLocator(src, dst, p.usableSyncs(), o)
	found := l.propose(p, finder, m, dst)
	m.refused = false
	if m.hasOverspentOnLargePages(share) {
		m.left, m.fetches = 0, 0 // its proofs wait for a retry, after the other partitions have found their offsets
	} else {
		m.grantMinShare()
	}
	if err := l.certify(p, finder, found.at, found.proposals); err != nil {
		l.handleReadError(p, err, found.at)
		return
	}
	l.accountForBounds(finder, found.at)
	if p.unreadBytes = p.putOffBytes; p.putOffBytes > 0 {
		p.putOff = append(p.putOff, found.at...)
	}
	for n, i := range found.at {
		a := &l.answers[i]
		a.UnreadBytes = sizeOf(a.RecordMatch.Unread.Source, a.RecordMatch.Unread.Target)
		p.unreadBytes = max(p.unreadBytes, a.UnreadBytes)
		isSettled := a.RecordMatch.Verdict == search.Exact && a.RecordMatch.Safe.Grade().Level != proof.Assumed
		if noteFailure(a, m.failure); !isSettled && (found.wasRefused[n] || m.refused) {
			p.todo = append(p.todo, i) // retry with a larger share of the budget; until then, keep this result
		}
	}
	slices.SortStableFunc(p.todo, func(a, b int) int { return cmp.Compare(l.positions[a].Offset, l.positions[b].Offset) })
	p.neededBytes = m.wanted
	// Holes are counted later, from the same records.
	if isDone := len(p.todo) == 0 && p.unreadBytes == 0 && !finder.HasSeenHoles(); isDone && l.opts.Records == nil {
		src.cache.stored.clear()
		dst.cache.stored.clear()
	}
}

// proposedOffsets are the results of one partition's searches.
type proposedOffsets struct {
	at         []int // indexes into locator.positions
	proposals  []*search.Proposal
	wasRefused []bool // the search wanted more than its share of the read budget
}

// propose searches the target for the pending offsets of a partition. The results are not yet checked for skipped
// records. Offsets that need another attempt stay in p.todo.
func (l *locator) propose(p *partitionPair, finder *search.Locator, m *allowance, dst *partitionReader) (found proposedOffsets) {
	var again []int
	add := func(i int, proposal *search.Proposal, wasRefused bool) {
		found.at, found.proposals, found.wasRefused = append(found.at, i), append(found.proposals, proposal), append(found.wasRefused, wasRefused)
	}
	for n, i := range p.todo {
		offset, a := l.positions[i].Offset, &l.answers[i]
		if last := len(found.at) - 1; last >= 0 && l.positions[found.at[last]].Offset == offset {
			a.SyncBounds = l.answers[found.at[last]].SyncBounds
			p.noteMissing(i, p.missing[found.at[last]])
			add(i, new(*found.proposals[last]), found.wasRefused[last])
			continue
		}
		m.refused = false
		m.grantSearch() // earlier offsets may have used up the partition's read budget
		proposal, err := finder.Propose(offset)
		if err != nil && m.refused {
			again = append(again, i)
			continue
		}
		if err != nil {
			rest := p.todo[n:]
			p.todo = again
			l.handleReadError(p, err, rest)
			return found
		}
		if proposal.Verdict == search.Unverified {
			l.narrow(p, a, offset, dst)
		}
		if p.syncs.Replication.PreservedFields != 0 {
			p.noteMissing(i, finder.MissingRecords(offset))
		}
		add(i, proposal, m.refused)
	}
	p.todo = again
	return found
}

// handleReadError fails the given offsets, or leaves them for another attempt if retention has moved the log start during the read.
func (l *locator) handleReadError(p *partitionPair, err error, at []int) {
	if wire.ErrorCodeOf(err) != kafka.OffsetOutOfRange {
		l.markFailed(p, at, err)
		return
	}
	p.needsRefresh, p.todo = true, append(p.todo, at...)
	slices.SortStableFunc(p.todo, func(a, b int) int { return cmp.Compare(l.positions[a].Offset, l.positions[b].Offset) })
}

// failOnPanic must be deferred. After a panic, it marks the offsets with the indexes in begun as failed, and empties
// pending so that none is retried. Otherwise a panic in one search's goroutine would end the command, and the results
// of the other partitions would be lost.
func (l *locator) failOnPanic(p *partitionPair, pending *[]int, begun []int) {
	if bug := task.PanicOf(recover()); bug != nil {
		l.markFailed(p, begun, fmt.Errorf("%w; please report this message", bug))
		*pending = nil
	}
}

// largeReads limits memory use by letting only one partition at a time read large offset ranges.
var largeReads sync.Mutex

// usableSyncs returns the offset syncs that a record comparison may start from. It returns nil if a sync that was
// dropped to save memory had a higher source offset than all the kept ones: replication then rewound, and the kept
// syncs do not show how far it had come.
func (p *partitionPair) usableSyncs() []syncstore.Sync {
	if p.nearbySyncs == nil {
		return nil
	}
	syncs := p.nearbySyncs.KeptSyncs()
	if dropped, furthest := p.nearbySyncs.EvictedRunCountAndReach(); dropped > 0 && !slices.ContainsFunc(syncs, func(s syncstore.Sync) bool { return s.Upstream >= furthest }) {
		return nil
	}
	return syncs
}

func (l *locator) newReader(ctx context.Context, at planner.ClusterPartition, cacheSize int, b search.Bounds, m *allowance) *partitionReader {
	f := l.fetchers[at.Cluster]
	c := newCache(at.TopicPartition, f, l.opts.PageBytes, cacheSize)
	c.stable, c.stored = b.LastStable, l.storedLogs[at]
	c.sizes = c.stored.knownSizes()
	return &partitionReader{
		ctx:        ctx,
		cache:      c,
		bounds:     b,
		allowance:  m,
		localStart: l.localStarts[at],
		offsetForTime: func(ctx context.Context, ms int64) (int64, bool, error) {
			f.used.times.Add(1)
			a := f.client.ListOffsetsBatched(ctx, wire.ListOffsetsQuery{Topic: at.Topic, Partition: at.Partition, Timestamp: ms})[0]
			return a.Offset, a.Err == nil && a.Offset >= 0, a.Err
		},
	}
}

// markFailed records one read error for all the given offsets, so that a dead broker costs only one timeout per partition.
func (l *locator) markFailed(p *partitionPair, is []int, err error) {
	for _, i := range is {
		noteFailure(&l.answers[i], err)
		l.answers[i].ReadError = err.Error()
		addReason(&l.answers[i], fmt.Sprintf("records of %v on %s and %v on %s could not be compared: %v", p.from.TopicPartition, p.from.Cluster, p.to.TopicPartition, p.to.Cluster, err))
	}
}

// countDifferences sets a.Impacts to the duplicates and skipped records of a consumer that resumes at each of the given target offsets. If
// the correct offset is unknown, a.Impacts is nil. If a read fails, the counts are upper bounds computed from the offsets.
func countDifferences(finder *search.Locator, proposal *search.Proposal, a *planner.TranslationResult, also []int64) {
	found := *a.RecordMatch
	if a.Impacts = nil; found.Verdict == search.Unverified {
		if a.SyncBounds == nil || a.SyncBounds.Low != a.SyncBounds.High {
			return
		}
		found = search.Translation{Offset: a.SyncBounds.Low, High: a.SyncBounds.Low}
	}
	for _, offset := range also {
		c, err := finder.ImpactOfResumingAt(found, offset)
		if at := a.Target.Clamp(offset); err != nil {
			c = search.OffsetImpact{
				Offset:     offset,
				Duplicates: max(0, found.Offset-at) + found.MaxDuplicates,
				Skipped:    max(0, at-found.Offset),
			}
		}
		impact := plan.OffsetImpact{Offset: c.Offset, Duplicates: c.Duplicates, Skipped: c.Skipped, IsExact: c.IsExact}
		if c.Skipped == 0 && offset > found.Offset {
			if safe, isSafe := finder.OffsetIfSafe(proposal, offset); isSafe {
				impact.Safe = &safe
			}
		}
		if consumed, isConsumed := ImpactIfConsumed(a, offset); isConsumed && c.Skipped > 0 {
			impact = consumed
		}
		a.Impacts = append(a.Impacts, impact)
	}
}
