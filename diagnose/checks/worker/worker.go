package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	configDrift, storm, latency, storeLoad, clocks, coordinator, podNotRunning,
}

// wasRequested reports whether mm2doctor tried to read the value, successfully or not.
func wasRequested[T any](f snapshot.Fact[T]) bool {
	return !f.Unknown() || f.Reason().IsRequestFailure()
}

// HealthChecks detect a stopped source connector, undecodable internal records and unsupported group IDs.
var HealthChecks = []check.Check{
	{Code: codes.OffsetSyncsUnreadable, Granularity: finding.PerFlow, Run: findSyncsUnreadable, Fixes: recreateSyncsTopic},
	sourceConnector,
	checkpointsUnreadable,
	{Code: codes.GroupIDNotAssignable, Granularity: finding.PerGroup, Run: findUnsupportedGroupID, Fixes: renameGroup},
}

func badRecordFacts(topic string, bad []snapshot.BadRecord, n int64) finding.NamedValues {
	o := finding.NamedValues{{Name: "topic", Value: topic}, {Name: "unreadable records", Value: n}}
	if len(bad) > 0 {
		o = append(o, snapshot.NameValue{Name: "first", Value: fmt.Sprintf("offset %d: %s", bad[0].Offset, bad[0].Reason)})
	}
	return o
}

// badRecordsCommand returns a command that shows undecodable records: `mm2doctor records` or, outside dedicated mode, a consumer.
func badRecordsCommand(f *flow.Flow, c *flow.Cluster, kind, topic string, bad []snapshot.BadRecord) finding.SuggestedCommand {
	if f.Mode == mm2.ModeDedicated || len(bad) == 0 {
		return finding.SuggestedCommand{Cluster: c.Alias, Command: "mm2doctor records " + kind + " " + repair.MM2DoctorInputArgs(f) + " --flow " + finding.ShellQuote(f.Source+":"+f.Target), LookFor: "each record that cannot be decoded, with its offset"}
	}
	return finding.SuggestedCommand{Cluster: c.Alias, LookFor: "the first such record, bytes as text",
		Command: fmt.Sprintf("kafka-console-consumer.sh --bootstrap-server %s --topic %s --partition %d --offset %d --max-messages 1 --timeout-ms 10000 --property print.key=true --property print.timestamp=true", repair.BootstrapArgsWithConfigFlag(c, "--consumer.config"), finding.ShellQuote(topic), bad[0].Partition, bad[0].Offset)}
}

// findSyncsUnreadable reports undecodable records in the offset-syncs topic. On corrupt bytes, MirrorMaker 2 logs a SchemaException and
// loses the rest of that poll (verified on 3.6.2, 3.9.1 and 4.3.1). A null key or value causes a NullPointerException; since 3.4.1, a
// starting checkpoint task then never loads the offset syncs (verified on 3.9.1).
func findSyncsUnreadable(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	c, st := f.Syncs().Get()
	if st != snapshot.Known || c.BadCount == 0 {
		return nil
	}
	severity, what := finding.Warning, "MirrorMaker 2 logs each one (`SchemaException`), loses the offset syncs fetched along with it whenever it reads the topic, and continues"
	consequence := "After the checkpoint task starts, offsets may be translated further back, or not at all until their partition's next offset sync."
	if g, one := f.PossibleReleases().TranslationGenerations.SingleMember(); slices.ContainsFunc(c.BadRecords, func(b snapshot.BadRecord) bool { return b.Null }) && !(one && g <= mm2.Gen33) {
		severity, what = finding.Error, "in 3.4.1 or newer, a checkpoint task that starts while the topic has a record with a null key or value fails to load it (NullPointerException) and never translates anything; a running task stops reading (3.4.1 to 3.8) or loses the rest of that fetch (3.9.0 and newer)"
		consequence = "Offset translation stops although MirrorMaker 2 reports RUNNING."
	}
	return &finding.Finding{Severity: severity,
		Observed:        badRecordFacts(c.Topic, c.BadRecords, c.BadCount),
		Cause:           fmt.Sprintf("%s on %s contains records that are not offset syncs (%d); %s", c.Topic, c.Cluster, c.BadCount, what),
		Consequence:     consequence,
		ConfirmCommands: []finding.SuggestedCommand{badRecordsCommand(f, cmp.Or(f.Model.Clusters[c.Cluster], f.OffsetSyncsCluster()), "offset-syncs", c.Topic, c.BadRecords)},
	}
}

func recreateSyncsTopic(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	return repair.MM2Fix("Find and stop the other producer; only MirrorMaker 2 may write to the topic. Then stop "+repair.DeploymentPhrasesFor(f).WhatToRestart+", delete the topic and start it again: the topic is recreated, and each partition's next record triggers an offset sync. For groups that are behind that record, set the offsets by comparing records.", f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f),
		append(repair.WrapInStopAndStart(flow.SourceAndCheckpointConnectors, repair.DeleteOffsetSyncsTopicStep(f)), repair.SetExactOffsetsSteps(f, f.GroupPartitions)...)...)
}

func findUnsupportedGroupID(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	why := flow.UnsupportedGroupIDReason(s.Group)
	if d := f.GroupFilterDecision(s.Group); why == "" || d.Known && !d.Passes {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "group id", Value: fmt.Sprintf("%q", s.Group)}},
		Cause:           fmt.Sprintf("MirrorMaker 2 passes groups to its tasks as a comma-separated list (task.assigned.groups), which cannot represent this group ID: %s", why),
		Consequence:     "No version translates the group's offsets.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, s.Group), repair.ShowAssignedGroupsCommand(f)},
	}
	if f.SelectedByFlag.Groups {
		fd.Severity = finding.Error
	}
	return fd
}

func renameGroup(x check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("Give the application a group ID without commas or leading or trailing spaces, or set its offsets on "+x.Flow.Target+" manually before a failover.", 0)
}
