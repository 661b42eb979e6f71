package standing

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/links"
)

// Jobs says whether MirrorMaker 2 is seen at work on each link, for any group or partition of a flow.
type Jobs struct {
	// Process is idle if MirrorMaker 2 itself is down, or may be.
	Process, Records, OffsetSyncs, Checkpoints, Commits Job
	// NextCommitInMs is when the next group offset sync will be over, or 0 if that job is not seen at work.
	NextCommitInMs int64

	flow *flow.Flow
}

// Job is the work on one link.
type Job struct {
	// IsIdle is set if nothing shows work. There may be nothing to do, so it takes an overdue link to make that a stop.
	IsIdle bool
	// IsStarting is set if its task is known to be too new for a first checkpoint or commit.
	IsStarting bool
}

var jobsCache flow.Cache[Jobs]

func JobsOf(f *flow.Flow) Jobs {
	return jobsCache.PerFlow(f, func(f *flow.Flow) Jobs {
		return Jobs{
			Process:        Job{IsIdle: activity.StatusOf(f).SignOfStop() != "" || activity.MM2DownReason(f) != nil},
			Records:        Job{IsIdle: !activity.ObservedConnector(f).IsReplicating},
			OffsetSyncs:    Job{IsIdle: !DeadlinesOf(f).OffsetSync.Covers(f.LastSyncTime())},
			Checkpoints:    Job{IsIdle: !links.IsWritingCheckpoints(f), IsStarting: links.AwaitsFirstRound(f)},
			Commits:        Job{IsIdle: !links.IsCommitting(f), IsStarting: links.AwaitsFirstCommit(f)},
			NextCommitInMs: links.MsUntilNextCommit(f),
			flow:           f,
		}
	})
}

// At returns the job of one of Stages, and Process for any other stage.
func (j Jobs) At(stage finding.Stage) Job {
	switch stage {
	case finding.StageReplication:
		return j.Records
	case finding.StageOffsetSyncs:
		return j.OffsetSyncs
	case finding.StageCheckpoints:
		return j.Checkpoints
	case finding.StageCommit:
		return j.Commits
	}
	return j.Process
}

// IsAnyIdle is false if the flow is seen at work in every step, which rules out a stop whichever groups were not looked at.
func (j Jobs) IsAnyIdle() bool {
	return j.Process.IsIdle || slices.ContainsFunc(Stages, func(stage finding.Stage) bool { return j.At(stage).IsIdle })
}

// HasWrittenCheckpointsSince reports whether checkpoints were written after the given time (Unix ms) and are still being
// written. If at is 0, it uses the time of the previous snapshot. Checkpoints can appear although the checkpoint
// connector was seen to be missing or without tasks, because another Connect cluster may be running it.
func (j Jobs) HasWrittenCheckpointsSince(at int64) bool {
	f, last := j.flow, j.flow.LastCheckpointTime()
	if at == 0 && f.InPreviousSnapshot() != nil {
		at = f.InPreviousSnapshot().Model.SnapshotEndMs
	}
	return at > 0 && last > at+flow.DeadlineMarginMs && f.Model.SnapshotStartMs-last < f.CheckpointDeadlineMs()
}

// IsCommitDueSince reports whether group offset sync has had the time to undo what happened to an offset at the given time (Unix ms).
func (j Jobs) IsCommitDueSince(at int64) bool { return links.IsCommitDueSince(j.flow, at) }
