package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// leaderEpoch checks the leader epoch that is committed with an offset (KIP-320).
var leaderEpoch = check.Check{Code: codes.TargetLeaderEpochWrong, Granularity: finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets | finding.TargetGroup, OptionalFacts: finding.TargetLeaderEpochs,
	Applies: HasTargetCommitWithLeaderEpoch, SkipReason: LeaderEpochEndUnknownReason, Run: findWrongEpoch, Fixes: commitWithoutEpoch}

// HasTargetCommitWithLeaderEpoch reports whether a group without members on the target has an offset there that was committed with a leader epoch.
// MirrorMaker 2 commits without one, which is always safe.
func HasTargetCommitWithLeaderEpoch(model *flow.Model, s flow.CheckSubject) bool {
	o, st := s.Row.TargetCommit().Get()
	return st == snapshot.Known && o.LeaderEpoch >= 0 && idleWithOffset(model, s)
}

// epochEnd returns the OffsetForLeaderEpoch result for the committed epoch, and the partition's current epoch.
func epochEnd(row flow.GroupPartition) (end snapshot.LeaderEpochEndOffset, current int32, reason *snapshot.UnknownReason) {
	p, st := row.TargetPartition().Get()
	o, ost := row.TargetCommit().Get()
	if st != snapshot.Known || ost != snapshot.Known {
		return end, 0, nil
	}
	current, st = p.LeaderEpoch.Get()
	if st != snapshot.Known {
		return end, 0, orNotAsked(p.LeaderEpoch.Reason())
	}
	es, st := p.EpochEnds.Get()
	if st != snapshot.Known {
		return end, current, orNotAsked(p.EpochEnds.Reason())
	}
	reason = &snapshot.UnknownReason{Code: "not-asked", Cluster: row.Flow.Target, API: "OffsetForLeaderEpoch", Why: fmt.Sprintf("the end offset of epoch %d was not requested", o.LeaderEpoch)}
	for _, e := range es {
		if e.RequestedEpoch != o.LeaderEpoch {
			continue
		}
		if e.End >= 0 || o.LeaderEpoch > current {
			return e, current, nil
		}
		reason.Code, reason.Why = "undetermined", fmt.Sprintf("the broker does not know the end offset of epoch %d, although the partition is at epoch %d", o.LeaderEpoch, current)
		break
	}
	return end, current, reason
}

func LeaderEpochEndUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, _, reason := epochEnd(s.Row)
	return reason
}

// findWrongEpoch reports a committed leader epoch that does not match the target partition. If the epoch ends below the committed offset, a
// Java consumer starts at the epoch's end, regardless of auto.offset.reset. If the epoch is in the future, the consumer blocks.
func findWrongEpoch(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	o, _ := row.TargetCommit().Get()
	e, current, reason := epochEnd(row)
	if reason != nil {
		return nil
	}
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "T", Value: o.Offset}, {Name: "committed epoch", Value: o.LeaderEpoch}, {Name: "current epoch", Value: current}},
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: f.Target, Command: repair.ConsumerGroupsCommand(f.Dst, "--describe --group "+finding.ShellQuote(row.Group)+" --verbose"), LookFor: "CURRENT-OFFSET, and LEADER-EPOCH (tools of 4.0 and later)"},
			repair.DescribeTopicCommand(f.Dst, row.TargetTopicName, "the partition's leader; leader-epoch-checkpoint in its log directory lists the epochs and their start offsets")},
	}
	switch {
	case e.End < 0 && o.LeaderEpoch > current:
		fd.Cause = fmt.Sprintf("the offset was committed with leader epoch %d, and %s-%d is only at epoch %d", o.LeaderEpoch, row.TargetTopicName, row.Part, current)
		fd.Consequence = "Java consumers that start there consume nothing and report no error until the partition reaches that epoch."
	case e.End >= 0 && e.End < o.Offset:
		fd.AddEvidence("end of that epoch", e.End)
		fd.Cause = fmt.Sprintf("the offset %d was committed with leader epoch %d, which ends at %d in %s-%d", o.Offset, o.LeaderEpoch, e.End, row.TargetTopicName, row.Part)
		fd.Consequence = fmt.Sprintf("Java consumers assume log truncation and start at %d, %d offsets earlier, regardless of auto.offset.reset (with none they fail).", e.End, o.Offset-e.End)
		if end, ok := row.TargetLogEndOffset(); ok && e.End == end {
			fd.Consequence = fmt.Sprintf("Java consumers start at the log end offset (%d), regardless of auto.offset.reset: no reset takes place.", e.End)
		}
	default:
		return nil
	}
	if sourceOffset, st := row.SourceCommit().Get(); st == snapshot.Known && sourceOffset.LeaderEpoch == o.LeaderEpoch && o.LeaderEpoch > 0 {
		fd.Cause += fmt.Sprintf("; the group's offset on %s has the same epoch, as happens when a commit is copied with all its fields", f.Source)
	}
	return fd
}

func commitWithoutEpoch(x check.MergedFinding) []repair.Fix {
	var steps []repair.Step
	for _, row := range x.GroupPartitions() {
		o, _ := row.TargetCommit().Get()
		steps = append(steps, repair.RecommitOffsetStep(row, o.Offset))
	}
	return repair.KafkaFix(fmt.Sprintf("Commit the same offset again without an epoch while the group is empty on %s; Kafka's own tool does this. The tool that copied the commit must omit the epoch: it belongs to the other cluster's log.", x.Flow.Target), 0, steps...)
}
