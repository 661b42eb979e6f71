package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/selection"
)

// codesOfMissingOrCoarseOffset are the findings that a leftover offset cannot have: no consumer would resume from it.
var codesOfMissingOrCoarseOffset = []finding.Code{
	codes.OffsetBeforeOldestSync, codes.CheckpointBehind, codes.GroupWithoutCheckpoint, codes.TargetBehindCheckpoint,
	codes.TargetOffsetsExpired, codes.TargetOffsetOutOfRange, codes.TooManyDuplicates,
	codes.TargetAheadOfCheckpoint, // follow moves such an offset on with the log start, and the checkpoint stays behind
}

func isPointlessForLeftover(c *check.Check, s *flow.CheckSubject) bool {
	return c.Granularity == finding.PerGroupPartition && slices.Contains(codesOfMissingOrCoarseOffset, c.Code) &&
		outcome.LeftoverOf(s.Row) != outcome.NoLeftover
}

func isTooEarlyForFollow(c *check.Check, s *flow.CheckSubject) bool {
	isAboutMissingOffset := c.Code == codes.GroupOffsetSyncDisabled || slices.Contains(codesOfMissingOrCoarseOffset, c.Code)
	return c.Granularity == finding.PerGroupPartition && isAboutMissingOffset && outcome.AwaitsFollow(s.Row)
}

// groupsWithUnjudgedTopics lists the groups with topics that their outcome does not cover: leftovers, or all their topics.
func groupsWithUnjudgedTopics(f *flow.Flow, rows []assessedPartition) (lists []finding.SkippedGroups) {
	var withLeftovers, undated, lacking []string
	isJudged := map[string]bool{}
	for i := range rows {
		switch row := rows[i].partition; {
		case rows[i].result.Outcome != finding.OutcomeExcluded:
			isJudged[row.Group] = true
		case outcome.IsUndatedWithoutOffset(row):
			undated = append(undated, row.Group)
		case outcome.LeftoverOf(row) == outcome.Unsubscribed:
			withLeftovers = append(withLeftovers, row.Group)
		case outcome.LacksTopic(row):
			lacking = append(lacking, row.Group)
		}
	}
	lacking = slices.DeleteFunc(lacking, func(group string) bool { return isJudged[group] })
	withLeftovers = slices.DeleteFunc(withLeftovers, func(group string) bool { return slices.Contains(undated, group) })
	lists = selection.AppendSkipped(lists, f, undated, finding.SkippedGroups{
		Reason: "offsets of unknown age in unsubscribed topics are missing on " + f.Target + "; if a stopped service needs them, use --topic",
	})
	lists = selection.AppendSkipped(lists, f, withLeftovers,
		finding.SkippedGroups{Reason: "only leftover offsets, in unsubscribed topics"})
	return selection.AppendSkipped(lists, f, lacking,
		finding.SkippedGroups{Reason: "all their topics are excluded", Filter: finding.TopicFilter, IsDetail: true})
}
