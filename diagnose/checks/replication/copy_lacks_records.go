package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var emptyTarget = check.Check{Code: codes.TargetLacksRecords, Granularity: finding.PerPartition, RequiredFacts: finding.SourceLogOffsets | finding.TargetLogOffsets | finding.ConnectorOffsets, OptionalFacts: finding.TopicConfigs,
	Applies: targetIsEmpty, Run: findEmptyTarget, SplitBy: finding.PerTopic, Fixes: replicateAgain}

func targetIsEmpty(model *flow.Model, s flow.CheckSubject) bool {
	end, ok := s.Row.TargetLogEndOffset()
	return ok && end == 0 && flow.MayBeReplicatedPartition(model, s)
}

// findEmptyTarget reports a target partition that is empty although the source connector has a stored offset: the topic was recreated, and
// the connector will not replicate the earlier records again.
func findEmptyTarget(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	lost, empty := row.LostRecordsIfTargetEmpty()
	if !empty {
		return nil
	}
	p, _ := f.LastReplicatedOffset(s.Topic, row.Part).Get()
	src := row.SourcePartition().ValueOr(snapshot.Partition{})
	return &finding.Finding{
		Observed:        finding.NamedValues{{Name: "records not on " + f.Target, Value: lost}, {Name: "stored position", Value: p.Offset}, {Name: "end on " + f.Source, Value: src.End.ValueOr(0)}, {Name: "end of the copy", Value: 0}},
		Cause:           fmt.Sprintf("the source connector's stored offset shows that %s-%d was replicated up to offset %d, but %s-%d on %s is empty: the target topic was deleted and recreated", s.Topic, row.Part, p.Offset, row.TargetTopicName, row.Part, f.Target),
		Consequence:     fmt.Sprintf("The %d earlier records are not on %s and will never be replicated: the connector resumes after its stored offset. A consumer that fails over finds no records.", lost, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset of each partition: 0")},
	}
}

func replicateAgain(x check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.ReplicateFromStartFix(x.Flow, repair.RecreatedTargetPartitions(x.Flow, x.GroupPartitions()))}
}
