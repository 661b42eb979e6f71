package outcome

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// LacksTopic reports whether the group consumes the partition's topic, and the topic filter keeps that off the target.
// It is false where the exclusion costs the group nothing.
func LacksTopic(row flow.GroupPartition) bool {
	if !isKeptOffTarget(row) {
		return false
	}
	if kafka.IsRepartitionTopic(row.Topic, row.Group) { // Kafka Streams creates it again, so only its backlog is at stake
		backlog := ExcludedBacklogOf(row.Flow, row.Group)
		return backlog.Fate == BacklogExceedsReplay && slices.Contains(backlog.Topics, row.Topic)
	}
	return true
}

// isKeptOffTarget reports whether the group would need the partition after a failover, and the topic filter excludes it.
func isKeptOffTarget(row flow.GroupPartition) bool {
	f := row.Flow
	if row.Part < 0 || !residence.IsTopicExcludedOnPurpose(row) || row.GroupFilterDecision().IsExcluded() {
		return false
	}
	isConsumed := row.SourceOffset().ValueOr(-1) >= 0 && !row.SourcePartition().Absent() && !isUnsubscribed(row)
	hasLeft := row.IsIdleOnSource() && (row.ActiveOnTarget() || f.IsRecordedOnTarget(row.Group))
	comesFromTarget := syncsNoOffsets(f) || activity.MayBeReplicatedBack(f, row.Topic)
	return isConsumed && !hasLeft && !f.IsKafkaOrMM2InternalTopic(row.Topic) && !comesFromTarget
}

// LackingTopics returns the sorted topics of a group for which LacksTopic holds.
func LackingTopics(f *flow.Flow, group string) (topics []string) {
	for _, row := range f.PartitionsOfGroup(group) {
		if !slices.Contains(topics, row.Topic) && LacksTopic(row) {
			topics = append(topics, row.Topic)
		}
	}
	slices.Sort(topics)
	return topics
}

// addSourceFacts adds what the partitions' results do not show. A group that lacks a topic does not resume correctly,
// however good its other offsets are.
func addSourceFacts(model *flow.Model, groups []finding.GroupOutcome) {
	for _, f := range model.Flows {
		for i := range groups {
			g := &groups[i]
			if g.Flow != f.Name() || g.Moved {
				continue
			}
			g.IsIdle = flow.LookupGroup(f.Src, g.Group).OrZero().State.OrZero() == kafka.StateEmpty
			g.ExcludedTopics = LackingTopics(f, g.Group)
			if len(g.ExcludedTopics) > 0 && g.Outcome == finding.OutcomeResumes {
				g.Outcome = finding.OutcomeExcluded
				g.Text = fmt.Sprintf("would lack %s on %s, which the topic filter excludes; in its other topics: %s",
					flow.JoinTruncated(g.ExcludedTopics, 3), f.Target, ResumeCountsText(*g))
			}
		}
	}
}
