package commit

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var Checks = []check.Check{
	syncDisabled, syncDisabledWithoutGroups, unconfirmedReturnFlow, activeOnTarget, aheadOfCheckpoint, behindCheckpoint,
	movedAndRunning, movedAndStopped, apparentMove, homeUnknown, awayFromHome,
	// Conflicts with other users of the group.
	typeConflict, otherTypeConflict, activeOnBoth, standaloneOnBoth, bothFlows, oppositeFlowCommits, towardsHome, twoFlows, renamed, rewound, otherTopic,
	// Offsets that the broker expires, rejects or cannot serve.
	expired, outOfRange, negativeOffset, metadataTooLarge, leaderEpoch,
	// Drills, declared or not.
	moveDisputed, drillUnderWay,
	// What a failback has left to do.
	replayPending,
	// What a move has cost in a deployment with a third cluster.
	standbyLost, progressNotSynced,
}

const (
	bothGroups = finding.TargetGroup | finding.SourceGroup
	// commitFacts is the data that shows whether MirrorMaker 2 can commit a checkpoint, and whether it has.
	commitFacts = flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup
)

// wouldBeRecommitted reports whether the next group offset sync would restore a missing target offset.
func wouldBeRecommitted(row flow.GroupPartition) bool {
	return row.Checkpoint().Known() && row.Flow.IsGroupOffsetSyncOn() == tristate.Yes
}

func syncIntervalSeconds(f *flow.Flow) int64 {
	return f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60)
}

func groupTypeOnTarget(f *flow.Flow, group string) kafka.GroupType {
	g := flow.LookupGroup(f.Dst, group).OrZero()
	groupType, _ := g.EffectiveType()
	return groupType
}
