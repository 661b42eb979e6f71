package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// forecastOverwrite predicts whether MirrorMaker 2's group offset sync (2.7.0 and later) will change a group's offsets. MirrorMaker 2
// periodically commits its latest checkpoints to an empty group if they are higher than the group's offsets. If it cannot describe the
// group, it commits lower ones too.
func (d *Draft) forecastOverwrite(g *groupDraft) plan.OverwriteForecast {
	on, known, why := false, true, ""
	if d.groupSyncFlow != nil {
		on, known, why = d.groupSyncFlow.ExplainGroupOffsetSyncEnabled()
	}
	switch {
	case g.isShare:
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "MirrorMaker 2 does not sync share group offsets"}
	case d.groupSyncFlow == nil:
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "no flow syncs group offsets to " + d.to.Alias}
	case !known && d.groupSyncFlow.HasOnlySourceConnector() && residence.IsReturnFlow(d.groupSyncFlow):
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "the return flow has no checkpoint connector"}
	case known && !on:
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "MirrorMaker 2 does not sync group offsets to this cluster: " + why}
	}
	h := d.compareWithCheckpoints(g)
	if h.Status == plan.StatusHolds {
		return h
	}
	if !known {
		return plan.OverwriteForecast{
			Status:  plan.StatusUnknown,
			Reason:  "it is unknown whether MirrorMaker 2 syncs group offsets to this cluster: " + why,
			Actions: applyWhileStopped,
		}
	}
	works, told, state := activity.CheckpointConnectorRunning(d.groupSyncFlow)
	filter := d.groupSyncFlow.ExplainGroupFilter(g.group.Group)
	liveness, _ := activity.Liveness(d.groupSyncFlow)
	cannotRestart := d.sel.SourceLost && liveness >= activity.LivenessSuspect // it does not start without its source
	switch isPrevented := told && !works || filter.Known && !filter.Passes || cannotRestart; {
	// A move ends with the group's exclusion, so it does not matter what a restarted connector would do.
	case d.sel.Move != nil && isPrevented && h.Status != plan.StatusRaised:
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "group offset sync is stopped, or excludes the group", IsPrevented: true}
	case told && !works && h.Status == plan.StatusRaised:
		h.Status, h.Reason = plan.StatusHolds, "MirrorMaker 2 is not running ("+state+"); when it runs, it only advances the group's offsets"
	case told && !works:
		h.Reason += "; MirrorMaker 2 is not running (" + state + "), so this applies once it is started"
	case !told:
		h.Reason += "; " + state
	}
	return h
}

// compareWithCheckpoints predicts what group offset sync does to a group's planned offsets, given that it is enabled.
func (d *Draft) compareWithCheckpoints(g *groupDraft) plan.OverwriteForecast {
	kind := kafka.GroupType(g.group.TargetType)
	blind, blindKnown := false, true
	if kind != "" {
		a := d.groupSyncFlow.CannotDescribeGroupType(kind)
		blind, blindKnown = a == tristate.Yes, a != tristate.Unknown
	}
	overwritten, wrong, unread, higher, wouldRecur, hasCheckpoint := "", "", "", "", false, false
	for _, x := range g.rows {
		r := x.row
		if r.TargetOffset == nil || r.Action != plan.ActionCommit && r.Action != plan.ActionAlreadyCorrect {
			continue
		}
		name := kafka.TopicPartition{Topic: r.TargetTopic, Partition: r.Partition}
		c, st := x.checkpoint.Get()
		switch {
		case st == snapshot.Unknown:
			unread = fmt.Sprintf("MirrorMaker 2's checkpoint for %s is unknown: %s", name, x.checkpoint.Reason())
			continue
		}
		above := r.MM2Offset != nil && *r.MM2Offset > *r.TargetOffset && !(x.skipsNothingAt(*r.MM2Offset) && r.Basis != plan.ByFile)
		if above && !(st == snapshot.Known && c.Downstream > *r.TargetOffset) {
			higher = fmt.Sprintf("MirrorMaker 2 translates the committed offset in %s to %d, above the planned %d: it will commit that with its next checkpoint", name, *r.MM2Offset, *r.TargetOffset)
		}
		if st == snapshot.Absent {
			continue
		}
		hasCheckpoint = true
		if isLeftAlone := c.Downstream <= *r.TargetOffset && !blind && blindKnown; isLeftAlone {
			continue
		}
		recommit := fmt.Sprintf("while the group has no members, MirrorMaker 2 will replace the planned offset in "+
			"%s (%d) with its checkpoint (%d) within %d s",
			name, *r.TargetOffset, c.Downstream, d.groupSyncFlow.GroupSyncIntervalSeconds())
		switch {
		case c.Downstream > *r.TargetOffset && x.skipsNothingAt(c.Downstream) && r.Basis != plan.ByFile:
			// This case is harmless: no replicated record lies between the planned offset and the checkpoint, so both
			// lead to the same record.
		case c.Downstream > *r.TargetOffset:
			overwritten = cmp.Or(overwritten, recommit)
			if r.SourceCommit != nil && c.Upstream <= r.SourceCommit.Offset && r.IsKnownToSkipAt(c.Downstream, x.counts) {
				wrong = cmp.Or(wrong, recommit+"; that offset is wrong, and survives restarts and upgrades because it is stored in the checkpoints topic")
				wouldRecur = wouldRecur || above
			}
		case c.Downstream < *r.TargetOffset && blind:
			overwritten = cmp.Or(overwritten, recommit+fmt.Sprintf(". That is a rewind: this version cannot read "+
				"the offsets of a group of type %s", kind))
		case c.Downstream < *r.TargetOffset && !blindKnown:
			unread = fmt.Sprintf("up to 3.7.2, MirrorMaker 2 overwrites the offsets of an empty group of type %s with its checkpoint on every sync, even if that rewinds it (%s: %d), and the version is unknown: specify it with --mm2-version", kind, name, c.Downstream)
		}
	}
	mayExtrapolate, _ := d.groupSyncFlow.ExtrapolatesOffsets()
	switch {
	case wrong != "" && wouldRecur && !d.hasRecreatedTopic(g) && mayExtrapolate: // 3.4.0 or earlier would write the wrong checkpoint again
		todo := d.purgeActions(g)
		applied := slices.Index(todo, plan.ApplySavedPlan) + 1
		return plan.OverwriteForecast{
			Status:  plan.StatusOverwritten,
			Reason:  wrong + "; this version extrapolates offsets and would compute it again",
			Actions: slices.Insert(todo, applied, plan.UpgradeMM2OrKeepStopped),
		}
	case wrong != "" && wouldRecur && !d.hasRecreatedTopic(g):
		return plan.OverwriteForecast{
			Status:  plan.StatusOverwritten,
			Reason:  wrong + "; MirrorMaker 2 also translates the committed offset to a value above the planned one",
			Actions: applyWhileStopped,
		}
	case wrong != "" && !mayExtrapolate && !d.hasRecreatedTopic(g) && d.sharesCheckpoints(g): // the fault is this group's alone
		return plan.OverwriteForecast{Status: plan.StatusOverwritten, Reason: wrong, Actions: applyWhileStopped}
	case wrong != "":
		return plan.OverwriteForecast{Status: plan.StatusOverwritten, Reason: wrong, Actions: d.purgeActions(g)}
	case overwritten != "" || higher != "":
		return plan.OverwriteForecast{Status: plan.StatusOverwritten, Reason: cmp.Or(overwritten, higher), Actions: applyWhileStopped}
	case unread != "":
		return plan.OverwriteForecast{Status: plan.StatusUnknown, Reason: unread, Actions: applyWhileStopped}
	case d.hasBlockingNegativeOffset(g):
		return plan.OverwriteForecast{
			Status:  plan.StatusRaised,
			Reason:  "a negative offset in this group blocks MirrorMaker 2's commits (up to 3.5.1) until MirrorMaker 2 is restarted; after that it advances the group's offsets, and never rewinds them",
			Actions: []plan.MM2Action{plan.ApplyPlan, plan.RestartGroupOffsetSync},
		}
	case hasCheckpoint:
		return plan.OverwriteForecast{Status: plan.StatusRaised, Reason: "MirrorMaker 2 advances the offset when its checkpoint passes it, and never rewinds it unless a sync is under way during the write; once the group has members, it no longer changes it"}
	}
	return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: "MirrorMaker 2 has no checkpoint for this group"}
}

func (x *rowDraft) skipsNothingAt(at int64) bool { return plan.SkipsNothing(x.counts, at) }

// hasBlockingNegativeOffset reports whether the target group has a negative offset that breaks group offset sync. Up to 3.5.1 it causes an
// exception in every interval, and stays cached until a restart (KAFKA-15607).
func (d *Draft) hasBlockingNegativeOffset(g *groupDraft) bool {
	v := d.groupSyncFlow.PossibleReleases().Version
	if g.target == nil || !v.IsZero() && !v.Before(3, 5, 2) {
		return false
	}
	for _, o := range g.target.Offsets.ValueOr(nil) {
		if o.Offset < 0 {
			return true
		}
	}
	return false
}

// applyWhileStopped is the procedure that keeps MirrorMaker 2 from overwriting a plan's offsets: stop group offset sync, apply, leave it off.
var applyWhileStopped = []plan.MM2Action{plan.StopGroupOffsetSync, plan.ApplyPlan, plan.KeepMM2Stopped}

// purgeActions returns the actions that delete wrong checkpoints while MirrorMaker 2, which caches them, is stopped. If a topic was
// recreated, the offset syncs are deleted too.
func (d *Draft) purgeActions(g *groupDraft) []plan.MM2Action {
	if d.hasRecreatedTopic(g) {
		return []plan.MM2Action{plan.CaptureSnapshot, plan.StopAllConnectors, plan.DeleteCheckpoints, plan.DeleteOffsetSyncs, plan.ApplySavedPlan, plan.StartAllConnectors}
	}
	return []plan.MM2Action{plan.CaptureSnapshot, plan.StopGroupOffsetSync, plan.DeleteCheckpoints, plan.ApplySavedPlan, plan.StartGroupOffsetSync}
}

func (d *Draft) sharesCheckpoints(g *groupDraft) bool {
	return d.groupSyncFlow.ServesOtherGroups([]flow.GroupPartition{d.groupSyncFlow.ResolveGroupPartition(g.group.Group, "", -1)})
}

func (d *Draft) hasRecreatedTopic(g *groupDraft) bool {
	return slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return d.isTopicRecreated(x.row.Topic) })
}

// isTopicRecreated asks both flows of a failback, since either may have the traces. groupSyncFlow must not be nil.
func (d *Draft) isTopicRecreated(topic string) bool {
	return d.groupSyncFlow.MayHaveSyncsOfOldTopic(topic) || d.flow.MayHaveSyncsOfOldTopic(topic)
}

// GroupSyncFlow returns the flow whose group offset sync commits to the target, or nil if there is none.
func (d *Draft) GroupSyncFlow() *flow.Flow {
	return d.groupSyncFlow
}

// deploymentMode returns how the flow that syncs group offsets is deployed, or dedicated mode if that is unknown.
func (d *Draft) deploymentMode() mm2.DeploymentMode {
	return cmp.Or(d.groupSyncFlow.Mode, mm2.ModeDedicated)
}
