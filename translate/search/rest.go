package search

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// finishSearches completes the proposals whose search stopped at the first match, and returns the Account for them all.
// Usually the ledger shows that no duplicate follows. Where it does not, the search is repeated with wider ranges.
func (l *Locator) finishSearches(proposals []*Proposal) (*account.Account, error) {
	for {
		found, err := l.AccountFor(l.accountProposals(proposals))
		if err != nil || !slices.ContainsFunc(proposals, func(p *Proposal) bool { return p.needsRest }) {
			return found, err
		}
		for _, p := range proposals {
			d := max(p.depth+1, l.firstDepth())
			if p.needsRest = p.needsRest && !l.boundByRest(p, found) && l.isWorthWidening(p, d, found); !p.needsRest {
				continue
			}
			wider, err := l.search(p.commit, d)
			if err != nil {
				return found, err
			}
			if p.depth, p.needsRest = d, wider.needsRest; wider.Verdict != Unverified {
				p.Translation, p.confidence = wider.Translation, wider.confidence
			}
		}
	}
}

// isWorthWidening reports whether a deeper search can help. It cannot read what the ledger had no budget for.
func (l *Locator) isWorthWidening(p *Proposal, d depth, found *account.Account) bool {
	if usual := 4 * widths[0]; p.depth == shortSearch && l.options.FitsShare != nil && !l.options.FitsShare(usual, usual) {
		p.IsOverBudget = !l.options.LimitReadsOnceFound
		l.askForLargerShare(account.Unread{Source: usual, Target: usual})
		return false // the budget should first find the other offsets
	}
	unread := found.UnreadIn(proof.Range{Start: p.Offset, End: found.LogEnd()})
	if unread.Target == 0 || p.depth == shortSearch {
		return true
	}
	// Only offset syncs can then rule out duplicates, and compaction may have removed those near the offset.
	hasSyncNearby := len(l.syncs) > 0 && l.syncs[0].Downstream <= p.Offset+widths[2]
	if d < toLogEnds && (hasSyncNearby || d == firstMatch+1) {
		return true
	}
	p.IsOverBudget = !l.options.LimitReadsOnceFound
	l.askForLargerShare(unread)
	return false
}

// askForLargerShare lets the caller know that another attempt with more of the read budget could make an offset exact.
func (l *Locator) askForLargerShare(unread account.Unread) {
	if l.options.FitsBudget != nil && !l.options.LimitReadsOnceFound && unread.Target <= MaxComparedOffsets {
		l.options.FitsBudget(unread.Source, unread.Target)
	}
}

// boundByRest narrows the proposal's bounds by what is known about the rest of the log. It reports whether a wider
// search would add nothing to that.
func (l *Locator) boundByRest(p *Proposal, found *account.Account) (isFinal bool) {
	rest, settled := found.RestFor(p.commit), found.Settle(l.accountProposal(p))
	isDeleted := p.commit < l.partition.Source.Start
	if rest.HasOmissions && !isDeleted || settled.Obstacle != nil && settled.Obstacle.Kind != proof.Unaccounted {
		return false
	}
	isInexact := p.Verdict == ExactMayRepeat || p.Verdict == Ambiguous
	if isInexact && rest.Start > p.Offset && rest.Start < found.LogEnd() {
		// The search has found the first replica of a record that a restart has repeated, or could not count deleted records.
		later, isSafe := found.Check(p.commit, rest.Start, settled.Safe.Stored())
		isCounted := isDeleted && later.Grade().Assumptions == proof.AssumeDeletedOriginsConsumed
		if isSafe && (later.Grade().AssumedRange.End <= p.Offset || isCounted) {
			p.Offset, p.Low, p.High = rest.Start, rest.Start, rest.Start
		}
	}
	high := max(p.Offset, rest.Start)
	p.High, p.MaxDuplicates = min(p.High, high), min(p.MaxDuplicates, high-p.Offset)
	if p.MaxDuplicates == 0 && isInexact {
		p.Verdict, p.Reason = Exact, reasonExact
	}
	return p.MaxDuplicates == 0 || isDeleted
}
