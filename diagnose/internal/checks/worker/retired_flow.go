package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// kindExpectedStop keeps the finding about a flow that is meant to be stopped from being merged with one about a fault.
const kindExpectedStop = "expected stop"

// retiredFlow is a flow that is stopped after its groups have left the source.
type retiredFlow struct {
	flow       *flow.Flow
	retirement *standing.Retirement
}

func (p retiredFlow) Finding() *finding.Finding {
	f, r := p.flow, p.retirement
	fd := &finding.Finding{
		Title:    "The flow is stopped, and its groups have left " + f.Source,
		Severity: finding.Info,
		Kind:     kindExpectedStop,
		Notice:   f.Name() + " is stopped, as expected after a move",
		Cause: fmt.Sprintf("%s is stopped, and no group that it covers is known to be left on %s",
			f.Name(), f.Source),
		Consequence: fmt.Sprintf("Whatever is produced on %s from now on does not reach %s.", f.Source, f.Target),
	}
	if mayHaveHistory(f) {
		fd.Notice += "; see mm2doctor cutover status"
	}
	fd.AddEvidence("groups on "+f.Target, len(r.MovedGroups))
	switch {
	case r.Unreplicated == nil:
		fd.Cause += "; it is unknown whether all its records were replicated"
	case !r.Unreplicated.IsZeroCount():
		fd.Cause += fmt.Sprintf("; unreplicated records on %s: %s", f.Source, r.Unreplicated)
		fd.Notice += fmt.Sprintf(" (unreplicated records: %s)", r.Unreplicated)
	}
	if len(r.InferredGroups) > 0 {
		fd.Title, fd.Notice = "The flow is stopped, and its groups appear to have left "+f.Source, ""
	}
	if len(r.GroupsWithoutOffsets) > 0 {
		fd.Title, fd.Severity = "The flow is stopped, and has left groups without an offset", finding.Error
		fd.Cause += fmt.Sprintf("; %s has no offset for %s", f.Target, flow.JoinTruncated(r.GroupsWithoutOffsets, 3))
		fd.Consequence = "Such a group would start on " + f.Target + " according to auto.offset.reset."
	}
	if !r.IsAccountedFor {
		fd.Slug, fd.Title, fd.Severity = slugs.RecordsLeftOnSource, "The flow is stopped, and has left records on "+f.Source, finding.Error
		if !r.Unreplicated.IsPositive() && len(r.GroupsWithoutOffsets) == 0 {
			fd.Title, fd.Severity, fd.Kind = "The flow is stopped, and may have left records on "+f.Source, finding.Warning, finding.KindQuestion
		}
		fd.Consequence = fmt.Sprintf("Either the flow was stopped on purpose after a failover, or it stopped too "+
			"early and the groups on %s are missing records.", f.Target)
		switch d := standing.Of(f).Departure; {
		case d.Move != nil && d.Move.HasNewerRecords:
			fd.Consequence = describeNewerRecords(f)
		case d.IsSettled(), standing.PairOf(f).Record == standing.FailedOver:
			fd.Consequence = "Consumers on " + f.Target + " never receive these records."
		}
	}
	if resumesWithWorker := f.RunsOnConnect() && !activity.StatusOf(f).IsHalted(); resumesWithWorker {
		const warning = "; the groups have failed over, and once its worker starts, it would send them old records"
		fd.Notice, fd.Cause = fd.Notice+warning, fd.Cause+warning
	}
	if r.MayRewindGroups {
		fd.Notice += "; its checkpoint connector is not stopped, and may rewind the groups"
		fd.Cause += "; its checkpoint connector is not stopped, and may rewind the groups (KAFKA-19794)"
	}
	return fd
}

func (p retiredFlow) Fixes(check.MergedFinding) []repair.Fix {
	f, r := p.flow, p.retirement
	if r.IsAccountedFor && len(r.InferredGroups) > 0 && len(r.GroupsWithoutOffsets) == 0 {
		return nil // MM2D-318 asks first
	}
	keep := repair.Fix{Mode: mm2.ModeKafka, Text: "Keep the flow stopped."}
	if mayHaveHistory(f) {
		keep.Steps = []repair.Step{repair.CutoverStatusStep(f)}
	}
	stranded := r.GroupsWithoutOffsets
	if len(stranded) > 0 {
		keep.Text, keep.Steps = keep.Text+" "+adviceForStrandedGroups(f), append(keep.Steps, translateSteps(f, stranded)...)
	}
	fixes := []repair.Fix{keep}
	if !r.IsAccountedFor {
		fixes = answersOnProduction(f, stranded)
	}
	if !r.IsAccountedFor && f.Moves != nil { // cutover status has the next steps, such as saving the records
		stay := &fixes[slices.IndexFunc(fixes, func(x repair.Fix) bool { return x.If != gate.ProductionStillOn(f.Source) })]
		stay.Text, stay.Steps = keepStoppedAdvice(f)+" Save the records that are left. "+acceptanceAdvice(f), keep.Steps
		if standing.PairOf(f).Record == standing.FailedOver {
			stay.If = gate.Condition{}
			fixes = []repair.Fix{*stay}
		}
	}
	if r.MayRewindGroups {
		fixes[0].Text += " Stop its checkpoint connector, or add the groups to groups.exclude."
		fixes[0].Effects = repair.OnConnectors(gate.Stop, f, flow.CheckpointConnectorClass)
	}
	return fixes
}

// mayHaveHistory allows for a history that was not given: a return flow is mostly of cutover's making.
func mayHaveHistory(f *flow.Flow) bool {
	return f.Moves != nil || f.ReverseFlow() != nil || standing.PairOf(f).Return != tristate.No
}
