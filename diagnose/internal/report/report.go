// Package report words a diagnosis. Its body describes the flows, stages and groups, and package answer decides from that what leads.
// The summary, the verdicts and the open question follow from both. Each part is finished before the next one reads it.
package report

import (
	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

type Options struct {
	Command    string
	Tool       finding.ToolInfo
	MeasureLag bool
	Launcher   string // precedes each suggested mm2doctor command
}

// Of does not modify d. The report shares its results.
func Of(d *causes.Diagnosis, o Options) *finding.Report {
	model, launch := d.Model, launcher(o.Launcher)
	b := bodyOf(d, launch.findings(d.Findings))
	a := b.Answer()
	summary, listed := summarize(d, b, a), b.withFindings(a.Findings())
	c := conclude(d, listed, summary)
	var lag []finding.PartitionLag
	if o.MeasureLag {
		lag = measureLag(model)
	}
	return &finding.Report{
		SchemaVersion: 1,
		Tool:          o.Tool,
		Command:       o.Command,
		Flows:         c.flows,
		Collected:     finding.CollectionPeriod{From: flow.FormatTimestamp(model.Snap.StartedAt), To: flow.FormatTimestamp(model.Snap.TakenAt)},
		Summary:       c.summary,
		Stages:        b.Stages,
		Findings:      listed.Findings,
		Partitions:    b.Partitions,
		NotChecked:    b.NotChecked,
		Groups:        b.Groups,
		TargetViews:   outcome.TargetViews(model),
		Chains:        chains(d),
		SuspectedStop: b.SuspectedStop,
		OpenQuestion:  launch.question(c.question),
		Workaround:    launch.workaround(firstWorkaround(d)),
		PastedInputs:  b.PastedInputs,

		PendingOneOffGroups: pendingOneOffGroups(d.Model, b.Groups),
		NextCommand:         nextCommand(d, b.Findings),
		Doubts:              b.doubts.offsets,
		Walks:               lists.Map(model.Flows, func(f *flow.Flow) finding.Walk { return describeWalk(f, d.Findings) }),
		Lag:                 lag,
		SkippedGroups:       b.SkippedGroups,
	}
}

func measureLag(model *flow.Model) (lag []finding.PartitionLag) {
	_, topics, _ := flow.SelectedPatterns(model)
	for _, f := range model.Flows {
		if !standing.Of(f).Departure.IsAccountedFor() { // the lag of a retired flow never shrinks, and would keep alerts firing
			lag = append(lag, activity.MeasureLag(f, topics)...)
		}
	}
	return lag
}
