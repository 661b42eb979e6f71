package report

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var stopTexts = map[finding.Stage]string{
	finding.StageNone:        "MirrorMaker 2 may be stopped",
	finding.StageReplication: "replication may have stopped",
	finding.StageOffsetSyncs: "offset syncs may have stopped",
	finding.StageCheckpoints: "checkpoints may have stopped",
	finding.StageCommit:      "group offset sync may have stopped",
}

// earliestSuspicion returns the earliest suspected stop of any flow that no finding explains, or nil.
func earliestSuspicion(d *causes.Diagnosis) (first *causes.Suspicion) {
	for _, f := range d.Flows {
		if x := f.Stop.Suspected; x != nil && !x.IsExplained && (first == nil || x.Stage < first.Stage) {
			first = x
		}
	}
	return first
}

// describeSuspicion also returns the command that decides it.
func describeSuspicion(x *causes.Suspicion) (*finding.SuspectedStop, *finding.OpenQuestion) {
	row, f := x.Row, x.Row.Flow
	stop := &finding.SuspectedStop{
		Flow:       f.Name(),
		Link:       finding.StopAt(x.Stage),
		Text:       stopTexts[x.Stage],
		Subject:    row.FindingSubject(),
		Why:        evidenceOfStop(row, x.Stage),
		CoversFlow: x.CoversFlow,
	}
	switch {
	case x.Stage == finding.StageCommit && !x.CoversFlow:
		stop.Text = "the checkpoints of group " + row.Group + " are not committed on " + f.Target
		stop.Why += ", while MirrorMaker 2 commits other offsets there"
		return stop, questionOnPassedOverCommit(row)
	case x.Stage == finding.StageCommit && f.IsGroupOffsetSyncOn() != tristate.Yes:
		stop.Text = "group offset sync may be off, or have stopped"
	}
	return stop, questionOn(row, guessesForStop(row, x.Stage))
}

// markStoppedLinks withdraws the good marks of the links that a stop keeps from being renewed.
func markStoppedLinks(c *finding.Chain, stop causes.Stop) {
	byStage := map[finding.Stage]*finding.Link{
		finding.StageOffsetSyncs: &c.OffsetSync, finding.StageCheckpoints: &c.Checkpoint, finding.StageCommit: &c.TargetCommit,
	}
	for stage, link := range byStage {
		switch {
		case link.State != finding.LinkOK || !stop.AtHome[c.Group]:
		case stop.Known != nil && stage >= stop.Known.Stage:
			link.State = finding.LinkIdle
		case stop.Suspected != nil && stop.Suspected.CoversFlow && stage >= stop.Suspected.Stage:
			link.State = finding.LinkUnknown
		}
	}
}

func evidenceOfStop(row flow.GroupPartition, stage finding.Stage) string {
	f := row.Flow
	ago := func(ms int64) string { return finding.FormatAge(f.Model.SnapshotEndMs - f.Model.WriteTime(ms)) }
	switch stage {
	case finding.StageNone:
		why := activity.StatusOf(f).Evidence
		return cmp.Or(activity.StatusOf(f).SignOfStop(), why)
	case finding.StageReplication:
		return fmt.Sprintf("%s-%d has a replication lag of %s, and shows no progress", row.Topic, row.Part, activity.FormatBacklog(activity.Progress(row)))
	case finding.StageOffsetSyncs:
		return outcome.DescribeLateOffsetSync(row)
	case finding.StageCheckpoints:
		return fmt.Sprintf("the newest checkpoint is %s old, although %s has consumed further", ago(f.LastCheckpointTime()), row.Group)
	}
	return fmt.Sprintf("a checkpoint of %s has waited %s for its commit on %s",
		row.Group, ago(standing.ChainOf(row).Commit.WaitsSince), f.Target)
}

func guessesForStop(row flow.GroupPartition, stage finding.Stage) []guess {
	f := row.Flow
	switch stage {
	case finding.StageNone:
		return []guess{{true, "MirrorMaker 2 is stopped"}, {true, "its source connector has failed or is paused"}}
	case finding.StageReplication:
		mayBeExcluded := !standing.JobsOf(f).Records.IsIdle && !f.SourceTopicFilterDecision(row.Topic).Known
		isRedirected := f.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known()
		return []guess{
			{isRedirected, "the producer lacks the security settings for " + mm2.KeyProducerOverrideBootstrap},
			{mayBeExcluded, "topics or topics.exclude now leaves out " + row.Topic},
			{!f.Tasks.Known(), "the source connector has failed or is paused"},
			{true, "MirrorMaker 2 is stopped, or cannot reach a cluster"},
		}
	case finding.StageOffsetSyncs:
		return []guess{{true, "traffic has just resumed"}, {true, "the source connector cannot write offset syncs"}}
	case finding.StageCheckpoints:
		return []guess{
			{!f.Tasks.Known(), "the checkpoint connector has failed or is paused"},
			{f.RunningConfig.Unknown(), "the two connectors differ in offset-syncs.topic.location"},
			{true, "consumers have just resumed"},
			{f.Tasks.Known(), "the checkpoint task is stuck"},
		}
	}
	return guessesForUncommittedCheckpoint(row)
}
