package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var deletedTopic = check.Check{
	Code:               codes.CheckpointForDeletedTopic,
	SkipReason:         deletionUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findDeletedTopics)

// findDeletedTopics reports checkpoints for deleted target topics. They remain in the compacted topic and in task
// memory (KAFKA-19107), and do harm only while the task keeps committing them.
func findDeletedTopics(f *flow.Flow) check.Problem {
	if _, isMisnamed := checkpointsMisnamed(f); isMisnamed {
		return nil // a naming mismatch, reported as MM2D-209
	}
	missing := missingTopicsInScope(f)
	if len(missing) == 0 {
		return nil
	}
	for _, topic := range missing {
		for _, c := range topic.checkpoints {
			if isInLog := logShowsCommitAttempts(f, c.Group); isInLog || taskStillCommits(f, c) {
				return staleCheckpoints{
					flow:         f,
					topics:       missing,
					example:      c,
					exampleTopic: topic.upstream,
					isCommitted:  true,
					isInLog:      isInLog,
				}
			}
		}
	}
	first := missing[0]
	return staleCheckpoints{flow: f, topics: missing, example: first.checkpoints[0], exampleTopic: first.upstream}
}

// deletionUnknownReason returns why it is unknown whether target topics were deleted, or nil. If pasted output shows one
// deleted topic, the full topic list is not needed.
func deletionUnknownReason(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if model.IsFromPaste() && s.Flow.Settings().UnknownReason == nil && len(missingTopicsInScope(s.Flow)) > 0 {
		return nil
	}
	return targetTopicsUnknownReason(model, s)
}

// missingTopicsInScope returns the topics that do not exist on the target although a group that matches --group has
// checkpoints for them.
func missingTopicsInScope(f *flow.Flow) []missingTopic {
	all := missingTopics(f)
	isOutOfScope := func(c *snapshot.Checkpoint) bool { return !f.IsGroupSelected(c.Group) }
	for i := range all {
		all[i].checkpoints = slices.DeleteFunc(all[i].checkpoints, isOutOfScope)
	}
	return slices.DeleteFunc(all, func(t missingTopic) bool { return len(t.checkpoints) == 0 })
}

func logShowsCommitAttempts(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(f.LogMessages("KAFKA-19107"), func(message snapshot.LogMessage) bool { return message.Group == group })
}

// taskStillCommits reports whether the checkpoint task keeps committing c on the target, in every version that it may
// be running.
func taskStillCommits(f *flow.Flow, c *snapshot.Checkpoint) bool {
	if isOn, _, known := f.BoolSetting(flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled); !known || !isOn {
		return false
	}
	if justEmitted := standing.DeadlinesOf(f).Checkpoint.Covers(c.Time); justEmitted {
		return true
	}
	possible := f.PossibleReleases().TranslationGenerations
	if possible.Has(mm2.Gen24) || possible.Has(mm2.Gen33) {
		return false // up to 3.4.0, a task commits only the checkpoints that it last emitted
	}
	start, known := f.LastCheckpointTaskStartTime()
	isOfThisTask := known && c.Time > start
	if (possible.Has(mm2.Gen341) || possible.Has(mm2.Gen352)) && !isOfThisTask {
		return false // from 3.4.1 to 3.7.0, a task commits only checkpoints that it has emitted since it started
	}
	// Since 3.7.1, a task also commits the checkpoints that it reloaded at startup for its assigned groups.
	return !possible.Has(mm2.Gen371) || isAssigned(f, c.Group)
}

// isAssigned reports whether the group is assigned to a checkpoint task. If assignments are unknown, it checks the
// filters instead.
func isAssigned(f *flow.Flow, group string) bool {
	if f.AssignedGroups.Known() {
		return f.CheckpointTaskHasGroup(group)
	}
	return slices.ContainsFunc(f.PartitionsOfGroup(group), flow.GroupPartition.KnownToPassCheckpointFilters)
}

// staleCheckpoints are the checkpoints for topics that were deleted from the target.
type staleCheckpoints struct {
	flow         *flow.Flow
	topics       []missingTopic
	example      *snapshot.Checkpoint // if possible, one that the task still commits
	exampleTopic string               // the name of its topic on the source
	isCommitted  bool                 // the task still commits the example
	isInLog      bool                 // the task's log shows attempts to commit the example
}

func (p staleCheckpoints) Finding() *finding.Finding {
	f, c := p.flow, p.example
	subjects, count := p.subjects()
	names := flow.JoinTruncated(topicsOf(p.topics), 3)
	fd := &finding.Finding{
		Subject:  finding.Subject{Group: c.Group, Topic: p.exampleTopic},
		Subjects: subjects,
		Cause: fmt.Sprintf("%s contains %s for %s, a topic that was deleted on %s. MirrorMaker 2 never removes "+
			"checkpoints",
			f.CheckpointsTopic, finding.CountWithNoun(count, "checkpoint"), names, f.Target),
		Bugs: []string{"KAFKA-19107"},
	}
	fd.AddEvidence("topics that are not on "+f.Target, names)
	fd.AddEvidence("checkpoints of them", count)
	fd.AddEvidence("C of "+c.Group, fmt.Sprintf("%s-%d: %s", c.Topic, c.Partition, f.Model.FormatCheckpoint(*c)))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, p.topics[0].topic, "that the topic does not exist"))
	if !slices.ContainsFunc(p.topics, p.lacksReplica) {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Title = "Old checkpoints have another name for {topic}"
		fd.Cause = fmt.Sprintf("%s contains %s for %s, from a time when the checkpoint connector had another replication policy",
			f.CheckpointsTopic, finding.CountWithNoun(count, "checkpoint"), names)
		fd.Consequence = "The groups get their offsets under the right names. A task that loads the old checkpoints logs `Unable to sync " +
			"offsets for consumer group` for them."
		return fd
	}
	if !p.isCommitted {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		fd.Consequence = "Tools that translate offsets from checkpoints still list the deleted topics."
		return fd
	}
	fd.Severity = finding.Warning
	p.addOtherTargetOffset(fd)
	if p.isInLog {
		fd.Cause += ", and its log shows that it still tries to commit offsets in that topic for group " + c.Group
	} else {
		fd.Cause += ", so it still tries to commit offsets in that topic for group " + c.Group
	}
	fd.Consequence = "The broker rejects MirrorMaker 2's commits for the deleted topic (UNKNOWN_TOPIC_OR_PARTITION). " +
		"Since version 3.4.0, MirrorMaker 2 keeps logging `Unable to sync offsets for consumer group`. The group's " +
		"other offsets are still committed."
	return fd
}

// lacksReplica is false if the flow replicates the topic under another name.
func (p staleCheckpoints) lacksReplica(t missingTopic) bool {
	f, replica := p.flow, p.flow.TargetTopicName(t.upstream)
	return replica == t.topic || !f.Dst.LookupTopic(replica).Known() || !f.Src.LookupTopic(t.upstream).Known()
}

// subjects returns the distinct pairs of group and source topic, and the number of checkpoints.
func (p staleCheckpoints) subjects() (subjects []finding.Subject, checkpoints int) {
	seen := map[finding.Subject]bool{}
	for _, topic := range p.topics {
		checkpoints += len(topic.checkpoints)
		for _, c := range topic.checkpoints {
			if s := (finding.Subject{Group: c.Group, Topic: topic.upstream}); !seen[s] {
				seen[s] = true
				subjects = append(subjects, s)
			}
		}
	}
	return subjects, checkpoints
}

// addOtherTargetOffset adds the group's target offset on another topic, to show that its other commits succeed.
func (p staleCheckpoints) addOtherTargetOffset(fd *finding.Finding) {
	for _, row := range p.flow.PartitionsOfGroup(p.example.Group) {
		if row.TargetTopicName == p.example.Topic {
			continue
		}
		targetOffset, hasOffset := row.TargetOffset().Value()
		if c, hasCheckpoint := row.Checkpoint().Value(); hasCheckpoint && hasOffset {
			fd.AddEvidence(fmt.Sprintf("%s-%d of the same group", row.TargetTopicName, row.Part),
				fmt.Sprintf("%d, checkpoint %d -> %d", targetOffset, c.Upstream, c.Downstream))
			return
		}
	}
}

// Fixes replicates the deleted target topics again if they should still exist. Otherwise it gets rid of their
// checkpoints, by restarting the connector (up to 3.7.0) or by recreating the checkpoints topic. It never writes
// tombstones, because a null value breaks readers of that topic.
func (p staleCheckpoints) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	missing := missingTopics(f) // the fix affects all groups, including those that --group leaves out
	var topics []string
	for _, t := range missing {
		if f.TargetTopicName(t.upstream) == t.topic {
			topics = append(topics, t.upstream)
		}
	}
	if wanted := repair.SourcePartitionsWhere(f, topics, repair.WasReplicated); len(wanted) > 0 {
		return []repair.Fix{repair.ReplicateFromStartFix(f, wanted)}
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 7, 1) {
		text := fmt.Sprintf("Restart %s: up to version 3.7.0, it does not reload old checkpoints. Never write a tombstone to %s.",
			repair.DeploymentPhrasesFor(f).WhatToRestart, f.CheckpointsTopic)
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), restartConnectorStep())
	}
	var affected []flow.GroupPartition
	for _, t := range missing {
		for _, c := range t.checkpoints {
			affected = append(affected, f.ResolveGroupPartition(c.Group, t.upstream, c.Partition))
		}
	}
	if f.ServesOtherGroups(affected) {
		return repair.MM2Fix("Leave these checkpoints, and list this finding under `ignore` in .mm2doctor.yaml. Only deleting the "+
			"checkpoints topic would remove them, and other groups depend on it. Never write a tombstone: it breaks the topic's readers.", 0)
	}
	text := fmt.Sprintf("Remove the checkpoints for %s: stop the checkpoint connector, delete the checkpoints topic, "+
		"and start the connector again. The connector then writes new checkpoints. Never write a tombstone to the "+
		"checkpoints topic: a tombstone breaks its readers.",
		flow.JoinTruncated(topicsOf(missing), 3))
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), recreateCheckpointsTopicSteps(f)...)
}
