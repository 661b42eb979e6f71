package account

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// Failover is where replication stood when the groups left the log to which they now return. That log may go on with
// records that were never replicated, followed by those that came back: A B u X, where the other log has A B X.
type Failover struct {
	HasHappened bool
	// ReplicatedTo is the target offset below which the records are known to have been replicated.
	ReplicatedTo int64
	// SourceEnd is the log end offset, at the failover, of the log that the groups now leave.
	SourceEnd int64
}

func (s *Survey) holdsFailover() bool {
	return s.Failover.HasHappened && s.Target.Contains(s.Failover.ReplicatedTo)
}

// readAtFailover reads the last replicated records in both logs, whose pairs show where the unreplicated ones begin.
func (s *Survey) readAtFailover() {
	if !s.holdsFailover() || !s.canCompare() {
		return
	}
	const width = 1024
	source := proof.Range{Start: s.Failover.SourceEnd - width, End: s.Failover.SourceEnd + width}.Intersect(s.Source.Range)
	target := proof.Range{Start: s.Failover.ReplicatedTo - width, End: s.Failover.ReplicatedTo + width}.Intersect(s.Target.Range)
	if source.Len() > 0 && s.affords(source, target) {
		s.readSource(source)
		s.readTarget(target)
		s.guesses, s.account = append(s.guesses, expectedMatch{source, target}), nil
	}
}

// limitToReplicated ends the claims about a gap where the unreplicated records of a failover may begin, unless they rest
// on compared records or on --ignore-target-only.
func (s *Survey) limitToReplicated(g gap, claims []proof.Claim) []proof.Claim {
	if !s.holdsFailover() || g.origins.Start > s.Failover.SourceEnd {
		return claims
	}
	const unseen = proof.AssumeOnlyReplicas | proof.AssumeDeletedOriginsConsumed | proof.AssumeSurplusIsRepeat | proof.AssumeOlderRecordsNotNeeded
	for i := range claims {
		c := &claims[i]
		if c.Assumptions&unseen == 0 || c.Target.End <= s.Failover.ReplicatedTo {
			continue
		}
		c.Target.End = s.Failover.ReplicatedTo
		if s.IgnoresTargetOnly { // an accepted part would displace the claim that excuses the whole gap
			c.Target.End = c.Target.Start
		}
		if c.Reason == proof.InOrder {
			c.Reason = proof.AnyOrder
		}
	}
	return claims
}

// markFailover recognizes the gap that holds what the failover has left behind.
func (s *Survey) markFailover(g *gap) {
	end := s.Failover.SourceEnd
	g.isAtFailover = s.Failover.HasHappened && s.canCompare() && g.origins.Start <= end && end <= g.origins.End
	if !g.isAtFailover {
		return
	}
	g.hasNoOrigins = g.origins.Len() == 0 || s.source.IsRead(g.origins) && !s.sourceIsCompacted
	for r := range s.source.Records(g.origins) {
		g.hasNoOrigins = g.hasNoOrigins && r.Kind != proof.Committed
	}
}

// LeftBehind describes the records that a failover has left on the log to which a group returns.
type LeftBehind struct {
	Range proof.Range
	// IsLocated is set if Range holds nothing else. Otherwise it may also have records whose counterparts were deleted.
	IsLocated bool
	// Records counts those in Range, and Unread those of them that the group has not consumed.
	Records, Unread Count
	// Passed is where the group can resume if it does not need them. Another obstacle may hold it there.
	Passed Settlement
}

// leftBehindAt returns nil unless the records that keep a proposal at the offset safe are those that the failover has left
// behind.
func (a *Account) leftBehindAt(p Proposal, safe proof.Offset) *LeftBehind {
	g, isRefused := a.refusedGapAt(safe.Value())
	if !isRefused || !g.isAtFailover {
		return nil
	}
	left := &LeftBehind{Range: g.Range}
	for _, e := range proof.EntriesFrom(a.ledger.Entries(), g.Start) {
		if e.Target.Start <= left.Range.Start { // the first part of the gap may have been replicated
			left.Range.Start = max(left.Range.Start, e.Target.End)
		}
	}
	if !left.Range.Contains(safe.Value()) {
		return nil
	}

	upToEnd := p
	upToEnd.Offset = min(p.Offset, g.End)
	left.IsLocated = g.hasNoOrigins
	left.Unread = a.describe(upToEnd, safe.Value(), proof.Unaccounted).Skipped
	left.Records = Count{Min: max(left.Unread.Min, g.targetOnly), Max: left.Range.Len()}

	p.Before = safe.Stored().AssumingUpTo(upToEnd.Offset, proof.AssumeLeftBehindNotNeeded)
	left.Passed = a.Settle(p)
	return left
}
