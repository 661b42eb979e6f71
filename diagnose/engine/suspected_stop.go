package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var stopTexts = map[finding.Holdup]string{
	finding.HoldupProcess:     "MirrorMaker 2 may be stopped",
	finding.HoldupReplication: "replication may have stopped",
	finding.HoldupOffsetSyncs: "offset syncs may have stopped",
	finding.HoldupCheckpoints: "checkpoints may have stopped",
	finding.HoldupCommits:     "group offset sync may have stopped",
}

// A suspicion is a job of MirrorMaker 2 that appears to have stopped, and the command that decides.
type suspicion struct {
	finding.SuspectedStop
	question *finding.OpenQuestion
}

// suspectStop returns the earliest of the flow's jobs for which groups wait in vain, or nil. Many groups that stop at once
// have one cause, which matters more than the duplicates that follow from it.
func suspectStop(f *flow.Flow, rows []assessedPartition) *suspicion {
	if residence.DepartureOf(f).HasEndedOffsetSync {
		return nil
	}
	var first *assessedPartition
	coversFlow := false
	for n := range rows {
		if row := &rows[n]; row.stopOrder() >= 0 {
			stage, _ := row.result.Holdup.StoppedStage()
			coversFlow = coversFlow || links.IsIdle(f, stage)
			if first == nil || row.stopOrder() < first.stopOrder() {
				first = row
			}
		}
	}
	if first == nil {
		return nil
	}
	row, holdup := first.partition, first.result.Holdup
	stop := finding.SuspectedStop{
		Flow: f.Name(), Holdup: holdup, Text: stopTexts[holdup], Subject: row.FindingSubject(), Why: evidenceOfStop(row, holdup), CoversFlow: coversFlow,
	}
	switch {
	case holdup == finding.HoldupCommits && !coversFlow:
		stop.Text = "the checkpoints of group " + row.Group + " are not committed on " + f.Target
		stop.Why += ", while MirrorMaker 2 commits other offsets there"
		return &suspicion{stop, questionOnPassedOverCommit(row)}
	case holdup == finding.HoldupCommits && f.IsGroupOffsetSyncOn() != tristate.Yes:
		stop.Text = "group offset sync may be off, or have stopped"
	}
	return &suspicion{stop, questionOn(row, guessesForStop(row, holdup))}
}

// earliestSuspicion returns the earliest suspected stop of any flow, or nil.
func (e *engine) earliestSuspicion() (first *suspicion) {
	for _, f := range e.model.Flows {
		x := e.stops[f.Name()].suspected
		if x == nil || e.explainsHoldup(f, x.Holdup) {
			continue
		}
		if first == nil || slices.Index(finding.Stops, x.Holdup) < slices.Index(finding.Stops, first.Holdup) {
			first = x
		}
	}
	return first
}

// holdupsOfConnector has the waits that follow if a connector does not work.
var holdupsOfConnector = map[finding.Code][]finding.Holdup{
	codes.SourceConnectorNotWorking:     finding.Stops,
	codes.CheckpointConnectorNotWorking: {finding.HoldupCheckpoints, finding.HoldupCommits},
}

// explainsHoldup reports whether a connector that the job needs is known not to work. That finding may be listed under its
// own cause, such as a rejected record.
func (e *engine) explainsHoldup(f *flow.Flow, holdup finding.Holdup) bool {
	explains := func(c *candidate) bool {
		return c.subject.Flow == f && slices.Contains(holdupsOfConnector[c.finding.Code], holdup) && c.stopsFlow()
	}
	known := e.stops[f.Name()].known
	return known != nil && (slices.Contains(holdupsOfConnector[known.finding.Code], holdup) || slices.ContainsFunc(e.candidates, explains))
}

// addQuestionOfStop adds the command that decides the report's suspected stop, unless the log explains it.
func addQuestionOfStop(r *finding.Report, question *finding.OpenQuestion) {
	a := answer.Of(r)
	if isExplainedByLog := a.Lead != nil && a.Lead.Code == codes.TroubleInLog; !isExplainedByLog {
		r.OpenQuestion = question
	}
	if a.Stop != nil {
		r.Summary.Text = a.Stop.Text + "; " + r.Summary.Text
	}
}

// stopOrder is negative if the partition shows no stop.
func (j *assessedPartition) stopOrder() int { return slices.Index(finding.Stops, j.result.Holdup) }

func evidenceOfStop(row flow.GroupPartition, holdup finding.Holdup) string {
	f := row.Flow
	ago := func(ms int64) string { return finding.FormatAge(f.Model.SnapshotEndMs - f.Model.WriteTime(ms)) }
	switch holdup {
	case finding.HoldupProcess:
		why := activity.StatusOf(f).Evidence
		return cmp.Or(activity.StatusOf(f).SignOfStop(), why)
	case finding.HoldupReplication:
		return fmt.Sprintf("%s-%d has a replication lag of %s, and shows no progress", row.Topic, row.Part, activity.FormatBacklog(activity.Progress(row)))
	case finding.HoldupOffsetSyncs:
		return outcome.DescribeLateOffsetSync(row)
	case finding.HoldupCheckpoints:
		return fmt.Sprintf("the newest checkpoint is %s old, although %s has consumed further", ago(f.LastCheckpointTime()), row.Group)
	}
	return fmt.Sprintf("a checkpoint of %s has waited %s for its commit on %s",
		row.Group, ago(links.UncommittedSince(row)), f.Target)
}

func guessesForStop(row flow.GroupPartition, holdup finding.Holdup) []guess {
	f := row.Flow
	switch holdup {
	case finding.HoldupProcess:
		return []guess{{true, "MirrorMaker 2 is stopped"}, {true, "its source connector has failed or is paused"}}
	case finding.HoldupReplication:
		mayBeExcluded := !links.IsIdle(f, finding.StageReplication) && !f.SourceTopicFilterDecision(row.Topic).Known
		return []guess{
			{mayBeExcluded, "topics or topics.exclude now leaves out " + row.Topic},
			{true, "the source connector has failed or is paused"},
			{true, "MirrorMaker 2 is stopped, or cannot reach a cluster"},
		}
	case finding.HoldupOffsetSyncs:
		return []guess{{true, "traffic has just resumed"}, {true, "the source connector cannot write offset syncs"}}
	case finding.HoldupCheckpoints:
		return []guess{
			{!f.Tasks.Known(), "the checkpoint connector has failed or is paused"},
			{f.RunningConfig.Unknown(), "the two connectors differ in offset-syncs.topic.location"},
			{true, "consumers have just resumed"},
			{f.Tasks.Known(), "the checkpoint task is stuck"},
		}
	}
	return guessesForUncommittedCheckpoint(row)
}
