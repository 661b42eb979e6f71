package account

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// claimsFor returns the possible explanations (claims) of where the unmatched target range g comes from, for
// internal/offset/proof to verify. They are in the order of the target log. Of several claims about the same range, the
// strongest comes first, since the first that holds is accepted.
func (s *Survey) claimsFor(g gap, checker *proof.Checker) []proof.Claim {
	claims := []proof.Claim{{Reason: proof.Empty, Target: proof.Range{Start: g.withEdges.Start, End: g.Start}}}
	if g.Len() == 0 {
		return claims
	}
	claims = append(claims, proof.Claim{Reason: proof.Compared, Target: g.Range})
	if len(s.unmatched(g.Range, checker, 1)) > 0 && s.isTransformed(g) {
		claims = append(claims, g.claim(proof.Excused, g.origins, proof.AssumeTransformed))
	}
	if !g.hasTargetOnly && !g.wasRefused {
		claims = append(claims, s.replicaClaims(g, checker)...)
	}
	if s.predatesReplication(g, checker) {
		claims = append(claims, g.claim(proof.Excused, proof.Range{}, proof.AssumeOlderRecordsNotNeeded))
	}
	if s.IgnoresTargetOnly {
		claims = append(claims, g.claim(proof.Excused, proof.Range{}, proof.AssumeOtherProducersNotNeeded))
	}
	if claim, isPossible := s.claimBeforeTargetOnly(g, checker); isPossible {
		claims = append(claims, claim)
	}
	if claim, isPossible := s.claimBeforeFirstUnmatched(g, checker); isPossible {
		claims = append(claims, claim)
	}
	return append(claims, proof.Claim{Reason: proof.Empty, Target: proof.Range{Start: g.End, End: g.withEdges.End}})
}

// claim returns, for internal/offset/proof to verify, the statement that the gap's whole target range comes from the given
// source range, in the way that reason says and on the assumptions a.
func (g gap) claim(reason proof.Reason, source proof.Range, a proof.Assumptions) proof.Claim {
	return proof.Claim{Target: g.Range, Source: source, Reason: reason, Assumptions: a}
}

// replicaClaims returns the explanations, for internal/offset/proof to verify, by which the unmatched target range g holds
// only copies of source records: first that the replicator went straight through it, and then that the replicator
// restarted in it. It leaves out one that the evidence rules out.
func (s *Survey) replicaClaims(g gap, checker *proof.Checker) (claims []proof.Claim) {
	isRestartRuledOut, hasRoom := s.isRestartRuledOut(g, checker), !s.hasUnexplainedSurplus(g)
	if !g.isRewind() && (hasRoom || isRestartRuledOut) {
		reason := proof.InOrder
		if g.isJump || !hasRoom {
			reason = proof.AnyOrder
		}
		claims = append(claims, g.claim(reason, s.plausibleOrigins(g), s.assumptionFor(g, checker)))
	}
	if g.isRewind() || !isRestartRuledOut {
		restart := g.claim(proof.AnyOrder, s.possibleOrigins(g), s.assumptionFor(g, checker))
		restart.IsSuspect = s.hasSuspectSurplus(g, checker)
		claims = append(claims, restart)
	}
	return claims
}

// hasSuspectSurplus reports whether the target range g is longer than its source range, and those of its records that
// were read give no sign of a restart: some equal neither a source record nor another target record.
func (s *Survey) hasSuspectSurplus(g gap, checker *proof.Checker) bool {
	// Before the first pair, a surplus is normal: compaction has removed the offset syncs of all the old restarts.
	precedesFirstPair := g.isHead && !g.isTail
	if s.IgnoresTargetOnly || g.isRewind() || precedesFirstPair || !s.hasUnexplainedSurplus(g) {
		return false
	}
	unmatched := s.unmatched(g.Range, checker, -1)
	isRepeated := func(r proof.Record) bool { return checker.InTarget.Occurrences(r).Len() > 1 }
	return len(unmatched) > 0 && !slices.ContainsFunc(unmatched, isRepeated)
}

// claimBeforeTargetOnly explains the part of g below its first known target-only record, if the source has deleted the
// origins of that part. The batches or an earlier survey must show where such records begin.
func (s *Survey) claimBeforeTargetOnly(g gap, checker *proof.Checker) (_ proof.Claim, isPossible bool) {
	if isStartKnown := g.isToldByWriter || g.wasRefused; !isStartKnown || !g.hasLostOrigins {
		return proof.Claim{}, false
	}
	if g.hasTargetOnly {
		g.End = g.firstTargetOnly
	}
	if g.wasRefused {
		g.End = min(g.End, g.firstRefused)
	}
	return g.claim(proof.AnyOrder, g.origins, s.assumptionFor(g, checker)), s.wasScanned(g.Range) || s.target.IsRead(g.Range)
}

// claimBeforeFirstUnmatched returns an explanation for only the first part of the target range g, up to the first
// record that equals no source record: that this part holds copies of source records. Each of its records equals some
// source record, even if it is unknown which one it was copied from. This matters only if internal/offset/proof refuses all
// explanations of the whole range.
func (s *Survey) claimBeforeFirstUnmatched(g gap, checker *proof.Checker) (_ proof.Claim, isPossible bool) {
	first := s.unmatched(g.Range, checker, 1)
	if len(first) == 0 || g.isRewind() {
		return proof.Claim{}, false
	}
	matched := proof.Range{Start: g.Start, End: first[0].Offset}
	if !s.target.IsRead(matched) {
		return proof.Claim{}, false
	}
	origins := g.origins
	if !g.isHead {
		origins = s.nextOrigins(g, matched.Len())
	}
	return proof.Claim{
		Target:      matched,
		Source:      origins,
		Reason:      proof.AnyOrder,
		Assumptions: proof.AssumeReplicatedOnce,
	}, true
}

// predatesReplication reports whether an unmatched range at the start of the target log can be taken for records that
// were there before replication began. No replica may lie before or among them. That excuses them only if the
// groups return to this log, where they have read before.
func (s *Survey) predatesReplication(g gap, checker *proof.Checker) bool {
	mayFollowDeletedReplicas := s.Target.Start > 0 && g.origins.End > s.Source.Start
	if isReturn := s.IsFailback || s.IsReturn; !isReturn || !g.isHead || g.isTail || mayFollowDeletedReplicas {
		return false
	}
	hasSeenEqual := false
	for r := range s.target.Records(g.Range) {
		hasEqual := checker.InSource.Occurrences(r).Len() > 0
		if r.Kind == proof.Committed && hasSeenEqual && !hasEqual {
			return false
		}
		hasSeenEqual = hasSeenEqual || r.Kind == proof.Committed && hasEqual
	}
	return true
}

// assumptionFor returns what must be assumed to accept the target range g as copies of source records. That depends on
// why its records could not be matched one to one: for example, they were not read, or the source has deleted the
// originals.
func (s *Survey) assumptionFor(g gap, checker *proof.Checker) proof.Assumptions {
	a := s.reasonForAssuming(g, checker)
	// A stream pairs nothing among records that look alike, although the source has their origins.
	isExplainedByCompaction := s.sourceIsCompacted && !s.needsWholeLogs(checker)
	hasUncomparedOrigins := s.canCompare() && !isExplainedByCompaction && s.source.unreadCount(s.plausibleOrigins(g)) > leafWidth
	if a == proof.AssumeDeletedOriginsConsumed && (hasUncomparedOrigins || len(s.unreadPartsOf(g)) > 0) {
		a |= proof.AssumeOnlyReplicas
	}
	// Deleted origins cannot explain more offsets than the source ever had, and nothing else was read that could.
	if a == proof.AssumeDeletedOriginsConsumed && g.isHead && s.Target.Reader == nil && s.hasUnexplainedSurplus(g) {
		a |= proof.AssumeSurplusIsRepeat
	}
	if a != proof.AssumeReplicatedOnce && g.hasOtherKindOfWriter {
		a |= proof.AssumeEarlierReplicator
	}
	return a
}

func (s *Survey) reasonForAssuming(g gap, checker *proof.Checker) proof.Assumptions {
	// Without telling timestamps, a stream that pairs nothing may just have looked at the wrong source offsets.
	mayHaveLostOrigins := g.origins.Start < s.Source.Start || s.sourceIsCompacted && !s.needsWholeLogs(checker)
	switch {
	case !g.isHead && g.origins.Start < s.Source.Start && !s.hasUnexplainedSurplus(g),
		g.isHead && g.hasLostOrigins,
		mayHaveLostOrigins && s.wasScanned(g.Range) && (g.isHead || !s.hasUnexplainedSurplus(g)):
		return proof.AssumeDeletedOriginsConsumed
	case s.hasUnexplainedSurplus(g) && !g.isRewind():
		return proof.AssumeSurplusIsRepeat
	case !s.target.IsRead(g.Range):
		return proof.AssumeOnlyReplicas
	case len(s.unmatched(g.Range, checker, 1)) == 0:
		return proof.AssumeReplicatedOnce
	case s.source.IsRead(g.origins.Intersect(s.Source.Range)) && (s.Source.Start > 0 || s.sourceIsCompacted):
		return proof.AssumeDeletedOriginsConsumed
	}
	return proof.AssumeOnlyReplicas
}
