package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var otherTopic = check.Check{Code: codes.ReadsAnotherTopic, Granularity: finding.PerGroupPartition, RequiredFacts: finding.TargetGroup | finding.TargetOffset | finding.TargetLogOffsets, OptionalFacts: finding.TopicConfigs,
	Applies: flow.MayPassCheckpointFilters, Run: checkOtherTopic, SplitBy: finding.PerGroup, Fixes: subscribeToRemoteTopic}

// checkOtherTopic reports a group that, on the target, subscribes to the source topic's name instead of the prefixed remote topic.
func checkOtherTopic(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	instead, yes := row.UnprefixedTopicConsumed()
	if !yes {
		return nil
	}
	sourceOffset, _ := row.SourceOffset().Get()
	end, _ := row.TargetLogEndOffset()
	waits := row.OffsetBounds(sourceOffset).UnconsumedCountRange(end)
	t, st := row.TargetOffset().Get()
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "read on " + f.Target, Value: instead}, {Name: "copy", Value: row.TargetTopicName}, flow.TargetOffsetEvidence(t, st == snapshot.Known), {Name: "waiting in the copy", Value: waits.String()}},
		Cause: fmt.Sprintf("consumers of %s commit on %s's local topic %s, and the offset for target topic %s is still the one that MirrorMaker 2 committed: the application subscribes to the name that the topic has on %s",
			row.Group, f.Target, instead, row.TargetTopicName, f.Source),
		Consequence:     fmt.Sprintf("The records replicated from %s to %s are not being consumed: %s.", f.Source, row.TargetTopicName, waits),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if !row.ActiveOnTarget() {
		fd.Severity = finding.Info
		fd.Cause = fmt.Sprintf("consumers of %s previously consumed %s's local topic %s, not the target topic %s", row.Group, f.Target, instead, row.TargetTopicName)
		fd.Consequence = "If the application subscribes to the same name at the next failover, the replicated records will not be consumed."
	} else if !row.IsIdleOnSource() {
		fd.Severity = finding.Warning
		fd.Cause += fmt.Sprintf("; the group is also active on %s, which may be intended", f.Source)
	}
	return fd
}

func subscribeToRemoteTopic(x check.MergedFinding) []repair.Fix {
	f, row := x.Flow, x.FirstGroupPartition()
	return repair.KafkaFix(fmt.Sprintf("Subscribe the application on %s to %s as well, or to a pattern that matches both names, such as (.*\\.)?%s. Its offset there is already committed. If topic names must be the same on both clusters, IdentityReplicationPolicy keeps them, for one-way replication only.", f.Target, row.TargetTopicName, row.Topic), 0,
		repair.ManualStep{Text: fmt.Sprintf("subscribe to %s, restart the application, and verify that LAG decreases there", row.TargetTopicName), Command: repair.DescribeGroupCommand(f.Dst, row.Group).Command, Interrupts: []string{"the application, during the restart"}})
}
