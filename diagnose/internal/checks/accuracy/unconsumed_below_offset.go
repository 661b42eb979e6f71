package accuracy

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// findUnconsumedBelowOffset reports a target offset below which there are records that the group has not consumed, and
// that do not appear again at a higher offset. MirrorMaker 2 commits such offsets itself, because it looks only at the
// nearest offset sync.
func findUnconsumedBelowOffset(row flow.GroupPartition) check.Problem {
	failover := outcome.Predict(row)
	if failover.Obstacle.IsAboutEarlierRecords() {
		return earlierRecordsBelowOffset{row, failover.Obstacle}
	}
	if failover.Outcome == finding.OutcomeUnknown && outcome.MayHaveReadOnTarget(row, failover.Obstacle) {
		return recordsMaybeRead{unconsumedBelowOffset{row, failover.Obstacle}}
	}
	if failover.Outcome != finding.OutcomeSkipsRecords || failover.Obstacle == nil || failover.Obstacle.Skipped.Min == 0 {
		return nil
	}
	return unconsumedBelowOffset{row, failover.Obstacle}
}

type unconsumedBelowOffset struct {
	row      flow.GroupPartition
	obstacle *offsetbounds.Obstacle
}

// obstacleKinds gives the finding's Kind for each reason why unconsumed records lie below a target offset. Findings of
// different kinds are not merged, because their fixes differ. A "pass" is a repeated replication of the same source
// records.
var obstacleKinds = map[offsetbounds.ObstacleKind]string{
	offsetbounds.UnfinishedPass:     "unfinished pass",
	offsetbounds.AbandonedPass:      "abandoned pass",
	offsetbounds.TargetOnlyRecords:  "target-only records",
	offsetbounds.LeftByOppositeFlow: "left by the opposite flow",
	offsetbounds.RecordsOfOldSource: "old source topic",
}

func (p unconsumedBelowOffset) Finding() *finding.Finding {
	row, f, obstacle := p.row, p.row.Flow, p.obstacle
	who := "A consumer that fails over"
	if obstacle.Kind == offsetbounds.UnfinishedPass {
		who = fmt.Sprintf("If %s is lost before replication catches up, a consumer that fails over", f.Source)
	}
	fd := &finding.Finding{
		Kind:  obstacleKinds[obstacle.Kind],
		Cause: offsetbounds.DescribeObstacle(row, obstacle),
		Consequence: fmt.Sprintf("%s skips %s records; they exist on %s but are never consumed.",
			who, obstacle.Skipped, f.Target),
	}
	fd.AddEvidence("U", row.SourceOffset().ValueOr(-1))
	fd.AddEvidence("T", row.TargetOffset().ValueOr(-1))
	fd.AddEvidence("safe offset", obstacle.Safe)
	addSkipConfirmCommands(fd, row)
	return fd
}

// Fixes does not delete the checkpoints, because MirrorMaker 2 would translate the same offsets again.
func (p unconsumedBelowOffset) Fixes(m check.MergedFinding) (fixes []repair.Fix) {
	f, rows := m.Flow, m.GroupPartitions()
	if p.obstacle.Kind == offsetbounds.UnfinishedPass {
		wait := fmt.Sprintf("Keep MirrorMaker 2 running and the groups on %s until replication has caught up; "+
			"this finding then disappears. To fail over sooner, use the next fix.", f.Source)
		fixes = repair.KafkaFix(wait, 0)
	}

	text := fmt.Sprintf("Set offsets that skip nothing, while the groups are empty on %s. This causes duplicates.", f.Target)
	if p.obstacle.Kind == offsetbounds.TargetOnlyRecords {
		text += " If the groups do not need the records that only the target has, leave the offsets and accept this finding."
	}
	steps := repair.SetExactOffsetsSteps(f, rows, rewindFlags(rows)...)
	if f.IsGroupOffsetSyncOn() == tristate.No || !slices.ContainsFunc(rows, outcome.NextCommitExceedsSafeOffset) {
		return append(fixes, repair.WithHomeFirst(rows, repair.KafkaFix(text, 0, steps...))...)
	}
	text = "Replace group offset sync, which would commit the wrong offsets again, by mm2doctor follow. " + text
	return append(fixes, repair.WithHomeFirst(rows, []repair.Fix{repair.ReplaceSyncByFollowFix(f, text, steps...)})...)
}

// rewindFlags returns what translate needs to lower the rows' offsets. It refuses to hold a group further back than
// --max-duplicates. The limit is rounded up well, since the groups go on consuming until the command is run.
func rewindFlags(rows []flow.GroupPartition) []string {
	var distance int64
	for _, row := range rows {
		if obstacle := outcome.Predict(row).Obstacle; obstacle != nil {
			distance = max(distance, row.TargetPartition().OrZero().End.OrZero()-obstacle.Safe)
		}
	}
	if distance <= flow.DefaultMaxDuplicates {
		return []string{"--allow-rewind"}
	}
	limit := int64(flow.DefaultMaxDuplicates)
	for limit/2 < distance && limit < math.MaxInt64/10 {
		limit *= 10
	}
	return []string{"--allow-rewind", "--max-duplicates", strconv.FormatInt(limit, 10)}
}
