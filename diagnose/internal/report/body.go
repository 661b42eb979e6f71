package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// body has the parts of a report that describe a diagnosis. It has no summary and no verdict, so none of its parts can depend on them.
type body struct {
	answer.Basis
	Flows        []finding.FlowInfo // in the order of Model.Flows
	Stages       []finding.StageStatus
	Partitions   []finding.PartitionResult
	NotChecked   []finding.NotChecked
	PastedInputs *snapshot.PastedInputs

	doubts         doubts
	questionOfStop *finding.OpenQuestion // set with SuspectedStop
}

// bodyOf takes the findings of d, with their commands as the report prints them.
func bodyOf(d *causes.Diagnosis, findings []finding.Finding) *body {
	b := &body{
		Basis:        answer.Basis{Findings: findings, Groups: groupOutcomes(d)},
		Flows:        []finding.FlowInfo{},
		Stages:       []finding.StageStatus{},
		Partitions:   d.Results,
		NotChecked:   append(append([]finding.NotChecked{}, d.NotChecked...), unreadCommits(d.Model)...),
		PastedInputs: describePastedInputs(d.Model),
	}
	_, topics, _ := flow.SelectedPatterns(d.Model)
	for _, f := range d.Flows {
		info := flowInfo(f.Flow)
		if why := unjudgedOffsets(f, b.Groups); why != finding.OffsetsAreJudged {
			info.Records, info.UnjudgedOffsets = new(outcome.RecordsOf(f.Flow, topics)), why
		}
		b.Flows, b.Stages = append(b.Flows, info), append(b.Stages, stageStatuses(f, info, findings)...)
		b.SkippedGroups = slices.Concat(b.SkippedGroups, f.SkippedGroups, groupsWithUnjudgedTopics(f.Flow, f.Rows))
		b.doubts.addFlow(f)
	}
	if suspicion := earliestSuspicion(d); suspicion != nil {
		b.SuspectedStop, b.questionOfStop = describeSuspicion(suspicion)
	}
	return b
}

func (b *body) withFindings(findings []finding.Finding) *body {
	changed := *b
	changed.Findings = findings
	return &changed
}

// hasUnknownFact reports whether a stage could not be judged, or a finding proves nothing.
func (b *body) hasUnknownFact() bool {
	return slices.ContainsFunc(b.Stages, func(stage finding.StageStatus) bool { return stage.Status == finding.StageUnknown }) ||
		slices.ContainsFunc(b.Findings, func(f finding.Finding) bool { return f.IsInconclusive() })
}
