package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var deletedTopic = check.Check{Code: codes.CheckpointForDeletedTopic, Granularity: finding.PerFlow, OptionalFacts: finding.OtherFlows | finding.LogMessages, SkipReason: deletionUnknown, RequiredForVerdict: true, Run: findDeletedTopic, Fixes: removeStaleCheckpoints}

// deletionUnknown returns why it is unknown whether target topics were deleted, or nil. If pasted output shows one deleted topic, the full
// topic list is not needed.
func deletionUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if model.IsFromPaste() && s.Flow.Settings().UnknownReason == nil && len(missingTopicsInScope(s.Flow)) > 0 {
		return nil
	}
	return targetTopicsUnknown(model, s)
}

// missingTopicsInScope returns the topics that do not exist on the target although a group that matches --group has checkpoints for them.
func missingTopicsInScope(f *flow.Flow) []missingTopic {
	all, _ := missingTopics(f)
	for i := range all {
		all[i].checkpoints = slices.DeleteFunc(all[i].checkpoints, func(c *snapshot.Checkpoint) bool { return !f.IsGroupSelected(c.Group) })
	}
	return slices.DeleteFunc(all, func(s missingTopic) bool { return len(s.checkpoints) == 0 })
}

// findDeletedTopic reports checkpoints for deleted target topics. They remain in the compacted topic and in task memory (KAFKA-19107).
func findDeletedTopic(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if _, _, _, named := checkpointsMisnamed(f); named {
		return nil // a naming mismatch, reported as MM2D-209
	}
	missing := missingTopicsInScope(f)
	if len(missing) == 0 {
		return nil
	}
	fd := &finding.Finding{Severity: finding.Info, Bugs: []string{"KAFKA-19107"}}
	groups := map[string]bool{}
	n, trying := 0, ""
	for _, st := range missing {
		for _, c := range st.checkpoints {
			n++
			if !groups[c.Group+"\x00"+st.upstream] {
				fd.Subjects = append(fd.Subjects, finding.Subject{Group: c.Group, Topic: st.upstream})
			}
			groups[c.Group+"\x00"+st.upstream] = true
			if why := stillCommitted(f, c); why != "" && trying == "" {
				trying = why
				fd.Subject = finding.Subject{Group: c.Group, Topic: st.upstream}
				fd.Observed = finding.NamedValues{{Name: "C of " + c.Group, Value: fmt.Sprintf("%s-%d: %s", c.Topic, c.Partition, model.FormatCheckpoint(*c))}}
				fd.Observed = append(fd.Observed, otherTargetOffset(f, c)...)
			}
		}
	}
	first := missing[0].checkpoints[0]
	if fd.Subject == (finding.Subject{}) {
		fd.Subject = finding.Subject{Group: first.Group, Topic: missing[0].upstream}
		fd.Observed = finding.NamedValues{{Name: "C of " + first.Group, Value: fmt.Sprintf("%s-%d: %s", first.Topic, first.Partition, model.FormatCheckpoint(*first))}}
	}
	fd.Observed = append(finding.NamedValues{{Name: "topics that are not on " + f.Target, Value: flow.JoinTruncated(topicsOf(missing), 3)}, {Name: "checkpoints of them", Value: n}}, fd.Observed...)
	fd.Cause = fmt.Sprintf("%s contains %s for %s, no longer present on %s: the target topic was deleted, and MirrorMaker 2 never removes checkpoints", f.CheckpointsTopic, finding.CountWithNoun(n, "checkpoint"), flow.JoinTruncated(topicsOf(missing), 3), f.Target)
	fd.ConfirmCommands = []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.DescribeTopicCommand(f.Dst, missing[0].topic, "that the topic does not exist")}
	if trying == "" {
		fd.Kind, fd.Consequence = check.KindHarmless, "Tools that translate offsets from checkpoints still list these topics."
		return fd
	}
	fd.Severity = finding.Warning
	fd.Cause += "; " + trying
	fd.Consequence = "On every group offset sync the broker rejects these partitions (UNKNOWN_TOPIC_OR_PARTITION) and commits the group's other partitions in the same request; since 3.4.0 MirrorMaker 2 logs `Unable to sync offsets for consumer group` for the whole group."
	return fd
}

// stillCommitted returns evidence that the checkpoint task keeps committing c on the target, or "". Up to 3.4.0, a task commits only the
// checkpoints it last emitted. Up to 3.7.0, it commits all it has emitted. Since 3.7.1, it also commits those it reloaded at startup.
func stillCommitted(f *flow.Flow, c *snapshot.Checkpoint) string {
	for _, sign := range f.LogMessages("KAFKA-19107") {
		if sign.Group == c.Group {
			return "its log shows that it still tries to commit them for " + c.Group
		}
	}
	if on, _, ok := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsEnabled); !ok || !on {
		return ""
	}
	old, since, all := f.PossibleReleases().TranslationGenerations.Has(mm2.Gen24) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen33), f.PossibleReleases().TranslationGenerations.Has(mm2.Gen341) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen352), f.PossibleReleases().TranslationGenerations.Has(mm2.Gen371)
	recent := f.Model.Snap.StartedAt-c.Time < f.CheckpointDeadlineMs()
	if old && !recent {
		return ""
	}
	if start, ok := f.LastCheckpointTaskStartTime(); since && !recent && !(ok && c.Time > start) {
		return ""
	}
	if all && !recent && !isAssigned(f, c.Group) {
		return ""
	}
	return "it still commits the checkpoint of " + c.Group
}

// isAssigned reports whether the group is assigned to a checkpoint task. If assignments are unknown, it checks the filters instead.
func isAssigned(f *flow.Flow, group string) bool {
	if f.CheckpointTaskGroups().Known() {
		return f.CheckpointTaskHasGroup(group)
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), flow.GroupPartition.KnownToPassCheckpointFilters)
}

// otherTargetOffset returns the group's target offset on another topic, to show that its other commits succeed.
func otherTargetOffset(f *flow.Flow, c *snapshot.Checkpoint) finding.NamedValues {
	for _, row := range f.PartitionsOfGroup(c.Group) {
		if row.TargetTopicName == c.Topic {
			continue
		}
		t, tst := row.TargetOffset().Get()
		if o, st := row.Checkpoint().Get(); st == snapshot.Known && tst == snapshot.Known {
			return finding.NamedValues{{Name: fmt.Sprintf("%s-%d of the same group", row.TargetTopicName, row.Part), Value: fmt.Sprintf("%d, checkpoint %d -> %d", t, o.Upstream, o.Downstream)}}
		}
	}
	return nil
}

// removeStaleCheckpoints returns a fix that removes stale checkpoints. It avoids tombstones, because a null value breaks readers of the topic.
func removeStaleCheckpoints(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	missing, _ := missingTopics(f)
	var topics []string
	for _, s := range missing {
		if f.TargetTopicName(s.upstream) == s.topic {
			topics = append(topics, s.upstream)
		}
	}
	if wanted := repair.SourcePartitionsWhere(f, topics, repair.WasReplicated); len(wanted) > 0 {
		return []repair.Fix{repair.ReplicateFromStartFix(f, wanted)}
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 7, 1) {
		return repair.MM2Fix(fmt.Sprintf("Restart %s: up to 3.7.0 it does not reload old checkpoints. On 3.4.1 to 3.7.0, a restart temporarily leaves lagging groups of other topics without new checkpoints (KAFKA-15905). Never write a tombstone to %s.", repair.DeploymentPhrasesFor(f).WhatToRestart, f.CheckpointsTopic),
			repair.RestartToFirstCommitMs(f), repair.RestartStep{flow.CheckpointConnectorClass})
	}
	return repair.MM2Fix(fmt.Sprintf("Remove the checkpoints for %s: stop the checkpoint connector, delete the checkpoints topic, and start the connector again, which rewrites the topic. Never write a tombstone to it: that breaks its readers.", flow.JoinTruncated(topicsOf(missing), 3)),
		repair.RestartToFirstCommitMs(f), repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep(f))...)
}
