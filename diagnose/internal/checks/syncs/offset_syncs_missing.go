package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var missing = check.Check{
	Code:          codes.OffsetSyncsMissing,
	RequiredFacts: finding.SyncsTopic,
	SkipReason:    enablingUnknownReason,
}.OnFlow(findMissingTopic)

func enablingUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	return activity.EnablingUnknownReason(s.Flow)
}

// missingTopic is an offset-syncs topic that does not exist, although the flow has records or checkpoints.
type missingTopic struct {
	f          *flow.Flow
	hasRecords bool
	elsewhere  *snapshot.TopicLocation // an offset-syncs topic on the other cluster
}

func findMissingTopic(f *flow.Flow) check.Problem {
	if !f.Syncs.Absent() || activity.IsBeingEnabled(f) {
		return nil
	}
	p := missingTopic{f: f, hasRecords: slices.ContainsFunc(f.GroupPartitions, hasTargetRecords)}
	if !p.hasRecords && f.CheckpointSummary.OrZero().Records == 0 {
		return nil
	}
	if other, ok := f.MisplacedSyncsTopic.Value(); ok && !reverseFlowWritesSyncsOn(f, other.Cluster) {
		p.elsewhere = &other
	}
	return p
}

func hasTargetRecords(row flow.GroupPartition) bool {
	return row.TargetPartition().OrZero().End.OrZero() > 0
}

func (p missingTopic) Finding() *finding.Finding {
	f := p.f
	absent := f.SyncsTopic + " does not exist on " + f.SyncsCluster
	fd := &finding.Finding{
		Cause:       "topics are being replicated, but " + absent,
		Consequence: "No offsets can be translated and no checkpoints are written.",
	}
	fd.AddEvidence("looked for", f.SyncsTopic)
	fd.AddEvidence("on", f.SyncsCluster)
	fd.Confirm(repair.ListTopicsCommand(f.OffsetSyncsCluster(), "whether "+f.SyncsTopic+" exists"))
	if !p.hasRecords {
		fd.Cause = fmt.Sprintf("%s on %s contains checkpoints of %s, but %s. Either the offset-syncs topic was "+
			"deleted, or %s is not the cluster that MirrorMaker 2 replicates from", f.CheckpointsTopic, f.Target,
			f.Name(), absent, f.Source)
	}
	if t := p.elsewhere; t != nil {
		fd.Cause += fmt.Sprintf("; %s contains %s offset syncs", topicOnClusterText(*t), finding.FormatCount(t.Records))
		fd.AddEvidence("found", topicOnClusterText(*t))
	}
	return fd
}

func (p missingTopic) Fixes(check.MergedFinding) []repair.Fix {
	text := "Restart " + repair.DeploymentPhrasesFor(p.f).WhatToRestart + ": the source connector creates the topic " +
		"on startup. If the topic does not appear, the log says why. You can also create the " +
		"topic yourself, with one partition and cleanup.policy=compact. Lost offset syncs cannot be recovered, so " +
		"set the group offsets with mm2doctor translate."
	restart := repair.RestartStep(flow.SourceAndCheckpointConnectors)
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.f), thenSetExactOffsets(p.f, restart)...)
}
