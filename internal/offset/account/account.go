package account

import (
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Account says where the ranges of a target log were replicated from, as far as a Survey has established that. It holds
// no records, and does not change.
type Account struct {
	// ledger lists the ranges of the target log whose explanation internal/offset/proof has accepted, each with the source
	// offsets that it comes from.
	ledger *proof.Ledger
	// gaps are the target ranges whose records could not be matched one to one with source records, in ascending order.
	gaps []gap
	// source and target reach from the log start offset to the log end offset of the two partitions.
	source, target proof.Range
	// replicator is the writer of the record at the newest offset sync, or nil.
	replicator *proof.Writer
	// hasHoles is set if there is a sign of transactions, compaction or a filter.
	hasHoles bool
	// needsWholeLogs is set if a record cannot be identified from its surroundings: timestamps are not preserved, or
	// some source records are equal.
	needsWholeLogs bool
	// isCompacted is set if either log is.
	isCompacted bool
	// mayHaveLostEquals is set if the source is compacted and has records with equal content. A target record may then
	// be the replica of a record that compaction has removed, and not of the equal one that it was paired with.
	mayHaveLostEquals bool
	// mayMatchByChance is set if the records that were read do not tell the topic from a recreated one.
	mayMatchByChance bool
}

// Proposal is a target offset at which a consumer group might resume. It has not yet been checked for skipped records.
type Proposal struct {
	// Commit is the group's committed offset on the source. Offset is the target offset proposed as its translation.
	Commit, Offset int64
	// IsLocated is set if Offset was derived from Commit, by records, offset syncs or a checkpoint. If Offset lies in a
	// range that is only assumed to hold replicas, the part below it then counts as consumed. Leave it unset for an
	// offset of unknown origin, such as one that a group has on the target.
	IsLocated bool
	// NeedsRest asks for the log above Offset to be examined too, so that Account.RestFor can rule out duplicates.
	NeedsRest bool
	// Before is a target offset that an earlier check of the same two logs found safe, with the committed source offset
	// that it was checked for. The target log below it need not be checked again. It may be empty.
	Before proof.Stored
	// ConsumedLost is the number of source offsets, from Commit on, that the group had consumed before a log truncation
	// removed them from the source. If the group had reached 150 and the source was truncated to 100, Commit is 100 and
	// ConsumedLost is 50.
	ConsumedLost int64
	// ConsumedOnTarget is a target offset below which the group has consumed everything, although the logs may no
	// longer show that. Either the group has consumed on the target itself, or the source has since lost those records.
	ConsumedOnTarget int64
	// ConsumedRanges are target offsets that the group has read on the target itself. They say nothing about the records
	// below them, so a range is passed only if the log is safe up to it.
	ConsumedRanges ledger.Ranges
}

// consumedEnd returns the end of the target records from offset on that the group has consumed, or offset if there are none.
func (p Proposal) consumedEnd(offset int64) int64 {
	end := max(offset, p.ConsumedOnTarget)
	for _, r := range p.ConsumedRanges {
		if r.Contains(end) {
			end = r.End
		}
	}
	return end
}

// firstUnproved returns the target offset from which the log must still be checked for records that the group would
// skip. That is the offset that an earlier check found safe (p.Before), or 0 if that check was for a higher committed
// offset and so does not apply.
func (p Proposal) firstUnproved() int64 {
	if p.Before.Commit <= p.Commit {
		return p.Before.Offset
	}
	return 0
}

// Settlement is the offset at which a group can safely resume, as Account.Settle has found it for a Proposal.
type Settlement struct {
	Safe proof.Offset // the proposed offset or, if there is an obstacle, the highest one below it that is safe
	// Obstacle says why the proposed offset might skip records. It is nil unless that offset had to be lowered.
	Obstacle *Obstacle
}

// Obstacle says why a group cannot start at the proposed target offset, how many records it would skip there, and how
// many duplicates the lower, safe offset costs instead.
type Obstacle struct {
	Kind proof.ObstacleKind `json:"kind"`
	// Sign is set if the source is lost, and the obstacle was found in the target log alone.
	Sign Sign `json:"sign,omitempty"`
	// Proposed is the offset that was refused. The records that might be skipped lie below it.
	Proposed int64 `json:"beyond"`
	// Skipped is how many records a group that starts at Proposed would never get.
	Skipped Count `json:"skipped"`
	// Duplicates is how many more duplicates a group gets if it starts at the safe offset instead of at Proposed.
	Duplicates Count `json:"duplicates"`
	// LeftBehind is set if the records at the safe offset are those that a failover has left behind.
	LeftBehind *LeftBehind `json:"-"`
}

// Count is a number of records that is only known to lie between Min and Max, both inclusive.
type Count struct {
	Min int64 `json:"min"`
	Max int64 `json:"max"`
}

// Settle checks, with package proof, that the proposed offset skips no record. If it might skip one, Settle returns the
// highest lower offset that passes the check, together with the reason.
func (a *Account) Settle(p Proposal) Settlement {
	p.Offset = min(p.Offset, a.target.End)
	certificate := proof.Certificate{Commit: p.Commit, Offset: p.Offset, IsLocated: p.IsLocated, Before: p.Before}
	safe, obstacle := a.certify(certificate)
	switch {
	case obstacle == nil:
		return Settlement{Safe: a.withoutOutdatedAssumptions(certificate, safe)}
	case obstacle.Kind == proof.BeyondLogEnd:
		return a.settleBeyondLogEnd(p)
	}
	safe = a.highestSafe(certificate, obstacle.Offset)
	if end := p.consumedEnd(safe.Value()); end > safe.Value() {
		p.Before = safe.Stored().AssumingUpTo(min(end, p.Offset), proof.AssumeConsumedEarlier)
		p.ConsumedOnTarget, p.ConsumedRanges = 0, p.ConsumedRanges.Within(proof.Range{Start: end, End: p.Offset})
		return a.Settle(p)
	}
	if before, isLost := a.passLostRecords(p, safe); isLost {
		p.Before, p.ConsumedLost = before, 0
		return a.Settle(p)
	}
	described := a.describe(p, safe.Value(), obstacle.Kind)
	described.LeftBehind = a.leftBehindAt(p, safe)
	return Settlement{safe, described}
}

// certify has package proof check an offset, and adds the doubts about the evidence, which that package takes as true.
func (a *Account) certify(c proof.Certificate) (proof.Offset, *proof.Obstacle) {
	c.Before = a.uncontradicted(c.Before)
	safe, obstacle := a.ledger.Certify(c)
	if a.mayMatchByChance && safe.Value() > a.target.Start {
		safe = safe.Assuming(proof.AssumeUniqueRecords)
	}
	return safe, obstacle
}

// withoutOutdatedAssumptions checks a safe offset again without the earlier result. What that had to assume may have
// been read or consumed since, and would otherwise be handed on from round to round.
func (a *Account) withoutOutdatedAssumptions(c proof.Certificate, safe proof.Offset) proof.Offset {
	const temporary = proof.AssumeOnlyReplicas | proof.AssumeUniqueRecords
	if c.Before.Assumptions&temporary == 0 {
		return safe
	}
	c.Before = proof.Stored{}
	lasting := safe.Grade().Assumptions &^ temporary
	if fresh, obstacle := a.certify(c); obstacle == nil && fresh.Grade().Assumptions == lasting {
		return fresh
	}
	return safe
}

// uncontradicted lowers an earlier result to the first target-only record that was since found in its assumed range.
func (a *Account) uncontradicted(before proof.Stored) proof.Stored {
	const passesTargetOnly = proof.AssumeConsumedEarlier | proof.AssumeLeftBehindNotNeeded
	if before.Level != proof.Assumed || before.Assumptions&passesTargetOnly != 0 {
		return before
	}
	for _, g := range a.gaps {
		isAssumed := before.AssumedOffsets == 0 || before.AssumedRange.Contains(g.firstTargetOnly)
		if g.isRefused && g.hasTargetOnly && isAssumed {
			before.Offset = min(before.Offset, g.Start)
		}
	}
	return before
}

// Check reports whether a group with this committed offset skips no record if it starts at a target offset, and returns
// that offset with its evidence level. It never assumes that the target offset is the translation of the committed
// one and, unlike Settle, does not look for a lower one. commit is a source offset. before is the result of an earlier
// check of the same logs, and may be empty.
func (a *Account) Check(commit, offset int64, before proof.Stored) (_ proof.Offset, isSafe bool) {
	safe, obstacle := a.certify(proof.Certificate{Commit: commit, Offset: offset, Before: before})
	return safe, obstacle == nil
}

// HasHoles reports whether there is a sign of transactions, compaction or a filter, so that offsets do not count records.
func (a *Account) HasHoles() bool { return a.hasHoles }

// LogStart returns the log start offset of the target partition.
func (a *Account) LogStart() int64 { return a.target.Start }

// LogEnd returns the offset at which the surveyed target log ends.
func (a *Account) LogEnd() int64 { return a.target.End }

// highestSafe returns the highest target offset up to c.Offset at which the group skips no record, by binary search.
// refused is the target offset of the first record that a start at c.Offset might skip.
//
// The result may lie above refused, because the replicator may have written a second copy of that record to the target.
// If source offset 100 is at target offsets 500 and 520, a group that committed 100 misses it when it starts at 530
// (refused is 500), but still gets it when it starts at 520.
func (a *Account) highestSafe(c proof.Certificate, refused int64) proof.Offset {
	c.IsLocated = false
	proposed, low := c.Offset, a.target.Start
	certify := func(offset int64) (proof.Offset, bool) {
		c.Offset = offset
		safe, obstacle := a.certify(c)
		return safe, obstacle == nil
	}
	if _, isSafe := certify(refused); isSafe {
		low = refused
	}
	n := sort.Search(int(proposed-low), func(n int) bool {
		_, isSafe := certify(low + 1 + int64(n))
		return !isSafe
	})
	safe, _ := certify(low + int64(n))
	return safe
}

// passLostRecords raises a safe target offset past records that look as if another producer wrote them, but are taken
// for the p.ConsumedLost records that the group consumed before the source was truncated. isLost is false if there are
// no such records, or if no unexplained target range that they could be in lies at the safe offset.
func (a *Account) passLostRecords(p Proposal, safe proof.Offset) (_ proof.Stored, isLost bool) {
	g, isFound := a.refusedGapAt(safe.Value())
	if p.ConsumedLost == 0 || !isFound || g.origins.Start > p.Commit {
		return proof.Stored{}, false
	}
	return safe.Stored().AssumingUpTo(min(g.End, g.Start+p.ConsumedLost), proof.AssumeConsumedEarlier), true
}

// settleBeyondLogEnd handles a committed offset above the source's log end offset. The source log was truncated at an
// unknown offset, and may have grown again since. The first target records that no source record explains are taken to
// mark that offset, if there are enough of them to reach beyond the source's present log end.
func (a *Account) settleBeyondLogEnd(p Proposal) Settlement {
	safe := proof.LogStart(a.target)
	if i := slices.IndexFunc(a.gaps, func(g gap) bool { return g.isRefused }); i >= 0 {
		g := a.gaps[i]
		lost := Proposal{Commit: min(g.origins.Start, a.source.End), Offset: min(g.End, p.Offset), IsLocated: p.IsLocated}
		if lost.Commit+g.Len() > a.source.End {
			lost.ConsumedLost = p.Commit - lost.Commit
			safe = a.Settle(lost).Safe.Assuming(proof.AssumeSourceNotTruncated)
			p.Commit = lost.Commit
		}
	}
	if safe.Value() >= p.Offset {
		return Settlement{Safe: safe}
	}
	obstacle := a.describe(p, safe.Value(), proof.BeyondLogEnd)
	// The offset of the truncation is unknown, so any record may have been produced after it, and be unconsumed.
	if p.Commit > a.source.End {
		obstacle.Skipped, obstacle.Duplicates.Min = Count{Max: p.Offset - safe.Value()}, 0
	}
	return Settlement{safe, obstacle}
}

// refusedGapAt returns the range of target records around a target offset that could not be matched one to one with
// source records, if package proof also accepted no other explanation for that whole range. Other producers may have
// written such records.
func (a *Account) refusedGapAt(offset int64) (gap, bool) {
	g, isFound := a.gapAt(offset)
	return g, isFound && g.isRefused
}

func (a *Account) gapAt(offset int64) (_ gap, isFound bool) {
	i := sort.Search(len(a.gaps), func(i int) bool { return a.gaps[i].End > offset })
	if i == len(a.gaps) || a.gaps[i].Start > offset {
		return gap{}, false
	}
	return a.gaps[i], true
}

// describe builds the Obstacle for a proposed target offset that might skip records. It bounds the skipped records and
// the duplicates by counting the records between the safe offset and the proposed one.
func (a *Account) describe(p Proposal, safe int64, kind proof.ObstacleKind) *Obstacle {
	between := proof.Range{Start: safe, End: p.Offset}
	var (
		consumed          int64 // replicas of consumed records
		certainlyConsumed int64 // those that are a first replica and rest on no assumption
		empty, targetOnly int64
		neverConsumed     int64 // the target-only records that cannot be replicas of an earlier source topic
		reach             int64 // the source offset after the highest one that was replicated
	)
	for _, e := range a.ledger.Entries() {
		part := e.Target.Intersect(between)
		switch shift := e.Target.Start - e.Source.Start; e.Reason {
		case proof.Empty:
			empty += part.Len()
		case proof.Compared:
			if e.Source.End <= p.Commit && e.AssumptionsFor(p.Commit) == 0 {
				consumed += part.Len()
			}
			reach = max(reach, e.Source.End)
		case proof.Paired:
			assumptions := e.AssumptionsFor(p.Commit)
			if assumptions&proof.AssumeUniqueRecords == 0 {
				consumed += part.Intersect(proof.Range{End: p.Commit + shift}).Len()
			}
			if assumptions == 0 {
				certainlyConsumed += part.Intersect(proof.Range{Start: reach + shift, End: p.Commit + shift}).Len()
			}
			reach = max(reach, e.Target.End-shift)
		}
	}
	for _, g := range a.gaps {
		if part := g.Intersect(between); g.isRefused && part.Len() > 0 {
			n := max(0, g.targetOnly-(g.Len()-part.Len()))
			if targetOnly += n; !g.isHead {
				neverConsumed += n
			}
		}
	}
	if a.isCompacted { // the cleaner may remove any of those records before the group reads them
		certainlyConsumed = 0
	}
	records := between.Len() - empty
	o := &Obstacle{Kind: kind, Proposed: p.Offset,
		Skipped: Count{Max: records - consumed}, Duplicates: Count{certainlyConsumed, records - neverConsumed}}
	if kind != proof.BeyondLogEnd && a.IsKnownToSkipRecords(p) {
		o.Skipped.Min = min(max(1, targetOnly), o.Skipped.Max)
	}
	return o
}

// IsKnownToSkipRecords reports whether a group that starts at the proposed offset would certainly miss a record. That
// is stricter than a refusal by internal/offset/proof, which already refuses an offset that might skip one.
func (a *Account) IsKnownToSkipRecords(p Proposal) bool {
	commit, offset := p.Commit, min(p.Offset, a.target.End)
	_, obstacle := a.ledger.Certify(proof.Certificate{Commit: commit, Offset: offset, IsLocated: true, Before: p.Before})
	if obstacle == nil || obstacle.Kind == proof.BeyondLogEnd {
		return false
	}
	if obstacle.Kind == proof.Unaccounted {
		g, isRefused := a.refusedGapAt(obstacle.Offset)
		return isRefused && g.targetOnly > max(0, g.End-offset)
	}
	for _, e := range a.ledger.Entries() {
		if e.Target.Contains(obstacle.Offset) && (!e.IsIdentified() || a.mayHaveLostEquals) {
			return false // it may be the replica of an equal record that the group has consumed
		}
	}
	// The replicator may have restarted in any unpaired range above the offset, and replicated the record again there.
	// That is ruled out only if the range cannot hold the record's source offset.
	return !slices.ContainsFunc(a.gaps, func(g gap) bool {
		reach := max(g.origins.End, g.origins.Start+g.Len())
		if g.isTail {
			reach = g.origins.Start + 2*g.Len()
		}
		isBelow := !g.isRewind() && !g.isTail && g.isJump && obstacle.Origin >= g.origins.Start+2*g.Len() && obstacle.Origin < g.origins.End-2*g.Len()
		return g.End > offset && g.Len() > 0 && obstacle.Origin < reach && !isBelow
	})
}

// HighestPossible tightens high, an upper bound for the exact translation of commit. It returns the offset just below
// the first one that is known to skip a record, or high if that is not known to skip any.
func (a *Account) HighestPossible(commit int64, safe proof.Offset, high int64) int64 {
	low := safe.Value()
	skips := func(offset int64) bool {
		return a.IsKnownToSkipRecords(Proposal{Commit: commit, Offset: offset, Before: safe.Stored()})
	}
	if high <= low || !skips(high) {
		return high
	}
	return low + int64(sort.Search(int(high-low), func(n int) bool { return skips(low + 1 + int64(n)) }))
}

// EndOfDuplicates returns the target offset after the last record that was seen to be, or may be, a replica of a
// consumed one. Unlike the search in translate/search, it does not assume that records were replicated in order. commit
// is the group's committed source offset. The result is 0 if no such record is known.
func (a *Account) EndOfDuplicates(commit int64) (end int64) {
	for _, e := range a.ledger.Entries() {
		if e.IsIdentified() && e.Source.Start < commit {
			end = min(e.Target.End, e.Target.Start+commit-e.Source.Start)
		}
		if e.Reason == proof.Compared && e.Source.End <= commit {
			end = e.Target.End
		}
	}
	for _, g := range a.gaps {
		if g.hasLateReplica {
			end = max(end, g.End)
		}
	}
	return end
}

// mayHaveUnconsumedBelow reports whether records that the group has not consumed may lie below a proposed target
// offset. That offset is then safe only if those records were replicated again at or after it.
func (a *Account) mayHaveUnconsumedBelow(p Proposal) bool {
	for _, e := range a.ledger.Entries() {
		part := e.Target.Intersect(proof.Range{Start: p.firstUnproved(), End: p.Offset})
		reach := e.Source.End
		if e.Reason == proof.Paired {
			reach = e.Source.Start + part.End - e.Target.Start
		} else if part.End == p.Offset {
			continue
		}
		if part.Len() > 0 && reach > p.Commit {
			return true
		}
	}
	return false
}

// TargetOnlyBelow counts the records below a target offset that were not found on the source (target-only records), and
// that a group is assumed not to need: they predate replication, or the user passed --ignore-target-only. A group that
// starts at the offset never reads them.
func (a *Account) TargetOnlyBelow(offset int64) (records int64) {
	for _, g := range a.gaps {
		if g.End <= offset && g.reason == proof.Excused && !g.isTransformed {
			records += g.targetOnly
		}
	}
	return records
}

// Assume returns an offset that is safe only on the assumptions a. It is for a target partition with records from
// several source partitions, where nothing can be checked. target reaches from the partition's log start to its end,
// and offset is a target offset.
func Assume(target proof.Range, offset int64, a proof.Assumptions) proof.Offset {
	before := proof.LogStart(target).Stored().AssumingUpTo(offset, a)
	nothing := FromSyncs(Partitions{Source: Log{Range: UnknownLog}, Target: Log{Range: target}})
	return nothing.Settle(Proposal{Offset: offset, Before: before}).Safe.AsLowerBound()
}
