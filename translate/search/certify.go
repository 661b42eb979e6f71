package search

import (
	"errors"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// TopicFacts is what the configuration and the operator say about a source topic and its target topic.
type TopicFacts struct {
	IsCompacted       bool // the cleanup.policy of either includes compact
	HasMarkers        bool // the replicator writes in transactions (KIP-618)
	IsFiltered        bool // a transform may drop records
	IsReturn          bool // the groups return to the cluster that their producers first wrote to
	IgnoresTargetOnly bool // --ignore-target-only

	Failover account.Failover // of one partition, from the history of cutover
	// IsSourceTiered and IsTargetTiered are set for a topic with remote storage (KIP-405).
	IsSourceTiered, IsTargetTiered bool
}

// Partitions describes a source log and its target log to package account, without any records. The upstream offset of
// each sync must be an offset of source.
func (t TopicFacts) Partitions(source, target proof.Range, syncs []syncstore.Sync) account.Partitions {
	p := account.Partitions{Source: account.Log{Range: source}, Target: account.Log{Range: target}, IsReturn: t.IsReturn, Failover: t.Failover,
		IsCompacted: t.IsCompacted, HasMarkers: t.HasMarkers, MayHaveHoles: t.IsFiltered, IgnoresTargetOnly: t.IgnoresTargetOnly}
	for _, s := range syncs {
		p.Syncs = append(p.Syncs, proof.OffsetPair{Source: s.Upstream, Target: s.Downstream})
	}
	return p
}

// Proposal is a translation that was found by comparing records. It may skip records until Locator.Certify has checked
// it.
type Proposal struct {
	Translation
	// ConsumedLost is the number of source offsets that the group had consumed before a log truncation removed them
	// from the source. If the group had reached 150 and the source was truncated to 100, it is 50.
	ConsumedLost int64
	// ConsumedOnTarget is a target offset below which the group is known to have consumed everything, from its own history.
	ConsumedOnTarget int64
	// ConsumedRanges are target offsets that the group has read during its stays on the target.
	ConsumedRanges ledger.Ranges
	// Checkpoint is where MirrorMaker 2 has translated this commit or a lower one to, or 0. If the source has deleted the
	// record at the commit, no comparison can locate it, and Certify checks this offset too.
	Checkpoint int64

	// commit is the group's committed offset, in the log that it leaves.
	commit int64
	// confidence says whether the search compared records, and what it had to assume.
	confidence align.Confidence
	// depth is that of the last search. needsRest is set if that has not looked at the rest of the target log.
	depth     depth
	needsRest bool
	// isSettled is set once the offset needs no further check for skipped records.
	isSettled bool
}

// Certify checks where all target records below the proposed offsets come from, and lowers each offset that might skip
// one. It is cheaper with all proposals of a partition at once. If the read budget runs out, the ranges that remain
// unread are assumed to hold only replicas, which lowers the evidence level to "assumed".
func (l *Locator) Certify(proposals ...*Proposal) error {
	proposals = slices.DeleteFunc(slices.Clone(proposals), func(p *Proposal) bool { return p.isSettled || p.Verdict == Unverified })
	if len(proposals) == 0 {
		return nil
	}
	found, err := l.finishSearches(proposals)
	if err == nil {
		found, err = l.coverCheckpoints(proposals, found)
	}
	asked := l.accountProposals(proposals)
	isOverBudget := errors.Is(err, ErrOverBudget)
	if err != nil && !isOverBudget {
		return err
	}
	if v := l.options.Verified; v != nil && (found.HasHoles() || l.isRefuted) {
		v.hasIrregularLogs = true
	}
	for i, p := range proposals {
		p.settle(found, asked[i])
		l.certifyCheckpoint(p, found)
		if !p.Safe.Grade().IsAssumedOrUnverified() && p.Verdict == Exact {
			p.IsOverBudget = false
		} else if p.IsOverBudget = p.IsOverBudget || isOverBudget; p.IsOverBudget {
			p.Reason += "; a larger --read-budget may give a better result"
		}
		isForOneGroup := p.Safe.Grade().Assumptions&proof.AssumeConsumedEarlier != 0
		if v := l.options.Verified; v != nil && !isOverBudget && !isForOneGroup {
			v.proofs.remember(p.Safe.Stored())
		}
	}
	return nil
}

// CertifyIfVerified is Certify for proposals that were made without a search. It first checks, without reading, that earlier
// proofs and the records just compared show every proposal to be safe without a new assumption. If not, it certifies
// none of them and returns false.
func (l *Locator) CertifyIfVerified(proposals []*Proposal) bool {
	if len(proposals) == 0 {
		return false
	}
	found := l.openSurvey().Account()
	for _, p := range proposals {
		asked := l.accountProposal(p)
		safe, isSafe := found.Check(asked.Commit, asked.Offset, asked.Before)
		if !isSafe || safe.Grade().AssumedOffsets > asked.Before.AssumedOffsets {
			return false
		}
	}
	return l.Certify(proposals...) == nil
}

// HasSeenHoles reports whether Certify has found a sign of transactions, compaction or a filter.
func (l *Locator) HasSeenHoles() bool { return l.account != nil && l.account.HasHoles() }

// AccountFor reads the records that are needed to check whether the proposed offsets skip any. If the error is
// ErrOverBudget, the returned Account is still valid.
func (l *Locator) AccountFor(proposals []account.Proposal) (_ *account.Account, err error) {
	if err := l.prepare(); err != nil {
		return nil, err
	}
	l.account, err = l.openSurvey().Cover(proposals)
	return l.account, err
}

func (l *Locator) accountProposals(proposals []*Proposal) []account.Proposal {
	return lists.Map(proposals, l.accountProposal)
}

// accountProposal converts p for package account, and adds the best result of an earlier check, so that the target log
// below that result need not be checked again.
func (l *Locator) accountProposal(p *Proposal) account.Proposal {
	asked := account.Proposal{Commit: p.commit, Offset: p.Offset, IsLocated: true, NeedsRest: p.needsRest,
		ConsumedLost: p.ConsumedLost, ConsumedOnTarget: p.ConsumedOnTarget, ConsumedRanges: p.ConsumedRanges}
	if v := l.options.Verified; v != nil {
		asked.Before = v.proofs.best(p.commit)
	}
	return asked
}

// settle replaces the proposed offset by the highest one that internal/offset/proof accepts as safe, and updates the verdict
// and the counts to match.
func (p *Proposal) settle(found *account.Account, asked account.Proposal) {
	settled := found.Settle(asked)
	p.Safe, p.Obstacle, p.isSettled = settled.Safe, settled.Obstacle, true
	if !p.confidence.IsCompared && p.Obstacle == nil {
		p.Safe = p.Safe.AsLowerBound()
	}
	if o := p.Obstacle; o != nil {
		p.Offset, p.Low, p.Verdict, p.Reason = p.Safe.Value(), p.Safe.Value(), Ambiguous, DescribeObstacle(o)
		p.MaxDuplicates += o.Duplicates.Max
	}
	// A duplicate beyond the range in which the search expected any shows that records were not replicated in order.
	// The search's count of duplicates is then unreliable, so every record up to the log end counts.
	if found.EndOfDuplicates(asked.Commit) > max(p.High, p.Offset+p.MaxDuplicates) {
		p.High, p.MaxDuplicates = found.LogEnd(), found.LogEnd()-p.Offset
		if p.Verdict == Exact {
			p.Verdict, p.Reason = ExactMayRepeat, reasonMayRepeat
		}
	}
	p.High, p.TargetOnly = found.HighestPossible(asked.Commit, p.Safe, p.High), found.TargetOnlyBelow(p.Offset)
	if p.Safe.Grade().IsAssumedOrUnverified() || p.Obstacle != nil {
		p.Unread, p.ExpectsNoProducerID = found.UnreadIn(proof.Range{End: asked.Offset}), found.ExpectsNoProducerID()
	}
}

// DescribeObstacle says why a translated offset was lowered to below the replica of the first unconsumed record.
func DescribeObstacle(o *account.Obstacle) string {
	if o.Sign == account.NewerRecords {
		return "before records that are newer than the checkpoint"
	}
	switch o.Kind {
	case proof.Unconsumed:
		return fmt.Sprintf("before unconsumed records that were not replicated again after offset %d", o.Proposed)
	case proof.BeyondLogEnd:
		return "the committed offset is beyond the source's log end offset, so the source has lost records and may have newer ones below it"
	}
	return "before records that only the target has"
}

// OffsetIfSafe reports whether a different target offset would also skip no record for the committed offset of p, which
// must be certified. If so, it returns that offset with its evidence level. It reads no records.
func (l *Locator) OffsetIfSafe(p *Proposal, offset int64) (_ proof.Offset, isSafe bool) {
	if l.account == nil || p.Verdict == Unverified {
		return proof.Offset{}, false
	}
	safe, isSafe := l.account.Check(p.commit, offset, p.Safe.Stored())
	return safe, isSafe && safe.Value() == offset
}

// addEvidence hands two compared ranges to the account.Survey, so that it need not read them again. source and target
// are meant in the direction of replication, even in a failback.
func (l *Locator) addEvidence(source, target proof.RecordRange) {
	if l.options.Reverse {
		source, target = target, source
	}
	l.openSurvey().Add(source, target)
}

// openSurvey returns the Locator's account.Survey, which finds out where the records below a proposed offset come from.
// It creates the survey on first use, without reading records.
func (l *Locator) openSurvey() *account.Survey {
	if l.survey != nil {
		return l.survey
	}
	from, to := l.sides()
	source, target := proof.Range{Start: from.Bounds().Start, End: from.Bounds().End}, to.Bounds().stableRange()
	if l.options.Reverse {
		target.End = to.Bounds().End
	}
	p := l.options.Topics.Partitions(source, target, nil)
	p.Source.Reader, p.Target.Reader = fingerprintReader{from, l.fields, l.options.BeforeLargeRead}, fingerprintReader{to, l.fields, l.options.BeforeLargeRead}
	p.Syncs, p.IsFailback, p.KeepsTimestamps = l.syncPairs(), l.options.Reverse, l.partition.KeepsTimestamps
	p.SkipsAborted = l.options.Reverse || l.options.Isolation != align.ReadUncommitted
	if p.Affords = l.options.FitsShare; p.Affords == nil {
		p.Affords = l.options.FitsBudget
	}
	if p.MayCompare = l.options.MayCompare; p.MayCompare == nil {
		p.MayCompare = p.Affords
	}
	if l.options.Reverse {
		p.Target.EpochStarts = l.options.EpochStarts
	} else {
		p.Source.EpochStarts = l.options.EpochStarts
	}
	p.StreamFrom, p.ShortRead, p.PutsOffProof = l.options.StreamFrom, l.shortWidth(), l.options.PutsOffProof
	p.Ledger, p.KeepsProgress, p.WidestRead = l.options.Ledger, l.options.KeepsProgress, l.options.WidestRead
	if p.Ledger != nil {
		// Whether headers are compared depends on what the source still holds, and that must not void a proof.
		p.Ledger.UseFields(uint8(l.fields &^ FieldHeaders))
	}
	l.survey = account.NewSurvey(p)
	return l.survey
}

// syncPairs returns the offset syncs with Source in the log that the groups leave, and Target in the one where they
// resume. In a failback that swaps upstream and downstream.
func (l *Locator) syncPairs() []proof.OffsetPair {
	pairs := make([]proof.OffsetPair, len(l.syncs))
	for i, s := range l.syncs {
		if l.options.Reverse {
			s = swapped(s)
		}
		pairs[i] = proof.OffsetPair{Source: s.Upstream, Target: s.Downstream}
	}
	return pairs
}

// TargetReader lets package account read a target partition whose source cannot be read.
func TargetReader(target PartitionReader) account.Reader {
	return fingerprintReader{partition: target, fields: FieldKey | FieldValue}
}

// fingerprintReader adapts a PartitionReader to account.Reader. It reduces each record to a hash of the given fields.
type fingerprintReader struct {
	partition       PartitionReader
	fields          RecordFields
	beforeLargeRead func() // may be nil
}

// Read returns the records in an offset range as fingerprints. It calls beforeLargeRead first if the range has more
// than largeWindow offsets.
func (r fingerprintReader) Read(offsets proof.Range) (proof.RecordRange, error) {
	if offsets.Len() > largeWindow && r.beforeLargeRead != nil {
		r.beforeLargeRead()
	}
	return r.fields.window(r.partition, offsets.Start, offsets.End)
}

// OffsetAt returns the first offset with a timestamp at or after ms, or the log end. If the partition has no time
// index, it returns the log start.
func (r fingerprintReader) OffsetAt(ms int64) (int64, error) { return offsetAt(r.partition, ms) }

// earlierProofs keeps the results of earlier checks of one partition. A caller that translates repeatedly then need not
// check the whole target log each time.
type earlierProofs struct {
	results []proof.Stored // ascending by commit
}

// best returns the stored result with the highest target offset, among those for this committed offset or a lower one.
func (e *earlierProofs) best(commit int64) (best proof.Stored) {
	for _, s := range e.results {
		if s.Commit <= commit && s.Offset >= best.Offset {
			best = s
		}
	}
	return best
}

// remember adds a result. If there are too many, it drops the one whose committed offset is closest to the previous
// one. The rest stay spread out, so that a group with any lag finds one near its own offset.
func (e *earlierProofs) remember(s proof.Stored) {
	const most = 16
	i, isKnown := slices.BinarySearchFunc(e.results, s.Commit, func(x proof.Stored, commit int64) int { return int(x.Commit - commit) })
	if isKnown {
		e.results[i] = s
		return
	}
	if e.results = slices.Insert(e.results, i, s); len(e.results) <= most {
		return
	}
	closest := 1
	for n := 2; n < most; n++ {
		if e.results[n].Commit-e.results[n-1].Commit < e.results[closest].Commit-e.results[closest-1].Commit {
			closest = n
		}
	}
	e.results = slices.Delete(e.results, closest, closest+1)
}
