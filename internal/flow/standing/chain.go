package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/links"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Chain has the four links by which a group's offset in one partition reaches the target.
type Chain struct {
	Records    Link
	OffsetSync SyncLink
	Checkpoint CheckpointLink
	Commit     CommitLink
}

type (
	// Link says whether MirrorMaker 2 keeps one step up to date, by its deadline.
	Link      = links.Link
	LinkState = links.State
)

const (
	Renewed = links.Renewed // nothing is outstanding
	Waiting = links.Waiting // work is outstanding, and its deadline has not passed
	Late    = links.Late    // it has passed without an excuse; for a checkpoint, only two snapshots show that
	Off     = links.Off     // MirrorMaker 2 will not renew the link as things are
	Unknown = links.Unknown // a fact that would decide is lacking; Link.IsOverdue says whether it may be Late
)

// Stages names the links, in the order of MirrorMaker 2's steps.
var Stages = []finding.Stage{finding.StageReplication, finding.StageOffsetSyncs, finding.StageCheckpoints, finding.StageCommit}

// At returns the link of one of Stages.
func (c Chain) At(stage finding.Stage) Link {
	switch stage {
	case finding.StageReplication:
		return c.Records
	case finding.StageOffsetSyncs:
		return c.OffsetSync.Link
	case finding.StageCheckpoints:
		return c.Checkpoint.Link
	}
	return c.Commit.Link
}

// SyncLink says whether the source task writes offset syncs for the records that it has replicated.
type SyncLink struct {
	Link
	// Missed is absent if no offset sync has been due since the previous snapshot.
	Missed snapshot.Fact[SyncMiss]
}

// SyncMiss describes records that were replicated before the previous snapshot, and still have no offset sync.
type SyncMiss = links.SyncMiss

// CheckpointLink says whether the checkpoint task follows the group.
type CheckpointLink struct {
	Link
	// IsOutrun is set if the group is further ahead of an old checkpoint than translation explains. State says whether that is a fault.
	IsOutrun bool
	// Missed is nil unless a checkpoint was due in the previous snapshot, and is still missing.
	Missed *CheckpointMiss
	// BehindTask says whether a group without a checkpoint is below all offset syncs that its task holds (KAFKA-15905).
	BehindTask tristate.Value
	// MayMissFirst is set if the group may be behind its task so, or may be by the time that its discovery restarts the tasks.
	MayMissFirst bool
	// FrozenBelow is nil unless the checkpoint stands where that bug would leave it. It is the offset sync that the task has loaded.
	FrozenBelow *snapshot.Sync
}

// CheckpointMiss is a checkpoint that was due in the previous snapshot.
type CheckpointMiss = links.Miss

// CommitLink says whether group offset sync commits the checkpoint on the target.
type CommitLink struct {
	Link
	// WaitsSince is when (Unix ms) the checkpoints got ahead of the offset on the target, or else the time of the newest one.
	WaitsSince int64
	// IsCurrent is set if the offset on the target follows the checkpoints in time, whoever commits it.
	IsCurrent bool
	// Forgotten says whether the checkpoint is uncommitted just as a restart leaves it up to 3.7.0 (KAFKA-15905). It is unknown if
	// the task's start time is.
	Forgotten tristate.Value
	// IsLeftToRest is set if a task that commits for other groups no longer holds the checkpoint. The next one ends that.
	IsLeftToRest bool
	// RemovedAt is when (Unix ms) the offset expired or was deleted. It is absent unless __consumer_offsets shows that.
	RemovedAt snapshot.Fact[int64]
}

var chainCache flow.Cache[Chain]

func ChainOf(row flow.GroupPartition) Chain { return chainCache.PerGroupPartition(row, judgeChain) }

func judgeChain(row flow.GroupPartition) Chain {
	return Chain{
		Records:    links.Records(row),
		OffsetSync: SyncLink{Link: links.OffsetSync(row), Missed: links.MissedSync(row)},
		Checkpoint: CheckpointLink{
			Link:         links.Checkpoint(row),
			IsOutrun:     links.HasOutrunCheckpoint(row),
			Missed:       links.MissedCheckpoint(row),
			BehindTask:   links.BehindTask(row),
			MayMissFirst: links.MayMissFirstCheckpoint(row),
			FrozenBelow:  links.FrozenBelow(row),
		},
		Commit: CommitLink{
			Link:         links.Commit(row),
			WaitsSince:   links.UncommittedSince(row),
			IsCurrent:    links.HasCurrentOffset(row),
			Forgotten:    links.Forgotten(row),
			IsLeftToRest: links.IsLeftToRest(row),
			RemovedAt:    links.RemovalOf(row),
		},
	}
}

// Discovery says whether the checkpoint connector has yet to assign a group to a task.
type Discovery int

const (
	// NotAwaited means that it has done so, or that something is known to keep it from that, or that the assignment is unknown.
	NotAwaited Discovery = iota
	// DiscoveryPending means that its next search for groups should find the group.
	DiscoveryPending
	// DiscoveryLate means that two snapshots show that it has had the time for a search.
	DiscoveryLate
)

func DiscoveryOf(f *flow.Flow, group string) Discovery {
	switch {
	case !links.AwaitsDiscovery(f, group):
		return NotAwaited
	case links.IsDiscoveryLate(f, group):
		return DiscoveryLate
	}
	return DiscoveryPending
}
