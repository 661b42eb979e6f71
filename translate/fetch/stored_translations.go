package fetch

import (
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// reusableAssumptions depend neither on the flags of the run that stored a translation, nor on a sign of harm.
const reusableAssumptions = proof.AssumeDeletedOriginsConsumed | proof.AssumeOnlyReplicas | proof.AssumeUniqueRecords |
	proof.AssumeReplicatedOnce | proof.AssumeSurplusIsRepeat

// recallStored checks the state file's translations in a partition, without reading records. One that a search could not
// improve becomes the result. The others are kept in case the read budget runs out.
func (l *locator) recallStored(p *partitionPair) {
	if hasShrunk := p.src.End < p.savedEnds.Source || p.dst.End < p.savedEnds.Target; hasShrunk {
		p.savedEntries = nil
	}
	if len(p.savedEntries) == 0 || !p.allowsStoredTranslations() {
		return
	}
	byGroup := map[string]*statefile.Entry{}
	for _, e := range p.savedEntries {
		byGroup[e.Group] = e
	}
	known := sync.OnceValue(func() *account.Account { return account.FromSyncs(l.partitionsOf(p)) })
	for _, i := range p.indexes {
		x, a := &l.positions[i], &l.answers[i]
		e := byGroup[x.Group]
		if e == nil || !p.isReusable(e, x.Offset) || !fitsPresentFacts(e, a) {
			continue
		}
		found, isSafe := search.Recall(known(), x.Offset, e.Proof(0), e.Verdict.FoundFirstUnconsumed())
		if !isSafe {
			continue
		}
		if e.Offset == x.Offset {
			found.Missing = e.Harm.Missing
		}
		if impacts, areCounted := impactsWithoutReading(known(), found, x.CompareOffsets); areCounted && isFinal(found) {
			a.RecordMatch, a.Impacts = found, impacts
		} else {
			l.storedTranslations[i] = found
		}
	}
}

// allowsStoredTranslations is false where a translation says more than the state file keeps, or the ledger knows of harm.
func (p *partitionPair) allowsStoredTranslations() bool {
	isByContent := p.syncs.Replication.PreservedFields != 0
	return !p.syncs.IsFailback && !isByContent && p.nearbySyncs != nil && len(p.ledger.Doubts()) == 0
}

// isReusable reports whether a group's stored translation is about the present logs, and its commit or an earlier one.
func (p *partitionPair) isReusable(e *statefile.Entry, commit int64) bool {
	hasSameTopics := e.TopicID == p.versions.source.TopicID && e.TargetTopicID == p.versions.target.TopicID
	isInLogs := e.Offset <= commit && commit <= p.src.End && p.dst.Start < e.Target && e.Target <= p.dst.LastStable
	hasCaveat := e.Obstacle != "" || e.Harm.Doubt != "" || e.TruncatedCommit != 0 || e.Assumptions&^reusableAssumptions != 0
	return e.IsCertified && hasSameTopics && isInLogs && !hasCaveat
}

// fitsPresentFacts reports whether the commit's leader epoch is confirmed, and the offset syncs allow the stored offset.
func fitsPresentFacts(e *statefile.Entry, a *planner.TranslationResult) bool {
	if a.ResumeAt != nil || a.EpochUnchecked || a.HasStaleSyncs {
		return false
	}
	b := a.SyncBounds
	return b == nil || b.Low <= e.Target && e.Target <= b.High
}

// isFinal reports whether no reading could make a translation more exact or more certain.
func isFinal(found *search.Translation) bool {
	grade := found.Safe.Grade()
	return found.Verdict == search.Exact && (grade.Level == proof.Proved || grade.Assumptions == proof.AssumeDeletedOriginsConsumed)
}

// impactsWithoutReading counts the duplicates at other target offsets. Only records can show what a higher one skips.
func impactsWithoutReading(known *account.Account, found *search.Translation, offsets []int64) (impacts []plan.OffsetImpact, areCounted bool) {
	for _, offset := range offsets {
		if offset > found.Offset {
			return nil, false
		}
		between := proof.Range{Start: max(offset, known.LogStart()), End: found.Offset}
		impacts = append(impacts, plan.OffsetImpact{Offset: offset, Duplicates: between.Len(), IsExact: known.IsDense(between)})
	}
	return impacts, true
}

// fallBackOnStored replaces the results that the read budget has left worse than the state file's. What the records have
// shown against an offset always stands.
func (l *locator) fallBackOnStored() {
	for _, p := range l.pairs {
		isContradicted := func(i int) bool {
			found := l.answers[i].RecordMatch
			return found != nil && (found.Obstacle != nil || found.AreSyncsRefuted || found.Safe.Grade().Assumptions&proof.Suspect != 0)
		}
		if len(p.savedEntries) == 0 {
			continue
		}
		if slices.ContainsFunc(p.indexes, isContradicted) || len(p.ledger.Doubts()) > 0 {
			p.savedEntries = nil
			continue
		}
		for _, i := range p.indexes {
			a, stored := &l.answers[i], l.storedTranslations[i]
			if stored != nil && (a.OverBudget || a.UnreadBytes > 0) && improvesOn(stored, a.RecordMatch) {
				a.RecordMatch, a.Impacts = stored, nil
				if b := a.SyncBounds; b != nil && !b.IsReplicatedAgain && !p.maySyncsHideRepeat(l.positions[i].Offset, stored.Offset) {
					stored.High = min(stored.High, b.High)
					stored.MaxDuplicates = stored.High - stored.Offset
				}
			}
		}
	}
}

// improvesOn takes the result of an unfinished search, which may be nil.
func improvesOn(stored, found *search.Translation) bool {
	switch {
	case found == nil || found.Verdict == search.Unverified:
		return true
	case found.Offset == stored.Offset:
		return found.Safe.Grade().IsAssumedOrUnverified() && !stored.Safe.Grade().IsAssumedOrUnverified()
	}
	return found.Verdict == search.Ambiguous && found.Offset < stored.Offset && stored.Offset <= found.High
}

// maySyncsHideRepeat reports whether the target has room, above an offset, for a restart from below the commit whose own offset
// syncs were lost (KAFKA-12558).
func (p *partitionPair) maySyncsHideRepeat(commit, offset int64) bool {
	syncs := append(p.nearbySyncs.KeptSyncs(), syncstore.Sync{Upstream: p.src.End, Downstream: p.dst.End})
	for i, s := range syncs[1:] {
		before := syncs[i]
		lowestRestart := s.Upstream - (s.Downstream - before.Downstream)
		if s.Downstream > offset && lowestRestart < min(before.Upstream, commit) {
			return true
		}
	}
	return false
}
