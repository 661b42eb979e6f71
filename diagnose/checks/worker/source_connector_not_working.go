package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var sourceConnector = check.Check{Code: codes.SourceConnectorNotWorking, Granularity: finding.PerFlow, SkipReason: LivenessUnknownReason, Run: findSourceConnector, Fixes: fixSourceConnector}

// LivenessUnknownReason returns why heartbeats and task states do not show whether MirrorMaker 2 is running, or nil.
func LivenessUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if f.ConnectorDownReason(flow.SourceConnectorClass) != "" {
		return nil
	}
	if p, _ := f.Liveness(); p == flow.LivenessSuspect {
		return f.MM2DownReason()
	} else if p == flow.LivenessDown {
		return nil // known to be down, which findSourceConnector reports
	}
	if on, _, ok := f.BoolSetting(flow.HeartbeatConnectorClass, flow.KeyEmitHeartbeatsEnabled); !f.RunsOnConnect() && !(ok && !on) && f.LastHeartbeatTime().Unknown() {
		return f.LastHeartbeatTime().Reason()
	}
	return nil
}

func findSourceConnector(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if why := f.ConnectorDownReason(flow.SourceConnectorClass); why != "" {
		return &finding.Finding{Observed: f.TaskStateEvidence(flow.SourceConnectorClass), Cause: why, Subject: finding.Subject{Connector: f.ConnectorName(flow.SourceConnectorClass)},
			Consequence:     "Records are no longer replicated, and no new offset syncs are written.",
			ConfirmCommands: []finding.SuggestedCommand{repair.ConnectorStatusCommand(f, flow.SourceConnectorClass)}}
	}
	p, why := f.Liveness()
	if p != flow.LivenessDown {
		return nil
	}
	fd := &finding.Finding{Slug: slugs.MM2NotRunning,
		Cause:           why + ": it is not running",
		Consequence:     "Neither records nor offsets are being replicated; the data on " + f.Target + " is stale.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConnectorStatusCommand(f, flow.SourceConnectorClass)},
	}
	if still, interval, ok := f.HeartbeatAgeAndIntervalMs(); ok {
		fd.Observed = finding.NamedValues{{Name: "newest heartbeat", Value: finding.FormatAge(still) + " old"}, {Name: "heartbeat interval", Value: finding.FormatAge(interval)}}
		fd.ConfirmCommands = []finding.SuggestedCommand{repair.ConsumeTopicCommand(f.Dst, f.HeartbeatsTopic, 0, "HeartbeatFormatter", "the timestamps of "+f.Name())}
	} else {
		fd.Observed = f.TaskStateEvidence(flow.SourceConnectorClass)
	}
	if n, parts := f.EstimateTotalReplicationLag(); n > 0 {
		fd.AddEvidence("source offsets not mirrored, by the offset syncs", fmt.Sprintf("%d, in %s", n, finding.CountWithNoun(parts, "partition")))
	}
	return fd
}

func fixSourceConnector(x check.MergedFinding) []repair.Fix {
	f, it := x.Flow, repair.DeploymentPhrasesFor(x.Flow).WhatToRestart
	wait := f.OffsetFlushDeadlineMs() + repair.RestartToFirstCommitMs(f)
	switch {
	case x.Finding.Slug == slugs.MM2NotRunning:
		return repair.MM2Fix("Start "+it+" again, and check the end of its log for why it stopped.", wait, repair.RestartStep{flow.CheckpointConnectorClass})
	case f.PausedOrStoppedState(flow.SourceConnectorClass) != "":
		return repair.MM2Fix("Resume the connector.", wait, repair.ResumeStep(flow.SourceConnectorClass))
	}
	return repair.MM2Fix("Correct what made the connector fail (its log has the stack trace), then restart "+it+".", wait, repair.RestartStep{flow.SourceConnectorClass})
}
