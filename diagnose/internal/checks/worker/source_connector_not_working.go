package worker

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var sourceConnector = check.Check{
	Code:       codes.SourceConnectorNotWorking,
	SkipReason: LivenessUnknownReason,
}.OnFlow(findStoppedReplication)

var process = check.Check{Code: codes.SourceConnectorNotWorking}.OnFlow(findStoppedProcess)

// findStoppedReplication reports a flow that is stopped on purpose, or a source connector that is down.
func findStoppedReplication(f *flow.Flow) check.Problem {
	switch d := standing.Of(f).Departure; {
	case d.Stop == standing.Retired:
		return retiredFlow{f, d.Retirement}
	case d.ExplainsStop():
		return flowBeingLeft{f, d.Move, strandedGroups(f, d.Move)}
	}
	if why := activity.ConnectorDownReason(f, flow.SourceConnectorClass); why != "" {
		return stoppedSourceConnector{flow: activity.DownConnector(f, flow.SourceConnectorClass), why: why}
	}
	if activity.HasLostSourceConnector(f) {
		return missingSourceConnector{f}
	}
	return nil
}

type missingSourceConnector struct{ flow *flow.Flow }

func (p missingSourceConnector) Finding() *finding.Finding {
	return &finding.Finding{
		Title:       "The flow has no source connector",
		Cause:       "the workers that run the checkpoint connector have no MirrorSourceConnector for " + p.flow.Name() + ", and the waiting records do not arrive",
		Consequence: "No records are replicated to " + p.flow.Target + ".",
	}
}

func (p missingSourceConnector) Fixes(check.MergedFinding) []repair.Fix {
	text := "Create the source connector again under its earlier name, by which it finds its stored offsets; under another, it replicates " +
		"everything again. If other workers run it, add their --connect-url."
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow))
}

// findStoppedProcess reports a MirrorMaker 2 that is not running at all. Its tasks keep their last state in the status topic.
func findStoppedProcess(f *flow.Flow) check.Problem {
	if lost := findLostClusters(f); lost != nil && !standing.Of(f).Departure.ExplainsStop() {
		return lost
	}
	switch liveness, why := activity.StatusOf(f).Process, activity.StatusOf(f).Evidence; {
	case liveness < activity.LivenessLeft, standing.Of(f).Departure.ExplainsStop():
		return nil
	case standing.PairOf(f).Outage == standing.SourceLost:
		return stoppedWithSource{flow: f, why: why}
	default:
		return stoppedProcess{flow: f, why: why}
	}
}

// stoppedWithSource is a MirrorMaker 2 that does not run while its source is unreachable. That is no fault of its own: it
// cannot start without the source, and a failover asks for it to be stopped.
type stoppedWithSource struct {
	flow *flow.Flow
	why  string
}

func (p stoppedWithSource) Finding() *finding.Finding {
	return &finding.Finding{
		Severity:    finding.Info,
		Title:       "MirrorMaker 2 is not running",
		Slug:        slugs.MM2NotRunning,
		Cause:       p.why,
		Consequence: "Nothing is replicated, even when " + p.flow.Source + " is back.",
		Notice:      "MirrorMaker 2 is not running; after a failover, keep it stopped",
	}
}

func (p stoppedWithSource) Fixes(check.MergedFinding) []repair.Fix {
	return repair.StartOnceReachableFix(p.flow, flow.SourceConnectorClass)
}

// LivenessUnknownReason returns why heartbeats and task states do not show whether MirrorMaker 2 is running, or nil.
func LivenessUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if standing.Of(f).Departure.ExplainsStop() || activity.ConnectorDownReason(f, flow.SourceConnectorClass) != "" {
		return nil
	}
	switch liveness := activity.StatusOf(f).Process; liveness {
	case activity.LivenessSuspect:
		return activity.MM2DownReason(f)
	case activity.LivenessLeft, activity.LivenessDown:
		return nil
	}
	expectsHeartbeats := !f.RunsOnConnect() && !isDisabled(f, flow.HeartbeatConnectorClass, mm2.KeyEmitHeartbeatsEnabled)
	if expectsHeartbeats && f.LastHeartbeat.Unknown() {
		return f.LastHeartbeat.Reason()
	}
	return nil
}

// resumeWaitMs returns how long it may take, after the source connector starts, until it has written a new offset sync
// and the group offsets translated with that sync are committed on the target.
func resumeWaitMs(f *flow.Flow) int64 {
	return f.OffsetFlushDeadlineMs() + repair.RestartToFirstCommitMs(f)
}

// stoppedSourceConnector is a source connector that does not run, according to its status.
type stoppedSourceConnector struct {
	flow *flow.Flow
	why  string
}

func (p stoppedSourceConnector) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Title:       "The {connector} {has|have} failed",
		Subject:     finding.Subject{Connector: f.ConnectorName(flow.SourceConnectorClass)},
		Cause:       p.why,
		Consequence: "Records are no longer replicated, and no new offset syncs are written.",
		Observed:    f.TaskStateEvidence(flow.SourceConnectorClass),
	}
	if len(f.EffectiveConfigs().SeveralOf(flow.SourceConnectorClass)) > 0 {
		fd.Consequence = "The topics of this connector are no longer replicated, and get no new offset syncs."
	}
	if state := activity.PausedOrStoppedState(f, flow.SourceConnectorClass); state != "" {
		fd.Title = "The {connector} {is|are} " + strings.ToLower(string(state))
		if standing.PairOf(f).Outage == standing.SourceLost { // it has nothing to replicate, and a failover asks for this
			fd.Severity, fd.Notice = finding.Info, f.Name()+" is "+strings.ToLower(string(state))+"; after a failover, keep it so"
		}
	}
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	return fd
}

func (p stoppedSourceConnector) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	if activity.PausedOrStoppedState(f, flow.SourceConnectorClass) != "" {
		if standing.PairOf(f).Outage == standing.SourceLost {
			return repair.StartOnceReachableFix(f, flow.SourceConnectorClass)
		}
		text, resume := "Resume the connector.", repair.ResumeStep(flow.SourceConnectorClass)
		if f.Moves != nil && len(f.Moves.Returned) > 0 {
			text += " If it was stopped for the last failover or failback, follow mm2doctor cutover status instead, which has all steps."
			return repair.MM2Fix(text, resumeWaitMs(f), resume)
		}
		return repair.StepsFix(text, resumeWaitMs(f), resume)
	}
	text := "Correct what made the connector fail (its log has the stack trace), then restart " +
		repair.DeploymentPhrasesFor(f).WhatToRestart + "."
	return repair.MM2Fix(text, resumeWaitMs(f), repair.RestartStep{flow.SourceConnectorClass})
}

// stoppedProcess is a MirrorMaker 2 that is not running.
type stoppedProcess struct {
	flow *flow.Flow
	why  string
}

func (p stoppedProcess) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Title:       "MirrorMaker 2 is not running",
		Slug:        slugs.MM2NotRunning,
		Cause:       p.why + ". This shows that MirrorMaker 2 is not running",
		Consequence: "Neither records nor offsets are being replicated; the data on " + f.Target + " is stale.",
	}
	if ageMs, intervalMs, ok := activity.HeartbeatAgeAndIntervalMs(f); ok {
		fd.AddEvidence("newest heartbeat", finding.FormatAge(ageMs)+" old")
		fd.AddEvidence("heartbeat interval", finding.FormatAge(intervalMs))
		fd.Confirm(repair.ConsumeTopicCommand(f.Dst, f.HeartbeatsTopic, 0, "HeartbeatFormatter",
			"the timestamps of "+f.Name()))
	} else {
		fd.Observed = f.TaskStateEvidence(flow.SourceConnectorClass)
		fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	}
	if lag, partitions := activity.TotalLag(f); lag > 0 {
		fd.AddEvidence("source offsets not mirrored, by the offset syncs",
			fmt.Sprintf("%s, in %s", finding.FormatCount(lag), finding.CountWithNoun(partitions, "partition")))
	}
	return fd
}

func (p stoppedProcess) Fixes(check.MergedFinding) []repair.Fix {
	if activity.HaveWorkersLeft(p.flow) {
		fixes := repair.StartMM2Fix(p.flow)
		fixes[0].RestartsSourceTasks = true
		return fixes
	}
	text := "Start " + repair.DeploymentPhrasesFor(p.flow).WhatToRestart +
		" again, and check the end of its log for why it stopped."
	start := repair.RestartStep{flow.CheckpointConnectorClass}
	return []repair.Fix{{Text: text, WaitMs: resumeWaitMs(p.flow), Steps: []repair.Step{start}, RestartsSourceTasks: true}}
}
