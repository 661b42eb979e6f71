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
