package detect

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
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
