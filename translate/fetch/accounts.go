package fetch

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// certify checks that the proposed target offsets skip no record, lowers those that might, and stores the results in
// l.answers. proposals[n] is for l.positions[at[n]]. If a read fails during the check, nothing is stored.
func (l *locator) certify(p *partitionPair, finder *search.Locator, at []int, proposals []*search.Proposal) error {
	var offered []*search.Proposal
	for n, i := range at {
		if pos := &l.positions[i]; !pos.IsLogEnd { // a log end is translated only to count unreplicated records
			proposals[n].ConsumedLost = l.consumedLost[i]
			proposals[n].ConsumedOnTarget = max(pos.ConsumedOnTarget, p.consumed.Of(pos.Group))
			proposals[n].ConsumedRanges = l.answers[i].ConsumedRanges
			proposals[n].Checkpoint = pos.Checkpoint
			offered = append(offered, proposals[n])
		}
	}
	if err := finder.Certify(offered...); err != nil {
		return err
	}
	for n, i := range at {
		a := &l.answers[i]
		a.RecordMatch, a.OverBudget = &proposals[n].Translation, proposals[n].IsOverBudget
		countDifferences(finder, proposals[n], a, l.positions[i].CompareOffsets)
	}
	return nil
}

// accountForBounds handles the offsets that comparing records did not translate, and that will get a lower bound from
// the offset syncs instead. It gives them an account.Account of the records that were read, so that the plan can check
// whether that bound skips any.
func (l *locator) accountForBounds(finder *search.Locator, at []int) {
	unlocated := lists.Filter(at, func(i int) bool {
		found := l.answers[i].RecordMatch
		return found != nil && found.Verdict == search.Unverified && !found.AreSyncsRefuted
	})
	if len(unlocated) == 0 {
		return
	}
	if found, err := finder.AccountFor(l.boundProposals(unlocated)); err == nil || errors.Is(err, search.ErrOverBudget) {
		l.setAccount(unlocated, found)
	}
}

// accountByTarget builds the account.Account for a partition whose source cannot be read. It reads the target where
// that has grown more than the source between two offset syncs. The records show whether the surplus is duplicates from
// a restart of the replicator, or comes from other producers.
func (l *locator) accountByTarget(p *partitionPair, dst *partitionReader) {
	partitions := l.partitionsOf(p)
	partitions.Target.Reader = search.TargetReader(dst)
	partitions.Affords = func(_, offsets int64) bool { return dst.cache.sizes.bytesOf(offsets) <= l.budget.left() }
	found, _ := account.NewSurvey(partitions).Cover(l.boundProposals(p.indexes)) // dst.allowance has the error of a failed read
	l.setAccount(p.indexes, found)
}

// accountBySyncs builds an account.Account from the offset syncs and the ledger, for every offset that has neither a translation
// nor an Account yet. The plan needs one to check that an offset skips no record.
func (l *locator) accountBySyncs() {
	for _, p := range l.pairs {
		if p.locator() == nil && p.ledger.Reach().Target == 0 {
			continue
		}
		var found *account.Account
		for _, i := range p.indexes {
			a := &l.answers[i]
			isLocated := a.RecordMatch != nil && a.RecordMatch.Verdict != search.Unverified
			if isLocated || a.Account != nil || a.Target == nil || l.positions[i].Offset < 0 {
				continue
			}
			if found == nil {
				found = account.FromSyncs(l.partitionsOf(p))
			}
			a.Account = found
		}
	}
}

func (l *locator) partitionsOf(p *partitionPair) account.Partitions {
	var source *search.Bounds
	if p.src.err == nil {
		source = &p.src.Bounds
	}
	partitions := p.syncs.Partitions(source, p.dst.Bounds, p.locator())
	partitions.Ledger = p.ledger
	return partitions
}

// boundProposals proposes, for each of the given indexes in l.positions, the lower bound from the offset syncs.
func (l *locator) boundProposals(at []int) (proposals []account.Proposal) {
	for _, i := range at {
		if b := l.answers[i].SyncBounds; b != nil && !l.positions[i].IsLogEnd {
			proposals = append(proposals, account.Proposal{Commit: l.positions[i].Offset, Offset: max(b.Low, l.positions[i].Checkpoint)})
		}
	}
	return proposals
}

func (l *locator) setAccount(at []int, found *account.Account) {
	for _, i := range at {
		l.answers[i].Account = found
	}
}
