package outcome

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// LacksTopic reports whether the group consumes the partition's topic, and the topic filter keeps that off the target.
// It is false where the exclusion costs the group nothing.
func LacksTopic(row flow.GroupPartition) bool {
	if !isKeptOffTarget(row) {
		return false
	}
	if kafka.IsRepartitionTopic(row.Topic, row.Group) { // Kafka Streams creates it again, so only its backlog is at stake
		backlog := ExcludedBacklogOf(row.Flow, row.Group)
		isAccepted := row.Flow.Ignores(slugs.StreamsStateMissing, row.Group, "")
		return backlog.Fate == BacklogExceedsReplay && slices.Contains(backlog.Topics, row.Topic) && !isAccepted
	}
	return true
}

// isKeptOffTarget reports whether the group would need the partition after a failover, and the topic filter excludes it.
func isKeptOffTarget(row flow.GroupPartition) bool {
	f := row.Flow
	if row.Part < 0 || standing.RowOf(row).Exclusion != standing.ExcludedOnPurpose || row.GroupFilterDecision().IsExcluded() {
		return false
	}
	return row.SourceOffset().ValueOr(-1) >= 0 && NeedsReplica(row) && !standing.RowOf(row).HasLeftSource && !syncsNoOffsets(f)
}

// addSourceFacts adds what the partitions' results do not show. A group that lacks a topic does not resume correctly,
// however good its other offsets are.
func addSourceFacts(model *flow.Model, groups []finding.GroupOutcome, rows []finding.PartitionResult) {
	type subject struct{ flow, group, topic string }
	isAccepted := map[subject]bool{}
	for i := range rows {
		if r := &rows[i]; r.Accepted && r.Status.Code == codes.GroupTopicFilteredOut {
			isAccepted[subject{r.Flow, r.Group, r.Topic}] = true
		}
	}
	for _, f := range model.Flows {
		for i := range groups {
			g := &groups[i]
			if g.Flow != f.Name() || g.Moved {
				continue
			}
			g.IsIdle = flow.LookupGroup(f.Src, g.Group).OrZero().State.OrZero() == kafka.StateEmpty
			for _, row := range f.PartitionsOfGroup(g.Group) {
				if LacksTopic(row) && !isAccepted[subject{g.Flow, g.Group, row.Topic}] {
					g.ExcludedTopics = append(g.ExcludedTopics, row.Topic)
				}
			}
			g.ExcludedTopics = sorted.Set(g.ExcludedTopics)
			if len(g.ExcludedTopics) > 0 && g.Outcome == finding.OutcomeResumes {
				g.Outcome, g.Code = finding.OutcomeExcluded, cmp.Or(g.Code, codeOfLack(g))
				g.Text = fmt.Sprintf("would lack %s on %s, which the topic filter excludes; in its other topics: %s",
					flow.JoinTruncated(g.ExcludedTopics, 3), f.Target, ResumeCountsText(*g))
			}
		}
	}
}

func codeOfLack(g *finding.GroupOutcome) finding.Code {
	if slices.ContainsFunc(g.ExcludedTopics, func(topic string) bool { return !kafka.IsRepartitionTopic(topic, g.Group) }) {
		return codes.GroupTopicFilteredOut
	}
	return codes.StreamsStateMissing
}
