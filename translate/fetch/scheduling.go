package fetch

import (
	"cmp"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A read budget that is too short for all searches is spent so that it buys offsets: the most useful searches begin first,
// and only as many run at once as it can finish.
const (
	// pagesPerSearch is about how many fetches the offsets of one partition take.
	pagesPerSearch = 16
	// assumedPageBytes stands in until pages have been fetched. A broker returns a whole batch, by default of up to 1 MB.
	assumedPageBytes = 512 << 10
)

// admission decides when another search may begin. The zero value is not usable; see newAdmission.
type admission struct {
	changed *sync.Cond
	left    func() int64 // the bytes that the read budget and the rate limit still allow

	pagesPerSearch int64

	running      int64
	pages, bytes int64 // fetched so far, including one assumed page
}

func newAdmission(left func() int64) *admission {
	return &admission{changed: sync.NewCond(new(sync.Mutex)), left: left, pagesPerSearch: pagesPerSearch, pages: 1, bytes: assumedPageBytes}
}

// begin waits until the budget should suffice for the running searches and one more, or none runs.
func (a *admission) begin() {
	a.changed.L.Lock()
	defer a.changed.L.Unlock()
	for a.running > 0 && (a.running+1)*a.pagesPerSearch*(a.bytes/a.pages) > a.left() {
		a.changed.Wait()
	}
	a.running++
}

func (a *admission) end() { a.update(func() { a.running-- }) }

func (a *admission) notePage(bytes int64) {
	a.update(func() { a.pages, a.bytes = a.pages+1, a.bytes+bytes })
}

func (a *admission) update(change func()) {
	a.changed.L.Lock()
	defer a.changed.L.Unlock()
	change()
	a.changed.Broadcast()
}

// orderSearches puts first the partitions that have waited for the most rounds, and then those with the most duplicates to save.
func (l *locator) orderSearches(pairs []*partitionPair) {
	savings := make(map[*partitionPair]int64, len(pairs))
	for _, p := range pairs {
		for _, i := range p.todo {
			savings[p] += l.duplicatesToSave(p, i)
		}
	}
	slices.SortStableFunc(pairs, func(a, b *partitionPair) int {
		return cmp.Or(cmp.Compare(b.waitedRounds, a.waitedRounds), cmp.Compare(savings[b], savings[a]))
	})
}

// duplicatesToSave estimates how far a search can raise an offset above the one that it gets without reading records.
func (l *locator) duplicatesToSave(p *partitionPair, i int) int64 {
	x, bounds := &l.positions[i], l.answers[i].SyncBounds
	if x.IsLogEnd {
		return 1 // it tells a last transaction marker from lag, for which a cutover would wait
	}
	saving := x.Offset - p.src.Start
	if bounds != nil {
		saving = *bounds.CountedHigh - bounds.Low
	}
	if stored := l.storedTranslations[i]; stored != nil && stored.Verdict.IsAtFirstUnconsumed() {
		return 0
	}
	return max(0, saving)
}

// canSpareRate reports whether a read that only improves the evidence leaves enough of --read-rate for the searches of the next
// rounds. A caller without rounds can wait instead.
func (l *locator) canSpareRate(at planner.ClusterPartition, bytes int64) bool {
	canWait := l.opts.Budget.HeldBack == 0
	return canWait || bytes <= max(minShareBytes, l.clusters[at.Cluster].Client.SpareBytes())
}

// heldPairs returns the partitions in which a group is held back although the reading is unfinished. The rest of the budget goes
// to them first: it may show a restart of the replicator, whereas elsewhere it can only improve the evidence.
func (l *locator) heldPairs(pairs []*partitionPair) []*partitionPair {
	isHeld := func(i int) bool { return l.answers[i].RecordMatch != nil && l.answers[i].RecordMatch.Obstacle != nil }
	return slices.DeleteFunc(slices.Clone(pairs), func(p *partitionPair) bool {
		return p.needsRefresh || !slices.ContainsFunc(p.todo, isHeld)
	})
}
