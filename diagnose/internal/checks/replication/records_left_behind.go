package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// leftByFailover is the case of droppedRecords in which the history explains every record that is certain to be missing.
type leftByFailover struct {
	row  flow.GroupPartition
	left *snapshot.LeftBehind
	lost *finding.CountRange
}

func (p leftByFailover) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Kind: "left-behind", // so that it is not merged with drops of unknown cause
		Cause: fmt.Sprintf("%s-%d on %s lacks the records that %s left behind on %s. %s",
			row.TargetTopicName, row.Part, f.Target, finding.NameFailover(p.left), f.Source, finding.DescribeExport(p.left)),
		Consequence: describeLoss(p.lost),
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "the records that are missing on the target"))
	return fd
}

func (p leftByFailover) Fixes(m check.MergedFinding) []repair.Fix {
	text := fmt.Sprintf("Let the groups consume past these records on %s, which still has them. MirrorMaker 2 needs "+
		"no change.", m.Flow.Source)
	return repair.KafkaFix(text, 0)
}
