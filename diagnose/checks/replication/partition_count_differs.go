package replication

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var partitionCount = check.Check{Code: codes.PartitionCountDiffers, Granularity: finding.PerTopic, RequiredFacts: finding.SourceTopic | finding.TargetTopic,
	Applies: flow.MayPassSourceTopicFilter, SkipReason: extraPartitionsAgeUnknown, Run: findPartitionCount, SplitBy: finding.PerTopic, Fixes: addPartitions}

// extraPartitionsAgeUnknown returns a reason if a partition list is incomplete, or the age of the source's extra partitions is unknown.
func extraPartitionsAgeUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	src, sst := s.Row.SourceTopic().Get()
	dst, dst2 := s.Row.TargetTopic().Get()
	if sst == snapshot.Known && dst2 == snapshot.Known && cmp.Or(src.Partial, dst.Partial) != nil {
		return cmp.Or(src.Partial, dst.Partial)
	}
	if sst != snapshot.Known || dst2 != snapshot.Known || len(src.Partitions) <= len(dst.Partitions) {
		return nil
	}
	if reason := s.Flow.Settings().UnknownReason; reason != nil {
		return reason // the deadline for adding partitions depends on the settings
	}
	return partitionAgeUnknown(model, s.Flow, src, len(dst.Partitions))
}

func findPartitionCount(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	src, _ := s.Row.SourceTopic().Get()
	dst, st := s.Row.TargetTopic().Get()
	if st != snapshot.Known || src == nil || len(src.Partitions) == len(dst.Partitions) {
		return nil
	}
	fd := &finding.Finding{
		Severity: finding.Info, Kind: check.KindHarmless,
		Observed: finding.NamedValues{{Name: "partitions on " + f.Source, Value: len(src.Partitions)}, {Name: "partitions on " + f.Target, Value: len(dst.Partitions)}},
		ConfirmCommands: []finding.SuggestedCommand{
			repair.DescribeTopicCommand(f.Src, s.Topic, "PartitionCount"),
			repair.DescribeTopicCommand(f.Dst, s.Row.TargetTopicName, "PartitionCount")},
	}
	lacks := len(src.Partitions) - len(dst.Partitions)
	refresh := f.SecondsSetting(flow.SourceConnectorClass, flow.KeyRefreshTopics, 600)
	if lacks < 0 {
		fd.Cause = "the target topic has more partitions than the source topic; the extra partitions stay empty"
		return fd
	}
	fd.Cause = fmt.Sprintf("the source topic has %d partitions that the target topic lacks; MirrorMaker 2 adds them at its next topic refresh (%d s)%s", lacks, refresh, f.MM2DownMessageSuffix())
	for _, p := range src.Partitions {
		ts, st := p.FirstRecordTime.Get()
		if int(p.ID) >= len(dst.Partitions) && st == snapshot.Known && ts > 0 && model.SnapshotEndMs-ts > f.TopicDiscoveryDeadlineMs() {
			fd.Severity, fd.Kind = finding.Error, ""
			fd.Cause = fmt.Sprintf("the source topic has %d partitions that the target topic lacks, and partition %d has had records for %s, longer than the topic refresh interval (%d s)", lacks, p.ID, finding.FormatAge(model.SnapshotEndMs-ts), refresh)
			fd.Consequence = "Records and offsets of these partitions are not on " + f.Target + "."
			break
		}
	}
	return fd
}

func addPartitions(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	src, _ := x.FirstGroupPartition().SourceTopic().Get()
	return repair.MM2Fix(fmt.Sprintf("Check %s for errors about this topic (missing Alter ACL on the target topic), or add the partitions manually, then restart %s.", words.LogLocation, words.WhatToRestartShort), f.TopicDiscoveryDeadlineMs(),
		repair.TopicStep{Text: "give the target topic as many partitions as the source topic", Undo: "none: partitions cannot be removed",
			Command: repair.TopicsCommand(f.Dst, fmt.Sprintf("--alter --topic %s --partitions %d", repair.ShellQuotedTopicRegex(x.FirstGroupPartition().TargetTopicName), len(src.Partitions)))},
		repair.RestartStep{flow.SourceConnectorClass})
}
