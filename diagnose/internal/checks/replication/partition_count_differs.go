package replication

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var partitionCount = check.Check{
	Code:          codes.PartitionCountDiffers,
	Granularity:   finding.PerTopic,
	SplitBy:       finding.PerTopic,
	RequiredFacts: finding.SourceTopic | finding.TargetTopic,
	Applies:       flow.MayPassSourceTopicFilter,
	SkipReason:    extraPartitionsAgeUnknownReason,
}.OnRow(findPartitionCountDifference)

// findPartitionCountDifference reports source and target topics with different numbers of partitions. MirrorMaker 2
// adds partitions to the target at each topic refresh, so a difference is an error only if a missing partition has had
// records for longer than the refresh interval.
func findPartitionCountDifference(row flow.GroupPartition) check.Problem {
	source := row.SourceTopic().OrZero()
	target, exists := row.TargetTopic().Value()
	if source == nil || !exists || len(source.Partitions) == len(target.Partitions) {
		return nil
	}
	p := partitionCounts{row: row, onSource: len(source.Partitions), onTarget: len(target.Partitions)}
	for _, partition := range source.Partitions {
		firstRecordAt := partition.FirstRecordTime.OrZero()
		isMissing := p.onSource > p.onTarget && int(partition.ID) >= p.onTarget
		if isMissing && firstRecordAt > 0 && standing.DeadlinesOf(row.Flow).TopicSearch.FitsIn(row.Flow.Model.SnapshotEndMs-firstRecordAt) {
			p.overdue = &partition
			break
		}
	}
	return p
}

// extraPartitionsAgeUnknownReason returns a reason if a partition list is incomplete, or the age of the source's extra
// partitions is unknown.
func extraPartitionsAgeUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	source, hasSource := s.Row.SourceTopic().Value()
	target, hasTarget := s.Row.TargetTopic().Value()
	if !hasSource || !hasTarget {
		return nil
	}
	if reason := cmp.Or(source.Partial, target.Partial); reason != nil {
		return reason
	}
	if len(source.Partitions) <= len(target.Partitions) {
		return nil
	}
	if reason := s.Flow.Settings().UnknownReason; reason != nil {
		return reason // the deadline for adding partitions depends on the settings
	}
	return partitionAgeUnknownReason(s.Flow, source, len(target.Partitions))
}

type partitionCounts struct {
	row                flow.GroupPartition
	onSource, onTarget int
	overdue            *snapshot.Partition // a source partition that the target should have by now, if any
}

func (p partitionCounts) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{Severity: finding.Info, Kind: check.KindHarmless}
	fd.AddEvidence("partitions on "+f.Source, p.onSource)
	fd.AddEvidence("partitions on "+f.Target, p.onTarget)
	fd.Confirm(repair.DescribeTopicCommand(f.Src, row.Topic, "PartitionCount"))
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, row.TargetTopicName, "PartitionCount"))

	offBy, offValue, _ := topicRefreshSwitch(f)
	switch missing := p.onSource - p.onTarget; {
	case missing < 0:
		fd.Cause = "the target topic has more partitions than the source topic; the extra partitions stay empty"
	case p.overdue == nil:
		isWorthWaiting := offBy != mm2.KeyRefreshTopics && !lag.IsInEffectOff(topicRefreshSeconds(f)) // otherwise the interval is the cause (MM2D-610)
		fd.IsAwaited = isWorthWaiting && len(f.GroupsOnPartition(row.Topic, int32(p.onTarget))) > 0
		fd.Cause = fmt.Sprintf("partition %d of %s does not exist on %s yet; MirrorMaker 2 adds partitions at its next topic refresh (%d s)%s",
			p.onTarget, row.TargetTopicName, f.Target, topicRefreshSeconds(f), activity.MM2DownMessageSuffix(f))
	default:
		age := finding.FormatAge(f.Model.SnapshotEndMs - p.overdue.FirstRecordTime.OrZero())
		fd.Severity, fd.Kind = finding.Error, ""
		fd.Cause = fmt.Sprintf("the target topic lacks %s of the source topic. Source partition %d has had records "+
			"for %s, although MirrorMaker 2 looks for new partitions every %d s",
			finding.CountWithNoun(missing, "partition"), p.overdue.ID, age, topicRefreshSeconds(f))
		fd.Consequence = "Records and offsets of the missing partitions are not on " + f.Target + "."
	}
	if missing := p.onSource - p.onTarget; missing > 0 && offBy != "" {
		fd.Cause = fmt.Sprintf("the target topic lacks %s of the source topic. MirrorMaker 2 does not look for new "+
			"partitions, because %s is %s", finding.CountWithNoun(missing, "partition"), offBy, offValue)
	}
	return fd
}

func (p partitionCounts) Fixes(m check.MergedFinding) []repair.Fix {
	f, words := m.Flow, repair.DeploymentPhrasesFor(m.Flow)
	if p.onSource > p.onTarget && isTopicRefreshOff(f) {
		return enableTopicRefreshFix(f)
	}
	if p.onSource > p.onTarget && p.overdue == nil {
		return repair.KafkaFix("Wait for that refresh, and do not fail over yet.", f.TopicDiscoveryDeadlineMs()+repair.NextCommitWaitMs(f))
	}
	text := fmt.Sprintf("Check %s for errors about this topic. One possible cause is a missing Alter ACL on the "+
		"target topic. Correct the error or add the partitions manually, then restart %s.", words.LogLocation,
		words.WhatToRestart)
	addPartitions := repair.AddPartitionsStep{
		Text:    "give the target topic as many partitions as the source topic",
		Cluster: f.Dst,
		Topic:   p.row.TargetTopicName,
		Count:   p.onSource,
	}
	return repair.SearchLogFix(flow.SourceConnectorClass, text, f.TopicDiscoveryDeadlineMs(),
		addPartitions, repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions()))
}
