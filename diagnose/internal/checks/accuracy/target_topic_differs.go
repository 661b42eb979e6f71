package accuracy

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var (
	keepsLess          = topicCheck(findKeepsLess, settingsUnreadReason)
	acceptsLess        = topicCheck(differenceFinder(slugs.TargetAcceptsLess, clues.RefusesRecords), nil)
	replacesTimestamps = topicCheck(differenceFinder(slugs.TargetReplacesTimestamps, clues.ReplacesTimestamps), nil)
)

func topicCheck(
	detect func(flow.GroupPartition) check.Problem,
	skipReason func(*flow.Model, flow.CheckSubject) *snapshot.UnknownReason,
) check.Check {
	return check.Check{
		Code:        codes.TargetKeepsLess,
		Granularity: finding.PerTopic,
		Applies:     func(_ *flow.Model, s flow.CheckSubject) bool { return s.Flow.IsReplicatedTopic(s.Topic) },
		SkipReason:  skipReason,
	}.OnRow(detect)
}

// settingsUnreadReason gives the same reason for all topics of a cluster, so that the report lists it once.
func settingsUnreadReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	compared := clues.CompareTopic(s.Flow, s.Topic)
	if compared.UnreadReason == nil || compared.UnreadOn.Topics.Unknown() {
		return nil
	}
	reason := snapshot.Undetermined("topic settings could not be read, so source and target topics were not compared")
	if reason.Cluster = compared.UnreadOn.Alias; compared.UnreadReason.Code == snapshot.ReasonDenied {
		reason.Why += "; grant DescribeConfigs on the topics"
	}
	return reason
}

func differenceFinder(slug finding.Slug, effect clues.TopicEffect) func(flow.GroupPartition) check.Problem {
	return func(row flow.GroupPartition) check.Problem {
		differences := clues.CompareTopic(row.Flow, row.Topic).DifferencesWith(effect)
		if len(differences) == 0 {
			return nil
		}
		return differingTopic{row: row, slug: slug, differences: differences}
	}
}

// findKeepsLess reports a target topic that removes records sooner than its source topic. If no setting says so,
// deleted records count only where the source keeps every record, a group has yet to begin with the partition, or they
// are younger than the retention. Kafka Streams purges its repartition topics itself.
func findKeepsLess(row flow.GroupPartition) check.Problem {
	f := row.Flow
	compared := clues.CompareTopic(f, row.Topic)
	p := differingTopic{
		row:         row,
		slug:        slugs.TargetKeepsLess,
		differences: compared.DifferencesWith(clues.DeletesSooner, clues.CompactsSooner),
	}
	isPurged := strings.HasSuffix(row.Topic, "-repartition")
	isNeverNormal := len(p.differences) > 0 || compared.Source.KeepsEveryRecord() && !isPurged
	p.deleted = clues.SumOverPartitions(f, row.Topic, func(partition flow.GroupPartition) int64 {
		if isNeverNormal || clues.HasUncommittedReader(f, row.Topic, partition.Part) {
			return offsetbounds.CountHeldOnlyBySource(partition)
		}
		return 0
	})
	if standing.Of(f).Role == standing.ForRecords && !isPurged {
		early := clues.SumOverPartitions(f, row.Topic, offsetbounds.CountDeletedBeforeExpiry)
		p.deleted = max(p.deleted, early)
		p.failsPurpose = early > 0 || isNeverNormal && p.deleted > 0
	}
	if len(p.differences) == 0 && p.deleted == 0 || topicsWithDeletedUnconsumedRecords(f)[row.Topic] {
		return nil
	}
	return p
}

var deletedUnconsumedCache flow.Cache[map[string]bool]

// topicsWithDeletedUnconsumedRecords returns the topics for which MM2D-605 reports the loss, and its setting.
func topicsWithDeletedUnconsumedRecords(f *flow.Flow) map[string]bool {
	return deletedUnconsumedCache.PerFlow(f, func(f *flow.Flow) map[string]bool {
		topics := map[string]bool{}
		for _, row := range f.GroupPartitions {
			if row.Part >= 0 && row.PassesCheckpointFilters().ValueOr(true) && findDeletedUnconsumedRecords(row) != nil {
				topics[row.Topic] = true
			}
		}
		return topics
	})
}

type differingTopic struct {
	row         flow.GroupPartition
	slug        finding.Slug
	differences []clues.SettingDifference
	deleted     int64 // at least this many records are gone from the target, and still on the source
	// failsPurpose is set if the flow is for records only, and ordinary retention does not explain the deleted ones.
	failsPurpose bool
}

func (p differingTopic) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{Slug: p.slug}
	var causes []string
	for _, d := range p.differences {
		causes = append(causes, fmt.Sprintf("%s of %s is %s on %s, but the source topic has %s on %s",
			d.Key, row.TargetTopicName, d.OnTarget, f.Target, d.OnSource, f.Source))
		fd.AddEvidence(d.Key+" on "+f.Source, d.OnSource)
		fd.AddEvidence(d.Key+" on "+f.Target, d.OnTarget)
	}
	if p.deleted > 0 {
		causes = append(causes, fmt.Sprintf("%s has deleted at least %s of %s that %s still holds",
			f.Target, finding.CountWithNoun(int(p.deleted), "record"), row.TargetTopicName, f.Source))
		fd.AddEvidence("deleted only on "+f.Target, p.deleted)
	}
	fd.Cause = strings.Join(causes, "; ")
	switch p.slug {
	case slugs.TargetKeepsLess:
		fd.Consequence = "After a failover, a consumer that lags or starts from the beginning misses records that " +
			"still exist on " + f.Source + "."
		if p.failsPurpose {
			fd.Severity, fd.Consequence = finding.Error, "Consumers on "+f.Target+" miss records that still exist on "+f.Source+"."
		}
	case slugs.TargetAcceptsLess:
		fd.Title = "The target topic rejects records that the source topic accepts"
		fd.Consequence = "The first record that the target rejects fails the source task. With errors.tolerance=all, " +
			"the record is dropped instead."
	default:
		fd.Severity, fd.Title = finding.Info, "The target topic replaces the records' timestamps"
		fd.Consequence = "Consumers on " + f.Target + " see the time of replication. No record is lost."
	}
	fd.Confirm(topicConfigsCommand(f.Dst, row.TargetTopicName, "the effective settings"))
	fd.Confirm(topicConfigsCommand(f.Src, row.Topic, "the same settings of the source topic"))
	return fd
}

// maxTopicsInFix limits the topics for which a fix has commands.
const maxTopicsInFix = 10

func (p differingTopic) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	var steps []repair.Step
	for _, topic := range check.ProblemsOfType[differingTopic](m) {
		if len(topic.differences) > 0 {
			steps = append(steps, matchSourceSettingsStep(topic.row, topic.differences))
		}
	}
	if len(steps) == 0 {
		text := "The settings do not explain the missing records. The retention was shorter earlier, or records were " +
			"deleted manually. If " + f.Target + " needs them, replicate the topic again (MM2D-118)."
		return repair.KafkaFix(text+p.acceptanceAdvice(), 0)
	}
	text := "Unless the difference is intended, give the target topic the source topic's settings. This does not " +
		"restore deleted records. To list the missing records, run mm2doctor compare."
	if rest := len(steps) - maxTopicsInFix; rest > 0 {
		steps = steps[:maxTopicsInFix]
		text += fmt.Sprintf(" Do the same for %s, or change the defaults of the brokers of %s.",
			finding.CountWithNoun(rest, "more topic"), f.Target)
	}
	return repair.KafkaFix(text+p.acceptanceAdvice(), 0, steps...)
}

// acceptanceAdvice is needed for the error, which no setting ends while the source has the records.
func (p differingTopic) acceptanceAdvice() string {
	if !p.failsPurpose {
		return ""
	}
	f := p.row.Flow
	entry := finding.IgnoreEntry{Rule: string(p.slug), Flow: f.Name(), Reason: "kept-shorter"}
	return fmt.Sprintf(" If %s need not keep them, add this entry to the ignore list of .mm2doctor.yaml: %s.", f.Target, finding.IgnoreLine(entry))
}

func matchSourceSettingsStep(row flow.GroupPartition, differences []clues.SettingDifference) repair.Step {
	step := repair.TopicConfigStep{Cluster: row.Flow.Dst, Topic: row.TargetTopicName}
	var keys []string
	for _, d := range differences {
		keys, step.Values = append(keys, d.Key), append(step.Values, snapshot.NameValue{Name: d.Key, Value: d.OnSource})
	}
	step.Text = "match the source topic's " + strings.Join(keys, " and ")
	return step
}
