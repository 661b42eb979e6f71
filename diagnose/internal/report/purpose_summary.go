package report

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// This file words the summary of flows that are no ordinary standby. The verdict would promise too much without that.

// unjudgedOffsets says why no group is expected to resume along a flow whose records are all that is judged. An undeclared
// return flow is not one, since its groups still show whether their records arrive.
func unjudgedOffsets(diagnosed causes.Flow, groups []finding.GroupOutcome) finding.UnjudgedReason {
	f := diagnosed.Flow
	hasGroup := slices.ContainsFunc(groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name() })
	stands, scope := standing.Of(f), standing.ScopeOf(f.Model)
	if hasGroup || stands.Departure.Stop == standing.Retired || stands.Role == standing.ForFailback || scope.IsForMove || !scope.IsWholeDiagnosis {
		return finding.OffsetsAreJudged
	}
	switch p := standing.Of(f).Purpose; {
	case f.SelectedByFlag.Groups && p.IsOptedOutOfOffsets():
		return finding.OffsetsAreJudged
	case p.NoOffsetsBy == mm2.ByDeclaration:
		return finding.UnjudgedByDeclaration
	case p.NoOffsetsBy == mm2.BySettings:
		return finding.UnjudgedBySettings
	case diagnosed.IgnoresOffsetSync:
		return finding.UnjudgedByIgnoreEntry
	}
	return finding.OffsetsAreJudged
}

// nameFlowPurposes adds to the summary which flows sync no offsets or are stopped.
func nameFlowPurposes(s *finding.Summary, model *flow.Model, b *body) {
	var notes []string
	for i, f := range model.Flows {
		switch info := &b.Flows[i]; {
		case standing.Of(f).Departure.IsStopExpected():
			notes = append(notes, f.Name()+" is stopped")
		case standing.Of(f).Role == standing.ForFailback && info.Records == nil:
			notes = append(notes, f.Name()+" "+outcome.SyncsNoOffsets)
		case info.Records != nil && len(model.Flows) == 1:
			setSummary(s, describeArrival(info), "", "")
			addRemark(s, info.Records.Detail())
		case info.Records != nil:
			notes = append(notes, strings.TrimSuffix(f.Name()+": "+describeArrival(info)+"; "+info.Records.Detail(), "; "))
		}
	}
	note := strings.Join(notes, "; ")
	switch {
	case note == "":
	case s.ExpectedGroups == 0 && areAllForRecords(b):
		setSummary(s, summarizeArrival(b.Flows), "", "")
		addRemark(s, note)
	case s.ExpectedGroups == 0 && needsNoGroups(model, b):
		setSummary(s, note, "", "")
	default:
		addRemark(s, note)
	}
}

func describeArrival(f *finding.FlowInfo) string {
	return f.Records.Headline() + "; offsets are not judged, " + f.UnjudgedOffsets.String()
}

func areAllForRecords(b *body) bool {
	return !slices.ContainsFunc(b.Flows, func(f finding.FlowInfo) bool { return f.Records == nil })
}

func summarizeArrival(flows []finding.FlowInfo) string {
	if slices.ContainsFunc(flows, finding.FlowInfo.MayLackRecords) {
		return "not all records are seen to arrive; offsets are not judged"
	}
	return "the records of all partitions arrive; offsets are not judged"
}

// needsNoGroups reports whether the flows can be healthy although no group is expected to resume along any: each is
// retired, is for records alone, is a return flow that was seen running, or has handed its consumed topics over to a return flow.
func needsNoGroups(model *flow.Model, b *body) bool {
	isUnexplained := func(f *flow.Flow) bool {
		if standing.Of(f).Departure.Stop == standing.Retired || b.Flows[slices.Index(model.Flows, f)].Records != nil {
			return false
		}
		if standing.Of(f).Role == standing.ForFailback {
			liveness := activity.StatusOf(f).Process
			_, hasWritten := activity.LastActivity(f)
			return liveness != activity.LivenessRunning && !hasWritten
		}
		isKept := func(row flow.GroupPartition) bool { return !activity.MayBeReplicatedBack(f, row.Topic) }
		opposite := f.ReverseFlow()
		hasReturnFlow := opposite != nil && standing.PairOf(opposite).Return == tristate.Yes
		return !hasReturnFlow || len(f.GroupPartitions) == 0 || slices.ContainsFunc(f.GroupPartitions, isKept)
	}
	return len(model.Flows) > 0 && !slices.ContainsFunc(model.Flows, isUnexplained)
}

// describeUnusedStages rewords the stages that a retired flow, or one without group offsets, does not have.
func describeUnusedStages(f *flow.Flow, stages []finding.StageStatus) {
	first, text := finding.StageReplication, "the flow is stopped"
	isOptedOut := standing.Of(f).Departure.Stop != standing.Retired && standing.Of(f).Judged == standing.ByRecordsAlone
	if standing.Of(f).Departure.Stop != standing.Retired {
		if standing.Of(f).Role != standing.ForFailback && !isOptedOut {
			return
		}
		first, text = finding.StageCheckpoints, "not used: the flow syncs no offsets"
		if isOptedOut && f.IsGroupOffsetSyncOn() == tristate.Yes {
			text = "not judged, as declared, although the flow syncs offsets"
		}
	}
	for i := range stages[first:] {
		if s := &stages[int(first)+i]; s.Status == finding.StageOK || s.Status == finding.StageUnknown && isOptedOut {
			s.Status, s.Label = finding.StageOK, finding.StageUnused
			s.SetText("", text)
		}
	}
}

// describeReplication replaces the count of consumed topics in the first stage of a flow whose records are all that is judged.
func describeReplication(f finding.FlowInfo, stage *finding.StageStatus) {
	isOpen := stage.Status == finding.StageUnknown && f.MayLackRecords()
	if f.Records == nil || stage.Status != finding.StageOK && !isOpen {
		return
	}
	stage.Label = ""
	stage.SetCounts("", finding.CountWithNoun(f.Records.Topics, "replicated topic"))
	if f.MayLackRecords() {
		stage.Status = finding.StageUnknown
		stage.SetText("", f.Records.Headline())
	}
}
