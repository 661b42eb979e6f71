package chain

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var stateOfFact = map[snapshot.FactState]finding.LinkState{
	snapshot.Known:   finding.LinkOK,
	snapshot.Absent:  finding.LinkIdle,
	snapshot.Unknown: finding.LinkUnknown,
}

// stateOf returns "" if none of the stages has a warning or an error.
func (faults Faults) stateOf(stages ...finding.Stage) (state finding.LinkState) {
	for _, stage := range stages {
		switch faults[stage] {
		case finding.Error:
			return finding.LinkBroken
		case finding.Warning:
			state = finding.LinkDegraded
		}
	}
	return state
}

// renewedLink is a link that MirrorMaker 2 has to write again and again.
type renewedLink struct {
	*finding.Link
	stages   []finding.Stage
	isUnused bool // MirrorMaker 2 leaves it alone
}

// setStates takes links whose state says only whether their offsets exist.
func setStates(c *finding.Chain, row flow.GroupPartition, faults Faults) {
	f, decision := row.Flow, outcome.Decide(row)
	isExcluded := !row.PassesCheckpointFilters().ValueOr(true)
	hasNoWriter := f.IsGroupOffsetSyncOn() == tristate.No && !offsetbounds.KeepsUp(row)
	isUnsynced := isExcluded || hasNoWriter || row.ActiveOnTarget() || standing.RowOf(row).Progress == standing.Moved
	mayBeStopped := activity.StatusOf(f).SignOfStop() != "" || activity.IsSilent(f) && !f.Model.IsFromPaste()
	isHeldUp := false
	for _, link := range []renewedLink{
		{&c.OffsetSync, []finding.Stage{finding.StageReplication, finding.StageOffsetSyncs}, f.SourceTopicFilterDecision(row.Topic).IsExcluded()},
		{&c.Checkpoint, []finding.Stage{finding.StageCheckpoints}, isExcluded},
		{&c.TargetCommit, []finding.Stage{finding.StageCommit, finding.StageAccuracy}, isUnsynced},
	} {
		switch fault := faults.stateOf(link.stages...); {
		case fault != "":
			link.State = fault
		case link.State == finding.LinkUnknown:
		case isHeldUp, link.isUnused:
			link.State = finding.LinkIdle
		case mayBeStopped:
			link.State = finding.LinkUnknown
		case slices.Contains(link.stages, decision.Assessment.Stage):
			link.State = stateOfUnfinished(link.State, decision)
		}
		isHeldUp = isHeldUp || link.State == finding.LinkBroken
	}
	if c.TargetCommit.State == finding.LinkOK && decision.Outcome == finding.OutcomeUnknown {
		c.TargetCommit.State = finding.LinkUnknown
	}
}

// stateOfUnfinished is for the link at which MirrorMaker 2 has more to do. Under traffic there always is one.
func stateOfUnfinished(ofOffsets finding.LinkState, d outcome.Decision) finding.LinkState {
	switch a := d.Assessment; {
	case a.Status == finding.PartitionOK:
		return ofOffsets
	case a.Status == finding.PartitionUnknown, d.Outcome == finding.OutcomeUnknown:
		return finding.LinkUnknown
	case a.Link.IsOverdue(), a.Link.IsDelayed, ofOffsets != finding.LinkOK:
		return finding.LinkPending
	}
	return finding.LinkOK
}
