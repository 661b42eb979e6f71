package accuracy

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

// earlierRecordsBelowOffset is a target offset above records that the source may not have, because the direction of replication
// was reversed or the source topic was recreated.
type earlierRecordsBelowOffset struct {
	row      flow.GroupPartition
	obstacle *offsetbounds.Obstacle
}

func (p earlierRecordsBelowOffset) Finding() *finding.Finding {
	row, obstacle := p.row, p.obstacle
	fd := &finding.Finding{
		Title:    "The target offset may skip unconsumed records",
		Severity: finding.Warning,
		Kind:     obstacleKinds[obstacle.Kind],
		Cause:    offsetbounds.DescribeObstacle(row, obstacle),
		Consequence: fmt.Sprintf("A consumer that fails over skips %s, which only %s has.",
			obstacle.Skipped.WithNoun("record"), row.Flow.Target),
	}
	fd.AddEvidence("U", row.SourceOffset().ValueOr(-1))
	fd.AddEvidence("T", row.TargetOffset().ValueOr(-1))
	fd.AddEvidence("safe offset", obstacle.Safe)
	return fd
}

func (p earlierRecordsBelowOffset) Fixes(m check.MergedFinding) []repair.Fix {
	if !slices.ContainsFunc(m.GroupPartitions(), offsetbounds.MayBeSettled) {
		compare := repair.ManualStep{Text: "list the records that only the target has", Command: repair.CompareTopicCommand(m.Flow, p.row.Topic, "").Command}
		return repair.KafkaFix("Compare the topic. If the groups do not need the records that only the target has, accept this finding.", 0, compare)
	}
	text := "Compare the records. If the groups would skip any, that report shows offsets that skip none. " +
		"If the groups do not need those records, accept this finding."
	return repair.KafkaFix(text, 0, repair.ManualStep{
		Text:    "count the records that the groups would skip",
		Command: repair.MM2DoctorCommand("diagnose", repair.MM2DoctorFlowArgs(m.Flow), "--records"),
	})
}
