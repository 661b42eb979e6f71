package planner

import (
	"fmt"
)

// This file has the messages about what MirrorMaker 2's group offset sync will do to the planned offsets.

func (m mayBeOverwritten) describe(*Draft) message {
	return message{reason: "group " + m.group.TargetGroup + ": " + m.group.Persistence.Reason}
}

// describeSyncMode says why group offset sync does not affect a group, or why it is unknown whether it does. mode must
// not be syncOn, which describeSyncOutlook covers.
func (d *Draft) describeSyncMode(mode syncMode) string {
	switch mode {
	case noOffsetsPlanned:
		return "nothing will be written"
	case noSyncOfShareGroups:
		return "MirrorMaker 2 does not sync share group offsets"
	case noSyncFlow:
		return "no flow syncs group offsets to " + d.to.Alias
	case noCheckpointConnector:
		return "the return flow has no checkpoint connector"
	}

	_, _, why := d.groupSyncFlow.ExplainGroupOffsetSyncEnabled()
	if mode == syncOff {
		return "MirrorMaker 2 does not sync group offsets to this cluster: " + why
	}
	return "it is unknown whether MirrorMaker 2 syncs group offsets to this cluster: " + why
}

// describeSyncOutlook says what group offset sync, when enabled, will do to the worst affected offset of a group.
func (d *Draft) describeSyncOutlook(outlook syncOutlook) string {
	switch x := outlook.example; outlook.effect {
	case noCheckpoint:
		return "MirrorMaker 2 has no checkpoint for this group"
	case onlyAdvanced:
		return "MirrorMaker 2 advances the offset when its checkpoint passes it, and never rewinds it unless a sync is under way " +
			"during the write; once the group has members, it no longer changes it"
	case blockedByNegativeOffset:
		return "a negative offset in this group blocks MirrorMaker 2's commits (up to 3.5.1) until MirrorMaker 2 is restarted; " +
			"after that it advances the group's offsets, and never rewinds them"
	case effectUnknown:
		return describeUnknownEffect(x)
	case raisedByNextCheckpoint:
		return fmt.Sprintf("MirrorMaker 2 translates the committed offset in %s to %d, above the planned %d: "+
			"it will commit that with its next checkpoint", x.row.TargetPartition(), *x.row.MM2Offset, *x.row.TargetOffset)
	case overwritten:
		return d.describeRecommit(x)
	}
	return d.describeWrongCheckpoint(outlook)
}

// describeUnknownEffect says why the effect on x cannot be predicted: its checkpoint or MirrorMaker 2's version
// is unknown.
func describeUnknownEffect(x *rowDraft) string {
	if x.checkpoint.Unknown() {
		return fmt.Sprintf("MirrorMaker 2's checkpoint for %s is unknown: %s", x.row.TargetPartition(), x.checkpoint.Reason())
	}
	return fmt.Sprintf("up to 3.7.2, MirrorMaker 2 overwrites the offsets of an empty group of type %s with its checkpoint "+
		"on every sync, even if that rewinds it (%s: %d), and the version is unknown: specify it with --mm2-version",
		x.owner.group.TargetType, x.row.TargetPartition(), x.checkpoint.OrZero().Downstream)
}

// describeRecommit says that MirrorMaker 2 will replace x's planned offset with its checkpoint, and how soon.
func (d *Draft) describeRecommit(x *rowDraft) string {
	planned, checkpoint := *x.row.TargetOffset, x.checkpoint.OrZero().Downstream
	text := fmt.Sprintf("while the group has no members, MirrorMaker 2 will replace the planned offset in %s (%d) "+
		"with its checkpoint (%d) within %d s", x.row.TargetPartition(), planned, checkpoint, d.groupSyncFlow.GroupSyncIntervalSeconds())
	if checkpoint < planned {
		text += ". That is a rewind: this version cannot read the offsets of a group of type " + x.owner.group.TargetType
	}
	return text
}

// describeWrongCheckpoint extends describeRecommit for a checkpoint that skips records. It also mentions if MirrorMaker
// 2 would compute too high an offset again.
func (d *Draft) describeWrongCheckpoint(outlook syncOutlook) string {
	text := d.describeRecommit(outlook.example) +
		"; that offset is wrong, and survives restarts and upgrades because it is stored in the checkpoints topic"
	switch mayExtrapolate, _ := d.groupSyncFlow.ExtrapolatesOffsets(); {
	case outlook.wouldRecur && mayExtrapolate:
		text += "; this version extrapolates offsets and would compute it again"
	case outlook.wouldRecur:
		text += "; MirrorMaker 2 also translates the committed offset to a value above the planned one"
	}
	return text
}

const syncIsPrevented = "group offset sync is stopped, or excludes the group"

func describeHarmlessRestart(evidence string) string {
	return "MirrorMaker 2 is not running (" + evidence + "); when it runs, it only advances the group's offsets"
}

func describeHarmfulRestart(evidence string) string {
	return "MirrorMaker 2 is not running (" + evidence + "), so this applies once it is started"
}
