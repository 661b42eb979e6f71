package fetch

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/translate/account"
	"github.com/mm2doctor/mm2doctor/translate/match"
)

// certify has the offsets that a search has proposed checked, and stores them. at has their indexes in l.positions. An offset whose
// check fails for a read error is not stored.
func (l *locator) certify(finder *match.Locator, at []int, proposals []*match.Proposal) error {
	var offered []*match.Proposal
	for n, i := range at {
		if pos := &l.positions[i]; !pos.IsLogEnd { // a log end is translated only to count unreplicated records
			proposals[n].ConsumedLost, proposals[n].ConsumedOnTarget = l.consumedLost[i], pos.ConsumedOnTarget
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

// accountForBounds gives the offsets that records did not locate an account from those records that were read. Their bounds
// from the offset syncs must not pass what the records show.
func (l *locator) accountForBounds(finder *match.Locator, at []int) {
	var unlocated []int
	for _, i := range at {
		if found := l.answers[i].RecordMatch; found != nil && found.Verdict == match.Unverified && !found.AreSyncsRefuted {
			unlocated = append(unlocated, i)
		}
	}
	if len(unlocated) == 0 {
		return
	}
	if found, err := finder.AccountFor(l.boundProposals(unlocated)); err == nil || errors.Is(err, match.ErrOverBudget) {
		l.setAccount(unlocated, found)
	}
}

// accountByTarget reads the target where it has more offsets than a source that cannot be read. That shows whether the surplus is a
// restart's repeat, or the records of other producers.
func (l *locator) accountByTarget(p *partitionPair, dst *partitionReader) {
	partitions := l.partitionsOf(p)
	partitions.Target.Reader = match.TargetReader(dst)
	partitions.Affords = func(_, offsets int64) bool { return dst.cache.estimateBytes(offsets) <= l.budget.left() }
	found, _ := account.NewSurvey(partitions).Cover(l.boundProposals(p.indexes)) // dst.allowance has the error of a failed read
	l.setAccount(p.indexes, found)
}

// accountBySyncs gives every offset that has neither a translation nor an account yet one from the offset syncs alone.
func (l *locator) accountBySyncs() {
	for _, p := range l.pairs {
		var found *account.Account
		for _, i := range p.indexes {
			a := &l.answers[i]
			isLocated := a.RecordMatch != nil && a.RecordMatch.Verdict != match.Unverified
			if isLocated || a.Account != nil || a.Target == nil || l.positions[i].Offset < 0 || p.locator() == nil {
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
	var source *match.Bounds
	if p.src.err == nil {
		source = &p.src.Bounds
	}
	return p.syncs.Partitions(source, p.dst.Bounds, p.locator())
}

func (l *locator) boundProposals(at []int) (proposals []account.Proposal) {
	for _, i := range at {
		if b := l.answers[i].SyncBounds; b != nil && !l.positions[i].IsLogEnd {
			proposals = append(proposals, account.Proposal{Commit: l.positions[i].Offset, Offset: b.Low})
		}
	}
	return proposals
}

func (l *locator) setAccount(at []int, found *account.Account) {
	for _, i := range at {
		l.answers[i].Account = found
	}
}
