package render

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// describeTask returns the sentences that lead to a task's command or fix.
func describeTask(t *cutover.Task, o Options) string {
	return cmp.Or(describeDrillTask(t, o), describeMoveTask(t, o), describeFlowTask(t, o), describeOptionalTask(t, o))
}

// describeWayBack returns the sentence that leads to a task's BackCommand.
func describeWayBack(t *cutover.Task) string {
	switch t.Kind {
	case history.TaskContinueMove:
		if len(t.Groups) == 0 {
			return fmt.Sprintf("Abandon the move, and keep the producers on %q:", t.From)
		}
		return fmt.Sprintf("Abandon the move, and keep the applications on %q:", t.From)
	case history.TaskStartConsumers:
		return fmt.Sprintf("Move the wave back to %q:", t.From)
	}
	return fmt.Sprintf("Move them back to %q:", t.From)
}

// describeMoveTask describes a required task about consumers or producers. It returns "" for any other.
func describeMoveTask(t *cutover.Task, o Options) string {
	groups, topics, flow := o.names(t.Groups), o.names(t.Topics), t.From+"->"+t.To
	switch t.Kind {
	case history.TaskStopSecondCopy:
		if t.To == "" {
			return fmt.Sprintf("These groups run on both clusters: %s. Stop them where they do not belong. If that is "+
				"intended, declare both clusters under homes in .mm2doctor.yaml.", groups)
		}
		return fmt.Sprintf("These groups run on both clusters: %s. Stop them on %q, and leave them running on %q. "+
			"A consumer that was killed counts as running until its session times out, by default after 45 s.",
			groups, t.From, t.To)
	case history.TaskMoveAgain:
		return fmt.Sprintf("These groups have moved to %q, but consume only on %q: %s. If they have failed over without cutover, "+
			"mm2doctor diagnose shows how to record that. Otherwise leave them running, and move them again:",
			t.To, t.From, groups)
	case history.TaskSetOffsets:
		return fmt.Sprintf("These groups lack offsets that they need on %q: %s. Set the offsets again before you "+
			"start the groups there:",
			t.To, groups)
	case history.TaskRecordCommits:
		return fmt.Sprintf("These groups have committed on %q since they left it: %s. Some records were consumed "+
			"twice. This command finds and records where the groups run now:", t.From, groups)
	case history.TaskFailOver:
		return repair.Failover{Source: strconv.Quote(t.From)}.Condition()
	case history.TaskContinueMove:
		if len(t.Groups) == 0 {
			return fmt.Sprintf("Wave %s has yet to move the producers of %s to %q. Continue the move:",
				t.Wave, topics, t.To)
		}
		return fmt.Sprintf("Wave %s has yet to set the offsets of %s on %q. Continue the move:", t.Wave, groups, t.To)
	case history.TaskStartConsumers:
		if len(t.Groups) == 0 {
			return fmt.Sprintf("Start the producers of %s on %q. This command completes the report:", topics, t.To)
		}
		return fmt.Sprintf("Start the consumers of wave %s on %q, then any producers that move. "+
			"This command watches the consumers resume:", t.Wave, t.To)
	case history.TaskReplayLost:
		return describeReplayGoal(t.Replay.LeftBehind, o)
	case history.TaskCatchUp:
		return fmt.Sprintf("Let these groups catch up in %s on %q, and start those that do not run: %s. Until then, they may miss "+
			"records in another failover to %q. The other steps need not wait for that.", topics, t.From, groups, t.To)
	case history.TaskMoveProducers:
		return fmt.Sprintf("The producers of these topics are still on %q: %s. "+
			"Keep %s running until they have followed their consumers. This command moves them, "+
			"with any group that still consumes the topics there:", t.From, topics, flow)
	}
	return ""
}

// describeFlowTask describes a required task about MirrorMaker 2. It returns "" for any other.
func describeFlowTask(t *cutover.Task, o Options) string {
	groups, topics, flow := o.names(t.Groups), o.names(t.Topics), t.From+"->"+t.To
	oldTaskTime := fmt.Sprintf("%d s", t.OldTaskSeconds)
	switch t.Kind {
	case history.TaskEndLoop:
		return fmt.Sprintf("End the loop (%s): the records of %s are replicated between %q and %q without end. The "+
			"duplicates so far stay in both logs, where consumers read them, and no later count includes them.",
			codes.FailbackReinjects, cmp.Or(topics, "some topics"), t.From, t.To)
	case history.TaskPreventLoop:
		return fmt.Sprintf("Do not resume %s yet: the records of %s would loop (%s).",
			flow, topics, codes.FailbackReinjects)
	case history.TaskRepairFlow:
		return fmt.Sprintf("Repair %s (%s). This command shows the cause and the fix:", flow, t.Failure)
	case history.TaskStopFlow:
		text := fmt.Sprintf("Stop %s before it reads %q again. Otherwise MirrorMaker 2 changes group offsets on %q, and "+
			"appends old records after new ones.",
			flow, t.From, t.To)
		return gate.Advise(text, gate.FactsOfMove(t.From, t.To), gate.Effect{Action: gate.Stop, Object: gate.Connector(flow, "")})
	case history.TaskExcludeGroups:
		if len(t.Groups) > 2 && len(t.Fix.Steps) > 0 { // the fix names them
			groups = count(len(t.Groups), "group")
		}
		return fmt.Sprintf("%s can still overwrite the offsets of %s on %q. "+
			"Keep the consumers running until %s after the fix has taken effect.", flow, groups, t.To, oldTaskTime)
	case history.TaskAwaitOldTask:
		return fmt.Sprintf("Keep these groups running for another %s: %s. "+
			"The checkpoint task of %s has just been replaced, "+
			"and the old one may still change their offsets while they are stopped.", oldTaskTime, groups, flow)
	case history.TaskResumeFlow:
		if len(t.Groups) > 0 {
			return fmt.Sprintf("%s is stopped, so these groups get nothing that is produced on %q: %s.",
				flow, t.From, groups)
		}
		return fmt.Sprintf("The groups are on %q now, but %s is stopped, so %q is not kept up to date as a "+
			"standby.", t.From, flow, t.To)
	case history.TaskChangeFeed:
		return describeMissingFeed(t, o) + " This command shows how to set up " + flow + ":"
	case history.TaskRecordRetirement:
		return fmt.Sprintf("If %q is gone for good, record that:", t.From)
	case history.TaskUnlistCluster:
		return fmt.Sprintf("Dedicated MirrorMaker 2 does not start while %q is lost and still under clusters. Remove it before "+
			"you start the other flows.", t.From)
	case history.TaskIncludeGroups:
		return fmt.Sprintf("These groups are on %q now, but %s syncs no offsets for them: %s.", t.From, flow, groups)
	}
	return ""
}

func describeMissingFeed(t *cutover.Task, o Options) string {
	if len(t.Groups)+len(t.Topics) == 0 {
		return fmt.Sprintf("The change of feed is not finished, and %q gets no new records.", t.To)
	}
	if len(t.Groups) > 0 {
		return fmt.Sprintf("The groups on %q have no standby: nothing replicates from there to %q.", t.From, t.To)
	}
	return fmt.Sprintf("%q does not get the records that are produced to %s on %q.", t.To, o.names(t.Topics), t.From)
}

// describeOptionalTask describes a task without which a move is finished. It returns "" for any other.
func describeOptionalTask(t *cutover.Task, o Options) string {
	groups, topics, flow := o.names(t.Groups), o.names(t.Topics), t.From+"->"+t.To
	oldTaskTime := fmt.Sprintf("%d s", t.OldTaskSeconds)
	switch t.Kind {
	case history.TaskStartOthers:
		return fmt.Sprintf("These groups have not run on %q since the failover: %s. Start those that should run.",
			t.To, groups)
	case history.TaskExcludeBeforeResume:
		return fmt.Sprintf("Before you resume %s, add these groups to groups.exclude, so that MirrorMaker 2 does "+
			"not change their offsets on %q: %s.", flow, t.To, groups)
	case history.TaskMindOldTask:
		return fmt.Sprintf("If you have only just added the groups to groups.exclude, keep them running for %s. "+
			"Until then, the old checkpoint task of %s may still change their offsets.", oldTaskTime, flow)
	case history.TaskExportLost:
		return fmt.Sprintf("%q is back. Save its unreplicated records, if you have not yet, before %s runs again:",
			t.From, flow)
	case history.TaskRemoveReturnFlow:
		if len(t.Topics) > 0 {
			return fmt.Sprintf("Stop %s once nothing writes to these topics on %q any more: %s.", flow, t.From, topics)
		}
		text := fmt.Sprintf("Stop %s: no group and no producer is left on %q.", flow, t.From)
		if t.RenamesTopics { // otherwise those topics are the applications' own
			text += " Keep this flow's target topics until their records are consumed."
		}
		return text
	case history.TaskKeepStandby:
		return fmt.Sprintf("Make %q a standby. So far, it does not get the records that are produced to %s on "+
			"%q. If there are any, this command shows how to replicate them:", t.To, topics, t.From)
	case history.TaskSwitchOff:
		return describeSwitchOff(t, o)
	case history.TaskMoveBack:
		return fmt.Sprintf("Move the groups back to %q, including the records produced on %q:", t.To, t.From)
	}
	return ""
}

func describeSwitchOff(t *cutover.Task, o Options) string {
	switch {
	case len(t.Fix.Steps) > 0:
		text := fmt.Sprintf("Retire %q, once you no longer need to fail back. All its groups and producers have moved.", t.From)
		if len(t.Topics) > 0 {
			text = fmt.Sprintf("Retire %q, once you no longer need to fail back, nor these topics, which no flow replicates: %s.",
				t.From, o.names(t.Topics))
		}
		return text + " First check that it has no record that others lack:"
	case len(t.Draining) > 0:
		return fmt.Sprintf("Before %q can be retired, let these groups consume the rest of its records on %q: %s.", t.From, t.To, o.names(t.Draining))
	case t.MovesProducers:
		return fmt.Sprintf("Before %q can be retired, move the producers of the topics that no wave has: %s.", t.From, o.names(t.Topics))
	case len(t.Groups) > 0:
		return fmt.Sprintf("Shut down cluster %q, but only after these groups no longer run there: "+
			"%s.", t.From, o.names(t.Groups))
	case len(t.Topics) > 0:
		return fmt.Sprintf("Shut down cluster %q once nothing writes to these topics there, and mm2doctor compare "+
			"finds them complete on %q: %s.",
			t.From, t.To, o.names(t.Topics))
	}
	return fmt.Sprintf("Shut down cluster %q once you no longer need to fail back, and mm2doctor compare finds no record "+
		"that only it has. All its groups have moved, and nothing was written there since.", t.From)
}
