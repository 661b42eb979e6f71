package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// obstacleKinds keeps findings with different obstacles apart, because their fixes differ.
var obstacleKinds = map[flow.ObstacleKind]string{
	flow.UnfinishedPass:    "unfinished pass",
	flow.AbandonedPass:     "abandoned pass",
	flow.TargetOnlyRecords: "target-only records",
}

// findObstacle reports an offset below which the target has records that the group has not consumed and will not get again.
// MirrorMaker 2 commits such offsets itself: it looks only at the nearest offset sync.
func findObstacle(row flow.GroupPartition) *finding.Finding {
	failover, f := row.PredictFailover(), row.Flow
	o := failover.Obstacle
	if o == nil || o.Skipped.Min == 0 || failover.Outcome != finding.OutcomeSkipsRecords {
		return nil
	}
	fd := &finding.Finding{Kind: obstacleKinds[o.Kind], Cause: row.DescribeObstacle(o),
		Observed: finding.NamedValues{{Name: "U", Value: row.SourceOffset().ValueOr(-1)},
			{Name: "T", Value: row.TargetOffset().ValueOr(-1)}, {Name: "safe offset", Value: o.Safe}},
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f),
			repair.DescribeGroupCommand(f.Dst, row.Group), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	when := "A consumer that fails over"
	if o.Kind == flow.UnfinishedPass {
		when = fmt.Sprintf("If %s is lost before replication catches up, a consumer that fails over", f.Source)
	}
	fd.Consequence = fmt.Sprintf("%s skips %s records; they exist on %s but are never consumed.", when, o.Skipped, f.Target)
	return fd
}

// fixObstacle returns the fixes for a finding of findObstacle. Deleting the checkpoints would not help: MirrorMaker 2 would
// translate the same offsets again.
func fixObstacle(f *flow.Flow, rows []flow.GroupPartition) (fixes []repair.Fix) {
	o := rows[0].PredictFailover().Obstacle
	text := fmt.Sprintf("Set offsets that skip nothing, while the groups are empty on %s. This causes duplicates.", f.Target)
	if o.Kind == flow.TargetOnlyRecords {
		text += " If the groups do not need the records of other producers, leave the offsets and accept this finding."
	}
	steps := repair.SetExactOffsetsSteps(f, rows, "--allow-rewind")
	if f.IsGroupOffsetSyncOn() != flow.No && slices.ContainsFunc(rows, flow.GroupPartition.IsRaisedPastObstacle) {
		text = "Disable group offset sync, which would commit the wrong offsets again; mm2doctor follow can replace it. " + text
		steps = slices.Insert(steps, 0, repair.Step(repair.SetConfigStep(f, flow.KeySyncGroupOffsetsEnabled, "false")))
		fixes = repair.MM2Fix(text, 0, steps...)
	} else {
		fixes = repair.KafkaFix(text, 0, steps...)
	}
	if o.Kind == flow.UnfinishedPass {
		wait := fmt.Sprintf("Keep MirrorMaker 2 running and the groups on %s until replication has caught up; "+
			"this finding then disappears. To fail over sooner, use the next fix.", f.Source)
		fixes = append(repair.KafkaFix(wait, 0), fixes...)
	}
	return fixes
}

func hasObstacle(x check.MergedFinding) bool {
	o := x.FirstGroupPartition().PredictFailover().Obstacle
	return o != nil && x.Finding.Kind == obstacleKinds[o.Kind]
}
