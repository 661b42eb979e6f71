package replication

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notReplicated = check.Check{
	Code:          codes.TopicNotReplicated,
	Granularity:   finding.PerTopic,
	SplitBy:       finding.PerTopic,
	RequiredFacts: finding.SourceTopic | finding.TargetTopic | finding.EffectiveSettings,
	Applies:       mayLackTargetTopic,
	SkipReason:    topicAgeUnknownReason,
}.OnRow(findMissingTargetTopic)

func mayLackTargetTopic(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassSourceTopicFilter(model, s) && !s.Row.TargetTopic().Known()
}

// findMissingTargetTopic reports a source topic without a target topic. A new topic is not replicated until the next
// topic refresh; no API tells a topic's age, so it is estimated from its oldest record. That is no proof, since a producer may
// give a record any timestamp.
func findMissingTargetTopic(row flow.GroupPartition) check.Problem {
	f := row.Flow
	source, exists := row.SourceTopic().Value()
	if !exists || !row.TargetTopic().Absent() {
		return nil
	}
	oldest, hasRecords := oldestRecordTime(source)
	p := missingTargetTopic{row: row, ageMs: f.Model.SnapshotEndMs - oldest}
	switch {
	case f.IsNeverReplicatedTopic(row.Topic):
		p.cause = internalName
	case activity.SourceConnectorDownReason(row.SourceConnector()) != "":
		p.cause = connectorDown
	case f.ConnectorJustStarted(flow.SourceConnectorClass), activity.IsInFirstStart(f):
		p.cause = connectorStarting
	case !hasRecords || !standing.DeadlinesOf(f).TopicSearch.FitsIn(p.ageMs):
		p.cause = notYetDiscovered
	case !isKnownToBeDue(row):
		p.cause = ageUnknown
	default:
		p.cause = discoveryOverdue
	}
	return p
}

// isKnownToBeDue takes a topic with old timestamps. It reports whether something else shows that MirrorMaker 2 has found the topic,
// has had the time to, or cannot create it.
func isKnownToBeDue(row flow.GroupPartition) bool {
	f := row.Flow
	previous, hasPrevious := row.InPreviousSnapshot()
	wasSeenLongAgo := hasPrevious && previous.SourceTopic().Known() && standing.DeadlinesOf(f).TopicSearch.FitsIn(f.MsSincePreviousSnapshot())
	isDatedByBroker := f.Src.TopicSetting(row.Topic, flow.KeyTimestampType).OrZero().Value == "LogAppendTime"
	wasReplicated := len(repair.SourcePartitionsWhere(f, []string{row.Topic}, repair.WasReplicated)) > 0
	isInLog := slices.ContainsFunc(f.Log.OrZero().Errors, func(x snapshot.LogError) bool { return strings.Contains(x.Text, row.Topic) })
	hasUnmetNeed := len(walk.Needs(row, steps.ListTopics, steps.CreateTargetTopics).In(walk.Unmet)) > 0
	hasNeverWorked := f.Syncs.Absent() || f.Syncs.Known() && f.LastSyncTime() == 0 // for any topic, so the age of this one is not why
	return wasSeenLongAgo || isDatedByBroker || wasReplicated || isInLog || hasUnmetNeed || hasNeverWorked
}

// topicAgeUnknownReason returns why it is unknown whether MirrorMaker 2 has had time to discover the topic, or nil.
func topicAgeUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	source, exists := s.Row.SourceTopic().Value()
	if !exists || f.IsNeverReplicatedTopic(s.Topic) || activity.SourceConnectorDownReason(s.Row.SourceConnector()) != "" {
		return nil
	}
	return partitionAgeUnknownReason(f, source, 0)
}

// oldestRecordTime returns the earliest timestamp of the partitions' first records, in Unix milliseconds.
func oldestRecordTime(t *snapshot.Topic) (oldest int64, ok bool) {
	for _, p := range t.Partitions {
		if at := p.FirstRecordTime.OrZero(); at > 0 && (!ok || at < oldest) {
			oldest, ok = at, true
		}
	}
	return oldest, ok
}

type missingTopicCause int

const (
	internalName missingTopicCause = iota
	connectorDown
	connectorStarting
	notYetDiscovered
	ageUnknown // only the timestamps of its records suggest that it is overdue
	discoveryOverdue
)

type missingTargetTopic struct {
	row   flow.GroupPartition
	cause missingTopicCause
	ageMs int64 // of the source topic's oldest record
}

func (p missingTargetTopic) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{Consequence: "Neither the records nor the group offsets of this topic are on " + f.Target + "."}
	fd.AddEvidence("partitions on "+f.Source, len(row.SourceTopic().OrZero().Partitions))
	fd.AddEvidence("copy on "+f.Target, row.TargetTopicName+" does not exist")
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, row.TargetTopicName, "that the target topic does not exist"))

	switch p.cause {
	case internalName:
		fd.Cause = fmt.Sprintf("MirrorMaker 2 treats `%s` as an internal topic because of its name and never "+
			"replicates it, regardless of `topics`", row.Topic)
	case connectorDown:
		fd.Cause = "MirrorSourceConnector is not working: " + activity.SourceConnectorDownReason(p.row.SourceConnector())
	case connectorStarting:
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Cause = "MirrorMaker 2 has just started and is creating the target topics"
	case notYetDiscovered:
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		if row.Group != "" {
			fd.Notice = fmt.Sprintf("MirrorMaker 2 looks for new topics every %d s (%s)", topicRefreshSeconds(f), mm2.KeyRefreshTopics)
		}
		fd.Cause = fmt.Sprintf("the topic is new or empty; MirrorMaker 2 discovers new topics every %d s%s",
			topicRefreshSeconds(f), activity.MM2DownMessageSuffix(f))
	case ageUnknown:
		fd.Kind, fd.Title = finding.KindTransient, "{topic} {is|are} not on {target}, and may be new"
		fd.Cause = fmt.Sprintf("MirrorMaker 2 has not created the target topic, and looks for new topics every %d s. The oldest record has a "+
			"timestamp from %s ago, but its producer has chosen that, so the topic's age is unknown", topicRefreshSeconds(f), finding.FormatAge(p.ageMs))
		fd.IfUnexplained = walk.Needs(row, steps.ListTopics, steps.CreateTargetTopics).Summary()
	case discoveryOverdue:
		age := finding.FormatAge(p.ageMs)
		fd.Cause = "the source topic has had records for " + age + ", but MirrorMaker 2 has not created the target topic"
		fd.IfUnexplained = fmt.Sprintf(". MirrorMaker 2 is configured to look for new topics every %d s%s",
			topicRefreshSeconds(f), walk.Needs(row, steps.ListTopics, steps.CreateTargetTopics).Summary())
		fd.AddEvidence("oldest record", age)
	}
	return fd
}

func (p missingTargetTopic) Fixes(m check.MergedFinding) []repair.Fix {
	f, words := m.Flow, repair.DeploymentPhrasesFor(m.Flow)
	switch p.cause {
	case internalName:
		return internalNameFix(f)
	case connectorDown:
		text := "Correct what made the connector fail (its log has the stack trace), then restart " + words.WhatToRestart + "."
		return repair.MM2Fix(text, f.TopicDiscoveryDeadlineMs(), repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions()))
	}
	if partitions := repair.SourcePartitionsWhere(f, []string{p.row.Topic}, repair.WasReplicated); len(partitions) > 0 {
		// The topic was replicated before, so merely restarting the connector would recreate the target topic without
		// its old records.
		again := repair.ReplicateFromStartFix(f, partitions)
		again.Text = "The topic was replicated before. If the target topic was deleted and does not exist under " +
			"another name: " + again.Text
		return []repair.Fix{again}
	}
	opening := "Check"
	if p.cause == ageUnknown {
		opening = fmt.Sprintf("If the topic is new, wait for up to %d s. Otherwise check", topicRefreshSeconds(f))
	}
	text := fmt.Sprintf("%s %s for errors about this topic. Correct the error, then restart %s.", opening, words.LogLocation, words.WhatToRestart)
	return repair.SearchLogFix(flow.SourceConnectorClass, text, f.TopicDiscoveryDeadlineMs(), repair.RestartSourceConnectorsStep(m.Flow, m.GroupPartitions()))
}
