package links

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
)

// Stages names the links, in the order of MirrorMaker 2's steps.
var Stages = []finding.Stage{finding.StageReplication, finding.StageOffsetSyncs, finding.StageCheckpoints, finding.StageCommit}

// At judges the link of one of Stages.
func At(row flow.GroupPartition, stage finding.Stage) Link {
	switch stage {
	case finding.StageReplication:
		return Records(row)
	case finding.StageOffsetSyncs:
		return OffsetSync(row)
	case finding.StageCheckpoints:
		return Checkpoint(row)
	}
	return Commit(row)
}

// IsIdle reports whether nothing in the whole flow shows work on the links of a stage. There may be nothing to do, so it takes an
// overdue link to make that a stop.
func IsIdle(f *flow.Flow, stage finding.Stage) bool {
	switch stage {
	case finding.StageReplication:
		return !activity.ObservedConnector(f).IsReplicating
	case finding.StageOffsetSyncs:
		return msSince(f, f.LastSyncTime()) > f.OffsetFlushDeadlineMs()
	case finding.StageCheckpoints:
		return !isWritingCheckpoints(f)
	case finding.StageCommit:
		return !isCommitting(f)
	}
	return IsProcessSilent(f)
}

// HasIdleJob is false if the flow is seen at work in every step, which rules out a stop whichever groups were not looked at.
func HasIdleJob(f *flow.Flow) bool {
	return IsProcessSilent(f) || slices.ContainsFunc(Stages, func(stage finding.Stage) bool { return IsIdle(f, stage) })
}

// IsProcessSilent reports whether MirrorMaker 2 itself is down, or may be.
func IsProcessSilent(f *flow.Flow) bool {
	return activity.StatusOf(f).SignOfStop() != "" || activity.MM2DownReason(f) != nil
}
