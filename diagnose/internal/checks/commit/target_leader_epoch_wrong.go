package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var leaderEpoch = check.Check{
	Code:          codes.TargetLeaderEpochWrong,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.TargetOffset | finding.TargetLogOffsets | finding.TargetGroup,
	Applies:       outcome.HasTargetCommitWithLeaderEpoch,
	SkipReason:    outcome.LeaderEpochEndUnknownReason,
}.OnRow(findWrongEpoch)

// findWrongEpoch reports a committed leader epoch (KIP-320) that does not match the target partition. If the epoch ends
// below the committed offset, a Java consumer starts at the epoch's end, regardless of auto.offset.reset. If the epoch
// is higher than the partition's current leader epoch, the consumer blocks.
func findWrongEpoch(row flow.GroupPartition) check.Problem {
	epoch, reason := outcome.LookUpCommittedEpoch(row)
	if reason != nil {
		return nil
	}
	endsBelowOffset := 0 <= epoch.End && epoch.End < epoch.Commit.Offset
	if !endsBelowOffset && !epoch.IsInFuture() {
		return nil
	}
	return wrongEpoch{CommittedEpoch: epoch, row: row}
}

type wrongEpoch struct {
	outcome.CommittedEpoch
	row flow.GroupPartition
}

func (p wrongEpoch) Finding() *finding.Finding {
	row, f, commit := p.row, p.row.Flow, p.Commit
	fd := &finding.Finding{}
	fd.AddEvidence("T", commit.Offset)
	fd.AddEvidence("committed epoch", commit.LeaderEpoch)
	fd.AddEvidence("current epoch", p.Current)
	fd.Confirm(finding.SuggestedCommand{
		Cluster: f.Target,
		Command: describeGroupOnTargetCommand(f, row.Group, "--verbose"),
		LookFor: "CURRENT-OFFSET, and LEADER-EPOCH (tools of 4.0 and later)",
	})
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, row.TargetTopicName,
		"the partition's leader; leader-epoch-checkpoint in its log directory lists the epochs and their start offsets"))

	if p.IsInFuture() {
		fd.Cause = fmt.Sprintf("the offset was committed with leader epoch %d, and %s-%d is only at epoch %d",
			commit.LeaderEpoch, row.TargetTopicName, row.Part, p.Current)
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

func (p wrongEpoch) describeTruncation(fd *finding.Finding) {
	fd.AddEvidence("end of that epoch", p.End)
	fd.Cause = fmt.Sprintf("offset %d was committed with leader epoch %d, but that epoch ends at offset %d in %s-%d",
		p.Commit.Offset, p.Commit.LeaderEpoch, p.End, p.row.TargetTopicName, p.row.Part)
	if logEnd, ok := p.row.TargetLogEndOffset(); ok && p.End == logEnd {
		fd.Consequence = fmt.Sprintf("Java consumers start at the log end offset (%d), regardless of "+
			"auto.offset.reset.", p.End)
		return
	}
	fd.Consequence = fmt.Sprintf("Java consumers assume that the log was truncated, and start at offset %d, which is "+
		"%s offsets too early. With auto.offset.reset=none, they fail instead.", p.End, finding.FormatCount(p.Commit.Offset-p.End))
}

func (wrongEpoch) Fixes(m check.MergedFinding) []repair.Fix {
	var steps []repair.Step
	for _, p := range check.ProblemsOfType[wrongEpoch](m) {
		steps = append(steps, repair.RecommitOffsetStep(p.row, p.Commit.Offset))
	}
	text := "Commit the same offset again without a leader epoch while the group is empty on " + m.Flow.Target + ". " +
		"Use kafka-consumer-groups.sh, which commits no epoch. A tool that copies commits must omit the epoch, " +
		"which is valid only on the original cluster."
	return repair.KafkaFix(text, 0, steps...)
}
