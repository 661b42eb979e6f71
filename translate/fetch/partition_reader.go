package fetch

import (
	"context"
	"errors"

	"github.com/mm2doctor/mm2doctor/translate/search"
)

// allowance is the share of the read budget for one source partition and its target partition together.
type allowance struct {
	budget *budgetTracker
	memory *lease
	left   int64 // unspent bytes
	spent  int64
	pages  int64 // fetched so far
	// fetches is how many more fetches are allowed even if no bytes are left.
	fetches    int
	borrowable int64 // bytes that may still be taken from the shares that finished searches left over
	// refused is set once a read was denied for lack of budget.
	refused bool
	wanted  int64 // bytes to reserve for a retry, after a read was too large for this allowance
	failure error // last read error; the comparison may continue with a less exact result
}

// grantMinShare tops up the allowance, so that the search for one more offset can make its first reads. It grants a
// number of fetches as well as bytes, because a broker returns a whole record batch however few bytes are asked for
// (KIP-74, 0.10.1). With large batches, one search after another would otherwise be abandoned just before its end, and
// the whole budget would be spent without a result.
func (a *allowance) grantMinShare() { a.left, a.fetches = max(a.left, minShareBytes), minShareFetches }

// grantSearch is grantMinShare with enough fetches to find one offset.
func (a *allowance) grantSearch() {
	a.grantMinShare()
	a.fetches = searchFetches
}

// hasOverspentOnLargePages reports whether the guaranteed fetches have exceeded a share, and more of them would be costly.
func (a *allowance) hasOverspentOnLargePages(share int64) bool {
	return a.spent > share && a.spent > a.pages*2*firstPageBytes
}

func (a *allowance) charge(bytes int64) {
	a.left, a.spent = a.left-bytes, a.spent+bytes
	a.fetches, a.pages = a.fetches-1, a.pages+1
}

// borrow raises the bytes left in the allowance to wanted, if they are fewer than needed. It takes the difference from
// the read budget that finished searches have left over. It does nothing if that is too little, or if the difference
// exceeds a.borrowable.
func (a *allowance) borrow(wanted, needed int64) {
	more := wanted - a.left
	if a.left >= needed || more > a.borrowable {
		return
	}
	if a.budget.spare.Add(-more) < 0 {
		a.budget.spare.Add(more)
		return
	}
	a.left, a.borrowable = wanted, a.borrowable-more
}

func (a *allowance) checkRemaining() error {
	if a.borrow(minShareBytes, 1); a.left <= 0 && a.fetches <= 0 || a.budget.exhausted() != "" {
		a.refused = true
		return search.ErrOverBudget
	}
	return nil
}

// affords reports whether a read fits this partition's budget. If only the overall budget suffices, it records how much a retry needs.
func (a *allowance) affords(bytes int64) bool {
	a.borrow(bytes+bytes/2, bytes)
	if bytes > a.left && bytes <= a.budget.left() {
		a.refused, a.wanted = true, max(a.wanted, bytes+bytes/2+minShareBytes)
	}
	return bytes <= min(a.left, a.budget.left())
}

type partitionReader struct {
	ctx           context.Context
	cache         *cache
	bounds        search.Bounds
	allowance     *allowance
	localStart    int64 // the records below it are in tiered storage, and beyond the budget
	offsetForTime func(ctx context.Context, ms int64) (offset int64, ok bool, err error)
}

func (p *partitionReader) Bounds() search.Bounds { return p.bounds }

func (p *partitionReader) isOutOfTime() bool {
	return p.allowance.budget.timedOut.Load() || errors.Is(context.Cause(p.ctx), errProofWait)
}

// Read returns up to one page of the records in [from, to). It never returns records outside the bounds taken at the start of the
// comparison, which keeps source and target consistent.
func (p *partitionReader) Read(from, to int64) ([]search.Record, int64, error) {
	low, high := max(from, p.bounds.Start), min(to, p.bounds.End)
	if low >= high {
		return nil, max(from, to), nil
	}
	if low < p.localStart {
		p.allowance.refused = true
		return nil, from, search.ErrOverBudget
	}
	rs, next, err := p.cache.read(p.ctx, low, high, p.allowance)
	if err != nil {
		if p.isOutOfTime() && (errors.Is(err, context.Canceled) || errors.Is(err, errBudgetTimeout) || errors.Is(err, errProofWait)) {
			p.allowance.refused = true
			return nil, from, search.ErrOverBudget
		}
		p.allowance.failure = err
		return nil, from, err
	}
	if next >= high {
		next = max(to, next)
	}
	return rs, next, nil
}

func (p *partitionReader) OffsetAt(ms int64) (int64, bool, error) {
	if p.allowance.budget.exhausted() != "" || p.bounds.Start < p.localStart {
		p.allowance.refused = true
		return 0, false, search.ErrOverBudget
	}
	o, ok, err := p.offsetForTime(p.ctx, ms)
	if err != nil && p.isOutOfTime() {
		p.allowance.refused = true
		return 0, false, search.ErrOverBudget
	}
	if err != nil {
		p.allowance.failure = err
	}
	if ok && o >= p.bounds.End { // ignore a record produced after the log end offset was read
		return 0, false, nil
	}
	return o, ok, err
}
