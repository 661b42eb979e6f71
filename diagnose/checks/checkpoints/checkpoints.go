package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	checkpointBehind, connector,
	{Code: codes.CheckpointsMissing, Granularity: finding.PerFlow, RequiredFacts: finding.CheckpointsTopic, Applies: flow.HasGroupPartitions, SkipReason: startUnknown, Run: findCheckpointsMissing, Fixes: fixMissingTopic},
	{Code: codes.CheckpointsEmpty, Granularity: finding.PerFlow, RequiredFacts: finding.CheckpointsTopic | finding.EffectiveSettings, OptionalFacts: ^finding.FactKindSet(0), Applies: flow.HasGroupPartitions, Run: findCheckpointsEmpty, Fixes: restartTask},
	groupFilter, topicFilter, notDiscovered, beforeOldest, skippedPartition,
	{Code: codes.GroupWithoutCheckpoint, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionCheckpoint | finding.PartitionSyncs | finding.SourceOffset | finding.AssignedGroups | finding.EffectiveSettings, RequiredPreviousFacts: finding.SourceOffset, Applies: withoutCheckpoint, Run: findWithoutCheckpoint, Fixes: fixMissingCheckpoint},
	{Code: codes.GroupNeverCommitted, Granularity: finding.PerFlow, RequiredFacts: finding.SourceGroups, Run: findNeverCommitted},
	{Code: codes.GroupTypeNotTranslated, Granularity: finding.PerFlow, RequiredFacts: finding.SourceGroups, Run: findUnsupportedGroupTypes},
	topicUnknown, orphaned, commitsOnRemoteTopicsCheck, deletedTopic,
}

func countEligibleGroups(f *flow.Flow) int {
	seen := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if e, st := row.PassesCheckpointFilters().Get(); st == snapshot.Known && e && row.Part >= 0 {
			seen[row.Group] = true
		}
	}
	return len(seen)
}

// startUnknown returns a reason if the checkpoints topic is missing but MirrorMaker 2 may have only just started.
func startUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if _, ok := f.ConnectorStartTime(flow.CheckpointConnectorClass); ok || !f.RunningConnectorConfigs().Unknown() || !f.Syncs().Unknown() || !f.CheckpointTopicSummary().Absent() {
		return nil
	}
	if f.Model.IsFromPaste() && slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool { return row.TargetTopic().Known() }) {
		return nil // MirrorMaker 2 has created target topics, and pasted output is unlikely to be from its first seconds
	}
	return &snapshot.UnknownReason{Code: "unknown-age", Why: "the start time of MirrorMaker 2 is unknown: " + f.Syncs().Reason().String()}
}

func findCheckpointsMissing(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if !f.CheckpointTopicSummary().Absent() || countEligibleGroups(f) == 0 || f.ConnectorJustStarted(flow.CheckpointConnectorClass) {
		return nil
	}
	if f.IsBeingEnabled() {
		return nil
	}
	return &finding.Finding{
		Observed:        finding.NamedValues{{Name: "looked for", Value: f.CheckpointsTopic}, {Name: "on", Value: f.Target}},
		Cause:           fmt.Sprintf("%s does not exist on %s: the checkpoint connector creates it when it starts", f.CheckpointsTopic, f.Target) + similarTopicHint(f),
		Consequence:     "No group has a translated offset.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Dst, "whether "+f.CheckpointsTopic+" exists")},
	}
}

// similarTopicHint returns text that points out a checkpoints topic named with another replication.policy.separator, or "".
func similarTopicHint(f *flow.Flow) string {
	for _, separator := range separators {
		if name := mm2.CheckpointsTopic(f.Source, separator); name != f.CheckpointsTopic && f.Dst.Topic(name) != nil {
			return "; " + name + " exists, but its name differs"
		}
	}
	return ""
}

func fixMissingTopic(x check.MergedFinding) []repair.Fix {
	f, attached := x.Flow, ""
	if repair.DeploymentMode(f) != mm2.ModeDedicated {
		attached = " (the worker must use the target as its Kafka cluster)"
	}
	return repair.MM2Fix("Make sure that the checkpoint connector is running and writing to "+f.Target+attached+", then restart "+repair.DeploymentPhrasesFor(f).WhatToRestart+".", repair.NextCommitWaitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
}

func findCheckpointsEmpty(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	c, st := f.CheckpointTopicSummary().Get()
	if st != snapshot.Known || len(c.Newest) > 0 {
		return nil
	}
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || !IsFirstCheckpointOverdue(row, false) {
			continue
		}
		return &finding.Finding{
			Observed:        finding.NamedValues{{Name: "records in " + f.CheckpointsTopic, Value: c.Records}, {Name: "group given to a task", Value: flow.FormatTimeAgo(model.SnapshotEndMs, f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}).Time)}},
			Cause:           fmt.Sprintf("%s is empty, although group %s is assigned to a checkpoint task and its offset can be translated", f.CheckpointsTopic, row.Group),
			Consequence:     "No group has a translated offset.",
			ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.CheckpointConnectorStatusCommand(f)},
		}
	}
	return nil
}

func restartTask(x check.MergedFinding) []repair.Fix {
	return repair.MM2Fix("The checkpoint task is RUNNING but not working: search its log for `caught exception in scheduled task`, then restart "+repair.DeploymentPhrasesFor(x.Flow).WhatToRestart+".",
		repair.NextCommitWaitMs(x.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}

// IsFirstCheckpointOverdue reports whether a group partition with a translatable offset should have a checkpoint by now. Normally the
// previous snapshot must show the same offset, to rule out a very recent commit. If every offset in the log is translatable, one snapshot
// is enough: since 3.4.1, a group is assigned to a checkpoint task only after it has committed. needTwoSnapshots disables that shortcut.
func IsFirstCheckpointOverdue(row flow.GroupPartition, needTwoSnapshots bool) bool {
	f := row.Flow
	if e, st := row.PassesCheckpointFilters().Get(); st != snapshot.Known || !e {
		return false
	}
	if a, st := row.IsAssignedToCheckpointTask().Get(); st != snapshot.Known || !a {
		return false
	}
	if c := f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}); c.BadCount > 0 && len(c.Newest) == 0 {
		return false // the checkpoint may be among the unreadable records (MM2D-210)
	}
	sourceOffset, st := row.SourceOffset().Get()
	if st != snapshot.Known || sourceOffset < 0 {
		return false
	}
	translation, tst, _ := row.SimulateTranslation(sourceOffset)
	if tst != snapshot.Known || !translation.Known || translation.Untranslatable || translation.TargetOffset < 0 {
		return false
	}
	if start, ok := f.LastCheckpointTaskStartTime(); ok && f.Model.SnapshotStartMs-start < f.CheckpointDeadlineMs() {
		return false
	}
	a, old := f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}), f.Model.SnapshotStartMs-f.CheckpointDeadlineMs()
	if a.Time == 0 {
		needTwoSnapshots = true // the Connect REST API does not report when groups were assigned
	}
	if a.Time >= old || translation.Sync.Time >= old {
		return false
	}
	if p, st := row.SourcePartition().Get(); !needTwoSnapshots && st == snapshot.Known && p.Start.Known() && translation.OldestSync.Upstream <= p.Start.ValueOr(0) {
		return true // the offset syncs cover the whole log, so even the group's first commit should have produced a checkpoint
	}
	e, ok := row.InPreviousSnapshot()
	if !ok || f.MsSincePreviousSnapshot() < f.CheckpointDeadlineMs() {
		return false
	}
	before, st := e.SourceOffset().Get()
	return st == snapshot.Known && before == sourceOffset
}

// withoutCheckpoint reports whether a group partition may pass the filters but has no checkpoint, although the checkpoints topic exists.
func withoutCheckpoint(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && s.Row.Checkpoint().Absent() && s.Flow.CheckpointTopicSummary().Known() && !s.Row.SyncSummary().Absent()
}

func findWithoutCheckpoint(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	if !IsFirstCheckpointOverdue(row, true) {
		return nil
	}
	sourceOffset, _ := row.SourceOffset().Get()
	t, _, _ := row.SimulateTranslation(sourceOffset)
	return &finding.Finding{
		Observed:        finding.NamedValues{{Name: "U", Value: sourceOffset}, {Name: "translates to", Value: t.TargetOffset}, {Name: "sync", Value: fmt.Sprintf("%d -> %d (offset %d)", t.Sync.Upstream, t.Sync.Downstream, t.Sync.Offset)}},
		Cause:           fmt.Sprintf("the group is assigned to a checkpoint task and its committed offset %d translates to %d, but its checkpoint is overdue", sourceOffset, t.TargetOffset),
		Consequence:     "The group has no offset for this partition on " + f.Target + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
}

func fixMissingCheckpoint(x check.MergedFinding) []repair.Fix {
	words := repair.DeploymentPhrasesFor(x.Flow)
	return repair.MM2Fix(fmt.Sprintf("Search for `Error querying offsets for consumer group` in %s (most often a missing Describe ACL on the group), then restart %s.", words.LogLocation, words.WhatToRestartShort),
		repair.NextCommitWaitMs(x.Flow), repair.RestartStep{flow.CheckpointConnectorClass})
}

func findNeverCommitted(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	gs, _ := f.Src.Groups().Get()
	var ids []string
	for i := range gs {
		g := &gs[i]
		if flow.IsDeadGroupWithoutOffsets(g) || g.ProtocolType != "" && g.ProtocolType != "consumer" || !f.IsGroupSelected(g.ID) {
			continue
		}
		if t := g.Type.ValueOr(""); t == kafka.TypeShare || t == kafka.TypeStreams {
			continue
		}
		if d := f.GroupFilterDecision(g.ID); !d.Known || !d.Passes {
			continue
		}
		if os, st := g.Offsets.Get(); st == snapshot.Known && len(os) == 0 {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	return &finding.Finding{Subject: finding.Subject{Group: ids[0]}, Subjects: check.SubjectsFromGroupIDs(ids), Observed: finding.NamedValues{{Name: "groups", Value: flow.JoinTruncated(ids, 5)}},
		Cause:           fmt.Sprintf("%s on %s without any committed offsets: %s", finding.CountWithNoun(len(ids), "group"), f.Source, flow.JoinTruncated(ids, 5)),
		Consequence:     "There is nothing to translate; on " + f.Target + " they start according to auto.offset.reset.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, ids[0])}}
}

func findUnsupportedGroupTypes(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	gs, _ := f.Src.Groups().Get()
	var ids, words []string
	for i := range gs {
		t := gs[i].Type.ValueOr("")
		if t != kafka.TypeShare && t != kafka.TypeStreams || !f.IsGroupSelected(gs[i].ID) {
			continue
		}
		if d := f.GroupFilterDecision(gs[i].ID); d.Known && !d.Passes {
			continue
		}
		ids, words = append(ids, gs[i].ID), append(words, gs[i].ID+" ("+string(t)+")")
	}
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	slices.Sort(words)
	return &finding.Finding{Subject: finding.Subject{Group: ids[0]}, Subjects: check.SubjectsFromGroupIDs(ids), Observed: finding.NamedValues{{Name: "groups", Value: flow.JoinTruncated(words, 5)}},
		Cause:           "MirrorMaker 2 only lists consumer groups and does not see share or streams groups: " + flow.JoinTruncated(words, 5),
		Consequence:     "No version translates their offsets.",
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: f.Source, Command: "kafka-groups.sh --bootstrap-server " + repair.BootstrapArgs(f.Src) + " --list", LookFor: "the type of each group"}}}
}
