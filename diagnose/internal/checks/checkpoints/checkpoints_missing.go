package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var topicMissing = check.Check{
	Code:          codes.CheckpointsMissing,
	RequiredFacts: finding.CheckpointsTopic,
	Applies:       flow.HasGroupPartitions,
	SkipReason:    startTimeUnknownReason,
}.OnFlow(findMissingCheckpointsTopic)

// findMissingCheckpointsTopic reports a target without the checkpoints topic. The checkpoint connector creates the
// topic when it starts, so it may be missing only just after that.
func findMissingCheckpointsTopic(f *flow.Flow) check.Problem {
	if !f.CheckpointSummary.Absent() || countEligibleGroups(f) == 0 {
		return nil
	}
	// A new group restarts only the tasks, which do not create the topic. Offsets on the target show that the connector is not new.
	isNewConnector := f.ConnectorJustStarted(flow.CheckpointConnectorClass) && !f.HasStandbyOffsets()
	if isNewConnector || activity.IsBeingEnabled(f) || activity.IsInFirstStart(f) {
		return nil
	}
	return missingCheckpointsTopic{f}
}

// startTimeUnknownReason returns a reason if the checkpoints topic is missing but MirrorMaker 2 may have only just started.
func startTimeUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	_, hasStartTime := f.ConnectorStartTime(flow.CheckpointConnectorClass)
	isAgeUnknown := !hasStartTime && f.RunningConfig.Unknown() && f.Syncs.Unknown()
	if !isAgeUnknown || !f.CheckpointSummary.Absent() {
		return activity.EnablingUnknownReason(f)
	}
	hasTargetTopic := func(row flow.GroupPartition) bool { return row.TargetTopic().Known() }
	if f.Model.IsFromPaste() && slices.ContainsFunc(f.GroupPartitions, hasTargetTopic) {
		return nil // MirrorMaker 2 has created target topics, and pasted output is unlikely to be from its first seconds
	}
	return &snapshot.UnknownReason{
		Code: snapshot.ReasonUnknownAge,
		Why:  "the start time of MirrorMaker 2 is unknown: " + f.Syncs.Reason().String(),
	}
}

type missingCheckpointsTopic struct{ flow *flow.Flow }

func (p missingCheckpointsTopic) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s does not exist on %s, although the checkpoint connector should create it on startup",
			f.CheckpointsTopic, f.Target) + similarTopicHint(f),
		Consequence: "No group gets a translated offset.",
	}
	fd.AddEvidence("looked for", f.CheckpointsTopic)
	fd.AddEvidence("on", f.Target)
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "whether "+f.CheckpointsTopic+" exists"))
	return fd
}

// similarTopicHint returns text that points out a checkpoints topic named with another replication.policy.separator, or
// "".
func similarTopicHint(f *flow.Flow) string {
	for _, separator := range separators {
		if name := mm2.CheckpointsTopic(f.Source, separator); name != f.CheckpointsTopic && f.Dst.Topic(name) != nil {
			return ". A topic with a similar name exists: " + name
		}
	}
	return ""
}

func (p missingCheckpointsTopic) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	if f.HasStandbyOffsets() && f.Tasks.Known() { // the connector has worked, so the topic was deleted
		text := "Restart " + repair.DeploymentPhrasesFor(f).WhatToRestart + ", which creates the topic again."
		return repair.MM2Fix(text, repair.NextCommitWaitMs(f), restartConnectorStep())
	}
	text := "Make sure that the checkpoint connector is running and writing to " + f.Target
	if repair.DeploymentMode(f) != mm2.ModeDedicated {
		text += " (the worker must use the target as its Kafka cluster)"
	}
	text += ", then restart " + repair.DeploymentPhrasesFor(f).WhatToRestart + "."
	return repair.MM2Fix(text, repair.NextCommitWaitMs(f), restartConnectorStep())
}
