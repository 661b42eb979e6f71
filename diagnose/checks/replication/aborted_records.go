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

var abortedRecords = check.Check{Code: codes.AbortedRecordsReplicated, Granularity: finding.PerPartition, OptionalFacts: finding.TopicConfigs,
	Applies: flow.MayBeReplicatedPartition, SkipReason: abortedUnknown, RequiredForVerdict: true, Run: findAbortedRecords, Fixes: readCommitted}

// possibleMarkers counts the offsets of a partition that may be transaction markers, if it is replicated with read_uncommitted.
func possibleMarkers(row flow.GroupPartition) (markers int64) {
	f := row.Flow
	start, st := row.SourcePartition().ValueOr(snapshot.Partition{}).Start.Get()
	transactions := f.Src.HasTransactions()
	explainsGaps := transactions == flow.Yes || transactions == flow.Unknown && !f.MayDropRecords()
	if st != snapshot.Known || !explainsGaps || f.UsesReadCommitted() || f.Settings().UnknownReason != nil {
		return 0
	}
	for _, g := range row.OffsetGapsFrom(start) {
		if g.Before.Upstream >= start {
			markers += g.Size()
		}
	}
	return markers
}

func abortedUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if possibleMarkers(s.Row) == 0 {
		return nil
	}
	return compactionUnknown(s)
}

// findAbortedRecords reports a partition with transaction markers that is replicated with the default isolation.level, read_uncommitted.
// Markers show as offset gaps in a topic that is not compacted. Whether a transaction was aborted shows only in the records.
func findAbortedRecords(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f, row := s.Flow, s.Row
	markers := possibleMarkers(row)
	if markers == 0 || row.IsSourceCompacted() != flow.No || row.CountDroppedRecords(row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0)) != nil {
		return nil
	}
	return &finding.Finding{
		Observed: finding.NamedValues{{Name: "offsets without a record", Value: markers}, {Name: flow.KeyIsolation, Value: "read_uncommitted"}},
		Cause: fmt.Sprintf("%s-%d has %s without a record, as transaction markers leave them, and MirrorMaker 2 reads it with isolation.level=read_uncommitted",
			s.Topic, row.Part, finding.CountWithNoun(int(markers), "offset")),
		Consequence:     "If a transaction is aborted, its records are ordinary records on " + f.Target + ", even for read_committed consumers. mm2doctor compare counts them.",
		ConfirmCommands: []finding.SuggestedCommand{repair.CompareTopicCommand(f, s.Topic, "records of aborted transactions on the target")}}
}

func readCommitted(x check.MergedFinding) []repair.Fix {
	return repair.MM2Fix("Replicate only committed records. Aborted records that are already on "+x.Flow.Target+" stay there, and an open transaction will delay its partition.",
		x.Flow.TaskStartupMs(), repair.SetSourceConnectorConfigStep(x.Flow, "source.consumer."+flow.KeyIsolation, "read_committed"))
}
