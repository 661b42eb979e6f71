package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// skippingCommitOf returns the first of a group's offsets that group offset sync would replace with one that skips
// records, or nil. Group offset sync must be enabled.
func (d *Draft) skippingCommitOf(g *groupDraft) *plan.SkippingCommit {
	if isGroupExcluded(d.groupSyncFlow, g.group.TargetGroup) {
		return nil
	}
	for _, x := range g.rows {
		if c := x.skippingCommit(); c != nil {
			c.WasRunning = syncsNow(d.groupSyncFlow) == tristate.Yes
			return c
		}
	}
	return nil
}

func (x *rowDraft) skippingCommit() *plan.SkippingCommit {
	r := x.row
	if !r.HasAcceptedOffset() {
		return nil
	}
	c := plan.SkippingCommit{Topic: r.TargetTopic, Partition: r.Partition, Planned: *r.TargetOffset}
	checkpoint, exists := x.checkpoint.Value()
	switch {
	case exists && x.isUnsafeAt(checkpoint.Downstream):
		c.Offset, c.IsCheckpointed = checkpoint.Downstream, true
	case x.awaitsCheckpoint() && x.isUnsafeAt(*r.MM2Offset):
		c.Offset = *r.MM2Offset
	default:
		return nil
	}
	return &c
}

// isUnsafeAt reports whether the group would skip records if its planned offset were raised to another one. An offset
// from a file may be a deliberate replay, so it is the group's own translation that says what it has consumed.
func (x *rowDraft) isUnsafeAt(offset int64) bool {
	r, own := x.row, x.ownTranslation
	passesOwnHold := own != nil && own.obstacle != nil && offset > own.offset.Value() && !plan.SkipsNothing(x.counts, offset)
	return offset > *r.TargetOffset && (passesOwnHold || r.UndoesLoweringAt(offset, x.counts) || r.IsKnownToSkipAt(offset, x.counts))
}

func isGroupExcluded(f *flow.Flow, group string) bool {
	filter := f.ExplainGroupFilter(group)
	return filter.Known && !filter.Passes
}

// syncsNow says whether a flow's checkpoint connector is running. The heartbeats of a process that has just been stopped
// are still recent, so with two snapshots they must also have advanced.
func syncsNow(f *flow.Flow) tristate.Value {
	status := activity.StatusOf(f)
	runs, _ := status.RunsCheckpoints()
	_, _, hasHeartbeats := activity.HeartbeatAgeAndIntervalMs(f)
	previous := f.InPreviousSnapshot()
	hasFallenSilent := hasHeartbeats && previous != nil && previous.LastHeartbeat.OrZero() == f.LastHeartbeat.OrZero()
	switch {
	case runs == tristate.No, status.AreCheckpointsAtRest(), hasFallenSilent:
		return tristate.No
	case runs == tristate.Yes && status.Process == activity.LivenessRunning:
		return tristate.Yes
	}
	return tristate.Unknown
}

// RecheckSkippingCommit says what has become of a plan's forecast, since the operator may have stopped MirrorMaker 2 or
// changed it meanwhile. f is the flow that syncs offsets to the target as it is now, or nil if it could not be read.
// isWritten is false in a dry run.
func RecheckSkippingCommit(f *flow.Flow, group string, c *plan.SkippingCommit, isWritten bool) plan.OverwriteRisk {
	runs := tristate.Unknown
	if f != nil {
		current, isCommitted := f.Dst.CommittedOffset(group, c.Topic, c.Partition).Value()
		isRaised := isWritten && isCommitted && current.Offset > c.Planned
		switch {
		case f.Dst.GroupHasMembers(group): // MirrorMaker 2 cannot commit to it
			return plan.NoOverwrite
		case isRaised && (current.Offset == c.Offset || isCheckpointAt(f, group, c, current.Offset)):
			return plan.OverwriteSeen
		case isRaised && current.Offset > c.Offset && !mayBeSynced(f, group, current): // its consumers have run
			return plan.NoOverwrite
		case isAverted(f, group, c):
			return plan.NoOverwrite
		}
		runs = syncsNow(f)
	}
	switch {
	case runs == tristate.Yes:
		return plan.OverwriteByRunning
	case runs == tristate.Unknown && c.WasRunning:
		return plan.OverwriteUnlessStopped
	}
	return plan.OverwriteIfRunning
}

// mayBeSynced reports whether a commit on the target may come from a checkpoint, also from one that has since been replaced.
func mayBeSynced(f *flow.Flow, groupID string, commit snapshot.CommittedOffset) bool {
	group := flow.LookupGroup(f.Dst, groupID).OrZero()
	return committer.AuthorOf(flow.CommitEvidence(&group, commit, f)).MayBe(committer.MirrorMaker)
}

func isCheckpointAt(f *flow.Flow, group string, c *plan.SkippingCommit, offset int64) bool {
	checkpoint := f.CheckpointFor(group, c.Topic, c.Partition)
	return checkpoint != nil && checkpoint.Downstream == offset
}

// isAverted reports whether MirrorMaker 2 no longer syncs the group, or has lost or lowered the checkpoint.
func isAverted(f *flow.Flow, group string, c *plan.SkippingCommit) bool {
	isOn, isKnown, _ := f.ExplainGroupOffsetSyncEnabled()
	checkpoint := f.CheckpointFor(group, c.Topic, c.Partition)
	isCheckpointGone := c.IsCheckpointed && !f.CheckpointSummary.Unknown() && (checkpoint == nil || checkpoint.Downstream <= c.Planned)
	return isKnown && !isOn || isGroupExcluded(f, group) || isCheckpointGone
}
