package replication

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notMirrored = check.Check{Code: codes.TopicNotReplicated, Granularity: finding.PerTopic, RequiredFacts: finding.SourceTopic | finding.TargetTopic | finding.EffectiveSettings,
	Applies: lacksTargetTopic, SkipReason: topicAgeUnknown, Run: findNotMirrored, SplitBy: finding.PerTopic, Fixes: fixMissingTargetTopic}

func lacksTargetTopic(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassSourceTopicFilter(model, s) && !s.Row.TargetTopic().Known()
}

func findNotMirrored(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	src, st := s.Row.SourceTopic().Get()
	if st != snapshot.Known || !s.Row.TargetTopic().Absent() {
		return nil
	}
	fd := &finding.Finding{
		Observed:    finding.NamedValues{{Name: "partitions on " + f.Source, Value: len(src.Partitions)}, {Name: "copy on " + f.Target, Value: s.Row.TargetTopicName + " does not exist"}},
		Consequence: "Neither the records nor the group offsets of this topic are on " + f.Target + ".",
		ConfirmCommands: []finding.SuggestedCommand{
			repair.DescribeTopicCommand(f.Dst, s.Row.TargetTopicName, "that the target topic does not exist")},
	}
	// A new topic is not replicated until the next topic refresh. Its age is estimated from its oldest record.
	oldest, known := oldestRecordTime(src)
	refresh := f.SecondsSetting(flow.SourceConnectorClass, flow.KeyRefreshTopics, 600)
	switch {
	case f.IsNeverReplicatedTopic(s.Topic):
		fd.Cause = fmt.Sprintf("MirrorMaker 2 treats `%s` as an internal topic because of its name and never replicates it, regardless of `topics`", s.Topic)
	case f.SourceConnectorDownReason() != "":
		fd.Cause = "MirrorSourceConnector is not working: " + f.SourceConnectorDownReason()
	case collidingTopic(s.Row) != "":
		fd.Cause = fmt.Sprintf("%s refuses to create %s, because it has the topic %s, whose name differs only in . and _", f.Target, s.Row.TargetTopicName, collidingTopic(s.Row))
	case f.ConnectorJustStarted(flow.SourceConnectorClass):
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause = "MirrorMaker 2 has just started and is creating the target topics"
	case !known || model.SnapshotEndMs-oldest < f.TopicDiscoveryDeadlineMs():
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause = fmt.Sprintf("the topic is new or empty; MirrorMaker 2 discovers new topics every %d s%s", refresh, f.MM2DownMessageSuffix())
	default:
		fd.Cause = fmt.Sprintf("`topics` matches it, its oldest record is %s old, and MirrorMaker 2 discovers new topics every %d s, but no target topic was created", finding.FormatAge(model.SnapshotEndMs-oldest), refresh)
		fd.AddEvidence("oldest record", finding.FormatAge(model.SnapshotEndMs-oldest))
	}
	return fd
}

// collidingTopic returns a topic on the target that keeps the target topic from being created, or "". Kafka does not allow two names that
// differ only in . and _, because their metrics would have the same name.
func collidingTopic(row flow.GroupPartition) string {
	unify := func(name string) string { return strings.ReplaceAll(name, ".", "_") }
	byUnifiedName := flow.CachePerFlow(row.Flow, "target topics by unified name", func(f *flow.Flow) map[string]string {
		out := map[string]string{}
		for _, t := range f.Dst.Topics().ValueOr(nil) {
			out[unify(t.Name)] = t.Name
		}
		return out
	})
	return byUnifiedName[unify(row.TargetTopicName)]
}

func fixMissingTargetTopic(x check.MergedFinding) []repair.Fix {
	f, words := x.Flow, repair.DeploymentPhrasesFor(x.Flow)
	text := fmt.Sprintf("Check %s for errors about this topic (most often a missing Create or Describe ACL), then restart %s.", words.LogLocation, words.WhatToRestartShort)
	switch deleted := repair.SourcePartitionsWhere(f, []string{x.FirstGroupPartition().Topic}, repair.WasReplicated); {
	case f.IsNeverReplicatedTopic(x.FirstGroupPartition().Topic):
		return fixInternalName(f)
	case f.SourceConnectorDownReason() != "":
		text = "Correct what made the connector fail (its log has the stack trace), then restart " + words.WhatToRestart + "."
	case collidingTopic(x.FirstGroupPartition()) != "":
		return changeTopicName(rejectedRecords{Flow: f})
	case len(deleted) > 0: // replicated before: a restart would recreate the target topic without its old records
		again := repair.ReplicateFromStartFix(f, deleted)
		again.Text = "The topic was replicated before. If the target topic was deleted and does not exist under another name: " + again.Text
		return []repair.Fix{again}
	}
	return repair.MM2Fix(text, f.TopicDiscoveryDeadlineMs(), repair.RestartStep{flow.SourceConnectorClass})
}

// topicAgeUnknown returns why it is unknown whether MirrorMaker 2 has had time to discover the topic, or nil.
func topicAgeUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	src, st := s.Row.SourceTopic().Get()
	if st != snapshot.Known || f.IsNeverReplicatedTopic(s.Topic) || f.SourceConnectorDownReason() != "" {
		return nil
	}
	return partitionAgeUnknown(model, f, src, 0)
}

// oldestRecordTime returns the earliest first-record timestamp of the topic's partitions in Unix milliseconds, and whether there is one.
func oldestRecordTime(t *snapshot.Topic) (int64, bool) {
	var at int64
	ok := false
	for _, p := range t.Partitions {
		if ts, st := p.FirstRecordTime.Get(); st == snapshot.Known && ts > 0 && (!ok || ts < at) {
			at, ok = ts, true
		}
	}
	return at, ok
}
