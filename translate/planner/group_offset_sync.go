package planner

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// mayBeOverwritten is the problem that MirrorMaker 2 may overwrite a group's planned offsets after they are applied.
type mayBeOverwritten struct{ *groupDraft }

// forecastOverwrite predicts whether MirrorMaker 2's group offset sync (2.7.0 and later) will change a group's offsets.
func (d *Draft) forecastOverwrite(g *groupDraft) plan.OverwriteForecast {
	mode := d.syncModeFor(g)
	if mode != syncOn && mode != syncUnknown {
		return plan.OverwriteForecast{Status: plan.StatusHolds, Reason: d.describeSyncMode(mode)}
	}

	outlook := d.syncOutlookOf(g)
	forecast := plan.OverwriteForecast{
		Status:  outlook.effect.status(),
		Actions: d.actionsAgainst(g, outlook),
		Reason:  d.describeSyncOutlook(outlook),
	}
	switch {
	case forecast.Status == plan.StatusHolds:
		return forecast
	case mode == syncUnknown:
		return plan.OverwriteForecast{Status: plan.StatusUnknown, Actions: d.applyWhileStopped(), Reason: d.describeSyncMode(mode)}
	}
	if forecast.Status == plan.StatusOverwritten {
		forecast.Skips = d.skippingCommitOf(g)
	}
	return d.allowForStoppedSync(g, forecast)
}

// markSyncedCheckpoints sets Row.IsAtSyncedCheckpoint for the offsets that need no commit.
func (d *Draft) markSyncedCheckpoints(g *groupDraft) {
	if d.syncModeFor(g) != syncOn {
		return
	}
	for _, x := range g.rows {
		if x.row.Action == plan.ActionAlreadyCorrect && g.target != nil {
			commit := d.to.CommittedOffset(g.group.TargetGroup, x.row.TargetTopic, x.row.Partition).OrZero()
			x.row.IsAtSyncedCheckpoint = committer.AuthorOf(flow.CommitEvidence(g.target, commit, d.groupSyncFlow)).Is(committer.MirrorMaker)
		}
	}
}

// syncMode says whether group offset sync applies to a group's planned offsets, or why not.
type syncMode int

const (
	syncOn syncMode = iota
	syncUnknown
	syncOff
	noOffsetsPlanned
	noSyncOfShareGroups
	noSyncFlow
	noCheckpointConnector
)

// syncModeFor returns whether group offset sync applies to a group. If the setting is unknown, a flow that only
// replicates records back for a failback, and has only a source connector, is taken not to sync offsets.
func (d *Draft) syncModeFor(g *groupDraft) syncMode {
	f := d.groupSyncFlow
	isAccepted := g.group.Action == plan.ActionCommit || g.group.Action == plan.ActionAlreadyCorrect
	switch {
	case !isAccepted, g.isUnnamed:
		return noOffsetsPlanned
	case g.isShare:
		return noSyncOfShareGroups
	case f == nil:
		return noSyncFlow
	}
	switch isOn, isKnown, _ := f.ExplainGroupOffsetSyncEnabled(); {
	case !isKnown && f.HasOnlySourceConnector() && standing.PairOf(f).Return == tristate.Yes:
		return noCheckpointConnector
	case !isKnown:
		return syncUnknown
	case !isOn:
		return syncOff
	}
	return syncOn
}

// allowForStoppedSync corrects a forecast, which assumes a running checkpoint connector, for one that is stopped or
// cannot sync the group. A harmful forecast normally remains, because the connector may be restarted.
func (d *Draft) allowForStoppedSync(g *groupDraft, forecast plan.OverwriteForecast) plan.OverwriteForecast {
	runs, evidence := activity.StatusOf(d.groupSyncFlow).RunsCheckpoints()
	isStopped := runs == tristate.No
	onlyAdvances := forecast.Status == plan.StatusRaised
	// A move (the plan of a cutover) ends with the group's exclusion from the group filter, so it does not matter what
	// a restarted connector would do.
	isPrevented := d.sel.Move != nil && (isStopped || d.cannotSync(g))
	switch {
	case isPrevented && !onlyAdvances:
		return plan.OverwriteForecast{Status: plan.StatusHolds, IsPrevented: true, Reason: syncIsPrevented}
	case isStopped && onlyAdvances:
		forecast.Status = plan.StatusHolds
		forecast.Reason = describeHarmlessRestart(evidence)
	case isStopped:
		forecast.Reason += "; " + describeHarmfulRestart(evidence)
	case runs == tristate.Unknown:
		forecast.Reason += "; " + evidence
	}
	return forecast
}

// cannotSync reports whether MirrorMaker 2 is unable to commit for a group: its group filter excludes the group, or it
// appears to be down and the source is lost.
func (d *Draft) cannotSync(g *groupDraft) bool {
	liveness := activity.StatusOf(d.groupSyncFlow).Process
	cannotRestart := d.sel.SourceLost && liveness >= activity.LivenessSuspect // it does not start without its source
	return isGroupExcluded(d.groupSyncFlow, g.group.Group) || cannotRestart
}

// actionsAgainst returns what the operator must do to MirrorMaker 2 so that a group's planned offsets stay.
func (d *Draft) actionsAgainst(g *groupDraft, outlook syncOutlook) []plan.MM2Action {
	switch outlook.effect {
	case noCheckpoint, onlyAdvanced:
		return nil
	case blockedByNegativeOffset:
		return []plan.MM2Action{plan.ApplyPlan, plan.RestartGroupOffsetSync}
	case overwrittenAndSkips:
		return d.actionsAgainstWrongCheckpoint(g, outlook)
	}
	return d.applyWhileStopped()
}

// actionsAgainstWrongCheckpoint returns the operator's steps against a checkpoint that would make a group skip records.
// The checkpoints are deleted where that helps, with MirrorMaker 2 stopped because it caches them.
func (d *Draft) actionsAgainstWrongCheckpoint(g *groupDraft, outlook syncOutlook) []plan.MM2Action {
	purge := []plan.MM2Action{plan.CaptureSnapshot, plan.StopGroupOffsetSync, plan.DeleteCheckpoints, plan.ApplySavedPlan}
	switch mayExtrapolate, _ := d.groupSyncFlow.ExtrapolatesOffsets(); {
	case d.hasRecreatedTopic(g):
		return []plan.MM2Action{
			plan.CaptureSnapshot, plan.StopAllConnectors, plan.DeleteCheckpoints, plan.DeleteOffsetSyncs,
			plan.ApplySavedPlan, plan.StartAllConnectors,
		}
	case outlook.wouldRecur && mayExtrapolate: // only an upgrade from 3.4.0 or earlier ends that (KAFKA-12468)
		return d.onlyIfMoving(append(purge, plan.UpgradeMM2OrWait, plan.StartGroupOffsetSync))
	case outlook.wouldRecur: // deleting is useless, since MirrorMaker 2 would write the same checkpoint again
		return d.applyWhileStopped()
	case !mayExtrapolate && d.sharesCheckpoints(g): // the fault is this group's alone
		return d.applyWhileStopped()
	}
	return append(purge, plan.StartGroupOffsetSync)
}

// applyWhileStopped is the procedure that keeps MirrorMaker 2 from overwriting a plan's offsets: group offset sync is off
// from before the write until the groups have members on the target.
func (d *Draft) applyWhileStopped() []plan.MM2Action {
	last := plan.StartConsumersThenMM2
	if d.isMoveUnderWay() {
		last = plan.KeepMM2Stopped
	}
	return d.onlyIfMoving([]plan.MM2Action{plan.StopGroupOffsetSync, plan.ApplyPlan, last})
}

// onlyIfMoving puts a condition before actions that keep MirrorMaker 2 stopped until the groups run on the target. If they
// never do, that would end replication.
func (d *Draft) onlyIfMoving(actions []plan.MM2Action) []plan.MM2Action {
	if d.isMoveUnderWay() {
		return actions
	}
	return slices.Insert(actions, 0, plan.OnlyIfMoving)
}

// isMoveUnderWay is true in a cutover and in a failover. Any other plan may only repair a standby.
func (d *Draft) isMoveUnderWay() bool { return d.sel.Move != nil || d.sel.SourceLost }

// sharesCheckpoints reports whether other groups may depend on the flow's checkpoints, and would lose them too.
func (d *Draft) sharesCheckpoints(g *groupDraft) bool {
	return d.groupSyncFlow.ServesOtherGroups([]flow.GroupPartition{d.groupSyncFlow.ResolveGroupPartition(g.group.Group, "", -1)})
}

func (d *Draft) hasRecreatedTopic(g *groupDraft) bool {
	return slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return d.isTopicRecreated(x.row.Topic) })
}

// isTopicRecreated reports whether some offset syncs may describe an earlier topic of this name. In a failback it
// checks both flows, since either may have such syncs. groupSyncFlow must not be nil.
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
