// Package report words a diagnosis: the stages, the chains, the groups' outcomes, the summary and the next step. Package answer
// decides the verdict from these.
package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/selection"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

type Options struct {
	Command    string
	Tool       finding.ToolInfo
	MeasureLag bool
	Launcher   string // precedes each suggested mm2doctor command
}

// Of takes over the findings of d, and reorders them.
func Of(d *causes.Diagnosis, o Options) *finding.Report {
	model := d.Model
	_, topics, _ := selection.Patterns(model)
	r := &finding.Report{
		SchemaVersion: 1,
		Tool:          o.Tool,
		Command:       o.Command,
		Collected:     finding.CollectionPeriod{From: flow.FormatTimestamp(model.Snap.StartedAt), To: flow.FormatTimestamp(model.Snap.TakenAt)},
		Summary:       finding.Summary{Suspect: d.StallClues.Suspect, Recurring: d.StallClues.Recurring, IncompleteGroupLists: incompleteGroupLists(model)},
		Flows:         []finding.FlowInfo{},
		Stages:        []finding.StageStatus{},
		Findings:      d.Findings,
		Chains:        chains(d),
		NotChecked:    append(append([]finding.NotChecked{}, d.NotChecked...), unreadCommits(model)...),
		TargetViews:   outcome.TargetViews(model),
		PastedInputs:  describePastedInputs(model),
		NextCommand:   nextCommand(d),
	}
	for _, f := range d.Flows {
		addFlow(r, f)
		// The lag of a retired flow never shrinks, and would keep alerts firing.
		if o.MeasureLag && !residence.DepartureOf(f.Flow).IsAccountedFor() {
			r.Lag = append(r.Lag, activity.MeasureLag(f.Flow, topics)...)
		}
	}
	question := mostOpenQuestion(d)
	r.Partitions = d.Results
	r.Groups = groupOutcomes(d)
	addRecordsOfFlows(r, d, topics)
	describeReplication(r)
	summarize(model, r)
	conclude(d, r, question)
	addLauncher(r, o.Launcher)
	return r
}

func addFlow(r *finding.Report, f causes.Flow) {
	r.Flows = append(r.Flows, flowInfo(f.Flow))
	r.Stages = append(r.Stages, stageStatuses(f, r.Findings)...)
	r.Walks = append(r.Walks, describeWalk(f.Flow, r.Findings))
	r.SkippedGroups = slices.Concat(r.SkippedGroups, f.SkippedGroups, groupsWithUnjudgedTopics(f.Flow, f.Rows))
	if r.Workaround == nil {
		r.Workaround = translateWorkaround(f.Rows)
	}
	addDoubts(r, f)
}

// summarize writes the headline, and what it would otherwise promise too much about.
func summarize(model *flow.Model, r *finding.Report) {
	excludedGroups := lists.FlatMap(model.Flows, selection.ExcludedConsumers)
	summarizeOutcomes(model, r, model.MaxDuplicates())
	nameExclusions(r, topicsExcludedOnPurpose(model), excludedGroups)
	namePossibleLoss(model, r)
	nameUnreadDoubts(model, r)
	nameFlowPurposes(model, r)
	nameLimitsOfProtection(model, r)
	nameUnintendedSettings(r)
	r.Summary.NotRead = append(unreadOptionalFacts(model), describeFittingGaps(model, r)...)
}

// conclude sets the verdict, and the command that decides what it leaves open. question may be nil.
func conclude(d *causes.Diagnosis, r *finding.Report, question *finding.OpenQuestion) {
	var questionOfStop *finding.OpenQuestion
	if suspicion := earliestSuspicion(d); suspicion != nil {
		r.SuspectedStop, questionOfStop = describeSuspicion(suspicion)
	}
	summarizeVerdict(d.Model, r)
	qualifyUnconfirmedResume(r)
	if s := r.Summary; s.Verdict == finding.VerdictUnknown && !s.IsOnlyPending && s.Errors+s.Warnings == 0 || isLeftOpenByFindings(r, question) {
		r.OpenQuestion = question
	}
	if questionOfStop != nil {
		addQuestionOfStop(r, questionOfStop)
	}
	addFlowVerdicts(d.Model, r)
	markIdleFlows(r)
	askAboutSilentWorker(d.Model, r)
}

// topicsExcludedOnPurpose returns the topics that a checked group consumes, and that a filter leaves out.
func topicsExcludedOnPurpose(model *flow.Model) (topics []string) {
	for _, f := range model.Flows {
		for _, row := range f.GroupPartitions {
			if row.Part >= 0 && residence.IsTopicExcludedOnPurpose(row) && !comesFromTarget(row) {
				topics = append(topics, row.Topic)
			}
		}
	}
	return topics
}

// comesFromTarget reports whether a flow leaves a topic out because its records travel the other way.
func comesFromTarget(row flow.GroupPartition) bool {
	return !residence.JudgesOffsets(row.Flow) || activity.IsReplicatedBack(row.Flow, row.Topic) == tristate.Yes
}
