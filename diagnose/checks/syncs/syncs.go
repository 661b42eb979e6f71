package syncs

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	{Code: codes.OffsetSyncsMissing, Granularity: finding.PerFlow, RequiredFacts: finding.SyncsTopic, OptionalFacts: finding.OtherFlows | finding.InternalTopics, Run: findSyncsMissing, Fixes: makeSyncsTopic},
	location, noSync, stale, notCompacted, syncsRewound, replicatedTwice, secondTopic, syncsDisabled, wrongAlias, fragile, shared,
}

// anyTargetRecords reports whether any checked partition has records on the target, so that offset syncs should exist.
func anyTargetRecords(f *flow.Flow) bool {
	for _, row := range f.GroupPartitions {
		if p, st := row.TargetPartition().Get(); st == snapshot.Known && p.End.ValueOr(0) > 0 {
			return true
		}
	}
	return false
}

func findSyncsMissing(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	c0, _ := f.CheckpointTopicSummary().Get()
	if !f.Syncs().Absent() || f.IsBeingEnabled() || !anyTargetRecords(f) && c0.Records == 0 {
		return nil
	}
	on := f.SyncsCluster
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "looked for", Value: f.SyncsTopic}, {Name: "on", Value: on}},
		Cause:           fmt.Sprintf("topics are being replicated, but %s does not exist on %s", f.SyncsTopic, on),
		Consequence:     "No offsets can be translated and no checkpoints are written.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.OffsetSyncsCluster(), "whether "+f.SyncsTopic+" exists")},
	}
	if !anyTargetRecords(f) {
		fd.Cause = fmt.Sprintf("%s on %s contains checkpoints of %s, but %s does not exist on %s: the topic was deleted, or %s is not the cluster that MirrorMaker 2 replicates from", f.CheckpointsTopic, f.Target, f.Name(), f.SyncsTopic, on, f.Source)
	}
	if e, st := f.SyncsTopicOnWrongCluster().Get(); st == snapshot.Known && !reverseFlowWritesSyncsOn(f, e.Cluster) {
		fd.Cause += fmt.Sprintf("; %s on %s contains %d offset syncs", e.Topic, e.Cluster, e.Records)
		fd.AddEvidence("found", e.Topic+" on "+e.Cluster)
	}
	return fd
}

func makeSyncsTopic(x check.MergedFinding) []repair.Fix {
	return repair.MM2Fix("Restart "+repair.DeploymentPhrasesFor(x.Flow).WhatToRestart+": the source connector creates the topic on startup. If the topic does not appear, the connector's principal lacks the Create ACL; create it with one partition and cleanup.policy=compact. Lost offset syncs cannot be recovered: set the offsets by comparing records.",
		repair.RestartToFirstCommitMs(x.Flow), append([]repair.Step{repair.RestartStep(flow.SourceAndCheckpointConnectors)}, repair.SetExactOffsetsSteps(x.Flow, x.Flow.GroupPartitions)...)...)
}

func IsInternalPartitionBelowMinISR(f *flow.Flow, c *flow.Cluster, topic string, part int32) bool {
	t := f.LookupInternalTopic(c, topic).ValueOr(nil)
	if t == nil {
		return false
	}
	for _, p := range t.Partitions {
		if p.ID == part {
			least, given := c.MinInSyncReplicas(t, p)
			return given && p.ISR < least
		}
	}
	return false
}

// isSyncsTopicFor reports whether topic is the offset-syncs topic for alias, and returns the separator in its name.
func isSyncsTopicFor(topic, alias string) (separator string, ok bool) {
	mid, pre := strings.CutPrefix(topic, "mm2-offset-syncs")
	mid, post := strings.CutSuffix(mid, "internal")
	n := len(mid) - len(alias)
	if !pre || !post || n < 0 || n%2 != 0 {
		return "", false
	}
	sep := mid[:n/2]
	return sep, mid == sep+alias+sep
}

// otherAlias returns the flow's source alias if cluster is its target, and vice versa. An offset-syncs topic on cluster is named after it.
func otherAlias(f *flow.Flow, cluster string) string {
	if cluster == f.Target {
		return f.Source
	}
	return f.Target
}
