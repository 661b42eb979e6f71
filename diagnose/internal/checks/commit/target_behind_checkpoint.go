package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var behindCheckpoint = check.Check{
	Code:                  codes.TargetBehindCheckpoint,
	Granularity:           finding.PerGroupPartition,
	RequiredFacts:         commitFacts | finding.EffectiveSettings,
	RequiredPreviousFacts: commitFacts,
	Applies:               flow.AwaitsGroupOffsetSync,
}.OnRow(findOverdueCommit)

// findOverdueCommit reports a checkpoint that is not committed on the target. The task commits the checkpoints of every
// group without members there each sync.group.offsets.interval.seconds.
func findOverdueCommit(row flow.GroupPartition) check.Problem {
	if standing.ChainOf(row).Commit.State != standing.Late {
		return nil
	}
	return overdueCommit{row}
}

type overdueCommit struct{ row flow.GroupPartition }

func (p overdueCommit) Finding() *finding.Finding {
	row, f, checkpoint := p.row, p.row.Flow, p.row.Checkpoint().OrZero()
	waited := finding.FormatAge(f.Model.SnapshotEndMs - standing.ChainOf(row).Commit.WaitsSince)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%[4]s, although MirrorMaker 2 should have committed "+
			"checkpoint offset %[1]d of %[5]s-%[6]d there %[2]s ago. No member on %[3]s blocks the commit",
			checkpoint.Downstream, waited, f.Target, describeUnchangedOffset(row), row.Topic, row.Part),
		Consequence: "After a failover, the group resumes from an old offset, or uses auto.offset.reset if it has " +
			"no offset.",
	}
	if standing.ChainOf(row).Commit.Forgotten != tristate.No {
		fd.Cause += ". Either the commit is rejected, as for a missing ACL, or a restart has lost the checkpoint, as before 3.7.1 (KAFKA-15905)"
		fd.Bugs = []string{"KAFKA-15905"}
	}
	fd.AddEvidence("C", f.Model.FormatCheckpoint(checkpoint))
	addTargetOffset(fd, row)
	fd.AddEvidence(mm2.KeySyncGroupOffsetsInterval, syncIntervalSeconds(f))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (overdueCommit) Fixes(m check.MergedFinding) []repair.Fix {
	if activity.MM2DownReason(m.Flow) != nil {
		return repair.StartMM2Fix(m.Flow)
	}
	words := repair.DeploymentPhrasesFor(m.Flow)
	if rows := m.GroupPartitions(); len(rows) > 0 && len(lists.Filter(rows, mayBeForgotten)) == len(rows) {
		text := "Before 3.7.1, a restarted task never commits the earlier checkpoints of a lagging or idle group (KAFKA-15905), and " +
			"another restart does not help. Set the offsets with mm2doctor translate. If " + words.LogLocation +
			" has `Unable to sync offsets for consumer group`, the cause is that error instead."
		return repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(m.Flow, rows)...)
	}
	text := fmt.Sprintf("Search for `Unable to sync offsets for consumer group` in %s. One possible cause is a "+
		"missing Read ACL on the group or topic. Fix the logged error, "+
		"then restart %s.", words.LogLocation, words.WhatToRestartShort)
	restart := repair.RestartStep{flow.CheckpointConnectorClass}
	return repair.SearchLogFix(flow.CheckpointConnectorClass, text, repair.NextCommitWaitMs(m.Flow), restart)
}

func mayBeForgotten(row flow.GroupPartition) bool {
	return standing.ChainOf(row).Commit.Forgotten != tristate.No
}
