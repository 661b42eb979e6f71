package search

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Once the source has deleted the record at a commit, a search gets no further than the nearest offset sync that compaction has
// left. The group's checkpoint may rest on a later one, so it is a second proposal for the checker.

// mayUseCheckpoint reports whether the commit could not be located because the source has deleted it, and the checkpoint lies
// in the range that the records leave open.
func (l *Locator) mayUseCheckpoint(p *Proposal) bool {
	isDeleted := !l.options.Reverse && p.commit < l.partition.Source.Start
	isOpen := p.Verdict == Ambiguous && p.Offset < p.Checkpoint && p.Checkpoint <= p.High
	return isDeleted && isOpen && p.Obstacle == nil && !l.isRefuted
}

// coverCheckpoints extends an Account to the records below the checkpoints, which may include those of other producers.
func (l *Locator) coverCheckpoints(proposals []*Proposal, found *account.Account) (*account.Account, error) {
	asked := l.accountProposals(proposals)
	for _, p := range proposals {
		if l.mayUseCheckpoint(p) {
			asked = append(asked, account.Proposal{Commit: p.commit, Offset: p.Checkpoint, IsLocated: true, Before: l.accountProposal(p).Before})
		}
	}
	if len(asked) == len(proposals) {
		return found, nil
	}
	return l.AccountFor(asked)
}

// certifyCheckpoint sets AtCheckpoint for a settled proposal, unless the checker or a sign in the logs speaks against it.
func (l *Locator) certifyCheckpoint(p *Proposal, found *account.Account) {
	if !l.mayUseCheckpoint(p) {
		return
	}
	settled := found.Settle(account.Proposal{Commit: p.commit, Offset: p.Checkpoint, IsLocated: true, Before: p.Safe.Stored()})
	isSuspect := settled.Safe.Grade().Assumptions&proof.Suspect != 0
	if settled.Obstacle == nil && !isSuspect {
		p.AtCheckpoint = new(settled.Safe.AsLowerBound().FromCheckpoint())
	}
}
