package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

var emptyTarget = check.Check{
	Code:          codes.TargetLacksRecords,
	Granularity:   finding.PerPartition,
	SplitBy:       finding.PerTopic,
	RequiredFacts: finding.SourceLogOffsets | finding.TargetLogOffsets | finding.ConnectorOffsets,
	Applies:       isTargetEmpty,
}.OnRow(findEmptiedTarget)

func isTargetEmpty(model *flow.Model, s flow.CheckSubject) bool {
	end, ok := s.Row.TargetLogEndOffset()
	return ok && end == 0 && flow.MayBeReplicatedPartition(model, s)
}

// findEmptiedTarget reports a target partition that is empty although the source connector has a stored offset: the
// topic was recreated, and the connector will not replicate the earlier records again.
func findEmptiedTarget(row flow.GroupPartition) check.Problem {
	lost, isEmpty := offsetbounds.LostRecordsIfTargetEmpty(row)
	if !isEmpty {
		return nil
	}
	return emptiedTarget{row: row, lostRecords: lost}
}

type emptiedTarget struct {
	row         flow.GroupPartition
	lostRecords int64
}

func (p emptiedTarget) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	stored, _ := storedConnectorOffset(row)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the target topic was deleted and recreated. The source connector has replicated %s-%d up "+
			"to offset %d, but %s-%d on %s is empty",
			row.Topic, row.Part, stored, row.TargetTopicName, row.Part, f.Target),
		Consequence: fmt.Sprintf("The %s earlier records are not on %s and will never be replicated: the connector "+
			"resumes after its stored offset. A consumer that fails over finds no records.", finding.FormatCount(p.lostRecords), f.Target),
	}
	fd.AddEvidence("records not on "+f.Target, p.lostRecords)
	fd.AddEvidence("stored position", stored)
	fd.AddEvidence("end on "+f.Source, row.SourcePartition().OrZero().End.OrZero())
	fd.AddEvidence("end of the copy", 0)
	fd.Confirm(targetOffsetsCommand(row, "the log end offset of each partition: 0"))
	return fd
}

func (emptiedTarget) Fixes(m check.MergedFinding) []repair.Fix {
	partitions := repair.RecreatedTargetPartitions(m.Flow, m.GroupPartitions())
	return []repair.Fix{repair.ReplicateFromStartFix(m.Flow, partitions)}
}
