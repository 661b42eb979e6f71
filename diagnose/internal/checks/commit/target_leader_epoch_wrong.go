package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var leaderEpoch = check.Check{
	Code:          codes.TargetLeaderEpochWrong,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets | finding.TargetGroup,
	OptionalFacts: finding.TargetLeaderEpochs,
	Applies:       HasTargetCommitWithLeaderEpoch,
	SkipReason:    LeaderEpochEndUnknownReason,
}.OnRow(findWrongEpoch)

// findWrongEpoch reports a committed leader epoch (KIP-320) that does not match the target partition. If the epoch ends
// below the committed offset, a Java consumer starts at the epoch's end, regardless of auto.offset.reset. If the epoch
// is higher than the partition's current leader epoch, the consumer blocks.
func findWrongEpoch(row flow.GroupPartition) check.Problem {
	epoch, reason := lookUpCommittedEpoch(row)
	if reason != nil {
		return nil
	}
	endsBelowOffset := 0 <= epoch.end && epoch.end < epoch.commit.Offset
	if !endsBelowOffset && !epoch.isInFuture() {
		return nil
	}
	return epoch
}

// HasTargetCommitWithLeaderEpoch reports whether a group without members on the target has an offset there that was
// committed with a leader epoch. MirrorMaker 2 commits without one, which is always safe.
func HasTargetCommitWithLeaderEpoch(model *flow.Model, s flow.CheckSubject) bool {
	commit, ok := s.Row.TargetCommit().Value()
	return ok && commit.LeaderEpoch >= 0 && isIdleWithOffset(model, s)
}

// LeaderEpochEndUnknownReason returns why it is unknown at which offset the leader epoch of the group's commit on the
// target ends, or nil if that is known.
func LeaderEpochEndUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	_, reason := lookUpCommittedEpoch(s.Row)
	return reason
}

// committedEpoch is the leader epoch of a commit on the target, and what the broker knows about it.
type committedEpoch struct {
	row     flow.GroupPartition
	commit  snapshot.CommittedOffset
	current int32 // the partition's leader epoch
	end     int64 // the committed epoch's end offset, from OffsetForLeaderEpoch; negative if the broker has none
}

func (p committedEpoch) isInFuture() bool { return p.end < 0 && p.commit.LeaderEpoch > p.current }

func lookUpCommittedEpoch(row flow.GroupPartition) (committedEpoch, *snapshot.UnknownReason) {
	partition, hasPartition := row.TargetPartition().Value()
	commit, hasCommit := row.TargetCommit().Value()
	epoch := committedEpoch{row: row, commit: commit, current: partition.LeaderEpoch.OrZero()}
	switch {
	case !hasPartition || !hasCommit:
		return epoch, nil
	case !partition.LeaderEpoch.Known():
		return epoch, reasonOrNotRequested(partition.LeaderEpoch.Reason())
	case !partition.EpochEnds.Known():
		return epoch, reasonOrNotRequested(partition.EpochEnds.Reason())
	}

	reason := snapshot.NotAsked(fmt.Sprintf("the end offset of epoch %d was not requested", commit.LeaderEpoch))
	for _, answer := range partition.EpochEnds.OrZero() {
		if answer.RequestedEpoch != commit.LeaderEpoch {
			continue
		}
		if epoch.end = answer.End; epoch.end >= 0 || epoch.isInFuture() {
			return epoch, nil
		}
		reason = snapshot.Undetermined(fmt.Sprintf("the broker does not know the end offset of epoch %d, although "+
			"the partition is at epoch %d", commit.LeaderEpoch, epoch.current))
		break
	}
	reason.Cluster, reason.API = row.Flow.Target, "OffsetForLeaderEpoch"
	return epoch, reason
}

func (p committedEpoch) Finding() *finding.Finding {
	row, f, commit := p.row, p.row.Flow, p.commit
	fd := &finding.Finding{}
	fd.AddEvidence("T", commit.Offset)
	fd.AddEvidence("committed epoch", commit.LeaderEpoch)
	fd.AddEvidence("current epoch", p.current)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Target,
		Command: describeGroupOnTargetCommand(f, row.Group, "--verbose"),
		LookFor: "CURRENT-OFFSET, and LEADER-EPOCH (tools of 4.0 and later)",
	})
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, row.TargetTopicName,
		"the partition's leader; leader-epoch-checkpoint in its log directory lists the epochs and their start offsets"))

	if p.isInFuture() {
		fd.Cause = fmt.Sprintf("the offset was committed with leader epoch %d, and %s-%d is only at epoch %d",
			commit.LeaderEpoch, row.TargetTopicName, row.Part, p.current)
		fd.Consequence = "Java consumers that start from the target offset consume nothing and report no error, " +
			"until the partition reaches the committed leader epoch."
	} else {
		p.describeTruncation(fd)
	}
	if commit.LeaderEpoch > 0 && row.SourceCommit().OrZero().LeaderEpoch == commit.LeaderEpoch {
		fd.Cause += ". The group's offset on " + f.Source + " has the same epoch, which suggests that a tool copied " +
			"the commit from there"
	}
	return fd
}

func (p committedEpoch) describeTruncation(fd *finding.Finding) {
	fd.AddEvidence("end of that epoch", p.end)
	fd.Cause = fmt.Sprintf("offset %d was committed with leader epoch %d, but that epoch ends at offset %d in %s-%d",
		p.commit.Offset, p.commit.LeaderEpoch, p.end, p.row.TargetTopicName, p.row.Part)
	if logEnd, ok := p.row.TargetLogEndOffset(); ok && p.end == logEnd {
		fd.Consequence = fmt.Sprintf("Java consumers start at the log end offset (%d), regardless of "+
			"auto.offset.reset.", p.end)
		return
	}
	fd.Consequence = fmt.Sprintf("Java consumers assume that the log was truncated, and start at offset %d, which is "+
		"%d offsets too early. With auto.offset.reset=none, they fail instead.", p.end, p.commit.Offset-p.end)
}

func (committedEpoch) Fixes(m check.MergedFinding) []repair.Fix {
	var steps []repair.Step
	for _, p := range check.ProblemsOfType[committedEpoch](m) {
		steps = append(steps, repair.RecommitOffsetStep(p.row, p.commit.Offset))
	}
	text := "Commit the same offset again without a leader epoch while the group is empty on " + m.Flow.Target + ". " +
		"Use kafka-consumer-groups.sh, which commits no epoch. A tool that copies commits must omit the epoch, " +
		"which is valid only on the original cluster."
	return repair.KafkaFix(text, 0, steps...)
}
